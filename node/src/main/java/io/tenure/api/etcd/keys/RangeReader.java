package io.tenure.api.etcd.keys;

import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.state.View;
import io.tenure.kv.store.RangeAt;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Limits;
import io.tenure.stage.TurnBudget;
import java.util.List;

/** Returns the records of a range in key order, page by page, and counts its own memory for the client. */
public final class RangeReader {
    public static final int PAGE_KEYS = Limits.KEYS_A_REQUEST_MAX;

    private final Exchange exchange;
    private final boolean withValues;
    private final long count;

    /** Null for a range of at most one key, which needs no search in the tree. */
    private final RangeAt keys;

    private byte[] onlyRecord;
    private long heldBytes;

    public RangeReader(Exchange exchange, View view, KeyInterval range, boolean withValues, boolean isDescending) {
        this.exchange = exchange;
        this.withValues = withValues;
        if (range.isEmpty() || range.isOneKey()) {
            keys = null;
            onlyRecord = range.isEmpty() ? null : view.find(range.start(), withValues);
            count = onlyRecord == null ? 0 : 1;
        } else {
            keys = new RangeAt(
                    view.store(), range.start(), range.end(), view.revision(), view.seesNext(), isDescending);
            count = keys.count();
        }
    }

    long count() {
        return count;
    }

    /** Returns at most so many further records, possibly none, or null at the end of the range. */
    public List<byte[]> next(long keysMax, TurnBudget budget) {
        List<byte[]> page;
        if (keys == null) {
            page = onlyRecord == null ? null : List.of(onlyRecord);
            onlyRecord = null;
        } else {
            page = keys.next((int) Math.min(keysMax, PAGE_KEYS), withValues, budget);
            hold(keys.heldBytes());
        }
        budget.spendItem(0);
        if (page != null) {
            page.forEach(record -> budget.spendItem(record.length));
        }
        return page;
    }

    /** Releases the memory of a reader that stops before the end of its range. */
    void close() {
        hold(0);
    }

    private void hold(long bytes) {
        exchange.hold(bytes - heldBytes);
        heldBytes = bytes;
    }
}
