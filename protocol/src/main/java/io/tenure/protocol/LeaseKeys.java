package io.tenure.protocol;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * How an etcd lease is stored: as one of the {@link HiddenKeys}, whose TTL is that of the lease. Its value is the
 * granted TTL in seconds, followed by a comma and the owner if it has one. An ID is any number but 0.
 */
public final class LeaseKeys {
    public static final ByteString PREFIX = HiddenKeys.named("lease/");

    /** The value of a lease that has ended, and whose keys are too many to be deleted by one log entry. */
    public static final ByteString ENDED = ByteString.copyFromUtf8("ended");

    /** A shorter lease could end during an election. */
    public static final long TTL_MILLIS_MIN = 2_000;

    /** This is etcd's limit. */
    public static final long TTL_MILLIS_MAX = 9_000_000_000_000L;

    private static final int HEX_DIGITS = 16;
    private static final byte[] PREFIX_BYTES = PREFIX.toByteArray();
    private static final int[] DIGIT_VALUES =
            IntStream.range(0, 256).map("0123456789abcdef"::indexOf).toArray();

    private LeaseKeys() {}

    /** Returns the key of the lease with this ID. */
    public static ByteString of(long id) {
        return PREFIX.concat(ByteString.copyFromUtf8(hex(id)));
    }

    /** Returns the ID of the lease that has this key, or 0 for any other key. */
    public static long idOf(ByteString key) {
        return key.size() == PREFIX.size() + HEX_DIGITS ? idOf(key.toByteArray(), 0, key.size()) : 0;
    }

    /** Like {@link #idOf(ByteString)}, for a key between two offsets of an array. */
    public static long idOf(byte[] bytes, int from, int to) {
        int digitsStart = from + PREFIX_BYTES.length;
        if (to != digitsStart + HEX_DIGITS
                || !Arrays.equals(bytes, from, digitsStart, PREFIX_BYTES, 0, PREFIX_BYTES.length)) {
            return 0;
        }
        long id = 0;
        for (int at = digitsStart; at < to; at++) {
            int digit = DIGIT_VALUES[bytes[at] & 0xff];
            if (digit < 0) {
                return 0;
            }
            id = id << 4 | digit;
        }
        return id;
    }

    /** Returns an ID as it appears in keys, log lines and the output of etcdctl. */
    public static String hex(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    /** Returns the value of a lease's key. An empty owner means that the lease belongs to every writer. */
    public static ByteString value(long ttlSeconds, String owner) {
        return ByteString.copyFromUtf8(owner.isEmpty() ? Long.toString(ttlSeconds) : ttlSeconds + "," + owner);
    }

    /** Returns the granted TTL in such a value, or 0 if the lease has ended or the value is not that of a lease. */
    public static long ttlMillisIn(ByteString value) {
        long millis = 0;
        for (int at = 0; at < value.size() && value.byteAt(at) != ','; at++) {
            int digit = value.byteAt(at) - '0';
            millis = 10 * millis + 1000L * digit;
            if (digit < 0 || digit > 9 || millis > TTL_MILLIS_MAX) {
                return 0;
            }
        }
        return millis < TTL_MILLIS_MIN ? 0 : millis;
    }

    /** Returns the owner in such a value, which is empty if it has none. */
    public static String ownerIn(ByteString value) {
        String text = value.toStringUtf8();
        int comma = text.indexOf(',');
        return comma < 0 ? "" : text.substring(comma + 1);
    }
}
