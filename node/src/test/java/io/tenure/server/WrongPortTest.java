package io.tenure.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.cli.KvRun;
import io.tenure.client.TenureClient;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client at the wrong port of a node learns which port it needs. */
final class WrongPortTest {
    private static ClusterWithPorts cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = ClusterWithPorts.withEtcd(directory, 1, "");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void httpAndRedisClientsGetAnErrorInTheirOwnProtocol() throws IOException {
        for (int port : List.of(cluster.clientPort(0), cluster.peerPort(0))) {
            for (String method : List.of("GET", "DELETE")) {
                assertThat(exchange(port, method + " /keys/a HTTP/1.1\r\n\r\n"))
                        .startsWith("HTTP/1.1 400 ")
                        .contains("http.port");
            }
            for (String command : List.of("*1\r\n$4\r\nPING\r\n", "PING\r\n")) {
                assertThat(exchange(port, command)).startsWith("-ERR ").contains("redis.port");
            }
        }
    }

    @Test
    void theLogNamesThePortThatEtcdClientsNeed(@TempDir Path directory) throws IOException {
        try (ClusterWithPorts with = ClusterWithPorts.withEtcd(directory.resolve("with"), 1, "")) {
            dialAllButTheEtcdPort(with, "etcd's clients need this node's etcd port, " + with.etcdAddress(0));
        }
        try (ClusterWithPorts without = new ClusterWithPorts(directory.resolve("without"), 1, "")) {
            dialAllButTheEtcdPort(without, "etcd's clients need the setting etcd.port");
        }
    }

    /** Each port logs only one warning in a while, so the node must be new. */
    private static void dialAllButTheEtcdPort(ClusterWithPorts node, String advice) {
        for (int port : List.of(node.clientPort(0), node.peerPort(0), node.redisPort(0), node.httpPort(0))) {
            try (LoggedLines log = new LoggedLines();
                    GrpcClient etcd = GrpcClient.to("127.0.0.1:" + port)) {
                etcd.open(Rpc.WATCH, CallOptions.NONE);
                log.await(advice);
            }
        }
    }

    @Test
    void theLogNamesThePortThatPatroniNeeds() throws IOException {
        try (LoggedLines log = new LoggedLines()) {
            assertThat(exchange(cluster.httpPort(0), "GET /version HTTP/1.0\r\n\r\n"))
                    .startsWith("HTTP/1.1 404 ");
            log.await("a path of etcd; etcd's clients need this node's etcd port, " + cluster.etcdAddress(0));
        }
    }

    @Test
    void kvRecognizesTheEtcdPort() {
        cluster.awaitEtcdPort(0);
        assertThat(statusAt(cluster.etcdPort(0))).contains("(HTTP); use the node's client port");
    }

    @Test
    void kvRecognizesTheRedisPort() {
        assertThat(statusAt(cluster.redisPort(0))).contains("(Redis); use the node's client port");
    }

    @Test
    void kvRecognizesTheHttpPort() {
        assertThat(statusAt(cluster.httpPort(0))).contains("(HTTP); use the node's client port");
    }

    private static String statusAt(int port) {
        try (TenureClient client = TenureClient.connect("127.0.0.1:" + port)) {
            KvRun run = KvRun.of(client, "status");
            return run.out() + run.err();
        }
    }

    private static String exchange(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
