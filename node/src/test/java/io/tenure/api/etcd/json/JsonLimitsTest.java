package io.tenure.api.etcd.json;

import static io.tenure.api.etcd.client.JsonClient.chunkedHead;
import static io.tenure.api.etcd.client.JsonClient.request;
import static io.tenure.api.etcd.json.JsonTransportTest.ECHO;
import static io.tenure.api.etcd.json.JsonTransportTest.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.ScriptedPort;
import io.tenure.api.etcd.ScriptedPort.Served;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.etcd.client.JsonClient.Response;
import io.tenure.api.etcd.connection.ConnectionMemory;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.ResponseOp;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.transport.Await;
import java.io.IOException;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A careless client of JSON harms only itself. */
final class JsonLimitsTest {
    private static final int MIB = 1 << 20;
    private static final int CONNECTIONS_MAX = 3;
    private static final Kv LARGE =
            Kv.newBuilder().setValue(ByteString.copyFrom(new byte[48 << 10])).build();

    private ScriptedPort port;
    private JsonClient client;

    @BeforeEach
    void open() throws IOException {
        port = new ScriptedPort(32 * MIB, CONNECTIONS_MAX);
        client = port.connectJson();
        JsonTransportTest.echo(port);
    }

    @AfterEach
    void close() {
        port.close();
    }

    private long usedBytes() {
        return port.get(port.memory::usedBytes);
    }

    private void awaitNoMemory() {
        Await.until("only connections use memory", this::usedBytes, bytes -> bytes % ConnectionMemory.FIXED_BYTES == 0);
    }

    private static FutureTask<?> inBackground(Callable<?> task) {
        FutureTask<?> result = new FutureTask<>(task);
        new Thread(result).start();
        return result;
    }

    @Test
    void aHugeBodyIsRefusedByItsLengthAndAClientThatSendsItFirstStillReadsWhy() throws IOException {
        client.send("POST " + ECHO + " HTTP/1.1\r\nContent-Length: " + 100 * MIB + "\r\n\r\n");
        String filler = "A".repeat(MIB);
        for (int i = 0; i < 16; i++) {
            client.send(filler);
        }
        assertThat(usedBytes()).isEqualTo(ConnectionMemory.FIXED_BYTES);
        Response response = client.readResponse();
        assertThat(response.status()).isEqualTo(429);
        assertThat(response.body()).contains("\"code\":8", "grpc: received message larger than max");
    }

    @Test
    void aChunkedBodyIsCountedAndRefusedOnceItExceedsTheLimit() throws IOException {
        client.send(chunkedHead(ECHO)).sendChunk("{\"unknown\":\"" + "A".repeat(2 * MIB));
        Await.until("the body is counted", this::usedBytes, bytes -> bytes > 2 * MIB);

        assertThat(client.sendChunk("A".repeat(MIB)).readResponse().status()).isEqualTo(429);
        awaitNoMemory();
    }

    @Test
    @Tag("full")
    void halfARequestIsRefusedAfterAWhileButAQuietStreamAndAnIdleConnectionStay() throws Exception {
        JsonClient idle = port.connectJson();
        idle.post(ECHO, "");
        JsonClient stream = port.connectJson().send(chunkedHead("/v3/lease/keepalive"));
        Served renewals = port.nextCall();

        Response response = client.send(request(ECHO, id(1)).replace("}", "")).readResponse();

        assertThat(response.body()).contains("check its Content-Length");
        assertThat(idle.post(ECHO, id(2)).body()).isEqualTo(id(2));
        stream.sendChunk(id(3));
        assertThat(renewals.nextRequest())
                .isEqualTo(LeaseId.newBuilder().setID(3).build());
    }

    @Test
    void aStreamThatIsNotReadStopsItsServiceAndLaterContinues() throws Exception {
        client.send(request("/v3/watch", "{}"));
        Served served = port.nextCall();
        AtomicInteger sent = new AtomicInteger();
        served.onWritable = () -> {
            while (sent.get() < 1000 && served.call.isWritable()) {
                served.call.send(
                        LARGE.toBuilder().setVersion(sent.incrementAndGet()).build());
            }
        };
        port.run(served.onWritable);
        Await.until("unsent bytes are counted", this::usedBytes, bytes -> bytes > 64 << 10);
        assertThat(usedBytes()).isLessThan(512L << 10);
        assertThat(port.connectJson().post(ECHO, id(1)).body()).isEqualTo(id(1));

        client.readHead();
        for (int i = 1; i <= 1000; i++) {
            assertThat(client.readChunk()).startsWith("{\"result\":{\"version\":\"" + i + "\"");
        }
    }

    @Test
    void aHugeOperationOfATxnIsPrintedOnlyAsTheClientReadsEvenAfterAHalfClose() throws Exception {
        client.send(request("/v3/kv/txn", "{}")).halfClose();
        Served served = port.nextCall();
        served.nextRequest();
        RangeResponse range = RangeResponse.newBuilder()
                .addAllKvs(Collections.nCopies(250, LARGE))
                .build();
        TxnResponse part = TxnResponse.newBuilder()
                .addResponses(ResponseOp.newBuilder().setResponseRange(range))
                .build();
        long bytes = port.get(() -> {
            served.call.sendHead(TxnResponse.getDefaultInstance(), part.getSerializedSize());
            served.call.sendPart(part, true);
            served.call.end(StatusCode.OK, "");
            return port.memory.usedBytes();
        });

        assertThat(bytes - 2L * part.getSerializedSize()).as("the text").isBetween(0L, (long) MIB);
        String kv = "{\"value\":\"" + "A".repeat(64 << 10) + "\"}";
        String expected = "{\"responses\":[{\"response_range\":{\"kvs\":["
                + String.join(",", Collections.nCopies(250, kv)) + "]}}]}";
        assertThat(client.readResponse().body().equals(expected)).isTrue();
        assertThat(client.readToEnd()).isEmpty();
        awaitNoMemory();
    }

    @Test
    void aPipelineWaitsInTheSocketAndIsServedToItsEnd() throws Exception {
        int count = 10_000;
        client.send(request("/v3/kv/put", "{}"));
        Served first = port.nextCall();
        FutureTask<?> sender = inBackground(() -> {
            for (int i = 1; i <= count; i++) {
                client.send(request(ECHO, id(i) + " ".repeat(2000)));
            }
            return client.halfClose();
        });
        Await.until("input waits", this::usedBytes, bytes -> bytes > 64 << 10);
        port.connectJson().post(ECHO, "");

        port.run(() -> first.call.end(StatusCode.UNAVAILABLE, "late"));
        assertThat(client.readResponse().status()).isEqualTo(503);
        for (int i = 1; i <= count; i++) {
            assertThat(client.readResponse().body()).isEqualTo(id(i));
            if (i < 500) {
                assertThat(usedBytes()).isLessThan(MIB);
            }
        }
        assertThat(client.readToEnd()).isEmpty();
        assertThat(sender).succeedsWithin(Await.TIMEOUT);
    }

    @Test
    void aPipelineCannotHideThatTheClientOfALockHasLeft() throws Exception {
        client.send(request("/v3/lock/lock", "{}"));
        Served served = port.nextCall();
        served.nextRequest();

        client.send(request(ECHO, "").repeat(2000));

        assertThat(client.readResponse().status()).isEqualTo(429);
        assertThat(served.canceled).succeedsWithin(Await.TIMEOUT);
    }

    @Test
    void aStreamKeepsNoMemoryForTheRequestsThatItHasDelivered() throws Exception {
        client.send(chunkedHead("/v3/lease/keepalive"));
        Served served = port.nextCall();
        for (int i = 0; i < 50; i++) {
            client.sendChunk("{\"ID\":1" + " ".repeat(10_000) + "}");
            served.nextRequest();
        }

        assertThat(usedBytes()).isLessThan(ConnectionMemory.FIXED_BYTES + 100_000);
    }

    @Test
    void aPausedStreamGetsNoRequestsUntilItContinues() throws Exception {
        client.send(chunkedHead("/v3/lease/keepalive"));
        Served served = port.nextCall();
        served.onRequest = request -> {
            served.requests.add(request);
            served.call.setInputPaused(true);
        };
        client.sendChunk(id(1) + id(2)).sendChunk("");
        for (int i = 1; i <= 2; i++) {
            assertThat(served.nextRequest())
                    .isEqualTo(LeaseId.newBuilder().setID(i).build());
            assertThat(port.get(() -> served.requests.isEmpty() && !served.inputEnded.isDone()))
                    .isTrue();
            port.run(() -> served.call.setInputPaused(false));
        }
        assertThat(served.inputEnded).succeedsWithin(Await.TIMEOUT);
    }

    @Test
    void aFullPortRefusesCallsButNoHealthCheck() throws IOException {
        client.post(ECHO, "");
        for (int i = 1; i < CONNECTIONS_MAX; i++) {
            port.connectJson().post(ECHO, "");
        }
        // A connection beyond the limit lasts only for a second, so a busy machine may need several.
        // Patroni tries another node only if the response lacks its last chunk.
        Await.until(
                "a call is refused",
                () -> beyondLimit(request(ECHO, "")),
                text -> text.startsWith("HTTP/1.1 503")
                        && text.contains("too many connections")
                        && text.endsWith("}\n\r\n"));
        Await.until(
                "a check succeeds",
                () -> beyondLimit("GET /health HTTP/1.1\r\n\r\n"),
                text -> text.startsWith("HTTP/1.1 200"));
    }

    private String beyondLimit(String request) {
        try (JsonClient further = port.connectJson()) {
            return further.send(request).readToEnd();
        } catch (IOException e) {
            return e.toString();
        }
    }
}
