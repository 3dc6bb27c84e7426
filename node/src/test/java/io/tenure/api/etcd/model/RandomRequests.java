package io.tenure.api.etcd.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.reference.EtcdEvaluation;
import io.tenure.reference.Store;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Draws valid and invalid requests for a few keys and leases. It looks at the model to hit the boundaries. */
public final class RandomRequests {
    /** A revision that no test reaches. */
    public static final long FAR_FUTURE = 1L << 40;

    private static final int DEPTH_MAX = 3;
    private static final int UNKNOWN_ENUM = 9;

    /**
     * What the requests are made of. No write touches a key below the smallest of {@code keys}.
     *
     * @param keys at most 12, because etcd sorts more than that in no defined order
     * @param otherKeys reads, comparisons and watches name these too
     */
    public record Parts(
            List<ByteString> keys,
            List<ByteString> otherKeys,
            Supplier<ByteString> values,
            List<Long> leases,
            List<Long> leaseSeconds) {}

    private final RandomGenerator random;
    private final Parts parts;
    private final Store model;
    private final LongSupplier present;

    public RandomRequests(RandomGenerator random, Parts parts, Store model, LongSupplier present) {
        this.random = random;
        this.parts = parts;
        this.model = model;
        this.present = present;
    }

    /** Returns a request that {@link EtcdEvaluation} knows. */
    public Message next() {
        int choice = random.nextInt(100);
        if (choice < 20) {
            return oneIn(50)
                    ? range().toBuilder().setSortTargetValue(UNKNOWN_ENUM).build()
                    : range();
        } else if (choice < 42) {
            return put();
        } else if (choice < 48) {
            return delete();
        } else if (choice < 86) {
            return oneIn(60) ? longTxn() : txn(1, oneIn(5));
        }
        return switch (choice) {
            case 86, 87 ->
                CompactionRequest.newBuilder()
                        .setRevision(revision())
                        .setPhysical(oneIn(4))
                        .build();
            case 88, 89 -> LeaseId.newBuilder().setID(anyLease()).build();
            case 90, 91, 92 ->
                LeaseTimeToLiveRequest.newBuilder()
                        .setID(anyLease())
                        .setKeys(!oneIn(3))
                        .build();
            case 93 -> EmptyRequest.getDefaultInstance();
            default ->
                LeaseGrantRequest.newBuilder()
                        .setID(pick(parts.leases()))
                        .setTTL(oneIn(20) ? pick(List.of(9_000_000_001L, Long.MAX_VALUE)) : pick(parts.leaseSeconds()))
                        .build();
        };
    }

    public long anyLease() {
        return oneIn(20) ? 0 : pick(parts.leases());
    }

    public WatchCreateRequest watch() {
        ByteString key = keyToRead();
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end(key))
                .setStartRevision(oneIn(2) ? 0 : revision())
                .setPrevKv(oneIn(2))
                .setProgressNotify(oneIn(3))
                .setFragment(oneIn(4))
                .setWatchId(oneIn(3) ? random.nextInt(5) : 0);
        while (oneIn(5)) {
            watch.addFiltersValue(oneIn(8) ? UNKNOWN_ENUM : random.nextInt(2));
        }
        return watch.build();
    }

    private RangeRequest range() {
        ByteString key = keyToRead();
        return RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end(key))
                .setLimit(oneIn(2) ? 0 : oneIn(20) ? Long.MAX_VALUE : random.nextInt(-1, 5))
                .setRevision(oneIn(4) ? revision() : 0)
                .setSortOrderValue(oneIn(2) ? 0 : enumValue(3))
                .setSortTargetValue(oneIn(2) ? 0 : random.nextInt(5))
                .setSerializable(oneIn(3))
                .setKeysOnly(oneIn(5))
                .setCountOnly(oneIn(8))
                .setMinModRevision(oneIn(10) ? revision() : 0)
                .setMaxModRevision(oneIn(10) ? revision() : 0)
                .setMinCreateRevision(oneIn(10) ? revision() : 0)
                .setMaxCreateRevision(oneIn(10) ? revision() : 0)
                .build();
    }

    private PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(keyToWrite())
                .setPrevKv(oneIn(3))
                .setIgnoreValue(oneIn(10))
                .setIgnoreLease(oneIn(10));
        if (!put.getIgnoreValue() || oneIn(12)) {
            put.setValue(parts.values().get());
        }
        if (oneIn(put.getIgnoreLease() ? 12 : 3)) {
            List<Long> granted = model.leasesAt(present.getAsLong()).stream()
                    .filter(parts.leases()::contains)
                    .toList();
            put.setLease(granted.isEmpty() || oneIn(8) ? anyLease() : pick(granted));
        }
        return put.build();
    }

    private DeleteRangeRequest delete() {
        ByteString key = keyToWrite();
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(oneIn(2) ? ByteString.EMPTY : end(key))
                .setPrevKv(oneIn(2))
                .build();
    }

    private TxnRequest txn(int depth, boolean onlyReads) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int left = pick(List.of(0, 1, 1, 1, 2, 3)); left > 0; left--) {
            txn.addCompare(compare());
        }
        for (int left = random.nextInt(6 - depth); left > 0; left--) {
            txn.addSuccess(operation(depth, onlyReads));
        }
        for (int left = random.nextInt(3); left > 0; left--) {
            txn.addFailure(operation(depth, onlyReads));
        }
        return txn.build();
    }

    /** Returns a Txn around the limit of 1,024 operations, which a nested one shares with its parent. */
    private TxnRequest longTxn() {
        TxnRequest.Builder txn = txn(DEPTH_MAX - 1, false).toBuilder();
        RequestOp.Builder count = RequestOp.newBuilder()
                .setRequestRange(
                        RangeRequest.newBuilder().setKey(pick(parts.keys())).setCountOnly(true));
        Compare compare = Compare.newBuilder().setKey(pick(parts.keys())).build();
        int part = random.nextInt(3);
        for (int left = random.nextInt(1019, 1026); left > 0; left--) {
            switch (part) {
                case 0 -> txn.addCompare(compare);
                case 1 -> txn.addSuccess(count);
                default -> txn.addFailure(count);
            }
        }
        return txn.build();
    }

    private RequestOp operation(int depth, boolean onlyReads) {
        RequestOp.Builder op = RequestOp.newBuilder();
        int choice = random.nextInt(10);
        if (oneIn(300)) {
            return op.build();
        } else if (choice == 0 && depth < DEPTH_MAX) {
            return op.setRequestTxn(txn(depth + 1, onlyReads)).build();
        } else if (choice < 5 || onlyReads) {
            return op.setRequestRange(range()).build();
        }
        return (choice < 8 ? op.setRequestPut(put()) : op.setRequestDeleteRange(delete())).build();
    }

    private Compare compare() {
        ByteString key = keyToRead();
        Kv kv = someState(key);
        Compare.Builder compare = Compare.newBuilder()
                .setKey(key)
                .setRangeEnd(oneIn(3) ? end(key) : ByteString.EMPTY)
                .setResultValue(oneIn(3) ? 0 : enumValue(4))
                .setTargetValue(enumValue(5));
        // The operand need not match the target, and may be missing.
        switch (oneIn(15) ? random.nextInt(6) : compare.getTargetValue()) {
            case 0 -> compare.setVersion(oneIn(2) ? kv.getVersion() : random.nextInt(-1, 4));
            case 1 -> compare.setCreateRevision(oneIn(3) ? revision() : kv.getCreateRevision());
            case 2 -> compare.setModRevision(oneIn(3) ? revision() : kv.getModRevision());
            case 3 -> compare.setValue(oneIn(3) ? parts.values().get() : kv.getValue());
            case 4 -> compare.setLease(oneIn(3) ? anyLease() : kv.getLease());
            default -> compare.clearTargetUnion();
        }
        return compare.build();
    }

    /** Returns a key's present or recent state, which is all zeros if it was absent. */
    private Kv someState(ByteString key) {
        Kv kv = model.find(key, present.getAsLong() - (oneIn(4) ? random.nextInt(8) : 0));
        return kv == null ? Kv.getDefaultInstance() : kv;
    }

    private long revision() {
        long now = present.getAsLong();
        return switch (random.nextInt(16)) {
            case 0 -> pick(List.of(-5L, -1L, 0L, 1L, FAR_FUTURE));
            case 1 -> now + 1;
            case 2, 3 -> now;
            case 4, 5 -> Math.min(now, model.compactedAt(now) + random.nextInt(-1, 2));
            case 6, 7 -> someState(pick(parts.keys())).getModRevision();
            case 8 -> someState(pick(parts.keys())).getCreateRevision();
            case 9 -> Math.max(1, now - random.nextInt(300));
            default -> Math.max(1, now - random.nextInt(20));
        };
    }

    private ByteString keyToWrite() {
        return oneIn(150) ? ByteString.EMPTY : pick(parts.keys());
    }

    private ByteString keyToRead() {
        return oneIn(4) ? pick(parts.otherKeys()) : keyToWrite();
    }

    private ByteString end(ByteString key) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> ByteString.EMPTY;
            case 2, 3 -> Store.ZERO_BYTE;
            case 4 -> pick(parts.keys()).concat(Store.ZERO_BYTE);
            case 5 -> key.isEmpty() ? key : ByteString.copyFrom(new byte[] {(byte) (key.byteAt(0) + 1)});
            default -> keyToRead();
        };
    }

    private int enumValue(int count) {
        return oneIn(100) ? UNKNOWN_ENUM : random.nextInt(count);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
