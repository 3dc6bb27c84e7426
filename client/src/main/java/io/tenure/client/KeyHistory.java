package io.tenure.client;

import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ChangesReply;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.OriginsRequest;
import io.tenure.protocol.proto.PastChange;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A query for the past changes of a key range, such as {@code client.history(prefix("app/")).stream().limit(20)}. It is
 * immutable. The nodes search their files for the changes, so the remarks at {@link PastView} apply.
 */
public final class KeyHistory {
    private static final long UNSET = -1;

    /** Many callers want only the newest changes, so the first page does not search far. Later pages search further. */
    private static final int FIRST_SEARCH_BYTES = Limits.orShrunk(1 << 20, 1 << 10);

    private final HistoryRequests requests;
    private final ChangesRequest query;

    /** Asks which sessions made the changes; null if that is not wanted. */
    private final OriginsRequest origins;

    KeyHistory(TenureClient client, KeyRange range) {
        this(
                new HistoryRequests(client),
                null,
                ChangesRequest.newBuilder()
                        .setSpan(range.wire)
                        .setAfterRevision(UNSET)
                        .setUntilRevision(UNSET)
                        .setLimit(Limits.KEYS_A_REQUEST_MAX));
    }

    private KeyHistory(HistoryRequests requests, OriginsRequest origins, ChangesRequest.Builder query) {
        this.requests = requests;
        this.origins = origins;
        this.query = query.build();
    }

    /**
     * Returns a copy that lists only the changes after this revision. Its stream throws
     * {@link HistoryUnavailableException} if the history ends before all of them are listed.
     */
    public KeyHistory after(long revision) {
        return new KeyHistory(
                requests, origins, query.toBuilder().setAfterRevision(HistoryRequests.checkedRevision(revision)));
    }

    /**
     * Returns a copy that lists only the changes up to and including this revision. The default is the current
     * revision.
     */
    public KeyHistory until(long revision) {
        return new KeyHistory(
                requests, origins, query.toBuilder().setUntilRevision(HistoryRequests.checkedRevision(revision)));
    }

    /**
     * Returns a copy whose changes also report {@link KeyChange#isInSession} and {@link KeyChange#isUndo}.
     *
     * @param sessions up to 1,000 IDs from {@link WriteTrace#sessions}. If there are any, the history ends near a
     *     change whose session no node knows.
     */
    public KeyHistory withOrigins(List<Long> sessions) {
        return new KeyHistory(
                requests, OriginsRequest.newBuilder().addAllSessions(sessions).build(), query.toBuilder());
    }

    /** Returns a copy that truncates values to this length, which must be 0 or more. */
    public KeyHistory withValueBytesMax(int bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("the length is " + bytes + "; it must be 0 or more");
        }
        return new KeyHistory(requests, origins, query.toBuilder().setValueBytesMax(bytes));
    }

    /**
     * Returns the changes, newest first. Pages are read as the stream is consumed. Without {@link #after}, the stream
     * ends where the history of the nodes that respond ends.
     */
    public Stream<KeyChange> stream() {
        return pages().flatMap(page -> page.changes().stream());
    }

    /** Like {@link #stream}, but returns the pages, which also show how far a search without results has come. */
    public Stream<ChangePage> pages() {
        return pagesWithout(Set.of(), omitted -> {});
    }

    /**
     * Like {@link #pages}, but leaves out some kinds of changes. That is faster than filtering the stream, because the
     * nodes do not send them.
     *
     * @param omitted gets the number of changes that each page leaves out, on the thread that consumes the stream
     */
    public Stream<ChangePage> pagesWithout(Set<KeyChange.Kind> kinds, LongConsumer omitted) {
        Objects.requireNonNull(omitted, "omitted is null");
        List<PastChange.Kind> unwanted = kinds.stream().map(KeyChange::wireOf).toList();
        KeyRange range = new KeyRange(query.getSpan());
        long after = Math.max(0, query.getAfterRevision());
        long until =
                query.getUntilRevision() == UNSET ? requests.client().currentRevision(range) : query.getUntilRevision();
        requests.requireReached(Math.max(after, until), range);
        if (until <= after) {
            return Stream.empty();
        }
        ChangesRequest first = query.toBuilder()
                .setAfterRevision(after)
                .setUntilRevision(until)
                .setSearchBytesMax(FIRST_SEARCH_BYTES)
                .addAllOmittedKinds(unwanted)
                .build();
        return Stream.iterate(read(first), Objects::nonNull, page -> page.hasNext() ? read(page.getNext()) : null)
                .map(page -> {
                    List<KeyChange> changes =
                            page.getChangesList().stream().map(KeyChange::new).toList();
                    omitted.accept(page.getOmitted());
                    return new ChangePage(
                            changes, page.hasNext() ? page.getNext().getUntilRevision() : after);
                });
    }

    private HistoryRequest.Builder wire(ChangesRequest page) {
        HistoryRequest.Builder request = HistoryRequest.newBuilder();
        return origins == null
                ? request.setChanges(page)
                : request.setOrigins(origins.toBuilder().setChanges(page));
    }

    /** Returns null at the end of the history. */
    private ChangesReply read(ChangesRequest request) {
        try {
            return requests.send(wire(request)).getChanges();
        } catch (HistoryUnavailableException e) {
            if (query.getAfterRevision() != UNSET) {
                throw e;
            }
            return null;
        }
    }
}
