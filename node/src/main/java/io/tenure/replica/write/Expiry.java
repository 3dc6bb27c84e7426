package io.tenure.replica.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.kv.store.ExpiryIndex;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.txn.PendingState;
import io.tenure.raft.Input;
import io.tenure.raft.Raft;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Deletes expired keys while this node leads with a lease. The store supplies the candidates and {@link PendingState}
 * decides, because an unapplied entry may have renewed a key. Confined to the Raft agent's thread.
 *
 * <p>A term can begin with a grace period, in which clients find the new leader and renew their keys. A key that is
 * overdue by the length of that period is deleted anyway, so that repeated elections cannot keep it alive. A key whose
 * revision is from this term gets no grace, because its client has found the leader.
 */
final class Expiry {
    /**
     * The most expired keys that one sweep deletes. That allows 50,000 per second, in entries too small to delay client
     * writes.
     */
    private static final int KEYS_PER_SWEEP = 250;

    private static final long SWEEP_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int KEY_BYTES_PER_ENTRY = 64 << 10;

    private final Raft raft;
    private final ExpiryIndex deadlines;
    private final int graceMillis;
    private final Clock clock;
    private final Proposals proposals;
    private final Consumer<Input> step;

    /** The last term in which this node was seen with a lease. */
    private long leasedTerm;
    /** The cluster time at which that term's grace period ends. */
    private long graceEndMillis;
    /** The last log index before that term. */
    private long inheritedIndex;

    /** The overdue keys that a sweep in the grace period has last taken, to look for those of this term. */
    private List<ByteString> taken = List.of();
    /** Whether the next sweep must check those keys, which the index does not return again. */
    private boolean isTakenUnchecked;

    private long turnNanos;
    private long sweptNanos;
    private boolean hasExpiringKeys;
    /**
     * The next sweep continues after this key, to skip deletions that are not applied yet. Null starts from the
     * beginning.
     */
    private byte[] sweptKey;

    Expiry(Raft raft, ExpiryIndex deadlines, int graceMillis, Clock clock, Proposals proposals, Consumer<Input> step) {
        this.raft = raft;
        this.deadlines = deadlines;
        this.graceMillis = graceMillis;
        this.clock = clock;
        this.proposals = proposals;
        this.step = step;
        sweptNanos = clock.nanoTime();
    }

    /**
     * Tells the core whether any key has a TTL, which also advances the cluster time. The core is not told again while
     * no key has a TTL.
     */
    void beginTurn(long now) {
        turnNanos = now;
        boolean had = hasExpiringKeys;
        hasExpiringKeys = deadlines.firstMillis() != ExpiryIndex.NONE;
        if (had || hasExpiringKeys) {
            step.accept(new Input.Deadlines(hasExpiringKeys));
        }
        beginGraceIfNewlyLeased();
    }

    private void beginGraceIfNewlyLeased() {
        if (leasedTerm != raft.currentTerm() && raft.lease() != null) {
            leasedTerm = raft.currentTerm();
            graceEndMillis = raft.timeMillis() + graceMillis;
            inheritedIndex =
                    raft.log().lastAtOrBelow(Long.MAX_VALUE, leasedTerm - 1).index();
            deadlines.forgetSeen();
        }
    }

    private boolean isInGrace() {
        return leasedTerm == raft.currentTerm() && raft.timeMillis() < graceEndMillis;
    }

    /** The cluster time at which a sweep has work, given the earliest expiry time. */
    private long sweepMillis(long firstMillis) {
        if (!isInGrace() || isTakenUnchecked) {
            return firstMillis;
        }
        return Math.min(Math.min(firstMillis + graceMillis, graceEndMillis), deadlines.nextUnseenMillis());
    }

    /** The latest expiry time at which even a key of an earlier term is deleted now. */
    private long cutoffMillis() {
        long nowMillis = raft.timeMillis();
        return isInGrace() ? Math.max(0, nowMillis - graceMillis) : nowMillis;
    }

    private boolean hasExpired(ByteString key, PendingState pendingState) {
        boolean isOfThisTerm = isInGrace() && pendingState.revisionOf(key) > inheritedIndex;
        return pendingState.isOverdue(key, isOfThisTerm ? raft.timeMillis() : cutoffMillis());
    }

    /**
     * The cluster time at which a request's TTL starts. It includes the time since this turn began, because the request
     * may have arrived during a pause of this thread. The added 2 ms round both times up, so that no key expires early.
     */
    long arrivalMillis() {
        return raft.timeMillis() + TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - turnNanos) + 2;
    }

    /** The time of the next {@link #sweep}. */
    long dueNanos() {
        long firstMillis = deadlines.firstMillis();
        if (firstMillis == ExpiryIndex.NONE || raft.lease() == null) {
            return Stage.NEVER;
        }
        long leftNanos = Math.min(
                TimeUnit.MILLISECONDS.toNanos(Math.max(0, sweepMillis(firstMillis) - raft.timeMillis())),
                raft.timing().heartbeatNanos());
        return Math.max(turnNanos + leftNanos, sweptNanos + SWEEP_PAUSE_NANOS);
    }

    /** Deletes the next expired keys if that is due. The pending state is requested only then. */
    void sweep(Supplier<PendingState> pendingState) {
        if (!hasExpiringKeys || dueNanos() > turnNanos) {
            return;
        }
        sweptNanos = turnNanos;
        List<byte[]> due = deadlines.due(cutoffMillis(), sweptKey, KEYS_PER_SWEEP);
        List<ByteString> keys = keysOf(due);
        if (pendingState.get().prepare(keys)) {
            sweptKey = due.size() < KEYS_PER_SWEEP || !pendingState.get().catchUp() ? null : due.get(due.size() - 1);
            deleteExpired(keys, pendingState.get());
        }
        if (isInGrace()) {
            sweepKeysOfThisTerm(pendingState.get());
        } else {
            taken = List.of();
        }
    }

    private void sweepKeysOfThisTerm(PendingState pendingState) {
        if (!isTakenUnchecked) {
            taken = keysOf(deadlines.takeUnseen(raft.timeMillis(), KEYS_PER_SWEEP));
        }
        isTakenUnchecked = !pendingState.prepare(taken) || !pendingState.catchUp();
        if (!isTakenUnchecked) {
            deleteExpired(taken, pendingState);
        }
    }

    private static List<ByteString> keysOf(List<byte[]> keyValues) {
        return keyValues.stream()
                .map(each -> UnsafeByteOperations.unsafeWrap(KeyValue.keyBytes(each)))
                .toList();
    }

    /** Called if the core refuses an entry of deletions. The next sweep then finds those keys again. */
    void onRefused() {
        sweptKey = null;
        isTakenUnchecked = true;
    }

    /**
     * Appends deletions for the given keys that have expired. The caller must first propose any encoded writes to these
     * keys.
     */
    void deleteExpired(List<ByteString> keys, PendingState pendingState) {
        if (!hasExpiringKeys || raft.lease() == null || !pendingState.catchUp()) {
            return;
        }
        beginGraceIfNewlyLeased(); // The lease may have arrived since the turn began.
        List<Change> deletions = new ArrayList<>();
        int keyBytes = 0;
        for (ByteString key : new LinkedHashSet<>(keys)) {
            if (hasExpired(key, pendingState)) {
                deletions.add(new Change(Operation.DEL, KeyValue.copyOf(key.toByteArray(), 0, key.size(), 0)));
                keyBytes += key.size();
            }
            if (deletions.size() == KEYS_PER_SWEEP || keyBytes >= KEY_BYTES_PER_ENTRY) {
                propose(deletions);
                keyBytes = 0;
            }
        }
        propose(deletions);
    }

    private void propose(List<Change> deletions) {
        if (!deletions.isEmpty()) {
            proposals.addAtOnce(Input.NO_TICKET, SessionTable.NO_HASH, deletions, SessionTag.LEADER, 1);
            proposals.propose();
            deletions.clear();
        }
    }
}
