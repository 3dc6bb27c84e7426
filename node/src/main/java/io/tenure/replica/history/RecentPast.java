package io.tenure.replica.history;

import io.tenure.kv.store.RangeAt;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.store.UnfinishedDeletions;
import io.tenure.kv.store.Versions;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;

/** Reads one page of a past state from the ring of recent changes, which saves replaying the files. */
final class RecentPast {
    /** A page that needs more turns of work is left to the replay, which reports its progress and lets others read. */
    private static final int TURNS_MAX = 64;

    /** Sorted blocks make the next search quick. Each takes about a millisecond to sort. */
    private static final int SORTED_BLOCKS_MAX = 16;

    private RecentPast() {}

    /** Returns the keys of the page and at least the next one, or null if the ring cannot tell all about them. */
    static Slice read(StateMachine store, PastScanRequest request) {
        Versions ring = store.versions();
        long revision = request.getRevision();
        UnfinishedDeletions unfinished = store.deletions().at(revision);
        List<byte[]> records;
        try {
            records = recordsOf(store, request);
        } catch (Versions.GoneException e) {
            return null;
        }
        for (int left = SORTED_BLOCKS_MAX; left > 0 && ring.sortNextBlock(); ) {
            left--;
        }
        // A snapshot from the leader may have replaced the store meanwhile.
        if (records == null
                || revision < ring.base()
                || records.stream().anyMatch(record -> ring.mayHaveNewExpiry(record, revision))) {
            return null;
        }
        Slice slice = new Slice(request, store.format(), Long.MAX_VALUE);
        records.forEach(slice::load);
        slice.deletion = unfinished.range();
        unfinished.leases().forEach(lease -> slice.endedLeases.put(lease.id(), lease.firstIndex()));
        return slice;
    }

    /** Returns null if that takes too long. */
    private static List<byte[]> recordsOf(StateMachine store, PastScanRequest request) {
        KeySpan span = request.getSpan();
        KeyInterval range = new KeyInterval(
                span.getStart().toByteArray(),
                HiddenKeys.visibleEnd(span.hasEnd() ? span.getEnd().toByteArray() : null));
        boolean withValues = !request.getKeysOnly();
        if (range.isOneKey()) {
            byte[] record = RangeAt.find(store, range.start(), request.getRevision(), RangeAt.EXACT, withValues);
            return record == null ? List.of() : List.of(record);
        }
        RangeAt keys = new RangeAt(
                store, range.start(), range.end(), request.getRevision(), RangeAt.EXACT, request.getReverse());
        List<byte[]> records = new ArrayList<>();
        long bytes = 0;
        for (int turn = 0; turn < TURNS_MAX; turn++) {
            List<byte[]> more = keys.next(request.getLimit() + 1 - records.size(), withValues, new TurnBudget(() -> 0));
            if (more == null) {
                return records;
            }
            for (byte[] record : more) {
                records.add(withValues ? record : KeyValue.withoutValue(record));
                bytes += KeyValue.keyLength(record) + (withValues ? KeyValue.valueLength(record) : 0);
            }
            if (records.size() > request.getLimit() || (bytes > Limits.PAGE_BYTES_MAX && records.size() > 1)) {
                return records;
            }
        }
        return null;
    }
}
