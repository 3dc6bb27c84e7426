package io.tenure.api.etcd.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.ScriptedPort;
import io.tenure.api.etcd.ScriptedPort.Served;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What both transports count for a call. */
final class CallMemoryTest {
    private static final int ELEMENTS = 19_000;

    @Test
    void aTokenIsCounted() throws Exception {
        try (ScriptedPort port = new ScriptedPort(64 << 20, 100)) {
            var client = port.connect();
            for (int i = 0; i < 200; i++) {
                client.open(Rpc.WATCH, CallOptions.NONE.with("token", i + "x".repeat(7_000)));
                port.nextCall();
            }
            assertThat(port.get(port.memory::usedBytes)).isGreaterThan(200 * 7_000);
        }
    }

    static Stream<Arguments> requestsThatGrow() {
        WatchCreateRequest filters = WatchCreateRequest.newBuilder()
                .addAllFiltersValue(Collections.nCopies(ELEMENTS, 0))
                .build();
        WatchRequest watch = WatchRequest.newBuilder().setCreateRequest(filters).build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(ELEMENTS, Compare.getDefaultInstance()))
                .build();
        String jsonWatch = "{\"create_request\":{\"filters\":[0" + ",0".repeat(ELEMENTS - 1) + "]}}";
        String jsonTxn = "{\"compare\":[{}" + ",{}".repeat(ELEMENTS - 1) + "]}";
        Consumer<ScriptedPort> grpcWatch =
                port -> port.connect().open(Rpc.WATCH, CallOptions.NONE).send(watch);
        Consumer<ScriptedPort> grpcTxn =
                port -> port.connect().open(Rpc.TXN, CallOptions.NONE).sendLast(txn);
        // The numbers are what one element takes on the heap.
        return Stream.of(
                Arguments.of("gRPC watch", grpcWatch, 4),
                Arguments.of("gRPC Txn", grpcTxn, 52),
                Arguments.of("JSON watch", posting("/v3/watch", jsonWatch), 4),
                Arguments.of("JSON Txn", posting("/v3/kv/txn", jsonTxn), 52));
    }

    private static Consumer<ScriptedPort> posting(String path, String body) {
        return port -> {
            try {
                port.connectJson().send(JsonClient.request(path, body));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    /** Lets the service keep each request, as a watch does whose client does not read. */
    private static void pauseAtEachRequest(ScriptedPort port) {
        Consumer<Served> byTest = port.onCall;
        port.onCall = served -> {
            served.onRequest = request -> {
                served.call.setInputPaused(true);
                served.requests.add(request);
            };
            byTest.accept(served);
        };
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("requestsThatGrow")
    void aRequestCountsAsItIsAfterParsingWhileTheServiceKeepsIt(
            String name, Consumer<ScriptedPort> send, int elementBytes) throws Exception {
        try (ScriptedPort port = new ScriptedPort(64 << 20, 100)) {
            pauseAtEachRequest(port);
            send.accept(port);
            Served served = port.nextCall();
            served.nextRequest();

            long parsedBytes = (long) ELEMENTS * elementBytes;
            long keptBytes = port.get(port.memory::usedBytes);
            assertThat(keptBytes).as(name).isGreaterThan(ConnectionMemory.FIXED_BYTES + parsedBytes);

            long readingBytes = port.get(() -> {
                served.call.setInputPaused(false);
                return port.memory.usedBytes();
            });
            assertThat(keptBytes - readingBytes >= parsedBytes).isEqualTo(served.method.streamsRequests());
        }
    }

    @Test
    void watchRequestsThatRepeatOneFilterCannotExceedTheBudget() throws Exception {
        WatchCreateRequest filters = WatchCreateRequest.newBuilder()
                .addAllFiltersValue(Collections.nCopies(2_000_000, 0))
                .build();
        try (ScriptedPort port = new ScriptedPort(64 << 20, 100)) {
            pauseAtEachRequest(port);
            GrpcClient client = port.connect();
            int keptCount = 0;
            for (int i = 0; i < 10; i++) {
                client.open(Rpc.WATCH, CallOptions.NONE)
                        .send(WatchRequest.newBuilder()
                                .setCreateRequest(filters)
                                .build());
                Served served = port.nextCall();
                served.nextRequest();
                keptCount += port.get(() -> served.call.tryHold(0)) ? 1 : 0;
            }

            // Each takes 8 MB, and one connection gets half of the budget.
            assertThat(keptCount).isBetween(1, 4);
        }
    }

    @Test
    void aJsonWriteStaysCountedForAsLongAsTheNodeHoldsIt() throws Exception {
        try (ScriptedPort port = new ScriptedPort(64 << 20, 100);
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.portNumber)) {
            String body = "{\"key\":\"YQ==\",\"value\":\"" + "AAAA".repeat(100_000) + "\"}";
            String head = "POST /v3/kv/put HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n";
            socket.getOutputStream().write((head + body).getBytes(US_ASCII));
            Served served = port.nextCall();
            served.nextRequest();
            Runnable release = port.get(() -> {
                Runnable kept = served.call.keepMemory();
                served.call.end(StatusCode.DEADLINE_EXCEEDED, "late");
                return kept;
            });
            long keptBytes = port.get(port.memory::usedBytes);
            port.run(release);
            Await.until("the release", () -> port.get(port.memory::usedBytes) <= keptBytes - 300_000);
        }
    }
}
