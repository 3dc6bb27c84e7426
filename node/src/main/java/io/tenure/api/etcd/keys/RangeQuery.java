package io.tenure.api.etcd.keys;

import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.state.Records;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.View;
import io.tenure.model.request.KeyInterval;
import io.tenure.stage.HeapBytes;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Computes the result of one Range in steps: its filters, its order and its limit. */
final class RangeQuery {
    private final Exchange exchange;
    private final RangeRequest request;
    private final View view;
    private final RangeResponse.Builder response = RangeResponse.newBuilder();
    private final long limit;

    /** The best records so far, or null if the result is in key order. */
    private final TreeSet<byte[]> sorted;

    /** Null until the first turn, because it reads all changes since its revision when it is created. */
    private RangeReader reader;

    /** How many more records that pass the filters can affect the result. */
    private long wanted;

    private long passed;
    private long keyBytes;
    private long heldBytes;

    RangeQuery(Exchange exchange, View view, RangeRequest request) {
        this.exchange = exchange;
        this.view = view;
        this.request = request;
        sorted = isInKeyOrder(request) ? null : new TreeSet<>(order(request.getSortTarget(), isDescending()));
        limit = request.getLimit() > 0 ? Math.min(request.getLimit(), Integer.MAX_VALUE) : Integer.MAX_VALUE;
    }

    private boolean isDescending() {
        return request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    }

    private void begin() {
        boolean withValues = !request.getCountOnly()
                && (!request.getKeysOnly() || request.getSortTarget() == RangeRequest.SortTarget.VALUE);
        KeyInterval range = RequestedKeys.of(request.getKey(), request.getRangeEnd());
        reader = new RangeReader(exchange, view, range, withValues, isDescending() && sorted == null);
        response.setCount(reader.count());
        // Without an explicit order or a filter, etcd sorts only the first keys, one more than the limit.
        boolean sortsAll = sorted != null && (request.getSortOrder() != RangeRequest.SortOrder.NONE || hasFilter());
        wanted = request.getCountOnly() ? 0 : Math.min(reader.count(), sortsAll ? Long.MAX_VALUE : limit + 1);
    }

    static boolean isInKeyOrder(RangeRequest request) {
        return request.getSortTarget() == RangeRequest.SortTarget.KEY;
    }

    /** Ties are in ascending key order, whatever the direction is. */
    private static Comparator<byte[]> order(RangeRequest.SortTarget target, boolean isDescending) {
        Comparator<byte[]> order = switch (target) {
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD -> Comparator.comparingLong(KeyValue::revision);
            default -> Records::compareValues;
        };
        return (isDescending ? order.reversed() : order).thenComparing(Records::compareKeys);
    }

    private boolean hasFilter() {
        return (request.getMinModRevision()
                        | request.getMaxModRevision()
                        | request.getMinCreateRevision()
                        | request.getMaxCreateRevision())
                != 0;
    }

    private boolean passes(byte[] record) {
        return isWithin(KeyValue.revision(record), request.getMinModRevision(), request.getMaxModRevision())
                && isWithin(
                        KeyValue.createRevision(record),
                        request.getMinCreateRevision(),
                        request.getMaxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    /** Adds keys to the response, and returns whether it is complete. */
    boolean proceed(TurnBudget budget) {
        return proceed(budget, Long.MAX_VALUE);
    }

    /** Also pauses once {@link #keyBytes} has reached this size, which the last page of keys can exceed. */
    boolean proceed(TurnBudget budget, long keyBytesMax) {
        if (reader == null) {
            begin();
            budget.spendItem(view.searchBytes());
        }
        while (wanted > 0 && !budget.isSpent() && keyBytes < keyBytesMax) {
            List<byte[]> page = reader.next(hasFilter() ? RangeReader.PAGE_KEYS : wanted, budget);
            if (page == null) {
                wanted = 0;
            } else {
                take(page);
            }
        }
        if (wanted > 0) {
            return false;
        }
        reader.close();
        while (sorted != null && !sorted.isEmpty() && !budget.isSpent() && keyBytes < keyBytesMax) {
            add(sorted.pollFirst());
            budget.spendItem(0);
        }
        return sorted == null || sorted.isEmpty();
    }

    private void take(List<byte[]> page) {
        long bytes = 0;
        for (byte[] record : page) {
            if (wanted == 0 || !passes(record)) {
                continue;
            }
            wanted--;
            boolean isBeyondLimit = ++passed > limit;
            response.setMore(isBeyondLimit);
            if (sorted != null) {
                sorted.add(record);
                bytes += HeapBytes.ofArray(record.length)
                        + (isBeyondLimit ? -HeapBytes.ofArray(sorted.pollLast().length) : Records.OVERHEAD_BYTES);
            } else if (!isBeyondLimit) {
                add(record);
                bytes += HeapBytes.ofArray(record.length) + Records.OVERHEAD_BYTES;
            }
        }
        heldBytes += bytes;
        exchange.hold(bytes);
    }

    private void add(byte[] record) {
        Kv kv = Records.kv(record, !request.getKeysOnly());
        keyBytes += Records.elementBytes(kv);
        response.addKvs(kv);
    }

    /** The response so far, without a header. */
    RangeResponse.Builder response() {
        return response;
    }

    /** The size of all keys that were added to the response, including those that were taken out. */
    long keyBytes() {
        return keyBytes;
    }

    /** Takes the keys so far out of the response. A sorted result stays counted, and any other is released. */
    RangeResponse takeKeys() {
        RangeResponse part =
                RangeResponse.newBuilder().addAllKvs(response.getKvsList()).build();
        response.clearKvs();
        if (sorted == null) {
            exchange.hold(-heldBytes);
            heldBytes = 0;
        }
        return part;
    }
}
