package io.tenure.api.etcd.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.ScriptedPort;
import io.tenure.api.etcd.ScriptedPort.Served;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.GrpcException.Code;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.connection.ConnectionMemory;
import io.tenure.api.etcd.connection.ParsedRequest;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.PutResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the etcd port turns streams of HTTP/2 into calls, and what it refuses. */
public final class GrpcFramingTest {
    private static final CallOptions GZIP = CallOptions.NONE.with("grpc-encoding", "gzip");
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

    private ScriptedPort port;
    private GrpcClient client;

    @BeforeEach
    void open() throws IOException {
        port = new ScriptedPort(64 << 20, 10);
        client = port.connect();
    }

    @AfterEach
    void close() {
        port.close();
    }

    static byte[] framed(int flag, byte[] message) {
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) flag)
                .putInt(message.length)
                .put(message)
                .array();
    }

    static byte[] gzipped(byte[] message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(message);
        }
        return framed(1, bytes.toByteArray());
    }

    public static GrpcException statusOf(CompletableFuture<?> call) {
        Await.until("the call ends", call::isDone);
        assertThat(call).isCompletedExceptionally();
        return (GrpcException) call.handle((response, failure) -> failure).join();
    }

    /** Sends a unary call with these bytes, and returns why it was refused before it reached the service. */
    private String refusalOf(Rpc<?, ?> rpc, CallOptions options, byte[]... parts) throws InterruptedException {
        GrpcStream<?, ?> stream = client.open(rpc, options);
        Arrays.stream(parts).forEach(stream::sendBytes);
        stream.finishSending();
        GrpcException status = statusOf(stream.ended());
        Served served = port.nextCall();
        assertThat(served.canceled).succeedsWithin(Await.TIMEOUT);
        assertThat(served.requests).isEmpty();
        return status.toString();
    }

    @Test
    void aCallOfTheLargestSizeIsServedAndLeavesNoMemoryBehind() throws Exception {
        PutRequest request = PUT.toBuilder()
                .setValue(ByteString.copyFrom(new byte[Call.MESSAGE_BYTES_MAX - 9]))
                .build();
        assertThat(request.getSerializedSize()).isEqualTo(Call.MESSAGE_BYTES_MAX);
        CompletableFuture<PutResponse> call = client.call(Rpc.PUT, request, CallOptions.NONE.with("hasleader", "true"));
        Served served = port.nextCall();
        assertThat(served.nextRequest()).isEqualTo(request);
        assertThat(port.get(served.call::needsLeader)).isTrue();
        assertThat(port.memory.usedBytes()).isGreaterThan(Call.MESSAGE_BYTES_MAX);
        PutResponse response = PutResponse.newBuilder()
                .setPrevKv(Kv.newBuilder().setValue(request.getValue()))
                .build();
        port.run(() -> {
            served.call.send(response);
            served.call.end(StatusCode.OK, "");
        });
        assertThat(call).succeedsWithin(Await.TIMEOUT).isEqualTo(response);
        Await.until("the memory is free", port.memory::usedBytes, used -> used < 2 * ConnectionMemory.FIXED_BYTES);
        assertThat(served.canceled).isNotDone();
    }

    /** Netty merges the frames anyway, so only the memory that is counted for each write shows their number. */
    @Test
    void theSmallMessagesOfAWatchStreamShareWritesAndKeepTheirOrder() throws Exception {
        List<WatchResponse> messages = IntStream.rangeClosed(1, 200)
                .mapToObj(id -> WatchResponse.newBuilder().setWatchId(id).build())
                .toList();
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        messages.forEach(message -> expected.writeBytes(framed(0, message.toByteArray())));
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            raw.send(RawHttp2.headers(1, Rpc.WATCH.path().toString()));
            Served served = port.nextCall();

            long heldBytes = port.get(() -> {
                long bytesBefore = port.memory.usedBytes();
                messages.forEach(served.call::send);
                return port.memory.usedBytes() - bytesBefore;
            });

            assertThat(heldBytes).isBetween((long) expected.size(), 5L * expected.size());
            ByteArrayOutputStream received = new ByteArrayOutputStream();
            while (received.size() < expected.size()) {
                received.write(raw.next(RawHttp2.DATA).payload().array());
            }
            assertThat(received.toByteArray()).isEqualTo(expected.toByteArray());
        }
    }

    @Test
    void messagesNeedNotBeginOrEndWithFrames() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (long id = 0; id < 200; id++) {
            byte[] message = LeaseId.newBuilder().setID(id * id * id).build().toByteArray();
            bytes.write(id % 7 == 3 ? gzipped(message) : framed(0, message));
        }
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            raw.send(RawHttp2.headers(1, Rpc.LEASE_KEEP_ALIVE.path().toString(), "grpc-encoding", "gzip"));
            byte[] all = bytes.toByteArray();
            for (int from = 0, length = 1; from < all.length; from += length++) {
                int to = Math.min(all.length, from + length);
                raw.send(RawHttp2.frame(
                        RawHttp2.DATA,
                        to == all.length ? RawHttp2.END_STREAM : 0,
                        1,
                        Arrays.copyOfRange(all, from, to)));
            }
            Served served = port.nextCall();
            assertThat(served.inputEnded).succeedsWithin(Await.TIMEOUT);
            assertThat(served.requests).hasSize(200);
            for (long id = 0; id < 200; id++) {
                assertThat(((LeaseId) served.nextRequest()).getID()).isEqualTo(id * id * id);
            }
        }
    }

    @Test
    void aMalformedCallNeverReachesTheService() throws Exception {
        byte[] whole = framed(0, PUT.toByteArray());
        CallOptions plain = CallOptions.NONE;
        assertThat(refusalOf(Rpc.PUT, plain)).contains("INTERNAL", "without a whole request");
        assertThat(refusalOf(Rpc.PUT, plain, Arrays.copyOf(whole, 7))).contains("without a whole request");
        assertThat(refusalOf(Rpc.WATCH, plain, Arrays.copyOf(whole, 3))).contains("without a whole request");
        assertThat(refusalOf(Rpc.PUT, plain, whole, whole)).contains("takes one request");
        assertThat(refusalOf(Rpc.PUT, plain, framed(2, PUT.toByteArray()))).contains("instead of 0 or 1");
        assertThat(refusalOf(Rpc.PUT, plain, framed(0, new byte[] {10, 100}))).contains("error unmarshalling");
        assertThat(refusalOf(Rpc.PUT, plain, gzipped(PUT.toByteArray()))).contains("no grpc-encoding");
        assertThat(refusalOf(Rpc.PUT, GZIP, framed(1, PUT.toByteArray()))).contains("failed to decompress");
    }

    @Test
    void aMessageThatIsTooLargeIsRefusedByItsLengthOrWhileItInflates() throws Exception {
        GrpcStream<?, ?> announced = client.open(Rpc.PUT, CallOptions.NONE);
        announced.sendBytes(new byte[] {0, -1, -1, -1, -1});
        assertThat(statusOf(announced.ended()))
                .hasToString("RESOURCE_EXHAUSTED: grpc: received message larger than max (4294967295 vs. 2097152)");
        port.nextCall();
        assertThat(refusalOf(Rpc.PUT, GZIP, gzipped(new byte[Call.MESSAGE_BYTES_MAX + 1])))
                .contains("RESOURCE_EXHAUSTED", "after decompression");
    }

    private static TxnRequest nested(int depth) {
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                .build();
        for (int level = 1; level < depth; level++) {
            txn = TxnRequest.newBuilder()
                    .addFailure(RequestOp.newBuilder().setRequestTxn(txn))
                    .build();
        }
        return txn;
    }

    @Test
    void aTxnThatWouldCostMuchMoreThanItsSizeIsRefusedUnparsed() throws Exception {
        TxnRequest wide = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(ParsedRequest.ELEMENTS_MAX + 1, RequestOp.getDefaultInstance()))
                .build();
        for (TxnRequest txn : List.of(wide, nested(200))) {
            assertThat(refusalOf(Rpc.TXN, CallOptions.NONE, framed(0, txn.toByteArray())))
                    .isEqualTo("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
        }
        client.open(Rpc.TXN, CallOptions.NONE).sendLast(nested(128));
        assertThat(port.nextCall().nextRequest().toByteString())
                .isEqualTo(nested(128).toByteString());
    }

    @ParameterizedTest
    @CsvSource({
        ":path, /etcdserverpb.KV/Merge, UNIMPLEMENTED, unknown method /etcdserverpb.KV/Merge",
        "grpc-encoding, snappy, UNIMPLEMENTED, cannot decompress snappy",
        "grpc-timeout, 123456789S, INTERNAL, up to 8 digits",
        "grpc-timeout, -1S, INTERNAL, up to 8 digits",
        "grpc-timeout, 5, INTERNAL, up to 8 digits",
        "grpc-timeout, 5s, INTERNAL, up to 8 digits",
        "content-type, application/json, INVALID_ARGUMENT, only a POST of application/grpc",
        ":method, GET, INVALID_ARGUMENT, only a POST of application/grpc"
    })
    void invalidHeadersGetAStatus(String name, String value, Code code, String text) {
        GrpcException status = statusOf(client.call(Rpc.PUT, PUT, CallOptions.NONE.with(name, value)));
        assertThat(status).hasMessageContaining(text);
        assertThat(status.code()).isEqualTo(code);
    }

    @Test
    void theTextOfAStatusArrivesExactlyUnlessItIsHuge() {
        String text = " 100% of \"ü\" + \n\0 ";
        port.onCall = served -> served.onRequest = request -> served.call.end(
                StatusCode.NOT_FOUND, text + ((PutRequest) request).getValue().toStringUtf8());
        assertThatThrownBy(() -> client.await(Rpc.PUT, PUT)).hasToString("NOT_FOUND: " + text);
        PutRequest huge = PUT.toBuilder()
                .setValue(ByteString.copyFromUtf8("é".repeat(9_000)))
                .build();
        assertThatThrownBy(() -> client.await(Rpc.PUT, huge)).hasMessageStartingWith(text + "éé");
    }

    @Test
    void theServiceHearsOfADeadlineACancellationAndALostConnection() throws Exception {
        // With this header, only the port watches the time.
        GrpcStream<?, ?> late = client.open(Rpc.WATCH, CallOptions.NONE.with("grpc-timeout", "20000u"));
        assertThat(statusOf(late.ended()).code()).isEqualTo(Code.DEADLINE_EXCEEDED);
        assertThat(port.nextCall().canceled).succeedsWithin(Await.TIMEOUT);

        GrpcStream<?, ?> canceled = client.open(Rpc.WATCH, CallOptions.NONE);
        Served first = port.nextCall();
        client.open(Rpc.WATCH, CallOptions.NONE.with("grpc-timeout", "99999999H"));
        Served second = port.nextCall();
        canceled.close();
        assertThat(first.canceled).succeedsWithin(Await.TIMEOUT);
        assertThat(second.canceled).isNotDone();
        client.close();
        assertThat(second.canceled).succeedsWithin(Await.TIMEOUT);
        Await.until("the memory is free", () -> port.memory.usedBytes() == 0);
    }

    @Test
    void aResponseInPartsIsOneMessageAndAnIncompleteOneResetsItsStream() throws Exception {
        RangeResponse head = RangeResponse.newBuilder().setCount(2).build();
        RangeResponse part = RangeResponse.newBuilder()
                .addKvs(Kv.newBuilder().setKey(PUT.getKey()))
                .build();
        port.onCall = served -> served.onRequest = request -> {
            served.call.sendHead(head, head.getSerializedSize() + 2L * part.getSerializedSize());
            served.call.sendPart(part, false);
            if (((RangeRequest) request).getLimit() == 0) {
                served.call.sendPart(part, true);
                served.call.end(StatusCode.OK, "");
            } else {
                served.call.end(StatusCode.UNAVAILABLE, "gone");
            }
        };
        assertThat(client.await(Rpc.RANGE, RangeRequest.getDefaultInstance()))
                .isEqualTo(head.toBuilder().mergeFrom(part).mergeFrom(part).build());
        assertThatThrownBy(() -> client.await(
                        Rpc.RANGE, RangeRequest.newBuilder().setLimit(1).build()))
                .hasMessageContaining("reset the stream: INTERNAL_ERROR");
    }

    @Test
    void aFaultOfTheServiceEndsOnlyItsCall() throws Exception {
        GrpcStream<?, ?> other = client.open(Rpc.WATCH, CallOptions.NONE);
        port.nextCall();
        port.onCall = served -> served.onRequest = request -> {
            throw new IllegalStateException("a bug");
        };
        assertThat(statusOf(client.call(Rpc.PUT, PUT, CallOptions.NONE)).code()).isEqualTo(Code.INTERNAL);
        assertThat(other.ended()).isNotDone();
    }

    @Test
    void aStatusBeforeTheEndOfTheInputAlsoResetsTheStream() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            raw.send(RawHttp2.headers(1, "/no.Such/Method"));
            assertThat(raw.next(RawHttp2.HEADERS).flags() & RawHttp2.END_STREAM).isOne();
            assertThat(raw.next(RawHttp2.RST_STREAM).payload().getInt()).isZero();
        }
    }

    @Test
    void headersMayEndAStreamAtOnceOrAfterItsRequest() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            byte[] onlyHeaders = RawHttp2.headers(1, Rpc.PUT.path().toString());
            onlyHeaders[4] |= RawHttp2.END_STREAM;
            raw.send(onlyHeaders);
            ByteBuffer status = raw.next(RawHttp2.HEADERS).payload();
            assertThat(US_ASCII.decode(status).toString()).contains("without a whole request");
            port.nextCall();

            raw.send(RawHttp2.headers(3, Rpc.PUT.path().toString()));
            raw.send(RawHttp2.frame(RawHttp2.DATA, 0, 3, framed(0, PUT.toByteArray())));
            raw.send(RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 3, new byte[0]));
            assertThat(port.nextCall().nextRequest()).isEqualTo(PUT);
        }
    }

    @Test
    void pingsWithoutACallAreAlwaysAcknowledged() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            for (long ping = 0; ping < 100; ping++) {
                raw.send(RawHttp2.frame(
                        RawHttp2.PING,
                        0,
                        0,
                        ByteBuffer.allocate(8).putLong(ping).array()));
                assertThat(raw.next(RawHttp2.PING).payload().getLong()).isEqualTo(ping);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'*1 PING', only version 3 of etcd's API", "'x\3\1 hello', the client uses TLS"})
    void anotherProtocolIsToldWhatThePortServes(String start, String advice) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.portNumber)) {
            socket.setSoTimeout(Await.TIMEOUT_MILLIS);
            socket.getOutputStream().write((start.replace('x', '\26') + "\r\n\r\n").getBytes(US_ASCII));
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 505 ")
                    .contains(advice);
        }
    }
}
