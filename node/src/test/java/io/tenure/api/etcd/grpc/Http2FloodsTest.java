package io.tenure.api.etcd.grpc;

import static io.tenure.api.etcd.grpc.GrpcFramingTest.framed;
import static io.tenure.api.etcd.grpc.GrpcFramingTest.statusOf;
import static io.tenure.api.etcd.grpc.RawHttp2.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http2.Http2Error;
import io.tenure.api.etcd.ScriptedPort;
import io.tenure.api.etcd.ScriptedPort.Served;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.connection.ConnectionMemory;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.transport.Await;
import io.tenure.transport.ClientTurns;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what RFC 9113, 10.5, lists as ways to make a server work or hold memory. Netty prevents some of them. */
final class Http2FloodsTest {
    private static final int MIB = 1 << 20;
    private static final String STATUS = Rpc.STATUS.path().toString();
    private static final byte[] EMPTY_REQUEST = framed(0, new byte[0]);
    private static final byte[] WINDOW_ZERO = frame(RawHttp2.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
    private static final CallOptions GZIP = CallOptions.NONE.with("grpc-encoding", "gzip");

    private ScriptedPort port;
    private RawHttp2 raw;

    @BeforeEach
    void open() throws IOException {
        port = new ScriptedPort(64 * MIB, 10);
        raw = new RawHttp2(port.portNumber);
    }

    @AfterEach
    void close() throws IOException {
        raw.close();
        port.close();
    }

    private static byte[] repeated(int count, IntFunction<byte[]> part) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            bytes.writeBytes(part.apply(i));
        }
        return bytes.toByteArray();
    }

    private static byte[] call(int stream) {
        byte[] request = frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, EMPTY_REQUEST);
        return repeated(2, i -> i == 0 ? RawHttp2.headers(stream, STATUS) : request);
    }

    private Http2Error goAway() throws IOException {
        return Http2Error.valueOf(raw.next(RawHttp2.GOAWAY).payload().getInt(Integer.BYTES));
    }

    private void awaitPong() throws IOException {
        raw.send(frame(RawHttp2.PING, 0, 0, new byte[8]));
        raw.next(RawHttp2.PING);
    }

    @Test
    void endlessHeadersEndTheConnection() throws IOException {
        raw.send(frame(RawHttp2.HEADERS, 0, 1, new byte[0]));
        // The last frame is the first beyond Netty's limit, so the node has read everything when it closes.
        raw.send(repeated(81, i -> frame(RawHttp2.CONTINUATION, 0, 1, new byte[16 << 10])));
        assertThat(goAway()).isEqualTo(Http2Error.PROTOCOL_ERROR);
    }

    @Test
    void unfinishedHeadersCountAsMemory() throws IOException {
        byte[] headers = RawHttp2.headers(1, STATUS);
        headers[4] &= ~RawHttp2.END_HEADERS;
        raw.send(headers);
        // Each of these bytes repeats a header of HPACK's static table.
        byte[] known = new byte[16 << 10];
        Arrays.fill(known, (byte) 0x90);
        raw.send(frame(RawHttp2.CONTINUATION, 0, 1, known));
        long withHeaders = (long) ConnectionMemory.FIXED_BYTES + known.length;
        Await.until("the headers count", port.memory::usedBytes, used -> used >= withHeaders);

        raw.send(frame(RawHttp2.CONTINUATION, RawHttp2.END_HEADERS, 1, new byte[0]));
        awaitPong();
        Await.until("they are released", port.memory::usedBytes, used -> used < withHeaders);
    }

    @Test
    void emptyContinuationsEndTheConnection() throws IOException {
        raw.send(frame(RawHttp2.HEADERS, 0, 1, new byte[0]));
        raw.send(repeated(100, i -> frame(RawHttp2.CONTINUATION, 0, 1, new byte[0])));
        assertThat(goAway()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
    }

    @Test
    void emptyDataEndsTheConnection() throws IOException {
        raw.send(RawHttp2.headers(1, STATUS));
        raw.send(repeated(100, i -> frame(RawHttp2.DATA, 0, 1, new byte[0])));
        assertThat(goAway()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
    }

    @Test
    void aBurstOfSettingsEndsTheConnectionButManyInARowDoNot() throws IOException {
        for (int i = 0; i < 2 * GrpcConnection.SETTINGS_PER_READ_MAX; i++) {
            raw.send(WINDOW_ZERO);
            awaitPong();
        }
        raw.send(repeated(1_000, i -> WINDOW_ZERO));
        assertThat(goAway()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
    }

    @Test
    void aClientThatPingsWithoutReadingIsDisconnected() {
        byte[] pings = repeated(1_000, i -> frame(RawHttp2.PING, 0, 0, new byte[8]));
        assertThatThrownBy(() -> {
                    for (long endNanos = System.nanoTime() + Await.TIMEOUT.toNanos(); System.nanoTime() < endNanos; ) {
                        raw.send(pings);
                    }
                })
                .isInstanceOf(IOException.class);
        Await.until("its memory is free", () -> port.memory.usedBytes() == 0);
    }

    @Test
    void paddingIsNoPartOfARequest() throws Exception {
        byte[] padded = ByteBuffer.allocate(1 + EMPTY_REQUEST.length + 200)
                .put((byte) 200)
                .put(EMPTY_REQUEST)
                .array();
        raw.send(RawHttp2.headers(1, STATUS));
        raw.send(frame(RawHttp2.DATA, RawHttp2.PADDED | RawHttp2.END_STREAM, 1, padded));
        assertThat(port.nextCall().nextRequest()).isEqualTo(EmptyRequest.getDefaultInstance());
    }

    @Test
    void finishedCallsStayCountedWhileTheirWindowIsZero() throws IOException {
        port.onCall = served -> served.onRequest = request -> {
            served.call.send(StatusResponse.getDefaultInstance());
            served.call.end(StatusCode.OK, "");
        };
        raw.send(WINDOW_ZERO);
        raw.send(repeated(2_000, i -> call(1 + 2 * i)));
        awaitPong();
        assertThat(port.memory.usedBytes()).isGreaterThan(2_000 * 1_000);

        raw.send(frame(RawHttp2.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 1, 0}));
        Await.until("the memory is free", () -> port.memory.usedBytes() < 200_000);
    }

    @Test
    void aCanceledCallStaysCountedWhileTheServiceKeepsItsMemory() throws Exception {
        raw.send(call(1));
        Served served = port.nextCall();
        Runnable release = port.get(() -> served.call.tryHold(MIB) ? served.call.keepMemory() : null);
        raw.send(frame(RawHttp2.RST_STREAM, 0, 1, new byte[] {0, 0, 0, 8}));
        assertThat(served.canceled).succeedsWithin(Await.TIMEOUT);
        assertThat(port.memory.usedBytes()).isGreaterThan(MIB);

        port.run(release);
        assertThat(port.memory.usedBytes()).isLessThan(MIB);
    }

    @Test
    void aCallBeyondTheLimitGetsAnErrorInsteadOfWaiting() {
        port.onCall = served -> {};
        GrpcClient client = port.connect();
        GrpcStream<?, ?> last = null;
        for (int i = 0; i < GrpcConnection.CALLS_MAX; i++) {
            last = client.open(Rpc.WATCH, CallOptions.NONE);
        }
        assertThat(statusOf(client.open(Rpc.WATCH, CallOptions.NONE).ended()))
                .hasToString("UNAVAILABLE: etcdserver: this node is overloaded; try again");
        assertThat(last.ended()).isNotDone();
    }

    @Test
    void aMessageOfCountlessEmptyGzipMembersEndsItsCall() throws IOException {
        // A JDK that reads the members in a loop delivers the empty request.
        port.onCall = served -> served.onRequest = request -> served.call.end(StatusCode.INTERNAL, "grpc: delivered");
        byte[] one = GrpcFramingTest.gzipped(new byte[0]);
        byte[] member = Arrays.copyOfRange(one, MessageBuffer.PREFIX_BYTES, one.length);
        GrpcStream<?, ?> call = port.connect().open(Rpc.PUT, GZIP);
        call.sendBytes(framed(1, repeated(100_000, i -> member)));
        call.finishSending();
        assertThat(statusOf(call.ended())).hasMessageMatching("grpc: (failed to decompress.*|delivered)");
    }

    @Test
    void theCompressedCallsOfOneConnectionShareItsTurns() throws Exception {
        List<EtcdMethod> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> otherHasSent = new CompletableFuture<>();
        port.onCall = served -> served.onRequest = request -> {
            order.add(served.method);
            otherHasSent.join();
            LockSupport.parkNanos(ClientTurns.SLICE_NANOS);
        };
        byte[] request = GrpcFramingTest.gzipped(new byte[0]);
        try (RawHttp2 other = new RawHttp2(port.portNumber)) {
            other.send(RawHttp2.headers(1, STATUS, "grpc-encoding", "gzip"));
            other.next(RawHttp2.SETTINGS);
            raw.send(repeated(
                    200,
                    i -> i % 2 == 0
                            ? RawHttp2.headers(i + 1, Rpc.PUT.path().toString(), "grpc-encoding", "gzip")
                            : frame(RawHttp2.DATA, RawHttp2.END_STREAM, i, request)));
            Await.until("the first has its turn", () -> !order.isEmpty());
            other.send(frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, request));
            otherHasSent.complete(null);
            Await.until("the other has its turn", () -> order.contains(EtcdMethod.STATUS));
        } finally {
            otherHasSent.complete(null);
        }
        assertThat(order.indexOf(EtcdMethod.STATUS)).isLessThan(50);
    }
}
