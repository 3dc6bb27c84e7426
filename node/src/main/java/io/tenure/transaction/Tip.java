package io.tenure.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.entry.KeyValue;
import io.tenure.entry.LineParser;
import io.tenure.entry.Operation;
import io.tenure.raft.Entry;
import io.tenure.raft.RaftLog;
import io.tenure.store.Deadlines;
import io.tenure.store.StateMachine;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The keys as they will be once all of a leader's log is applied: the store, and over it what the lines beyond it do. Those are read only when
 * a transaction asks or keys expire; else plain SETs pay nothing. The applier goes on meanwhile, but only with keys that are answered from here. Good for one
 * leadership, in which the log is never cut. Confined to the raft agent's thread.
 */
public final class Tip {
    private static final int KEYS_MAX = 1_000_000;

    /** Of values that are copied in one turn, which holds up the core; and of those that are kept here though no line has them. */
    private static final long COPIED_BYTES_MAX = 16 << 20;

    /** What the newest line that touches a key leaves of it; null if it is absent. */
    private static final class Pending {
        private final long index;
        private final byte[] keyValue;
        private final int copiedBytes;

        private Pending(long index, byte[] keyValue, int copiedBytes) {
            this.copiedBytes = copiedBytes;
            this.index = index;
            this.keyValue = keyValue;
        }
    }

    private final RaftLog log;
    private final StateMachine store;
    private final LineParser parser = new LineParser();

    /** In the order of the log. */
    private final Map<ByteString, Pending> pending = new LinkedHashMap<>();

    private long readIndex;
    private long keptBytes;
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
        for (readIndex = Math.max(readIndex, applied); readIndex < log.lastIndex() && !isBusy(); readIndex++) {
            read(readIndex + 1);
        }
        return readIndex == log.lastIndex() && !isBusy();
    }

    private boolean isBusy() {
        return pending.size() >= KEYS_MAX || Math.max(keptBytes, copiedInTurnBytes) > COPIED_BYTES_MAX;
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
        Iterator<Pending> oldest = pending.values().iterator();
        while (oldest.hasNext()) {
            Pending each = oldest.next();
            if (each.index > applied) {
                break;
            }
            keptBytes -= each.copiedBytes;
            oldest.remove();
        }
        return applied;
    }

    /** Whether the log has the switch of formats, applied or not. */
    public boolean hasSwitch() {
        return switchIndex > 0;
    }

    /** Index of the newest line that touches the key, deletions included; 0 if that is applied. */
    long indexOf(ByteString key) {
        Pending found = pending.get(key);
        return found == null ? 0 : found.index;
    }

    /** The key as a {@link KeyValue}; null if it is absent. */
    byte[] find(ByteString key) {
        Pending found = pending.get(key);
        return found == null ? store.find(key.toByteArray()) : found.keyValue;
    }

    /** The same, but its value may be left empty. */
    byte[] findStamped(ByteString key) {
        Pending found = pending.get(key);
        return found == null ? store.findStamped(key.toByteArray()) : found.keyValue;
    }

    /** Whether the key is there with a deadline that has come. */
    public boolean isOverdue(ByteString key, long nowMillis) {
        byte[] found = findStamped(key);
        return found != null
                && KeyValue.deadlineMillis(found) != Deadlines.NONE
                && KeyValue.deadlineMillis(found) <= nowMillis;
    }

    /** Of a key that is there, in bytes. */
    int valueLength(ByteString key) {
        Pending found = pending.get(key);
        return found == null ? store.valueLength(key.toByteArray()) : KeyValue.valueLength(found.keyValue);
    }

    private void read(long index) {
        Entry entry = log.entry(index);
        parser.parse(entry.bytes(), entry.offset(), entry.length());
        if (parser.operation() == Operation.FORMAT) {
            // Nothing is judged before this is applied, and with it all before.
            switchIndex = index;
            pending.clear();
        }
        for (boolean more = parser.hasChange(); more; more = parser.nextChange()) {
            byte[] told = parser.keyValue();
            ByteString key = UnsafeByteOperations.unsafeWrap(KeyValue.keyBytes(told));
            byte[] after = switch (parser.change()) {
                case SET -> KeyValue.stamp(told, index, parser.deadlineMillis());
                // If the store is ahead of this line, so is a line that is yet to be read here.
                case EXPIRE -> withDeadline(find(key), parser.deadlineMillis());
                default -> null;
            };
            Pending older = pending.remove(key);
            int copiedBytes = parser.change() == Operation.EXPIRE && after != null ? after.length : 0;
            keptBytes += copiedBytes - (older == null ? 0 : older.copiedBytes);
            pending.put(key, new Pending(index, after, copiedBytes));
        }
    }

    static byte[] withDeadline(byte[] keyValue, long deadlineMillis) {
        return keyValue == null ? null : KeyValue.stamp(keyValue.clone(), KeyValue.revision(keyValue), deadlineMillis);
    }
}
