package io.tenure.client.logic;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one watch asks next, and what it tells of each answer. Where no log reaches back far enough it lists its keys, page by page.
 * Pages are of different states; so before one is told, the keys before it are brought up to its index by their changes. All that was
 * told is then one state, and the log has to last only from one page to the next. One thread at a time.
 */
public final class WatchLogic {
    /** In the place of an index: the keys have to be listed. */
    public static final long UNLISTED = -1;

    /**
     * What the watcher is told.
     *
     * @param startsOver whether it is to forget all that it knows first
     * @param isResync whether it is a part of a listing
     * @param index it knows the state there afterwards; {@link #UNLISTED} while a listing goes on
     */
    public record Told(List<KeyState> changes, boolean startsOver, boolean isResync, long index) {}

    private final KeySpan span;
    private final int pageKeys;
    private final int waitMillis;
    /** The revision of each key as it was told; null if that is not remembered. */
    private final TreeMap<ByteString, Long> known;

    private long index;
    /** While keys are listed, those before this one are told up to {@link #index}; else null. */
    private ByteString listedTo;
    /** Waits until the keys before it have caught up; else null. */
    private ClientReply page;

    /**
     * Begins after {@code index}.
     *
     * @param remembers whether listings tell differences only; for a watcher that begins {@link #UNLISTED} and knows nothing
     */
    public WatchLogic(KeySpan span, long index, boolean remembers, int pageKeys, int waitMillis) {
        this.span = span;
        this.index = index;
        this.pageKeys = pageKeys;
        this.waitMillis = waitMillis;
        known = remembers ? new TreeMap<>(ByteString.unsignedLexicographicalComparator()) : null;
        listedTo = index == UNLISTED ? span.getStart() : null;
    }

    /** The same until it is answered. */
    public ClientRequest request() {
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

    /** Takes the answer to {@link #request}; null if there is nothing to tell yet. */
    public Told onReply(ClientReply reply) {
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
        return new Told(changes, isFirstPage && known == null, isResync, listedTo == null ? index : UNLISTED);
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
                new LinkedHashMap<>(listedTo == null ? known.tailMap(from) : known.subMap(from, listedTo));
        List<KeyState> differences = new ArrayList<>();
        for (KeyState key : found) {
            Long told = gone.remove(key.getKey());
            // Before the switch of formats there are no revisions to go by.
            if (told == null || told == 0 || told != key.getVersion().getRevision()) {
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
