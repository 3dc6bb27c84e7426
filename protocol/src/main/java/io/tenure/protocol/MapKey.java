package io.tenure.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Bytes that a client has chosen, as the key of a {@code HashMap} or a {@code HashSet}. It is immutable.
 *
 * <p>A {@code ByteString} or a {@code ByteBuffer} must not be such a key. Their hash codes collide for texts as plain
 * as {@code Aa} and {@code BB}, and the map then searches them one by one. This hash code collides only by design, and
 * the map then searches a tree, because the class is comparable with itself. A {@code Path} needs a {@code TreeSet}
 * instead, and a {@code String} is safe in a {@code HashSet}, but not in {@code Set.copyOf}.
 */
public final class MapKey implements Comparable<MapKey> {
    private final byte[] bytes;
    private final int hash;

    private MapKey(byte[] bytes) {
        this.bytes = bytes;
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length);
        hash = (int) checksum.getValue();
    }

    /** Copies the bytes, so that the map does not retain the frame of which they may be a view. */
    public static MapKey of(ByteString bytes) {
        return new MapKey(bytes.toByteArray());
    }

    public ByteString bytes() {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    @Override
    public int compareTo(MapKey other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MapKey that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
