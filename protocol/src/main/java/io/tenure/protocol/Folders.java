package io.tenure.protocol;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyGrouping;
import java.util.Arrays;
import java.util.BitSet;

/** Finds the folder of a key, as {@code KeyGrouping} in {@code client.proto} defines it. Immutable. */
public final class Folders {
    /** The most delimiters that one scan may have. */
    public static final int DELIMITERS_MAX = 8;

    private final int prefixLength;
    private final BitSet delimiters = new BitSet();

    /** The grouping's prefix length must not be negative. */
    public Folders(KeyGrouping grouping) {
        prefixLength = grouping.getPrefixLength();
        grouping.getDelimiters().forEach(delimiter -> delimiters.set(Byte.toUnsignedInt(delimiter)));
    }

    /** Returns the key up to and including its first delimiter after the prefix, or null if it has none. */
    public byte[] folderOf(byte[] key) {
        for (int i = prefixLength; i < key.length; i++) {
            if (delimiters.get(Byte.toUnsignedInt(key[i]))) {
                return Arrays.copyOf(key, i + 1);
            }
        }
        return null;
    }

    /** Returns the folder of a key given as a byte string, or null if it has none. */
    public ByteString folderOf(ByteString key) {
        byte[] folder = delimiters.isEmpty() ? null : folderOf(key.toByteArray());
        return folder == null ? null : ByteString.copyFrom(folder);
    }
}
