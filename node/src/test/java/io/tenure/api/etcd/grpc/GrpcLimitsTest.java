package io.tenure.api.etcd.grpc;

import static io.tenure.api.etcd.grpc.GrpcFramingTest.framed;
import static io.tenure.api.etcd.grpc.GrpcFramingTest.statusOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.ScriptedPort;
import io.tenure.api.etcd.ScriptedPort.Served;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.connection.ConnectionMemory;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the etcd port's flow control, its limits on memory and connections, and how it stops. */
final class GrpcLimitsTest {
    private static final int MIB = 1 << 20;
    private static final int MEMORY_BYTES = 16 * MIB;
    private static final int CONNECTIONS_MAX = 3;
    private static final ByteString LARGE = ByteString.copyFrom(new byte[64 << 10]);
    private static final WatchResponse EVENT = WatchResponse.newBuilder()
            .addEvents(Event.newBuilder().setKv(Kv.newBuilder().setValue(LARGE)))
            .build();
    private static final EmptyRequest EMPTY = EmptyRequest.getDefaultInstance();

    private ScriptedPort port;
    private GrpcClient client;

    @BeforeEach
    void open() throws IOException {
        port = new ScriptedPort(MEMORY_BYTES, CONNECTIONS_MAX);
        client = port.connect();
        Consumer<Served> byTest = port.onCall;
        port.onCall = served -> {
            if (served.method == EtcdMethod.STATUS) {
                served.onRequest = request -> respond(served);
            } else {
                byTest.accept(served);
            }
        };
    }

    @AfterEach
    void close() {
        port.close();
    }

    private static void respond(Served served) {
        served.call.send(StatusResponse.getDefaultInstance());
        served.call.end(StatusCode.OK, "");
    }

    private static void assertServes(GrpcClient connection) {
        assertThat(connection.await(Rpc.STATUS, EMPTY)).isEqualTo(StatusResponse.getDefaultInstance());
    }

    /** Sends events as fast as the stream takes them, and then ends it. Returns the count so far. */
    private AtomicInteger pump(Served served, int events, AtomicLong usedBytesMax) {
        AtomicInteger sent = new AtomicInteger();
        served.onWritable = () -> {
            while (sent.get() < events && served.call.isWritable()) {
                served.call.send(EVENT);
                sent.incrementAndGet();
                usedBytesMax.accumulateAndGet(port.memory.usedBytes(), Math::max);
            }
            if (sent.get() == events) {
                served.call.end(StatusCode.OK, "");
            }
        };
        port.run(served.onWritable);
        return sent;
    }

    @Test
    void aCallWithTooMuchMetadataFailsAlone() throws Exception {
        GrpcStream<?, ?> watch = client.open(Rpc.WATCH, CallOptions.NONE, event -> {});
        Served watching = port.nextCall();
        port.onCall = served -> served.onRequest = request -> respond(served);

        assertThat(client.call(Rpc.STATUS, EMPTY, CallOptions.NONE.with("trace", "t".repeat(15 << 10))))
                .succeedsWithin(Await.TIMEOUT);
        for (int bytes : List.of(17 << 10, 200 << 10)) {
            assertThat(client.call(Rpc.STATUS, EMPTY, CallOptions.NONE.with("trace", "t".repeat(bytes))))
                    .failsWithin(Await.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContainingAll("RESOURCE_EXHAUSTED", "metadata", "16384 bytes");
        }

        port.run(() -> watching.call.end(StatusCode.OK, ""));
        assertThat(watch.ended()).succeedsWithin(Await.TIMEOUT);
    }

    @Test
    void aStreamThatIsNotReadStopsAloneAndContinuesLater() throws Exception {
        AtomicLong usedBytesMax = new AtomicLong();
        AtomicInteger received = new AtomicInteger();
        GrpcStream<?, ?> slow = client.open(Rpc.WATCH, CallOptions.NONE, event -> received.incrementAndGet());
        slow.setPaused(true);
        AtomicInteger sent = pump(port.nextCall(), 400, usedBytesMax);
        GrpcStream<?, ?> fast = client.open(Rpc.WATCH, CallOptions.NONE, event -> {});
        pump(port.nextCall(), 400, usedBytesMax);
        assertThat(fast.ended()).succeedsWithin(Await.TIMEOUT);
        assertThat(sent).hasValueLessThan(25);

        slow.setPaused(false);
        assertThat(slow.ended()).succeedsWithin(Await.TIMEOUT);
        assertThat(received).hasValue(400);
        assertThat(usedBytesMax).hasValueLessThan(MIB);
    }

    @Test
    void manyStreamsShareTheConnectionWithinLittleMemory() throws Exception {
        List<GrpcStream<?, ?>> streams = new ArrayList<>();
        List<Served> calls = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            streams.add(client.open(Rpc.WATCH, CallOptions.NONE, event -> {}));
            calls.add(port.nextCall());
        }
        AtomicLong usedBytesMax = new AtomicLong();
        // A client that is busy does not read its socket.
        CompletableFuture<Void> busy = new CompletableFuture<>();
        client.loop().execute(busy::join);
        calls.forEach(served -> pump(served, 3, usedBytesMax));
        busy.complete(null);
        streams.forEach(stream -> assertThat(stream.ended()).succeedsWithin(Await.TIMEOUT));
        assertThat(usedBytesMax).hasValueLessThan(6L * MIB);
    }

    @Test
    void aPausedCallStopsItsClientButNotTheConnection() throws Exception {
        GrpcStream<WatchRequest, ?> stream = client.open(Rpc.WATCH, CallOptions.NONE);
        Served served = port.nextCall();
        port.run(() -> served.call.setInputPaused(true));
        for (int id = 0; id < 200; id++) {
            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(
                            WatchCreateRequest.newBuilder().setKey(LARGE).setWatchId(id))
                    .build());
        }
        stream.finishSending();
        Await.until("a window has arrived", () -> port.memory.usedBytes() >= GrpcConnection.STREAM_WINDOW_BYTES);
        assertServes(client);
        assertThat(port.memory.usedBytes()).isLessThan(3L * GrpcConnection.STREAM_WINDOW_BYTES);
        assertThat(served.requests).isEmpty();

        assertThat(port.get(() -> {
                    served.call.setInputPaused(false);
                    return served.requests.size();
                }))
                .as("the requests that arrive within that call")
                .isZero();
        for (int id = 0; id < 200; id++) {
            assertThat(((WatchRequest) served.nextRequest()).getCreateRequest().getWatchId())
                    .isEqualTo(id);
        }
        assertThat(served.inputEnded).succeedsWithin(Await.TIMEOUT);
    }

    @Test
    void aClientWithManyHalfMessagesLosesCallsButNoOtherClientNotices() throws Exception {
        GrpcClient careless = port.connect();
        GrpcStream<?, ?> watch = client.open(Rpc.WATCH, CallOptions.NONE);
        GrpcStream<?, ?> ownWatch = careless.open(Rpc.WATCH, CallOptions.NONE);
        byte[] half = Arrays.copyOf(framed(0, new byte[2 * MIB]), MIB);
        CompletableFuture<?>[] calls = new CompletableFuture<?>[30];
        for (int i = 0; i < calls.length; i++) {
            GrpcStream<?, ?> call = careless.open(Rpc.PUT, CallOptions.NONE);
            call.sendBytes(half);
            calls[i] = call.ended();
        }
        Await.until(
                "most are refused",
                () -> Arrays.stream(calls).filter(CompletableFuture::isDone).count() >= 22);
        assertThat(Arrays.stream(calls).filter(CompletableFuture::isDone))
                .allSatisfy(call ->
                        assertThat(statusOf(call)).hasToString("RESOURCE_EXHAUSTED: etcdserver: too many requests"));
        assertThat(port.memory.usedBytes()).isLessThan(MEMORY_BYTES / 2 + MIB);
        assertServes(client);
        assertThat(watch.ended()).isNotDone();
        assertThat(ownWatch.ended()).isNotDone();
    }

    @Test
    void aConnectionWhoseUnsentResponsesExceedTheBudgetIsClosed() throws Exception {
        GrpcStream<?, ?> watch = client.open(Rpc.WATCH, CallOptions.NONE);
        port.nextCall();
        try (RawHttp2 careless = new RawHttp2(port.portNumber)) {
            careless.send(RawHttp2.headers(1, Rpc.WATCH.path().toString()));
            Served served = port.nextCall();
            port.run(() -> {
                for (int i = 0; i < 2 * MEMORY_BYTES / LARGE.size(); i++) {
                    served.call.send(EVENT);
                }
                assertThat(served.canceled).isNotDone();
            });
            assertThat(served.canceled).succeedsWithin(Await.TIMEOUT);
        }
        Await.until("the memory is free", () -> port.memory.usedBytes() < MIB);
        assertThat(watch.ended()).isNotDone();
    }

    @Test
    void halfAFrameIsCounted() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            raw.send(Arrays.copyOf(RawHttp2.frame(RawHttp2.DATA, 0, 1, new byte[16_000]), 15_000));
            Await.until("it is counted", () -> port.memory.usedBytes() > ConnectionMemory.FIXED_BYTES + 14_000);
        }
    }

    @Test
    void aConnectionBeyondTheLimitGetsAnErrorUntilAnotherCloses() {
        List<GrpcClient> admitted = List.of(client, port.connect(), port.connect());
        admitted.forEach(GrpcLimitsTest::assertServes);
        GrpcClient further = port.connect();
        // The port closes such a connection after a second, which a busy machine may need for the call.
        Await.until(
                "the refusal arrives",
                () -> statusOf(further.call(Rpc.STATUS, EMPTY, CallOptions.NONE))
                        .toString(),
                status -> status.startsWith("UNAVAILABLE") && status.contains("accepts 3, because of limits"));
        client.close();
        Await.until(
                "it is admitted",
                () -> further.call(Rpc.STATUS, EMPTY, CallOptions.NONE)
                        .handle((response, failure) -> failure == null)
                        .join());
    }

    /** Go's client ends its watches for good after any other code, also if its login before them gets one. */
    @Test
    void anOverloadEndsStreamsAndLoginsWithACodeThatClientsRetry() throws Exception {
        for (Rpc<?, ?> rpc : List.<Rpc<?, ?>>of(Rpc.WATCH, Rpc.LEASE_KEEP_ALIVE, Rpc.AUTHENTICATE)) {
            assertThat(statusAfterOverload(rpc))
                    .isEqualTo("UNAVAILABLE: etcdserver: this node is overloaded; try again");
        }
        assertThat(statusAfterOverload(Rpc.PUT)).isEqualTo("RESOURCE_EXHAUSTED: etcdserver: too many requests");
    }

    private String statusAfterOverload(Rpc<?, ?> rpc) throws InterruptedException {
        GrpcStream<?, ?> stream = client.open(rpc, CallOptions.NONE);
        Served served = port.nextCall();
        EtcdException overload = EtcdException.tooManyRequests();
        port.run(() -> served.call.end(overload.code(), overload.getMessage()));
        return statusOf(stream.ended()).toString();
    }

    private static byte[] resets(int firstStream, int count) {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int stream = firstStream; stream < firstStream + 2 * count; stream += 2) {
            frames.writeBytes(RawHttp2.headers(stream, Rpc.STATUS.path().toString()));
            frames.writeBytes(RawHttp2.frame(RawHttp2.RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8}));
        }
        return frames.toByteArray();
    }

    @Test
    void thousandsOfCancellationsAreOrdinary() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            raw.send(resets(1, 2_000));
            raw.send(RawHttp2.frame(RawHttp2.PING, 0, 0, new byte[8]));
            assertThat(raw.next(RawHttp2.PING).flags()).isEqualTo(RawHttp2.ACK);
        }
    }

    @Test
    @Tag("full")
    void aClientThatOnlyResetsStreamsIsDisconnected() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            assertThatThrownBy(() -> {
                        for (int batch = 0; batch < 20 * GrpcConnection.RESETS_MAX / 1_000; batch++) {
                            raw.send(resets(1 + 2_000 * batch, 1_000));
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
        assertServes(client);
    }

    @Test
    void aStoppingPortFinishesUnaryCallsAndEndsStreams() throws Exception {
        GrpcStream<?, ?> watch = client.open(Rpc.WATCH, CallOptions.NONE);
        Served watching = port.nextCall();
        CompletableFuture<?> write = client.call(Rpc.DEFRAGMENT, EMPTY, CallOptions.NONE);
        Served writing = port.nextCall();
        writing.nextRequest();

        CompletableFuture<Void> drained = port.port.drain();
        assertThat(statusOf(watch.ended())).hasToString("UNAVAILABLE: etcdserver: server stopped");
        assertThat(watching.canceled).succeedsWithin(Await.TIMEOUT);
        assertThat(statusOf(client.call(Rpc.STATUS, EMPTY, CallOptions.NONE)).mayHaveArrived())
                .isFalse();
        assertThat(drained).isNotDone();
        port.run(() -> respond(writing));
        assertThat(write).succeedsWithin(Await.TIMEOUT);
        assertThat(drained).succeedsWithin(Await.TIMEOUT);
    }

    @Test
    void aStoppingPortSendsTheLastMessagesOfAStream() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            raw.send(RawHttp2.headers(1, Rpc.LEASE_KEEP_ALIVE.path().toString()));
            Served served = port.nextCall();
            var _ = port.port.drain();
            raw.next(RawHttp2.GOAWAY);
            LeaseId last = LeaseId.newBuilder().setID(7).build();

            port.run(() -> {
                served.call.send(last);
                port.port.close();
            });

            assertThat(raw.next(RawHttp2.DATA).payload().array()).isEqualTo(framed(0, last.toByteArray()));
        }
    }

    @Test
    void aCallThatCrossesTheFirstGoAwayIsStillServed() throws Exception {
        try (RawHttp2 raw = new RawHttp2(port.portNumber)) {
            raw.next(RawHttp2.SETTINGS);
            CompletableFuture<Void> drained = port.port.drain();
            assertThat(raw.next(RawHttp2.GOAWAY).payload().getInt()).isEqualTo(Integer.MAX_VALUE);
            byte[] ping = new byte[Long.BYTES];
            raw.next(RawHttp2.PING).payload().get(ping);
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            frames.writeBytes(RawHttp2.headers(1, Rpc.STATUS.path().toString()));
            frames.writeBytes(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, framed(0, new byte[0])));
            frames.writeBytes(RawHttp2.frame(RawHttp2.PING, RawHttp2.ACK, 0, ping));
            raw.send(frames.toByteArray());
            assertThat(raw.next(RawHttp2.DATA).stream()).isOne();
            assertThatThrownBy(() -> raw.next(RawHttp2.RST_STREAM)).isInstanceOf(EOFException.class);
            assertThat(drained).succeedsWithin(Await.TIMEOUT);
        }
    }
}
