package io.tenure.replica.timeline;

import io.tenure.protocol.proto.LeaseRecord;
import io.tenure.raft.lease.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Records when this node held one kind of lease. Confined to the Raft agent's thread. */
final class LeaseRecorder {
    static final int RECORDS_MAX = 64;

    private final boolean isReadLease;
    private final long startNanos;
    private final List<LeaseRecord> records = new ArrayList<>();

    /** The current lease, or null. */
    private Lease held;

    private long renewedNanos;

    LeaseRecorder(boolean isReadLease, long startNanos) {
        this.isReadLease = isReadLease;
        this.startNanos = startNanos;
    }

    /** Records the lease that this node now holds (null for none), and returns whether the records have changed. */
    boolean update(long now, Lease current) {
        Lease valid = current != null && current.endNanos() - now > 0 ? current : null;
        boolean hasEnded = held != null && (valid == null || valid.term() != held.term() || now - held.endNanos() >= 0);
        if (hasEnded) {
            long endNanos = now - held.endNanos() < 0 ? now : held.endNanos();
            int last = records.size() - 1;
            records.set(
                    last,
                    records.get(last).toBuilder().setEndMillis(millis(endNanos)).build());
        }
        boolean hasBegun = valid != null && (held == null || hasEnded);
        if (hasBegun) {
            begin(now, valid.term());
        }
        if (valid != null && (hasBegun || valid.endNanos() != held.endNanos())) {
            renewedNanos = now;
        }
        held = valid;
        return hasEnded || hasBegun;
    }

    private void begin(long now, long term) {
        if (records.size() == RECORDS_MAX) {
            records.remove(0);
        }
        records.add(LeaseRecord.newBuilder()
                .setIsReadLease(isReadLease)
                .setTerm(term)
                .setStartMillis(millis(now))
                .build());
    }

    private long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
    }

    boolean isHeld() {
        return held != null;
    }

    /** When a lease was last granted or extended. */
    long renewedNanos() {
        return renewedNanos;
    }

    List<LeaseRecord> records() {
        return records;
    }
}
