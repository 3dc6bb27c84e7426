package io.tenure.cli.history;

import io.tenure.protocol.tls.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/** Numbers keys from 0. It keeps 96 bits of each key's SHA-256, so a million keys of any length need about 20 MiB. */
final class KeyNumbers {
    static final int NONE = -1;

    private final MessageDigest sha256 = Sha256.newDigest();
    private long[] highBits = new long[16];
    private int[] lowBits = new int[16];

    /** An open hash table of the numbers plus one, which is at most half full. */
    private int[] slots = new int[32];

    private int count;

    /** Returns {@link #NONE} for a key that was never added. */
    int find(byte[] key) {
        ByteBuffer hash = ByteBuffer.wrap(sha256.digest(key));
        return slots[slotOf(hash.getLong(), hash.getInt())] - 1;
    }

    int count() {
        return count;
    }

    int findOrAdd(byte[] key) {
        if (count == highBits.length) {
            grow();
        }
        ByteBuffer hash = ByteBuffer.wrap(sha256.digest(key));
        highBits[count] = hash.getLong();
        lowBits[count] = hash.getInt();
        int slot = slotOf(highBits[count], lowBits[count]);
        if (slots[slot] == 0) {
            slots[slot] = ++count;
        }
        return slots[slot] - 1;
    }

    private int slotOf(long high, int low) {
        int slot = low & (slots.length - 1);
        while (slots[slot] != 0 && (highBits[slots[slot] - 1] != high || lowBits[slots[slot] - 1] != low)) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private void grow() {
        highBits = Arrays.copyOf(highBits, 2 * count);
        lowBits = Arrays.copyOf(lowBits, 2 * count);
        slots = new int[4 * count];
        for (int number = 0; number < count; number++) {
            slots[slotOf(highBits[number], lowBits[number])] = number + 1;
        }
    }
}
