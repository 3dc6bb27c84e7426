package io.tenure.api.etcd.json;

import io.netty.buffer.ByteBuf;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.stage.HeapBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.async.ByteBufferFeeder;

/**
 * Collects the next JSON object of a body that arrives in pieces. It only finds the object's end, and leaves the rest
 * to {@link JsonReader}. Confined to the port's loop.
 */
final class JsonSplitter {
    /** What Jackson holds at the deepest nesting, without the text of names and values. */
    private static final int PARSER_BYTES = 32 << 10;

    /** Jackson keeps a name or a value as characters, in buffers that grow ahead of it. */
    private static final int PARSER_BYTES_PER_BYTE = 4;

    private static final byte[] EMPTY = new byte[0];

    private final int messageBytesMax;
    private byte[] bytes = EMPTY;
    private int length;

    /** Null unless {@link #readObject} has read a part of an object. */
    private JsonParser parser;

    private int parserBytes;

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

    /** The memory that is held. It does not shrink before {@link #take}. */
    int capacity() {
        return bytes.length + parserBytes;
    }

    boolean isEmpty() {
        return length == 0;
    }

    boolean hasMessage() {
        return length > 0 && parser == null;
    }

    /** Reads a stream of objects, up to the end of the next one. The previous one must have been taken. */
    void readObject(ByteBuf in) throws BadCallException {
        while (isEmpty() && in.isReadable() && isSpace(in.getByte(in.readerIndex()))) {
            in.skipBytes(1);
        }
        if (!in.isReadable()) {
            return;
        } else if (isEmpty() && in.getByte(in.readerIndex()) != '{') {
            throw JsonReader.notAnObject();
        }
        try {
            readAll(in.readSlice(parse(in.nioBuffer().slice())));
        } catch (JacksonException e) {
            throw JsonReader.refusal(e);
        }
        if (parser != null) {
            parserBytes = PARSER_BYTES + PARSER_BYTES_PER_BYTE * length;
        }
    }

    /** Returns how many bytes of the piece belong to the object. */
    private int parse(ByteBuffer piece) {
        if (parser == null) {
            parser = JsonReader.JSON.createNonBlockingByteBufferParser(ObjectReadContext.empty());
        }
        ByteBufferFeeder feeder = (ByteBufferFeeder) parser.nonBlockingInputFeeder();
        feeder.feedInput(piece);
        while (parser.nextToken() != JsonToken.NOT_AVAILABLE) {
            if (parser.streamReadContext().inRoot()) {
                long end = parser.currentLocation().getByteOffset();
                parser = null;
                return (int) (end - length);
            }
        }
        feeder.feedInput(ByteBuffer.wrap(EMPTY)); // The caller releases the piece.
        return piece.limit();
    }

    /** Reads a piece of a body that is one request, and therefore ends where that does. */
    void readAll(ByteBuf in) throws BadCallException {
        int count = in.readableBytes();
        if (length + count > jsonBytesMax(messageBytesMax)) {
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

    String take() {
        String message = new String(bytes, 0, length, StandardCharsets.UTF_8);
        bytes = EMPTY;
        length = 0;
        parserBytes = 0;
        return message;
    }
}
