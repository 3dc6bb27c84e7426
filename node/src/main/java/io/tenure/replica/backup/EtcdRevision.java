package io.tenure.replica.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * How etcd stores a revision: its number (8 bytes), an underscore, and the position of a change within it (8). A
 * deletion adds the letter t.
 */
final class EtcdRevision {
    private static final int BYTES = 17;

    /** It leaves room for the revisions of a restored cluster in the 61 bits that a record has for them. */
    private static final long NUMBER_MAX = 1L << 56;

    private EtcdRevision() {}

    static byte[] stored(long number, long position) {
        return ByteBuffer.allocate(BYTES)
                .putLong(number)
                .put((byte) '_')
                .putLong(position)
                .array();
    }

    static long numberIn(ByteBuffer stored) {
        long number =
                stored.limit() < BYTES ? -1 : stored.order(ByteOrder.BIG_ENDIAN).getLong(0);
        if (number < 0 || number > NUMBER_MAX) {
            throw new BoltFile.DamagedException("it has an invalid revision");
        }
        return number;
    }

    static boolean isDeletion(ByteBuffer stored) {
        return stored.limit() > BYTES;
    }
}
