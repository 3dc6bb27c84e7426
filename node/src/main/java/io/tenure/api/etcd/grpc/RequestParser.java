package io.tenure.api.etcd.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;

/** Turns the bytes of a gRPC message into a request, at a cost in time and memory that its size limits. */
final class RequestParser {
    /**
     * The comparisons and operations of a Txn with all that it nests. Each can be two bytes long, and takes thirty
     * times as much memory once it is parsed.
     */
    static final int TXN_ELEMENTS_MAX = 20_000;

    /** No deeper Txn passes etcd's limit on operations. */
    private static final int TXN_DEPTH_MAX = 128;

    /** A shorter Txn cannot reach those limits. */
    private static final int CHECKED_TXN_BYTES_MIN = 4 * TXN_DEPTH_MAX;

    private static final int NESTED_TXN_TAG =
            RequestOp.REQUEST_TXN_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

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

    static ByteBuffer inflate(ByteBuffer message) throws BadCallException {
        byte[] inflated;
        try (InputStream gzip = new ShallowGzip(new ByteArrayInputStream(
                message.array(), message.arrayOffset() + message.position(), message.remaining()))) {
            inflated = gzip.readNBytes(Call.MESSAGE_BYTES_MAX + 1);
        } catch (IOException e) {
            throw BadCallException.malformed("failed to decompress the received message: " + e.getMessage());
        }
        if (inflated.length > Call.MESSAGE_BYTES_MAX) {
            throw new BadCallException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "grpc: received message after decompression larger than max " + Call.MESSAGE_BYTES_MAX);
        }
        return ByteBuffer.wrap(inflated);
    }

    /** Parses a copy of the message, without the fields that this version does not know. */
    static Message parse(EtcdMethod method, ByteBuffer message) throws BadCallException {
        try {
            if (method == EtcdMethod.TXN && message.remaining() >= CHECKED_TXN_BYTES_MIN) {
                countTxn(reader(message), 0, 0);
            }
            CodedInputStream reader = reader(message);
            // Each level of a Txn nests two messages.
            reader.setRecursionLimit(2 * TXN_DEPTH_MAX + 2);
            return DiscardUnknownFieldsParser.wrap(method.request().getParserForType())
                    .parseFrom(reader);
        } catch (IOException e) {
            throw BadCallException.malformed("error unmarshalling request: " + e.getMessage());
        }
    }

    private static CodedInputStream reader(ByteBuffer message) {
        return CodedInputStream.newInstance(
                message.array(), message.arrayOffset() + message.position(), message.remaining());
    }

    /** Returns the number of elements up to the end of this Txn, if {@code before} precede it. */
    private static int countTxn(CodedInputStream txn, int depth, int before) throws IOException, BadCallException {
        int count = before;
        for (int tag = txn.readTag(); tag != 0; tag = txn.readTag()) {
            if (++count > TXN_ELEMENTS_MAX || depth > TXN_DEPTH_MAX) {
                throw new BadCallException(
                        StatusCode.INVALID_ARGUMENT, "etcdserver: too many operations in txn request");
            }
            int field = WireFormat.getTagFieldNumber(tag);
            if ((field == TxnRequest.SUCCESS_FIELD_NUMBER || field == TxnRequest.FAILURE_FIELD_NUMBER)
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int outer = txn.pushLimit(txn.readRawVarint32());
                count = countOperation(txn, depth, count);
                txn.popLimit(outer);
            } else {
                txn.skipField(tag);
            }
        }
        return count;
    }

    private static int countOperation(CodedInputStream operation, int depth, int before)
            throws IOException, BadCallException {
        int count = before;
        for (int tag = operation.readTag(); tag != 0; tag = operation.readTag()) {
            if (tag == NESTED_TXN_TAG) {
                int outer = operation.pushLimit(operation.readRawVarint32());
                // A repeated field of a oneof is merged by copying, so each occurrence counts.
                count = countTxn(operation, depth + 1, count + 1);
                operation.popLimit(outer);
            } else {
                operation.skipField(tag);
            }
        }
        return count;
    }
}
