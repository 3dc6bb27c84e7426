package io.tenure.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Converts between strings and UTF-8, and rejects input that cannot be converted without loss. */
final class Utf8 {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOWEST_BITS = 0x0101_0101_0101_0101L;
    private static final long HIGHEST_BITS = LOWEST_BITS << 7;
    private static final char REPLACEMENT = 0xfffd;
    private static final long QUESTION_MARKS = '?' * LOWEST_BITS;

    private Utf8() {}

    /**
     * The string in UTF-8.
     *
     * @param what names the string in the error
     * @throws InvalidRequestException if it contains an unpaired surrogate, which UTF-8 cannot encode
     */
    static ByteString encode(String what, String text) {
        if (text == null) {
            throw new NullPointerException(what + " is null");
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        // The JDK encodes an unpaired surrogate as a question mark.
        if (hasQuestionMark(bytes)) {
            requirePairs(what, text);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Copies the array, because the caller may modify it later. {@code what} names it in an error. */
    static ByteString copy(String what, byte[] bytes) {
        return ByteString.copyFrom(Objects.requireNonNull(bytes, () -> what + " is null"));
    }

    /**
     * Decodes the bytes.
     *
     * @throws IllegalStateException if they are not valid UTF-8
     */
    static String decode(String what, ByteString bytes) {
        String text = bytes.toStringUtf8();
        // Malformed bytes become the replacement character, and searching for that is faster than validating them.
        if (text.indexOf(REPLACEMENT) >= 0 && !bytes.isValidUtf8()) {
            throw new IllegalStateException(what + " is not valid UTF-8; read it as bytes instead");
        }
        return text;
    }

    /** Tests eight bytes at a time: XOR turns each question mark into 0, which a bit trick then detects. */
    private static boolean hasQuestionMark(byte[] bytes) {
        int at = 0;
        for (; at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            long zeros = (long) LONGS.get(bytes, at) ^ QUESTION_MARKS;
            if (((zeros - LOWEST_BITS) & ~zeros & HIGHEST_BITS) != 0) {
                return true;
            }
        }
        for (; at < bytes.length; at++) {
            if (bytes[at] == '?') {
                return true;
            }
        }
        return false;
    }

    private static void requirePairs(String what, String text) {
        if (!hasSurrogate(text)) {
            return;
        }
        int codePoint;
        for (int i = 0; i < text.length(); i += Character.charCount(codePoint)) {
            codePoint = text.codePointAt(i);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new InvalidRequestException(
                        what + " has an unpaired surrogate at position " + i + ", which is not Unicode text", -1, -1);
            }
        }
    }

    /** This loop has a fixed step, so the JIT compiler makes it much faster than a loop over code points. */
    private static boolean hasSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }
}
