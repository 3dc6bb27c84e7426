package io.tenure.replica.history;

import com.google.protobuf.ByteString;
import io.tenure.gateway.HistoryCall;
import io.tenure.gateway.KeySpans;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.UndoNumbers;
import io.tenure.protocol.proto.ChangesReply;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.PastChange;
import io.tenure.security.SessionIds;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.SessionTag;
import io.tenure.storage.history.OpenedFile;
import io.tenure.storage.history.Times;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Collects one page of changes. It reads the log backwards in short windows, and can stop after any of them. */
final class ChangeSearch {
    private static final int WINDOW_ENTRIES_MAX = Limits.orShrunk(1024, 16);

    /** A change in the range. {@code change} is null if the request omits its kind. */
    private record Found(long revision, PastChange.Builder change) {}

    final FileCursor cursor;
    private final ChangesRequest request;
    private final KeyInterval range;
    private final KeyInterval hidden = new KeyInterval(HiddenKeys.START.toByteArray(), null);
    private final Supplier<StorageFormat> format;
    private final Set<PastChange.Kind> omittedKinds = EnumSet.noneOf(PastChange.Kind.class);
    private final Times times;
    /** The cluster time at which the search began. */
    private final long clusterMillis;

    private final IntFunction<String> userNames;
    private final ChangesReply.Builder page = ChangesReply.newBuilder();
    private long pageBytes;
    private long searchedBytes;
    private boolean isFull;
    /**
     * Where the search continues: the newest entry that is not fully listed, and how many of its changes are already
     * listed or omitted.
     */
    private long untilRevision;

    private int listed;

    /** The client sessions whose changes are wanted; null unless the request filters by session. */
    private final Set<Long> sessions;

    private boolean lacksSession;

    /** Starts a search. The last revision that the request asks for must be committed and on this node's disk. */
    ChangeSearch(ReadableFiles files, Times times, HistoryCall call, HistoryStage.Present present) {
        this.clusterMillis = present.clusterMillis().getAsLong();
        this.format = present.format();
        HistoryRequest query = call.request();
        this.userNames = call.userNames();
        this.cursor = new FileCursor(files);
        this.request = changesOf(query);
        this.sessions = query.hasOrigins() ? new HashSet<>(query.getOrigins().getSessionsList()) : null;
        this.range = KeySpans.intervalOf(request.getSpan());
        omittedKinds.addAll(request.getOmittedKindsList());
        this.times = times;
        this.untilRevision = request.getUntilRevision();
        this.listed = request.getSkip();
    }

    static ChangesRequest changesOf(HistoryRequest query) {
        return query.hasOrigins() ? query.getOrigins().getChanges() : query.getChanges();
    }

    /**
     * Whether the search found a change whose client session is unknown, so that a page filtered by session is invalid.
     */
    boolean lacksSession() {
        return lacksSession;
    }

    boolean hasEnded() {
        return isFull || cursor.isBroken() || untilRevision == request.getAfterRevision();
    }

    boolean hasAdvanced() {
        return isFull || untilRevision < request.getUntilRevision();
    }

    /** Searches the next part of the log. Returns false while waiting for the log stage to open a file. */
    boolean step() {
        return cursor.readSegment(untilRevision, this::searchWindow);
    }

    private void searchWindow(OpenedFile file) throws IOException {
        long lowest = Math.max(request.getAfterRevision(), untilRevision - WINDOW_ENTRIES_MAX) + 1;
        long first = file.startOfWindow(lowest, untilRevision, FileCursor.STEP_BYTES);
        Deque<Found> newestFirst = new ArrayDeque<>();
        for (long next = first; next <= untilRevision; ) {
            next += file.entries().visit(next, untilRevision, FileCursor.STEP_BYTES, (index, session, line) -> {
                for (boolean more = line.hasChange(); more; more = line.nextChange()) {
                    if (line.isChangeIn(range)
                            && !(line.isChangeIn(hidden) && format.get().isLatestAt(index))) {
                        PastChange.Kind kind = kindOf(
                                SessionTag.isExpiry(session, file.entries().visitedNumber()), line);
                        newestFirst.push(new Found(
                                index,
                                omittedKinds.contains(kind)
                                        ? null
                                        : withOrigin(changeOf(index, kind, line), session, file)));
                    }
                }
            });
            searchedBytes += file.entries().verifiedBytes();
        }
        for (int i = 0;
                i < listed && !newestFirst.isEmpty() && newestFirst.element().revision() == untilRevision;
                i++) {
            newestFirst.pop();
        }
        while (!newestFirst.isEmpty() && !isFull) {
            offer(newestFirst.pop());
        }
        if (!isFull) {
            moveTo(first - 1);
            isFull = page.getChangesCount() == request.getLimit()
                    || (searchBytesMax() > 0 && searchedBytes >= searchBytesMax());
        }
    }

    private long searchBytesMax() {
        return Integer.toUnsignedLong(request.getSearchBytesMax());
    }

    private void offer(Found found) {
        moveTo(found.revision());
        PastChange.Builder change = found.change();
        if (change == null) {
            page.setOmitted(page.getOmitted() + 1);
            listed++;
            return;
        }
        pageBytes += change.getKey().size() + change.getValue().size();
        isFull = page.getChangesCount() == request.getLimit()
                || (pageBytes > Limits.PAGE_BYTES_MAX && page.getChangesCount() > 0);
        if (!isFull) {
            page.addChanges(change.setTimeMillis(times.timeOfChange(untilRevision)));
            listed++;
        }
    }

    private void moveTo(long revision) {
        listed = revision == untilRevision ? listed : 0;
        untilRevision = revision;
    }

    private PastChange.Builder withOrigin(PastChange.Builder change, long tag, OpenedFile file) {
        if (userNames != null) {
            change.setUser(userNames.apply(SessionIds.ownerOf(SessionTag.session(tag))));
        }
        if (sessions == null) {
            return change;
        }
        lacksSession |= tag == 0 && !sessions.isEmpty();
        long number = file.entries().visitedNumber();
        UndoNumbers.restoredRevision(number, change.getRevision()).ifPresent(change::setRestoredRevision);
        return change.setInSession(tag != SessionTag.LEADER && sessions.contains(SessionTag.session(tag)))
                .setUndo(number >= Limits.UNDO_NUMBER_MIN);
    }

    private static PastChange.Kind kindOf(boolean isExpiry, LineParser line) {
        return switch (line.change()) {
            case SET -> PastChange.Kind.WRITTEN;
            case EXPIRE -> PastChange.Kind.TTL_CHANGED;
            default -> isExpiry ? PastChange.Kind.EXPIRED : PastChange.Kind.DELETED;
        };
    }

    private PastChange.Builder changeOf(long index, PastChange.Kind kind, LineParser line) {
        byte[] keyValue = line.keyValue();
        int valueBytes = KeyValue.valueLength(keyValue);
        long bytesMax = request.hasValueBytesMax() ? Integer.toUnsignedLong(request.getValueBytesMax()) : valueBytes;
        return PastChange.newBuilder()
                .setKind(kind)
                .setRevision(index)
                .setKey(ByteString.copyFrom(keyValue, KeyValue.keyStart(), KeyValue.keyLength(keyValue)))
                .setValue(ByteString.copyFrom(
                        keyValue, KeyValue.valueStart(keyValue), (int) Math.min(valueBytes, bytesMax)))
                .setValueBytes(valueBytes)
                .setLease(KeyValue.lease(keyValue))
                .setDeadlineMillis(
                        KeptTtl.in(line.deadlineMillis()) == 0
                                ? line.deadlineMillis()
                                : KeptTtl.expiryAt(
                                        times.clusterMillisAt(index, 0, clusterMillis), line.deadlineMillis()));
    }

    /** Returns the changes found so far, and where to continue. */
    ChangesReply page() {
        if (untilRevision > request.getAfterRevision()) {
            page.setNext(request.toBuilder()
                    .setUntilRevision(untilRevision)
                    .setSkip(listed)
                    .setSearchBytesMax((int) Math.min(2 * searchBytesMax(), Integer.MAX_VALUE)));
        }
        return page.build();
    }
}
