package io.tenure.api.etcd.grpc;

import com.google.protobuf.Message;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.CallHeaders;
import io.tenure.fuzz.Choices;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Fuzzes gRPC's headers, framing and requests. The first input byte sets the size of the pieces in which a stream
 * arrives. Then follow lines of {@code name=value}, an empty line, and that stream. The requests must not depend on the
 * pieces, and bad input may cause only a refusal that HTTP/2 can carry.
 */
public final class GrpcTarget {
    private GrpcTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        int pieceBytes = 1 + choices.below(256);
        String[] parts = new String(choices.rest(), StandardCharsets.ISO_8859_1).split("\n\n", 2);
        byte[] stream = parts.length < 2 ? new byte[0] : parts[1].getBytes(StandardCharsets.ISO_8859_1);
        Http2Headers headers = new DefaultHttp2Headers(false).method("POST");
        parts[0].lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> headers.set(AsciiString.of(pair[0]), AsciiString.of(pair[1])));
        checkRefusal(parts[0]);
        checkTxn(stream);
        if (GrpcHeaders.refusalOfOtherProtocol(headers) == null) {
            List<Object> whole = read(headers, stream, Math.max(1, stream.length));
            List<Object> split = read(headers, stream, pieceBytes);
            if (!whole.equals(split)) {
                throw new AssertionError("in pieces of " + pieceBytes + " it reads " + split + ", and not " + whole);
            }
        }
    }

    private static List<Object> read(Http2Headers headers, byte[] stream, int pieceBytes) {
        List<Object> seen = new ArrayList<>();
        MessageBuffer buffer = new MessageBuffer(Call.MESSAGE_BYTES_MAX);
        try {
            CallHeaders call = GrpcHeaders.parse(headers);
            if (call.timeoutNanos() < 0) {
                throw new AssertionError("a timeout of " + call.timeoutNanos());
            }
            for (int from = 0; from < stream.length; from += pieceBytes) {
                int count = Math.min(pieceBytes, stream.length - from);
                int counted = buffer.capacityWith(count);
                buffer.append(Unpooled.wrappedBuffer(stream, from, count));
                if (buffer.capacity() != counted || counted > 2 * (from + count)) {
                    throw new AssertionError("it counts " + counted + " bytes, and has " + buffer.capacity());
                }
                while (buffer.hasMessage()) {
                    ByteBuffer message = buffer.isNextCompressed()
                            ? RequestParser.inflate(buffer.take(), Call.MESSAGE_BYTES_MAX)
                            : buffer.take();
                    seen.add(RequestParser.parse(call.method(), message).message());
                }
            }
        } catch (BadCallException e) {
            checkRefusal(e.getMessage());
            seen.add(e.code());
        }
        return seen;
    }

    /** A request is measured before it is parsed, which must not refuse what protobuf accepts. */
    private static void checkTxn(byte[] txn) {
        try {
            RequestParser.parse(EtcdMethod.TXN, ByteBuffer.wrap(txn));
        } catch (BadCallException e) {
            if (e.code() == StatusCode.INTERNAL && parseByProtobuf(txn) != null) {
                throw new AssertionError("a valid Txn is called malformed", e);
            }
        }
    }

    private static Message parseByProtobuf(byte[] txn) {
        try {
            return EtcdMethod.TXN.request().getParserForType().parseFrom(txn);
        } catch (IOException e) {
            return null;
        }
    }

    private static void checkRefusal(String message) {
        String sent = GrpcHeaders.trailersOnly(StatusCode.INTERNAL, message)
                .get("grpc-message", "")
                .toString();
        boolean isWhole = message.length() > 500
                || URLDecoder.decode(sent.replace("+", "%2B"), StandardCharsets.UTF_8)
                        .equals(message);
        if (!isWhole || !sent.equals(sent.strip()) || !sent.chars().allMatch(each -> each >= ' ' && each <= '~')) {
            throw new AssertionError("the error \"" + message + "\" is sent as \"" + sent + "\"");
        }
    }
}
