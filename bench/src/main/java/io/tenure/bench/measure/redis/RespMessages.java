package io.tenure.bench.measure.redis;

import io.tenure.bench.measure.compare.Driver;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Encodes the load's commands and verifies the replies. A value consists of its key's number and one of several fixed
 * random strings, identified by its first letter, so every byte can be verified.
 */
final class RespMessages {
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyz";
    private static final int DIGITS = 6;

    private static final String KEY = "$" + Driver.KEY_BYTES + "\r\nkey-" + "0".repeat(Driver.KEY_BYTES - 4 - DIGITS);
    private static final byte[] SET = ascii("*3\r\n$3\r\nSET\r\n" + KEY);
    private static final byte[] GET = ascii("*2\r\n$3\r\nGET\r\n" + KEY);
    private static final byte[] WAIT = ascii("*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n");
    private static final byte[] VALUE = ascii("$" + Driver.VALUE_BYTES + "\r\n");
    private static final byte[] END = ascii("\r\n");
    private static final byte[] OK = ascii("+OK\r\n");
    private static final byte[] ONE = ascii(":1\r\n");
    private static final byte[] TWO = ascii(":2\r\n");

    /** An upper bound for the size of a SET with its WAIT, and of any expected reply. */
    static final int BYTES_MAX = 2 * (Driver.KEY_BYTES + Driver.VALUE_BYTES) + 100;

    private final byte[] numbers;
    private final byte[][] rows = new byte[LETTERS.length()][];

    RespMessages(int keys) {
        numbers = new byte[keys * DIGITS];
        for (int key = 0; key < keys; key++) {
            for (int digit = DIGITS - 1, rest = key; digit >= 0; digit--, rest /= 10) {
                numbers[key * DIGITS + digit] = (byte) ('0' + rest % 10);
            }
        }
        SplittableRandom random = new SplittableRandom(1);
        for (int row = 0; row < rows.length; row++) {
            StringBuilder text = new StringBuilder().append(LETTERS.charAt(row));
            while (text.length() < Driver.VALUE_BYTES - DIGITS) {
                text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
            }
            rows[row] = ascii(text + "\r\n");
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    void putSet(ByteBuffer out, int key, SplittableRandom random) {
        out.put(SET).put(numbers, key * DIGITS, DIGITS).put(END);
        out.put(VALUE).put(numbers, key * DIGITS, DIGITS).put(rows[random.nextInt(rows.length)]);
    }

    void putGet(ByteBuffer out, int key) {
        out.put(GET).put(numbers, key * DIGITS, DIGITS).put(END);
    }

    static void putWait(ByteBuffer out) {
        out.put(WAIT);
    }

    /**
     * Returns the end of the reply that starts at {@code from}, or -1 if it is incomplete. An unexpected reply ends
     * with its first line.
     */
    static int endOfReply(byte[] in, int from, int limit) {
        if (limit - from >= VALUE.length && has(in, from, VALUE)) {
            int end = from + VALUE.length + Driver.VALUE_BYTES + END.length;
            return end <= limit ? end : -1;
        }
        for (int at = from; at < limit; at++) {
            if (in[at] == '\n') {
                return at + 1;
            }
        }
        return -1;
    }

    static boolean isOk(byte[] in, int from, int to) {
        return Arrays.equals(in, from, to, OK, 0, OK.length);
    }

    /** Whether a WAIT says that one replica has the write, or both. */
    static boolean isReplicated(byte[] in, int from, int to) {
        return Arrays.equals(in, from, to, ONE, 0, ONE.length) || Arrays.equals(in, from, to, TWO, 0, TWO.length);
    }

    boolean isValueOf(int key, byte[] in, int from, int to) {
        if (to - from != VALUE.length + Driver.VALUE_BYTES + END.length || !has(in, from, VALUE)) {
            return false;
        }
        int number = from + VALUE.length;
        int row = in[number + DIGITS] - LETTERS.charAt(0);
        return Arrays.equals(in, number, number + DIGITS, numbers, key * DIGITS, (key + 1) * DIGITS)
                && row >= 0
                && row < rows.length
                && has(in, number + DIGITS, rows[row]);
    }

    private static boolean has(byte[] in, int from, byte[] expected) {
        return Arrays.equals(in, from, from + expected.length, expected, 0, expected.length);
    }
}
