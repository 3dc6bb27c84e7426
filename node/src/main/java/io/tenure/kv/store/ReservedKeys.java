package io.tenure.kv.store;

import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.raft.Entry;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.EncodedField;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Moves the keys that clients of an old cluster have written among the {@link HiddenKeys}, so that its conversion hides
 * none of them. Any thread may use it, while nothing else writes to those keys or to their new names.
 */
public final class ReservedKeys {
    private static final String PREFIX = "tenure-moved";
    private static final int KEYS_MAX = 250;

    /** One transaction that renames a key and keeps its TTL, and the warning that tells the operator about it. */
    public record Move(Entry entry, String warning) {}

    private ReservedKeys() {}

    /** Returns as many moves as can be encoded in one short step. Call it again once the store has applied them. */
    public static List<Move> nextMoves(StateMachine store, long term) {
        List<Move> moves = new ArrayList<>();
        List<byte[]> keys = store.hidesKeys()
                ? List.of()
                : store.keys().page(HiddenKeys.START.toByteArray(), null, KEYS_MAX, false);
        Set<ByteBuffer> taken = new HashSet<>();
        long bytes = 0;
        for (int i = 0; i < keys.size() && bytes < TurnBudget.STEP_BYTES; i++) {
            byte[] record = store.find(keys.get(i));
            if (record != null) { // The key may just have expired.
                moves.add(move(record, freeName(keys.get(i), store, taken), term));
                bytes += record.length;
            }
        }
        return moves;
    }

    /** The name must not overwrite another key, and clients must be able to use it, so a long one loses its end. */
    private static byte[] freeName(byte[] key, StateMachine store, Set<ByteBuffer> taken) {
        for (int attempt = 1; ; attempt++) {
            byte[] prefix = (PREFIX + (attempt == 1 ? "" : "-" + attempt) + '/').getBytes(StandardCharsets.US_ASCII);
            byte[] name = Arrays.copyOf(prefix, Math.min(Limits.KEY_BYTES_MAX, prefix.length + key.length));
            System.arraycopy(key, 0, name, prefix.length, name.length - prefix.length);
            if (store.findStamped(name) == null && taken.add(ByteBuffer.wrap(name))) {
                return name;
            }
        }
    }

    private static Move move(byte[] record, byte[] name, long term) {
        long deadlineMillis = KeyValue.deadlineMillis(record);
        byte[] moved = KeyValue.allocate(name.length, KeyValue.valueLength(record));
        System.arraycopy(name, 0, moved, KeyValue.keyStart(), name.length);
        System.arraycopy(
                record, KeyValue.valueStart(record), moved, KeyValue.valueStart(moved), KeyValue.valueLength(record));
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(Operation.SET, KeyValue.stamp(moved, 0, deadlineMillis)));
        if (KeptTtl.in(deadlineMillis) > 0) {
            changes.add(new Change(Operation.EXPIRE, moved));
        }
        changes.add(new Change(Operation.DEL, record));
        LineEncoder encoder = new LineEncoder();
        encoder.append(changes, SessionTag.LEADER, 1, term);
        return new Move(
                encoder.finish().get(0),
                "the key " + escaped(KeyValue.keyBytes(record)) + " is renamed to " + escaped(name)
                        + ", because its old name is reserved for the etcd port");
    }

    private static String escaped(byte[] key) {
        EncodedField field = new EncodedField();
        byte[] text = new byte[field.escape(key, 0, key.length)];
        field.copyTo(text, 0);
        return new String(text, StandardCharsets.UTF_8);
    }
}
