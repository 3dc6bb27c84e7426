package io.tenure.kv.store;

import com.google.protobuf.ByteString;
import io.tenure.model.ApplyBatch;
import io.tenure.model.request.Query;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.raft.Outcome;
import io.tenure.stage.HeapBytes;
import io.tenure.stage.Inbox;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Runs the reads that go through the applier. They run between two batches, so a read sees all its keys at one index.
 * Results are copies, so a large read is refused as BUSY while too many wait for the network. Confined to the applier's
 * thread.
 */
final class Queries {
    /** Limits the results that wait for the network, and those of the queued batches, which delay later writes. */
    private static final long RESULT_BYTES_MAX = 8 << 20;

    /** The limit for small results. The last large one may have exceeded its limit by a whole response. */
    private static final long SMALL_RESULT_BYTES_MAX = RESULT_BYTES_MAX + Limits.ANSWER_BYTES_MAX + (2 << 20);
    /** The overhead charged per key, because a small request can ask for thousands of keys. */
    private static final long KEY_BYTES = 256;

    private final StateMachine store;
    private final Inbox<Response> replies;
    private final TurnBudget budget;
    /** The results of the batches that were queued together, up to the batch with the number {@link #lastBatch}. */
    private long batchBytes;

    private long lastBatch;

    /** An upper bound of the size of the results in {@link #replies}. */
    private long waitingBytes;

    /** The part of {@link #waitingBytes} that is freed once the network has dequeued {@link #markedCount} replies. */
    private long markedBytes;

    private long markedCount;

    /** The read that the last turn did not finish, or null. */
    private Lookup unfinished;

    Queries(StateMachine store, Inbox<Response> replies, TurnBudget budget) {
        this.store = store;
        this.replies = replies;
        this.budget = budget;
    }

    /** Batches that are queued together share one limit, so that a write never waits for many times that work. */
    void beginBatch(Inbox<ApplyBatch> batches) {
        if (batches.takenCount() > lastBatch) {
            lastBatch = batches.addedCount();
            batchBytes = 0;
        }
    }

    /**
     * Runs a read and returns its response, which the caller must queue before it runs the next read. Returns null if
     * the turn's budget ran out; the next turn must then run the same read again.
     */
    Response run(ApplyBatch batch, ApplyBatch.Read read) {
        while (waitingBytes > 0 && replies.takenCount() >= markedCount) {
            waitingBytes -= markedBytes;
            markedBytes = waitingBytes;
            markedCount = replies.addedCount();
        }
        if (unfinished == null && meetsDeletion(read.query())) {
            return new Response.Busy(read.ticket(), UnfinishedDeletions.IN_PROGRESS);
        }
        long usedBytes = Math.max(batchBytes, waitingBytes);
        if (unfinished == null
                && usedBytes > RESULT_BYTES_MAX
                && (usedBytes > SMALL_RESULT_BYTES_MAX || !isSmall(read.query()))) {
            return new Reply(read.ticket(), Outcome.BUSY, batch.term(), batch.leaderId(), 0, 0, null);
        }
        return read.query() instanceof Query.Scan scan
                ? scan(batch, read.ticket(), scan)
                : find(batch, read.ticket(), ((Query.Keys) read.query()).keys());
    }

    private boolean meetsDeletion(Query query) {
        return query instanceof Query.Scan scan
                ? !scan.isBarrier() && store.deletions().present().holdsBack(scan.span())
                : ((Query.Keys) query).keys().stream().anyMatch(store::isBeingDeleted);
    }

    /** Estimates the size of a result without copying a value. */
    private boolean isSmall(Query query) {
        budget.spend(KEY_BYTES);
        if (!(query instanceof Query.Scan scan)) {
            return isSmall(((Query.Keys) query).keys(), true);
        }
        int from = store.keys().tree().rank(scan.span().start());
        int to = endRank(scan, from);
        int count = Math.min(scan.limit(), to - from);
        boolean skipsKeys = scan.folderOf() != null && count < to - from;
        return !skipsKeys
                && count * KEY_BYTES <= Limits.ORDINARY_BYTES_MAX
                && isSmall(keysOf(scan, from, to), !scan.keysOnly());
    }

    private boolean isSmall(List<byte[]> keys, boolean readsValues) {
        long bytes = keys.size() * KEY_BYTES;
        for (int i = 0; readsValues && i < keys.size() && bytes <= Limits.ORDINARY_BYTES_MAX; i++) {
            budget.spend(KEY_BYTES);
            bytes += store.valueLength(keys.get(i));
        }
        return bytes <= Limits.ORDINARY_BYTES_MAX;
    }

    private int endRank(Query.Scan scan, int from) {
        KeyTree tree = store.keys().tree();
        byte[] end = store.visibleEnd(scan.span().end());
        return end == null ? tree.size() : Math.max(from, tree.rank(end));
    }

    /** Returns the keys that a page can have, in ascending order. */
    private List<byte[]> keysOf(Query.Scan scan, int from, int to) {
        int count = Math.min(scan.limit(), to - from);
        return scan.reverse()
                ? store.keys().tree().keys(to - count, to)
                : store.keys().tree().keys(from, from + count);
    }

    private void count(long bytes) {
        batchBytes += bytes;
        waitingBytes += bytes;
        budget.spend(bytes);
    }

    private Response scan(ApplyBatch batch, long ticket, Query.Scan scan) {
        int from = store.keys().tree().rank(scan.span().start());
        int to = endRank(scan, from);
        if (scan.folderOf() != null) {
            return scanFolders(batch, ticket, scan, from, to);
        }
        List<byte[]> keys = keysOf(scan, from, to);
        if (scan.reverse()) {
            Collections.reverse(keys);
        }
        List<byte[]> found = new ArrayList<>(keys.size());
        long pageBytes = 0;
        for (byte[] key : keys) {
            byte[] keyValue = scan.keysOnly() ? store.findStamped(key) : store.find(key);
            pageBytes += key.length + KeyValue.valueLength(keyValue);
            if (pageBytes > Limits.PAGE_BYTES_MAX && !found.isEmpty()) {
                break;
            }
            found.add(keyValue);
        }
        count(HeapBytes.ofArray(pageBytes) + keys.size() * KEY_BYTES);
        return new Response.Page(
                ticket, batch.term(), batch.leaderId(), store.appliedIndex(), found, to - from, List.of());
    }

    /**
     * Runs a scan that groups keys by prefix into folders. Each folder costs one tree search, however many keys it
     * contains.
     */
    private Response scanFolders(ApplyBatch batch, long ticket, Query.Scan scan, int from, int to) {
        List<byte[]> found = new ArrayList<>();
        List<Integer> folderCounts = new ArrayList<>();
        long pageBytes = 0;
        for (int left = to - from; left > 0 && found.size() < scan.limit(); ) {
            int rank = scan.reverse() ? from + left - 1 : to - left;
            byte[] key = store.keys().tree().keys(rank, rank + 1).get(0);
            byte[] folder = scan.folderOf().apply(key);
            byte[] keyValue = scan.keysOnly() || folder != null ? store.findStamped(key) : store.find(key);
            pageBytes += key.length + KeyValue.valueLength(keyValue);
            if (pageBytes > Limits.PAGE_BYTES_MAX && !found.isEmpty()) {
                break;
            }
            int folderCount = folder == null ? 0 : Math.min(left, restOfFolder(folder, rank, scan.reverse()));
            found.add(keyValue);
            folderCounts.add(folderCount);
            left -= Math.max(1, folderCount);
        }
        count(HeapBytes.ofArray(pageBytes) + found.size() * KEY_BYTES);
        return new Response.Page(
                ticket, batch.term(), batch.leaderId(), store.appliedIndex(), found, to - from, folderCounts);
    }

    /** Counts the key at this rank and those that follow it in its folder, in the order of the scan. */
    private int restOfFolder(byte[] folder, int rank, boolean isReverse) {
        KeyTree tree = store.keys().tree();
        if (isReverse) {
            return rank + 1 - tree.rank(folder);
        }
        KeySpan range = Spans.ofPrefix(ByteString.copyFrom(folder));
        return (range.hasEnd() ? tree.rank(range.getEnd().toByteArray()) : tree.size()) - rank;
    }

    private Response find(ApplyBatch batch, long ticket, List<byte[]> keys) {
        Lookup lookup = unfinished == null ? new Lookup(keys) : unfinished;
        unfinished = lookup.proceed() ? null : lookup;
        if (unfinished != null) {
            return null;
        }
        count(lookup.valueBytes + lookup.otherBytes);
        return lookup.valueBytes > Limits.answerBytesMax(keys.size())
                ? new Response.Invalid(ticket, Limits.ANSWER_TOO_LARGE)
                : new Reply(
                        ticket, Outcome.DONE, batch.term(), batch.leaderId(), store.appliedIndex(), 0, lookup.found);
    }

    /** A read of several keys. It may take several turns, between which the applier changes nothing. */
    private final class Lookup {
        private final List<byte[]> keys;
        private final List<byte[]> found;
        private long valueBytes;

        /** The memory of the keys, and what large values take beyond their length. */
        private long otherBytes;

        Lookup(List<byte[]> keys) {
            this.keys = keys;
            found = new ArrayList<>(keys.size());
        }

        /** Looks up the remaining keys. Returns false if the budget ran out first. */
        boolean proceed() {
            while (found.size() < keys.size() && valueBytes <= Limits.ANSWER_BYTES_MAX) {
                if (budget.isSpent()) {
                    return false;
                }
                byte[] key = keys.get(found.size());
                byte[] keyValue = store.find(key);
                found.add(keyValue);
                valueBytes += keyValue == null ? 0 : KeyValue.valueLength(keyValue);
                otherBytes += key.length + Query.BESIDE_KEY_BYTES;
                otherBytes += keyValue == null ? 0 : HeapBytes.ofArray(keyValue.length) - keyValue.length;
                budget.spend(KEY_BYTES);
            }
            return true;
        }
    }
}
