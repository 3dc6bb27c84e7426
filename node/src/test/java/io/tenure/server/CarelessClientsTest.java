package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.redis.RespClient;
import io.tenure.cli.KvRun;
import io.tenure.client.BusiestClients;
import io.tenure.client.ClientInternals;
import io.tenure.client.DeniedException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.fuzz.FramedBytes;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.transport.Await;
import io.tenure.transport.ClientTurns;
import io.tenure.transport.Network;
import io.tenure.transport.RawConnection;
import io.tenure.transport.client.ClientServerLimits;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One application misbehaves. The operator still gets in and finds it, and work that nobody awaits ends. */
@Tag("full")
final class CarelessClientsTest {
    private static final int CONNECTIONS_MAX = 10;
    private static final String FEW_CONNECTIONS = "limits: {connectionsMax: " + CONNECTIONS_MAX + "}";

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    /** Connects until the node refuses, and returns how often it has accepted. */
    private int leak(Callable<Socket> connect, Hello.Builder hello) throws Exception {
        for (int accepted = 0; ; accepted++) {
            Socket socket = keep(connect.call());
            socket.setSoTimeout(Await.TIMEOUT_MILLIS);
            socket.getOutputStream().write(FramedBytes.of(hello.build()));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            HelloReply reply = HelloReply.parseFrom(in.readNBytes(in.readInt()));
            if (!reply.getAccepted()) {
                assertThat(reply.getReason()).contains("limits.connectionsMax");
                return accepted;
            }
        }
    }

    private static Socket connect(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static String kv(ClusterWithPorts cluster, String... words) {
        KvRun run = KvRun.of(cluster.client(), words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    @Test
    void operatorsAndOtherNodesGetThroughFullPorts() throws Exception {
        ClusterWithPorts cluster = keep(ClusterWithPorts.steady(directory, 2, FEW_CONNECTIONS));
        int leader = cluster.leader();
        int follower = 1 - leader;
        for (int id : List.of(0, 1)) {
            leak(() -> connect(cluster.clientPort(id)), RawConnection.clientHello());
        }
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            keep(connect(cluster.httpPort(leader)));
        }

        assertThat(kv(cluster, "status")).contains("the client port of node 0 is running out of connections");
        assertThat(kv(cluster, "status", "-o", "json"))
                .as("what a rolling restart reads")
                .containsPattern("\"id\":" + leader + ",[^{]*\"role\":\"LEADER\".*\"clientConnections\":1\\d,");
        assertThat(kv(cluster, "clients").lines().skip(1).findFirst().orElseThrow())
                .matches("127.0.0.1 +- +client +0,1 +2[0-9] .*");
        assertThat(cluster.httpGet(leader, "/cluster")).contains("degraded", "connections_near_limit");
        assertThat(cluster.httpGet(leader, "/metrics")).contains("tenure_connections_max{port=\"client\"} 10");

        for (int i = 0; i < 100; i++) {
            keep(connect(cluster.clientPort(leader))); // These stay silent.
        }
        assertThat(leak(
                        () -> connect(cluster.clientPort(leader)),
                        RawConnection.clientHello().setPurpose(ConnectionPurpose.ADMINISTRATION)))
                .isBetween(1, ClientServerLimits.RESERVE);
        assertThat(keep(new RespClient(cluster.redisPort(follower))).call("SET", "k", "v"))
                .contains("OK");
    }

    @Test
    void aClientWithRenewalsOpensItsSecondConnectionToAFullPort() throws Exception {
        ClusterWithPorts cluster = keep(ClusterWithPorts.steady(directory, 2, FEW_CONNECTIONS));
        int follower = cluster.follower();
        TenureClient client =
                keep(TenureClient.connect(cluster.client().options().withTimeout(Duration.ofSeconds(25))));
        Await.until(
                "the background client has reached both nodes",
                () -> ClientInternals.backgroundClient(client).status().nodes().stream()
                        .allMatch(node -> node.report().isPresent()));
        ClientInternals.backgroundClient(client).set("renewal", "");
        Callable<Socket> connect = () -> connect(cluster.clientPort(follower));
        leak(connect, RawConnection.clientHello());

        cluster.client().transfer(follower);

        String large = "v".repeat(5_000);
        client.set("own", large);
        assertThat(client.get("own")).contains(large);
        assertThat(leak(connect, RawConnection.clientHello().setPurpose(ConnectionPurpose.SECOND_CONNECTION)))
                .as("the reserve is a tenth of the limit")
                .isZero();
    }

    @Test
    void inASecuredClusterTheReserveNeedsARoleAndGrantsNone() throws Exception {
        SecuredCluster cluster = keep(new SecuredCluster(directory, 1, "", FEW_CONNECTIONS));
        TenureClient root = keep(cluster.connectAsRoot());
        Token token = Token.generate();
        root.users().add("app", Rights.NONE, token);
        SSLContext tls = SecuredCluster.sslContext(cluster.certificates().anonymous());
        Callable<Socket> connect = () -> SecuredCluster.socket(tls, cluster.clientPort(0));
        int accepted = 0;
        for (ConnectionPurpose claimed : List.of(ConnectionPurpose.ADMINISTRATION, ConnectionPurpose.FORWARDING)) {
            accepted += leak(
                    connect,
                    RawConnection.clientHello().setToken(token.secret()).setPurpose(claimed));
        }
        assertThat(accepted).isEqualTo(CONNECTIONS_MAX - 1);

        root.users().setRights("app", Rights.NONE.withMonitor());
        TenureClient operator = keep(ClientInternals.connectAsOperator(
                root.options(),
                Credentials.trusting(cluster.root().ca())
                        .withTokenFile(Files.writeString(directory.resolve("token"), token.secret()))));
        assertThat(operator.status().leader()).hasValue(0);
        assertThatThrownBy(operator::busiestClients).isInstanceOf(DeniedException.class);
        assertThat(root.busiestClients().clients())
                .anyMatch(client -> client.user().equals("user:app") && client.connections() == CONNECTIONS_MAX);
        Await.until(
                "a refused connection is counted",
                () -> leak(connect, RawConnection.clientHello().setToken(token.secret())) == 0
                        && root.busiestClients().clients().stream().anyMatch(client -> client.refusalsPerSecond() > 1));
    }

    @Test
    void aForwardedRequestCountsForItsCallerAndShowsNoValue() throws Exception {
        ClusterWithPorts cluster = keep(ClusterWithPorts.steady(directory, 3, ""));
        int follower = cluster.follower();
        int stopped = (follower + 1) % 3;
        cluster.stop(stopped);
        RespClient redis = keep(new RespClient(cluster.redisPort(follower)));
        redis.call("SELECT", "2");
        Await.until("the writer is the busiest caller", () -> {
            redis.call("SET", "job", "secret".repeat(50_000));
            redis.call("AUTH", "secret");
            redis.call("secret");
            redis.call("EVALSHA", "secret", "0", "secret");
            List<BusiestClients.Client> clients =
                    cluster.client().busiestClients().clients();
            assertThat(clients.toString()).doesNotContainIgnoringCase("secret");
            assertThat(clients)
                    .noneMatch(client ->
                            client.port().equals("client") && client.sample().contains("job"));
            BusiestClients.Client first = clients.get(0);
            return first.sample().equals("SET \"app/db2/job\"")
                    && first.nodes().equals(List.of(follower))
                    && first.refusalsPerSecond() > 0;
        });

        cluster.httpGet(follower, "/keys?prefix=jobs/");
        assertThat(List.of(cluster.httpGet(follower, "/cluster/clients"), kv(cluster, "clients", "-o", "json")))
                .allSatisfy(json -> assertThat(json).contains("\"missing\":[\"node " + stopped, "\"port\":\"redis\""))
                .anyMatch(json -> json.contains("GET /keys \\\"jobs/"));
    }

    @Test
    void aFailedTransferIsARefusalButAFailedConditionIsNot() throws Exception {
        ClusterWithPorts cluster = keep(new ClusterWithPorts(directory, 3, ""));
        cluster.client().add("format", 1);
        int stopped = cluster.leader() == 1 ? 2 : 1;
        cluster.stop(stopped);

        assertThat(post(cluster, "/txn", "{'conditions':[{'key':'k','exists':true}],'steps':[{'op':'get','key':'k'}]}"))
                .startsWith("HTTP/1.1 409 ");
        assertThat(httpRefusalsPerSecond(cluster)).isZero();

        assertThat(post(cluster, "/cluster/transfer", "{'to':" + stopped + "}")).startsWith("HTTP/1.1 409 ");
        assertThat(httpRefusalsPerSecond(cluster)).isPositive();
    }

    private String post(ClusterWithPorts cluster, String path, String json) throws IOException {
        String head =
                "POST " + path + " HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: " + json.length();
        Socket socket = sendAndEnd(cluster, head + "\r\n\r\n" + json.replace('\'', '"'));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static double httpRefusalsPerSecond(ClusterWithPorts cluster) {
        return cluster.client().busiestClients().clients().stream()
                .filter(client -> client.port().equals("http"))
                .mapToDouble(BusiestClients.Client::refusalsPerSecond)
                .sum();
    }

    @Test
    void aForwarderKeepsItsEvictedSession() throws Exception {
        ClusterWithPorts cluster = keep(ClusterWithPorts.steady(directory, 1, "limits: {sessionsMax: 2}"));
        RespClient redis = keep(new RespClient(cluster.redisPort(0)));
        redis.call("SET", "k", "1");
        for (int i = 0; i < 5; i++) {
            try (TenureClient once = cluster.connect()) {
                once.set("other", "");
            }
        }

        assertThat(redis.call("SET", "k", "2")).contains("OK");
        assertThat(cluster.httpGet(0, "/metrics")).contains("tenure_requests_total{outcome=\"session_expired\"} 0");
    }

    /** Acts as other clients that take 100 ms of each round, so that thirty pages take at least three seconds. */
    private static void keepBusy(ClientTurns turns, CompletableFuture<Void> end) {
        if (!end.isDone()) {
            LockSupport.parkNanos(100_000_000);
            turns.runLater(() -> keepBusy(turns, end));
        }
    }

    private static Network networkOf(ClusterWithPorts cluster) throws ReflectiveOperationException {
        Field process = TenureNode.class.getDeclaredField("process");
        process.setAccessible(true);
        return ((ProcessResources) process.get(cluster.running().get(0))).network();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void keysStopsAfterTheEndOfItsInput(int ioThreads) throws Exception {
        ClusterWithPorts cluster =
                keep(new ClusterWithPorts(directory, 1, "ioThreads: " + ioThreads, "timeoutMillis: 1500"));
        for (int page = 0; page < 30; page++) {
            cluster.client()
                    .execute(Transaction.of(IntStream.range(1000 * page, 1000 * (page + 1))
                            .mapToObj(i -> Step.set("a" + i, ""))
                            .toList()));
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        keep(() -> end.complete(null));
        Network network = networkOf(cluster);
        network.loop().execute(() -> keepBusy(network.turns(), end));
        RespClient redis = keep(new RespClient(cluster.redisPort(0)));

        redis.send(RespClient.encode("KEYS", "*:job:*") + RespClient.encode("KEYS", "b*"));
        redis.endOutput();

        assertThat(redis.read()).contains("stopped 1500 ms after the client closed its side");
        end.complete(null);
        assertThat(redis.read()).as("the next command has its own timeout").doesNotContain("ERR");
    }

    @Test
    void afterTheEndOfItsInputAnHttpReadIsGivenUpButAWriteIsNot() throws Exception {
        ClusterWithPorts cluster = keep(ClusterWithPorts.steady(directory, 1, ""));
        CompletableFuture<Void> stall = new CompletableFuture<>();
        keep(() -> stall.complete(null));
        networkOf(cluster).loop().execute(stall::join);

        Socket write = sendAndEnd(cluster, "PUT /keys/k HTTP/1.1\r\n\r\n");
        Socket read = sendAndEnd(cluster, "GET /keys HTTP/1.1\r\n\r\n");

        assertThat(read.getInputStream()).asString(StandardCharsets.UTF_8).contains(" 503 ", "stopped 5000 ms");
        stall.complete(null);
        assertThat(write.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 200 ");
        assertThat(cluster.client().get("k")).hasValue("");
    }

    private Socket sendAndEnd(ClusterWithPorts cluster, String request) throws IOException {
        Socket socket = keep(connect(cluster.httpPort(0)));
        socket.setSoTimeout(Await.TIMEOUT_MILLIS);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        socket.shutdownOutput();
        return socket;
    }
}
