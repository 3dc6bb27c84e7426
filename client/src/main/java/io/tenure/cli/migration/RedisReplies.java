package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;

/** Reads RESP2 replies of the type that the caller expects, and never keeps more of one than the caller allows. */
final class RedisReplies {
    private static final int LINE_CHARS_MAX = 4096;
    private static final int BUFFER_BYTES = 64 << 10;

    /** The server replied with an error. The replies after it can still be read. */
    static final class ErrorReply extends IOException {
        private static final long serialVersionUID = 1;

        private ErrorReply(String message) {
            super(OneLine.of(message, Limits.REASON_CHARS_MAX));
        }

        /** The first word, such as WRONGTYPE. */
        String code() {
            return getMessage().split(" ", 2)[0];
        }
    }

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int end;

    RedisReplies(InputStream in) {
        this.in = in;
    }

    String status() throws IOException {
        return line('+');
    }

    long integer() throws IOException {
        return number(line(':'), Long.MIN_VALUE);
    }

    long arrayLength() throws IOException {
        return number(line('*'), 0);
    }

    /**
     * Returns null for a nil reply. A string of more than {@code bytesMax} is truncated to {@code bytesMax + 1} bytes.
     */
    ByteString bulkOrNil(int bytesMax) throws IOException {
        long length = number(line('$'), -1);
        if (length < 0) {
            return null;
        }
        byte[] kept = new byte[(int) Math.min(length, bytesMax + 1L)];
        for (long done = 0; done < length; ) {
            fill();
            int count = (int) Math.min(length - done, end - position);
            if (done < kept.length) {
                System.arraycopy(buffer, position, kept, (int) done, (int) Math.min(count, kept.length - done));
            }
            position += count;
            done += count;
        }
        if (read() != '\r' || read() != '\n') {
            throw notRedis();
        }
        return UnsafeByteOperations.unsafeWrap(kept);
    }

    /** Like {@link #bulkOrNil}, where nil is not allowed. */
    ByteString bulk(int bytesMax) throws IOException {
        ByteString bulk = bulkOrNil(bytesMax);
        if (bulk == null) {
            throw notRedis();
        }
        return bulk;
    }

    /** Discards one reply of any type. */
    void skip() throws IOException {
        for (long left = 1; left > 0; left--) {
            fill();
            switch (buffer[position]) {
                case '*' -> left += Math.min(arrayLength(), Integer.MAX_VALUE);
                case '$' -> bulkOrNil(0);
                case ':' -> integer();
                default -> status();
            }
        }
    }

    private String line(char expectedType) throws IOException {
        int type = read();
        if (type != expectedType && type != '-') {
            throw notRedis();
        }
        StringBuilder line = new StringBuilder();
        for (int next = read(); next != '\r'; next = read()) {
            if (line.length() == LINE_CHARS_MAX) {
                throw notRedis();
            }
            line.append((char) next);
        }
        if (read() != '\n') {
            throw notRedis();
        }
        if (type == '-') {
            throw new ErrorReply(line.toString());
        }
        return line.toString();
    }

    private static long number(String digits, long min) throws ProtocolException {
        try {
            long number = Long.parseLong(digits);
            if (number < min) {
                throw notRedis();
            }
            return number;
        } catch (NumberFormatException e) {
            throw notRedis();
        }
    }

    private int read() throws IOException {
        fill();
        return buffer[position++] & 0xFF;
    }

    private void fill() throws IOException {
        if (position == end) {
            int count = in.read(buffer);
            if (count < 0) {
                throw new EOFException("the server closed the connection");
            }
            position = 0;
            end = count;
        }
    }

    static ProtocolException notRedis() {
        return new ProtocolException("the server's reply is not what Redis would send");
    }
}
