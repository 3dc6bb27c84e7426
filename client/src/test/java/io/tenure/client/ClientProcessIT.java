package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.HostNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests process pauses and DNS changes, which need a client in a separate process. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class ClientProcessIT {
    /** The host name in every mix of upper and lower case, because real DNS ignores case. */
    private static final String HOST = IntStream.range(0, 16)
            .mapToObj(variant -> HostNames.spelled("node", variant))
            .collect(Collectors.joining(" ", " ", "\n"));

    private final FakeCluster cluster = new FakeCluster(1);

    @TempDir
    Path scratch;

    @AfterEach
    void close() {
        cluster.close();
    }

    private ClientProcess client(List<String> flags, String host, Duration timeout) throws IOException {
        return new ClientProcess(flags, cluster.address(0).replace("127.0.0.1", host), timeout);
    }

    @Test
    void aPausedClientReadsTheResponseThatArrivedDuringThePause() throws Exception {
        try (ClientProcess client = client(List.of(), "127.0.0.1", Duration.ofSeconds(2))) {
            while (!client.set("1").equals("done")) {
                assertThat(client.process().isAlive())
                        .as("the client is alive during its warm-up")
                        .isTrue();
            }
            stopFor(client, Duration.ofMillis(3_500), false);
            assertThat(client.answer()).isEqualTo("done");
            stopFor(client, Duration.ofMillis(3_500), true);
            assertThat(client.answer())
                    .contains("outcome unknown: gave up after", "during which the client itself was paused for")
                    .contains("Optional[");
        }
    }

    /** Starts a write, and pauses the client's process as soon as the node receives it. */
    private void stopFor(ClientProcess client, Duration time, boolean isAnswerLost) throws Exception {
        var arrived = new CountDownLatch(1);
        cluster.script = (node, request) -> {
            if (!request.hasSet() || arrived.getCount() == 0) {
                return isAnswerLost ? FakeCluster.SILENCE : null;
            }
            signal("-STOP", client);
            arrived.countDown();
            return isAnswerLost ? FakeCluster.SILENCE : null;
        };
        client.begin("2");
        arrived.await();
        assertThat(client.process().waitFor(time.toMillis(), TimeUnit.MILLISECONDS))
                .isFalse();
        signal("-CONT", client);
    }

    private static void signal(String signal, ClientProcess client) {
        try {
            assertThat(new ProcessBuilder("kill", signal, Long.toString(client.pid()))
                            .start()
                            .waitFor())
                    .isZero();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void triesAllAddressesOfAHostName() throws Exception {
        Path hosts = Files.writeString(scratch.resolve("hosts"), "127.0.0.2" + HOST + "127.0.0.1" + HOST);
        try (ClientProcess client = client(List.of("-Djdk.net.hosts.file=" + hosts), "node", Duration.ofSeconds(10))) {
            assertThat(client.set("1")).isEqualTo("done");
        }
    }

    @Test
    void reconnectsAfterAHostNameResolvesToANewAddress() throws Exception {
        Path hosts = Files.writeString(scratch.resolve("hosts"), "127.0.0.2" + HOST);
        try (ClientProcess client = client(List.of("-Djdk.net.hosts.file=" + hosts), "node", Duration.ofSeconds(5))) {
            assertThat(client.set("1")).contains("node:", "connection refused");
            Files.writeString(hosts, "127.0.0.1" + HOST);
            assertThat(client.set("2")).isEqualTo("done");
        }
    }
}
