package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Reply;
import io.tenure.protocol.Limits;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The encoding of replies between a node and its Lua worker, and between nodes. A value is one byte for its type, as in
 * RESP3, followed by nothing (null), by 8 bytes (an integer), by a 4-byte count and that many values (an array, set or
 * map), or by a 4-byte length and that many bytes (all other types). Numbers are big-endian.
 */
public final class ScriptValues {
    public static final byte NULL = '_';
    public static final byte INTEGER = ':';
    public static final byte BULK = '$';
    public static final byte STATUS = '+';
    public static final byte ERROR = '-';
    public static final byte BOOLEAN = '#';
    public static final byte DOUBLE = ',';
    public static final byte BIG_NUMBER = '(';
    public static final byte ARRAY = '*';
    public static final byte SET = '~';
    /** The type of a map, whose count includes both names and values. */
    public static final byte MAP = '%';

    /** The limits of a script's reply, which the network thread decodes in one step. */
    public static final int BYTES_MAX = Limits.ANSWER_BYTES_MAX;

    public static final int VALUES_MAX = 30_000;
    public static final int DEPTH_MAX = 100;

    /** A status, an error or a number is cut to this length. */
    private static final int LINE_BYTES_MAX = 4096;

    private final ByteString bytes;
    private final ByteBuffer in;
    private int values;

    private ScriptValues(ByteString bytes) {
        this.bytes = bytes;
        in = bytes.asReadOnlyByteBuffer().slice();
    }

    /** Encodes the reply of a command that a script may call. */
    public static void write(Reply reply, DataOutputStream out) throws IOException {
        switch (reply) {
            case Reply.Whole whole -> {
                out.writeByte(INTEGER);
                out.writeLong(whole.number());
            }
            case Reply.Bulk bulk -> write(BULK, bulk.bytes(), out);
            case Reply.Status status -> write(STATUS, ByteString.copyFromUtf8(status.word()), out);
            case Reply.Failure failure -> write(ERROR, ByteString.copyFromUtf8(failure.text()), out);
            case Reply.Array array -> {
                out.writeByte(ARRAY);
                out.writeInt(array.parts().size());
                for (Reply part : array.parts()) {
                    write(part, out);
                }
            }
            case Reply.Absent _ -> out.writeByte(NULL);
            default -> throw new IllegalArgumentException("a script cannot receive " + reply.getClass());
        }
    }

    private static void write(byte type, ByteString bytes, DataOutputStream out) throws IOException {
        out.writeByte(type);
        out.writeInt(bytes.size());
        bytes.writeTo(out);
    }

    /** As {@link #write(Reply, DataOutputStream)}. */
    public static ByteString encode(Reply reply) {
        ByteString.Output bytes = ByteString.newOutput();
        try {
            write(reply, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteString();
    }

    static ByteString error(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return ByteString.copyFrom(ByteBuffer.allocate(1 + Integer.BYTES + utf8.length)
                .put(ERROR)
                .putInt(utf8.length)
                .put(utf8)
                .array());
    }

    /** Decodes what a script has returned. The result is empty if the bytes are malformed or exceed a limit. */
    public static Optional<Reply> decode(ByteString bytes) {
        ScriptValues values = new ScriptValues(bytes);
        try {
            Reply reply = values.read(0);
            return values.in.hasRemaining() ? Optional.empty() : Optional.of(reply);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Reply read(int depth) {
        if (++values > VALUES_MAX || depth > DEPTH_MAX) {
            throw new IllegalArgumentException("too many values");
        }
        byte type = in.get();
        return switch (type) {
            case NULL -> Reply.NULL;
            case INTEGER -> Reply.of(in.getLong());
            case BULK -> new Reply.Bulk(readBytes());
            case STATUS -> new Reply.Status(readLine());
            case ERROR -> new Reply.Failure(readLine());
            case BOOLEAN -> {
                boolean isTrue = readLine().equals("t");
                yield new Reply.Typed('#', isTrue ? "t" : "f", Reply.of(isTrue));
            }
            case DOUBLE, BIG_NUMBER -> {
                String digits = readLine();
                yield new Reply.Typed((char) type, digits, Reply.of(digits));
            }
            case ARRAY -> new Reply.Array(readParts(depth, 1));
            case SET -> new Reply.Members(readParts(depth, 1));
            case MAP -> new Reply.Pairs(readParts(depth, 2));
            default -> throw new IllegalArgumentException("an unknown type");
        };
    }

    private List<Reply> readParts(int depth, int multipleOf) {
        int count = readCount();
        if (count % multipleOf != 0) {
            throw new IllegalArgumentException("a name without a value");
        }
        List<Reply> parts = new ArrayList<>();
        while (parts.size() < count) {
            parts.add(read(depth + 1));
        }
        return parts;
    }

    private int readCount() {
        int count = in.getInt();
        if (count < 0 || count > in.remaining()) {
            throw new IllegalArgumentException("a count beyond the end");
        }
        return count;
    }

    private ByteString readBytes() {
        int length = readCount();
        in.position(in.position() + length);
        return bytes.substring(in.position() - length, in.position());
    }

    /** Reads a status or error text and replaces its line breaks, with which a script could forge further replies. */
    private String readLine() {
        ByteString line = readBytes();
        return line.substring(0, Math.min(line.size(), LINE_BYTES_MAX))
                .toStringUtf8()
                .replace('\r', ' ')
                .replace('\n', ' ');
    }
}
