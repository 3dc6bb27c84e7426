package io.tenure.protocol;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The keys that store etcd's leases, its compaction mark and an unfinished deletion. No client can read or write them.
 * They are the last keys in byte order, so ending a range at {@link #START} leaves them out.
 */
public final class HiddenKeys {
    /** {@link #START} with one character for each byte, as a constant for packages that use no class of this one. */
    public static final String START_TEXT = "\377\377\377\377\377\377\377\377tenure/";

    private static final byte[] START_BYTES = START_TEXT.getBytes(StandardCharsets.ISO_8859_1);

    /** The smallest hidden key: eight bytes 0xff, and then {@code tenure/}. */
    public static final ByteString START = ByteString.copyFrom(START_BYTES);

    /** The key whose value is the revision of the last compaction, in decimal digits. */
    public static final ByteString COMPACTED = named("compacted");

    /** The key that records the deletion of a range which is too large for one log entry. */
    public static final ByteString DELETION = named("deletion");

    /** The reason for refusing a request that names a hidden key. */
    public static final String RESERVED =
            "the keys from eight bytes 0xff and \"tenure/\" on are reserved for the etcd port; use another key";

    private HiddenKeys() {}

    static ByteString named(String name) {
        return START.concat(ByteString.copyFromUtf8(name));
    }

    public static boolean contains(ByteString key) {
        return !key.isEmpty()
                && key.byteAt(0) == START_BYTES[0]
                && ByteString.unsignedLexicographicalComparator().compare(key, START) >= 0;
    }

    public static boolean contains(byte[] key) {
        return contains(key, 0, key.length);
    }

    /** Whether the key that lies in {@code bytes} from {@code from} to {@code to} (exclusive) is hidden. */
    public static boolean contains(byte[] bytes, int from, int to) {
        return Arrays.compareUnsigned(bytes, from, to, START_BYTES, 0, START_BYTES.length) >= 0;
    }

    /** Returns the end of a range without its hidden keys. Null stands for a range without an end. */
    public static byte[] visibleEnd(byte[] end) {
        return end == null || contains(end) ? START.toByteArray() : end;
    }
}
