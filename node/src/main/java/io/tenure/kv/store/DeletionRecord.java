package io.tenure.kv.store;

import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.storage.entry.KeyValue;
import java.nio.ByteBuffer;

/**
 * The value of {@link HiddenKeys#DELETION} while a range leaves in several log entries. Nobody may read or write that
 * range meanwhile. Once the deletion is finished, the value is the number of deleted keys in decimal digits.
 *
 * @param firstIndex the entry that has begun the deletion
 * @param session the session of the request, which has {@code number} in it
 * @param deleted how many keys are gone
 * @param rest the part of {@code range} that may still have keys
 */
public record DeletionRecord(
        long firstIndex, long session, long number, long deleted, KeyInterval range, KeyInterval rest) {
    static final byte[] KEY = HiddenKeys.DELETION.toByteArray();

    /** No count of keys has this many digits. */
    private static final int HEAD_BYTES = 4 * Long.BYTES + 3 * Character.BYTES;

    /** Returns the unfinished deletion in the {@link KeyValue} of the hidden key, or null. It accepts null. */
    public static DeletionRecord in(byte[] keyValue) {
        return keyValue == null
                ? null
                : parse(ByteBuffer.wrap(keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue)));
    }

    /** Returns null for any other value. A cluster that is not converted yet may have a client's under this key. */
    public static DeletionRecord parse(ByteBuffer value) {
        if (value.remaining() < HEAD_BYTES) {
            return null;
        }
        long firstIndex = value.getLong();
        long session = value.getLong();
        long number = value.getLong();
        long deleted = value.getLong();
        byte[] start = new byte[value.getChar()];
        byte[] next = new byte[value.getChar()];
        byte[] end = new byte[value.getChar()];
        if (value.remaining() != start.length + next.length + end.length) {
            return null;
        }
        value.get(start).get(next).get(end);
        return new DeletionRecord(
                firstIndex, session, number, deleted, new KeyInterval(start, end), new KeyInterval(next, end));
    }

    /** Returns what {@link #parse} reads. */
    public byte[] value() {
        return ByteBuffer.allocate(HEAD_BYTES + range.bytes() + rest.start().length)
                .putLong(firstIndex)
                .putLong(session)
                .putLong(number)
                .putLong(deleted)
                .putChar((char) range.start().length)
                .putChar((char) rest.start().length)
                .putChar((char) range.end().length)
                .put(range.start())
                .put(rest.start())
                .put(range.end())
                .array();
    }

    /** Returns the record after a part that has deleted so many keys, and has stopped before {@code next}. */
    public DeletionRecord after(int keys, byte[] next) {
        return new DeletionRecord(
                firstIndex, session, number, deleted + keys, range, new KeyInterval(next, range.end()));
    }

    /** Whether a request that reads or writes these keys must wait for the end. */
    public boolean holdsBack(KeyInterval keys) {
        return range.overlaps(keys);
    }

    /** Whether some of these keys are gone already, while others of the range are not. */
    public boolean hasBegunIn(KeyInterval keys) {
        return !isEmptied() && new KeyInterval(range.start(), rest.start()).overlaps(keys);
    }

    /** Whether a read of these keys would show a part of the deletion. */
    public boolean isPartialIn(KeyInterval keys) {
        return hasBegunIn(keys) && rest.overlaps(keys);
    }

    /** Whether no key is left, so that only the count has yet to be logged. */
    public boolean isEmptied() {
        return !rest.contains(rest.start());
    }
}
