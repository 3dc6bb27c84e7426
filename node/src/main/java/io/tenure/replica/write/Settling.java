package io.tenure.replica.write;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.txn.PendingState;
import io.tenure.kv.txn.RenewalNotes;
import io.tenure.protocol.Limits;
import io.tenure.raft.RaftView;
import io.tenure.replica.members.FormatConversion;
import io.tenure.stage.Clock;
import io.tenure.storage.entry.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Gives the kept keys that a new leader finds an ordinary expiry time, a whole TTL from now. Otherwise, leaders that
 * change more often than the TTL would keep a dead holder's key forever. A living holder's next renewal keeps the key
 * again. Confined to the Raft agent's thread.
 */
final class Settling {
    /** Each node copies a value whose expiry time changes, so one entry covers only so many bytes of values. */
    private static final int VALUE_BYTES_PER_ENTRY = 1 << 20;

    /** How long a node that has just started may need for the handshake of each holder. */
    private static final long COLD_MILLIS_PER_KEY = 30;

    private static final long REFUSED_PAUSE_MILLIS = 100;

    private final RaftView raft;
    private final StateMachine store;
    private final FormatConversion conversion;
    private final RenewalNotes notes;
    private final OwnEntries entries;
    private final Clock clock;
    private final long startedNanos;

    /** The cluster time of the next step, or {@link Long#MAX_VALUE} once all keys are settled. */
    private long dueMillis = Long.MAX_VALUE;
    /** The next step continues after this kept key. Null starts from the beginning. */
    private byte[] lastKey;
    /** The most keys whose holders this leader has had to wait for. */
    private int awaitedKeys;

    Settling(ReplicaState state, RenewalNotes notes, OwnEntries entries, Clock clock) {
        raft = state.raft();
        store = state.store();
        conversion = state.conversion();
        this.notes = notes;
        this.entries = entries;
        this.clock = clock;
        startedNanos = clock.nanoTime();
    }

    void beginTerm() {
        dueMillis = 0;
        lastKey = null;
        awaitedKeys = 0;
    }

    /** The store lists all kept keys of earlier terms only once an entry of this term is applied. */
    long dueMillis() {
        return dueMillis != Long.MAX_VALUE && conversion.isStoreCurrent() ? dueMillis : Long.MAX_VALUE;
    }

    /** Settles the next kept keys that have no note, if that is due. */
    void step(PendingState pendingState) {
        if (dueMillis() > raft.timeMillis()) {
            return;
        }
        List<byte[]> kept = store.deadlines().kept(lastKey, OwnEntries.KEYS_MAX);
        List<ByteString> keys = OwnEntries.keysOf(kept);
        if (!pendingState.prepare(keys) || !pendingState.catchUp()) {
            return;
        }
        long warmAtMillis = warmAtMillis();
        List<Change> changes = new ArrayList<>();
        int checked = 0;
        for (long bytes = 0; checked < keys.size(); checked++) {
            ByteString key = keys.get(checked);
            long untilMillis = notes.has(key) ? 0 : pendingState.keptUntilMillis(key);
            if (untilMillis != 0) {
                bytes += pendingState.valueLength(key.toByteArray());
                if (bytes > VALUE_BYTES_PER_ENTRY && !changes.isEmpty()) {
                    break;
                }
                changes.add(OwnEntries.expiryOf(key, Math.max(untilMillis, warmAtMillis)));
            }
        }
        if (!entries.append(changes)) {
            dueMillis = raft.timeMillis() + REFUSED_PAUSE_MILLIS;
        } else if (checked == 0) {
            dueMillis = Long.MAX_VALUE;
        } else {
            lastKey = kept.get(checked - 1);
        }
    }

    /**
     * Returns a later expiry time for an overdue key that an earlier leader has settled, or null. Only a leader that
     * has just started grants one. The key then no longer counts as settled, so further leaders cannot prolong it
     * again.
     */
    Change extensionOf(ByteString key, PendingState pendingState) {
        boolean isSettled = store.settled().size() > 0
                && pendingState.isApplied(key)
                && store.settled().contains(store.hash().of(key.toByteArray()));
        long warmAtMillis = isSettled ? warmAtMillis() : 0;
        return warmAtMillis > raft.timeMillis() + COLD_MILLIS_PER_KEY ? OwnEntries.expiryOf(key, warmAtMillis) : null;
    }

    /** The cluster time by which all holders can have finished their handshakes with this node. It may have passed. */
    private long warmAtMillis() {
        awaitedKeys = Math.max(
                awaitedKeys, store.deadlines().keptKeys() + store.settled().size());
        long coldMillis = Math.min(COLD_MILLIS_PER_KEY * awaitedKeys, Limits.COLD_LEADER_MILLIS_MAX);
        return raft.timeMillis() + coldMillis - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startedNanos);
    }
}
