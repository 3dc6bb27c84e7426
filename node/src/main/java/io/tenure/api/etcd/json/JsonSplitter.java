package io.tenure.api.etcd.json;

import io.netty.buffer.ByteBuf;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.stage.HeapBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Collects the next JSON object of a body that arrives in pieces. It only counts brackets, and leaves all other rules
 * to {@link JsonReader}. Confined to the port's loop.
 */
final class JsonSplitter {
    /** Each level of a Txn nests three brackets, and the port accepts 128 levels. */
    static final int DEPTH_MAX = 3 * 128 + 8;

    private static final byte[] EMPTY = new byte[0];

    private final int messageBytesMax;
    private byte[] bytes = EMPTY;
    private int length;
    private int depth;
    private boolean isInString;
    private boolean isEscaped;

    /** {@code messageBytesMax} is the limit of a request as protobuf. */
    JsonSplitter(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    /** The largest message of gRPC fits, although Base64 adds a third. */
    static int jsonBytesMax(int messageBytesMax) {
        return messageBytesMax / 2 * 3;
    }

    /** The code and the first words are those of etcd. */
    static BadCallException tooLarge(int messageBytesMax) {
        return new BadCallException(
                StatusCode.RESOURCE_EXHAUSTED,
                "grpc: received message larger than max (" + jsonBytesMax(messageBytesMax)
                        + " bytes of JSON, which encode " + messageBytesMax + ")");
    }

    int capacity() {
        return bytes.length;
    }

    boolean isEmpty() {
        return length == 0;
    }

    boolean hasMessage() {
        return length > 0 && depth == 0;
    }

    /** Reads up to the end of the next object. While it {@link #hasMessage}, only white space may follow. */
    void read(ByteBuf in) throws BadCallException {
        while (depth == 0 && in.isReadable() && isSpace(in.getByte(in.readerIndex()))) {
            in.skipBytes(1);
        }
        if (!in.isReadable()) {
            return;
        } else if (hasMessage()) {
            throw BadCallException.invalid("this method takes one JSON object, but the body has more after it");
        } else if (depth == 0 && in.getByte(in.readerIndex()) != '{') {
            throw BadCallException.invalid("a request must be a JSON object, such as {\"key\": \"Zm9v\"}");
        }
        int last = in.forEachByte(this::isOpenAfter);
        int count = last < 0 ? in.readableBytes() : last + 1 - in.readerIndex();
        if (depth > DEPTH_MAX) {
            throw BadCallException.invalid("the JSON is nested more than " + DEPTH_MAX + " levels deep");
        } else if (length + count > jsonBytesMax(messageBytesMax)) {
            throw tooLarge(messageBytesMax);
        } else if (length + count > bytes.length) {
            bytes = Arrays.copyOf(
                    bytes, Math.min(HeapBytes.grownLength(length, length + count), jsonBytesMax(messageBytesMax)));
        }
        in.readBytes(bytes, length, count);
        length += count;
    }

    private static boolean isSpace(byte next) {
        return next == ' ' || next == '\n' || next == '\r' || next == '\t';
    }

    private boolean isOpenAfter(byte next) {
        if (isInString) {
            isInString = isEscaped || next != '"';
            isEscaped = !isEscaped && next == '\\';
        } else if (next == '"') {
            isInString = true;
        } else if (next == '{' || next == '[') {
            depth++;
        } else if (next == '}' || next == ']') {
            depth--;
        }
        return depth > 0 && depth <= DEPTH_MAX;
    }

    String take() {
        String message = new String(bytes, 0, length, StandardCharsets.UTF_8);
        bytes = EMPTY;
        length = 0;
        return message;
    }
}
