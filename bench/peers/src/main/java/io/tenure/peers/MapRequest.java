package io.tenure.peers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A request to a replicated map, for systems that replicate opaque bytes. The encoding is the operation, the key's
 * length in two bytes, the key and the value.
 *
 * @param value empty in a GET
 */
public record MapRequest(boolean isSet, String key, String value) {
    private static final byte SET = 1;
    private static final byte GET = 2;
    private static final byte ABSENT = 0;
    private static final byte PRESENT = 1;

    public static byte[] set(String key, String value) {
        return encode(SET, key, value);
    }

    public static byte[] get(String key) {
        return encode(GET, key, "");
    }

    private static byte[] encode(byte kind, String key, String value) {
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        byte[] valueBytes = value.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(3 + keyBytes.length + valueBytes.length)
                .put(kind)
                .putShort((short) keyBytes.length)
                .put(keyBytes)
                .put(valueBytes)
                .array();
    }

    /** Reads a request; the buffer is left at its end. */
    public static MapRequest decode(ByteBuffer request) {
        boolean isSet = request.get() == SET;
        byte[] key = new byte[request.getShort()];
        request.get(key);
        byte[] value = new byte[request.remaining()];
        request.get(value);
        return new MapRequest(
                isSet, new String(key, StandardCharsets.UTF_8), new String(value, StandardCharsets.UTF_8));
    }

    /** Executes the request and returns a response for {@link #value(byte[])}. */
    public byte[] applyTo(Map<String, String> map) {
        if (isSet) {
            map.put(key, value);
            return new byte[] {ABSENT};
        }
        String found = map.get(key);
        if (found == null) {
            return new byte[] {ABSENT};
        }
        byte[] bytes = found.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + bytes.length).put(PRESENT).put(bytes).array();
    }

    /** Returns the value in a response, or null if it has none. */
    public static String value(byte[] response) {
        return response.length == 0 || response[0] == ABSENT
                ? null
                : new String(response, 1, response.length - 1, StandardCharsets.UTF_8);
    }
}
