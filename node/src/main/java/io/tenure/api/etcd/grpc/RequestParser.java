package io.tenure.api.etcd.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.ParsedRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;

/** Turns the bytes of a gRPC message into a request, at a cost in time and memory that its size limits. */
final class RequestParser {
    private RequestParser() {}

    /** The JDK calls {@code read} recursively for each empty member of a file, so many would overflow the stack. */
    private static final class ShallowGzip extends GZIPInputStream {
        private static final int DEPTH_MAX = 16;

        private int depth;

        ShallowGzip(InputStream in) throws IOException {
            super(in);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (++depth > DEPTH_MAX) {
                throw new IOException("it has too many empty members");
            }
            int count = super.read(buffer, offset, length);
            depth--;
            return count;
        }
    }

    static ByteBuffer inflate(ByteBuffer message, int bytesMax) throws BadCallException {
        byte[] inflated;
        try (InputStream gzip = new ShallowGzip(new ByteArrayInputStream(
                message.array(), message.arrayOffset() + message.position(), message.remaining()))) {
            inflated = gzip.readNBytes(bytesMax + 1);
        } catch (IOException e) {
            throw BadCallException.malformed("failed to decompress the received message: " + e.getMessage());
        }
        if (inflated.length > bytesMax) {
            throw new BadCallException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "grpc: received message after decompression larger than max " + bytesMax);
        }
        return ByteBuffer.wrap(inflated);
    }

    /** Parses a copy of the message, without the fields that this version does not know. */
    static ParsedRequest parse(EtcdMethod method, ByteBuffer message) throws BadCallException {
        try {
            long bytes = ParsedRequest.measure(method, reader(message));
            CodedInputStream reader = reader(message);
            reader.setRecursionLimit(ParsedRequest.DEPTH_MAX);
            Parser<? extends Message> parser = method.request().getParserForType();
            return new ParsedRequest(DiscardUnknownFieldsParser.wrap(parser).parseFrom(reader), bytes);
        } catch (IOException e) {
            throw BadCallException.malformed("error unmarshalling request: " + e.getMessage());
        }
    }

    private static CodedInputStream reader(ByteBuffer message) {
        return CodedInputStream.newInstance(
                message.array(), message.arrayOffset() + message.position(), message.remaining());
    }
}
