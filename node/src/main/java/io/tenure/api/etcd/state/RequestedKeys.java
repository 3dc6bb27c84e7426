package io.tenure.api.etcd.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeySpan;
import java.util.Arrays;

/** Translates the keys that a request selects. Each resulting range has an end. */
public final class RequestedKeys {
    private RequestedKeys() {}

    /** Translates a request's {@code key} and {@code range_end}. The result has no hidden keys. */
    public static KeyInterval of(ByteString key, ByteString rangeEnd) {
        byte[] start = bound(key);
        if (rangeEnd.isEmpty()) {
            boolean canExist = start.length <= Limits.KEY_BYTES_MAX && !HiddenKeys.contains(start);
            return new KeyInterval(start, canExist ? Arrays.copyOf(start, start.length + 1) : start);
        }
        return new KeyInterval(start, HiddenKeys.visibleEnd(isUnbounded(rangeEnd) ? null : bound(rangeEnd)));
    }

    public static boolean isUnbounded(ByteString rangeEnd) {
        return rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
    }

    /** No key is long enough to tell a bound from its first bytes. */
    private static byte[] bound(ByteString bytes) {
        return bytes.substring(0, Math.min(bytes.size(), Limits.BOUND_BYTES_MAX))
                .toByteArray();
    }

    public static KeySpan spanOf(KeyInterval keys) {
        return KeySpan.newBuilder()
                .setStart(UnsafeByteOperations.unsafeWrap(keys.start()))
                .setEnd(UnsafeByteOperations.unsafeWrap(keys.end()))
                .build();
    }
}
