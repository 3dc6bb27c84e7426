package io.tenure.client.logic.task;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides a watch's next request, and what to report from each reply. If the needed log entries have been compacted, it
 * lists the keys page by page. Pages are read at different indexes, so before it reports a page, it replays the changes
 * of the earlier keys up to that page's index. The watcher thus always has a consistent state, and the log only has to
 * last from one page to the next. One thread at a time.
 */
public final class WatchLogic {
    /** Used instead of an index while the keys still have to be listed. */
    public static final long UNLISTED = -1;

    /**
     * An update for the watcher.
     *
     * @param startsOver whether the watcher must first discard its state
     * @param isResync whether the update is part of a listing
     * @param index the log index of the watcher's state afterwards, or {@link #UNLISTED} while a listing continues
     */
    public record Update(List<KeyState> changes, boolean startsOver, boolean isResync, long index) {}

    private final KeySpan span;
    private final int pageKeys;
    private final int waitMillis;
    /** The last reported revision of each key, or null if this watch does not track them. */
    private final TreeMap<ByteString, Long> known;

    private long index;

    /** The highest index that the watcher has seen. Unlike {@link #index}, it outlasts the start of a listing. */
    private long seenIndex;

    /** Whether a listing is interrupted by a poll, which fails for good if the cluster is behind {@link #seenIndex}. */
    private boolean checksPosition;
    /** During a listing, the keys before this one have been reported up to {@link #index}. Otherwise null. */
    private ByteString listedTo;
    /** A page that is held back until the earlier keys have caught up with its index, or null. */
    private ClientReply page;

    /**
     * Watches for changes after the log index {@code index}. With {@link #UNLISTED}, it first lists the existing keys.
     *
     * @param remembers whether to track each key's revision, so that a listing after a compaction reports only the keys
     *     that have changed. If true, {@code index} must be {@link #UNLISTED}
     */
    public WatchLogic(KeySpan span, long index, boolean remembers, int pageKeys, int waitMillis) {
        this.span = span;
        this.index = index;
        seenIndex = index;
        this.pageKeys = pageKeys;
        this.waitMillis = waitMillis;
        known = remembers ? new TreeMap<>(ByteString.unsignedLexicographicalComparator()) : null;
        listedTo = index == UNLISTED ? span.getStart() : null;
    }

    /** Returns the next request, which stays the same until {@link #onReply} or {@link #onFailure}. */
    public ClientRequest request() {
        if (checksPosition) {
            return ClientRequest.newBuilder()
                    .setWatch(WatchRequest.newBuilder()
                            .setSpan(span)
                            .setAfterIndex(seenIndex)
                            .setWaitMillis(waitMillis))
                    .build();
        }
        if (listedTo != null && page == null) {
            return ClientRequest.newBuilder()
                    .setScan(ScanRequest.newBuilder()
                            .setSpan(span.toBuilder().setStart(listedTo))
                            .setLimit(pageKeys)
                            .setMode(index == UNLISTED ? ReadMode.FOLLOWER : ReadMode.SESSION)
                            .setLeastIndex(Math.max(0, index)))
                    .build();
        }
        WatchRequest.Builder watch =
                WatchRequest.newBuilder().setSpan(span).setAfterIndex(index).setWaitMillis(waitMillis);
        if (page != null) {
            watch.setSpan(span.toBuilder().setEnd(listedTo)).setUntilIndex(page.getIndex());
        }
        return ClientRequest.newBuilder().setWatch(watch).build();
    }

    /** Handles the reply to {@link #request}. Returns null if there is nothing to report yet. */
    public Update onReply(ClientReply reply) {
        if (checksPosition) {
            checksPosition = false;
            return null;
        }
        if (reply.hasScan() && reply.getIndex() < seenIndex) {
            checksPosition = true;
            return null;
        }
        seenIndex = Math.max(seenIndex, reply.getIndex());
        if (reply.getWatch().getCompacted()) {
            index = UNLISTED;
            listedTo = span.getStart();
            page = null;
            return null;
        }
        boolean isResync = listedTo != null;
        boolean isFirstPage = index == UNLISTED;
        page = reply.hasScan() ? reply : page;
        if (reply.hasScan() && !isFirstPage && reply.getIndex() > index) {
            return null;
        }
        index = reply.getIndex();
        List<KeyState> changes = new ArrayList<>(reply.getWatch().getChangesList());
        changes.forEach(this::remember);
        if (page != null && page.getIndex() == index) {
            changes.addAll(takePage());
        }
        return new Update(changes, isFirstPage && known == null, isResync, listedTo == null ? index : UNLISTED);
    }

    /** Records that no node has served the request. A scan would only wait for a cluster that has lost its data. */
    public void onFailure() {
        checksPosition = listedTo != null && seenIndex != UNLISTED;
    }

    /** Records that no watched key has changed up to this log index. Do not call it during a listing. */
    public void onProgress(long unchangedIndex) {
        index = unchangedIndex;
        seenIndex = unchangedIndex;
    }

    private List<KeyState> takePage() {
        List<KeyState> found = page.getScan().getKeysList();
        ByteString from = listedTo;
        listedTo = page.getScan().getCount() > found.size()
                ? Spans.behind(found.get(found.size() - 1).getKey())
                : null;
        page = null;
        if (known == null) {
            return found;
        }
        Map<ByteString, Long> gone =
                new TreeMap<>(listedTo == null ? known.tailMap(from) : known.subMap(from, listedTo));
        List<KeyState> differences = new ArrayList<>();
        for (KeyState key : found) {
            Long reportedRevision = gone.remove(key.getKey());
            // Keys may have no revisions to compare until old data is converted.
            if (reportedRevision == null
                    || reportedRevision == 0
                    || reportedRevision != key.getVersion().getRevision()) {
                differences.add(key);
            }
        }
        for (ByteString key : gone.keySet()) {
            differences.add(KeyState.newBuilder()
                    .setKey(key)
                    .setVersion(KeyVersion.newBuilder().setRevision(index))
                    .build());
        }
        differences.forEach(this::remember);
        return differences;
    }

    private void remember(KeyState change) {
        if (known == null) {
            return;
        }
        if (change.getVersion().hasValue()) {
            known.put(change.getKey(), change.getVersion().getRevision());
        } else {
            known.remove(change.getKey());
        }
    }
}
