package io.tenure.transaction;

import com.google.protobuf.ByteString;
import io.tenure.entry.KeyValue;
import io.tenure.entry.LineParser;
import io.tenure.entry.Operation;
import io.tenure.raft.Entry;
import io.tenure.raft.RaftLog;
import io.tenure.store.Deadlines;
import io.tenure.store.StateMachine;
import io.tenure.transaction.PendingKeys.Pending;

/**
 * The keys as they will be once all of a leader's log is applied: the store, and over it what the lines beyond it do. Those are read only when
 * a transaction asks or keys expire; else plain SETs pay nothing. The applier goes on meanwhile, but only with keys that are answered from here. Good for one
 * leadership, in which the log is never cut. Confined to the raft agent's thread.
 */
public final class Tip {
    private static final int CHANGES_MAX = 1_000_000;

    /** Of values that are copied in one turn, which holds up the core; and of those that are kept here though no line has them. */
    private static final long COPIED_BYTES_MAX = 16 << 20;

    private final RaftLog log;
    private final StateMachine store;
    private final LineParser parser = new LineParser();

    private final PendingKeys pending = new PendingKeys();

    private long readIndex;
    private long copiedInTurnBytes;
    private long switchIndex;

    /** Of a log that keeps in memory all that {@code store} has not applied. */
    public Tip(RaftLog log, StateMachine store) {
        this.log = log;
        this.store = store;
    }

    /** Reads what was appended since the last time; false if nothing can be judged before the next turn, or before more is applied. */
    public boolean catchUp() {
        long applied = forgetApplied();
        if (applied < log.base().index()) {
            return false;
        }
        switchIndex = Math.max(switchIndex, store.switchIndex());
        for (readIndex = Math.max(readIndex, applied); readIndex < log.lastIndex() && readsOn(); readIndex++) {
            read(readIndex + 1);
        }
        return readIndex == log.lastIndex() && !isBusy();
    }

    /** Not beyond the switch of formats until the store has that: only the store knows the keys from before, which an EXPIRE copies. */
    private boolean readsOn() {
        return !isBusy() && (switchIndex == 0 || store.switchIndex() > 0);
    }

    private boolean isBusy() {
        return pending.size() >= CHANGES_MAX || Math.max(pending.copiedBytes(), copiedInTurnBytes) > COPIED_BYTES_MAX;
    }

    /** The core has had its turn. */
    public void beginTurn() {
        copiedInTurnBytes = 0;
        forgetApplied();
    }

    void onCopied(int bytes) {
        copiedInTurnBytes += bytes;
    }

    /** Leaves to the store what that has by now; returns up to which index. */
    private long forgetApplied() {
        long applied = store.appliedIndex();
        pending.forgetUpTo(applied);
        return applied;
    }

    /** Whether the log has the switch of formats, applied or not. */
    public boolean hasSwitch() {
        return switchIndex > 0;
    }

    /**
     * A key at the tip.
     *
     * @param keyValue null if it is absent
     * @param index of the newest line that touches it, deletions included; 0 if the store has that
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared, and the array never changes.
    record Found(byte[] keyValue, long index) {}

    /** Looks a key up; unless {@code withValue}, its value may be left empty. */
    Found find(byte[] key, boolean withValue) {
        Pending found = pending.newest(key);
        return found == null
                ? new Found(withValue ? store.find(key) : store.findStamped(key), 0)
                : new Found(found.keyValue(), found.index());
    }

    /** Whether the key has that revision and no deadline; with 0, whether it is absent. */
    public boolean hasRevisionWithoutDeadline(byte[] key, long revision) {
        byte[] found = find(key, false).keyValue();
        return found == null
                ? revision == 0
                : KeyValue.revision(found) == revision && KeyValue.deadlineMillis(found) == Deadlines.NONE;
    }

    /** Whether the key is there with a deadline that has come. */
    public boolean isOverdue(ByteString key, long nowMillis) {
        byte[] found = find(key.toByteArray(), false).keyValue();
        return found != null
                && KeyValue.deadlineMillis(found) != Deadlines.NONE
                && KeyValue.deadlineMillis(found) <= nowMillis;
    }

    /** Of a key that is there, in bytes. */
    int valueLength(byte[] key) {
        Pending found = pending.newest(key);
        return found == null ? store.valueLength(key) : KeyValue.valueLength(found.keyValue());
    }

    private void read(long index) {
        Entry entry = log.entry(index);
        if (Operation.SET.begins(entry) || Operation.DEL.begins(entry)) {
            pending.addLine(index, entry);
            return;
        }
        parser.parse(entry.bytes(), entry.offset(), entry.length());
        if (parser.operation() == Operation.FORMAT) {
            // Nothing is judged before this is applied, and with it all before.
            switchIndex = index;
            pending.forgetUpTo(index);
        }
        for (boolean more = parser.hasChange(); more; more = parser.nextChange()) {
            byte[] told = KeyValue.stamp(parser.keyValue(), index, parser.deadlineMillis());
            // If the store is ahead of this line, so is a line that is yet to be read here.
            byte[] renewed = parser.change() == Operation.EXPIRE
                    ? withDeadline(find(KeyValue.keyBytes(told), true).keyValue(), parser.deadlineMillis())
                    : null;
            if (renewed == null) {
                pending.addChange(index, told, parser.change() == Operation.SET);
            } else {
                pending.addCopy(index, renewed);
            }
        }
    }

    static byte[] withDeadline(byte[] keyValue, long deadlineMillis) {
        return keyValue == null ? null : KeyValue.stamp(keyValue.clone(), KeyValue.revision(keyValue), deadlineMillis);
    }
}
