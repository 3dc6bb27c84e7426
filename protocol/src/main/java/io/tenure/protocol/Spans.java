package io.tenure.protocol;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeySpan;

/** Spans of keys, in the order of unsigned bytes. Lengths are not checked. */
public final class Spans {
    private Spans() {}

    /** Returns the smallest key that sorts after this one. */
    public static ByteString behind(ByteString key) {
        return key.concat(ByteString.copyFrom(new byte[1]));
    }

    /** Returns the range of the keys with this prefix. */
    public static KeySpan ofPrefix(ByteString prefix) {
        KeySpan.Builder span = KeySpan.newBuilder().setStart(prefix);
        int length = prefix.size();
        while (length > 0 && prefix.byteAt(length - 1) == (byte) 0xff) {
            length--;
        }
        if (length == 0) {
            return span.build();
        }
        byte[] end = prefix.substring(0, length).toByteArray();
        end[length - 1]++;
        return span.setEnd(ByteString.copyFrom(end)).build();
    }
}
