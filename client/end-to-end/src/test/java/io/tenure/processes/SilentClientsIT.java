package io.tenure.processes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import io.tenure.fuzz.FramedBytes;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.WatchRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A thousand clients on each port ask for large values and never read them. No node with a heap of 256 MiB runs out of
 * memory.
 */
final class SilentClientsIT {
    private static final int CLIENTS = 1000;

    /** The responses exceed the kernel's socket buffers, so the node has to hold the rest in memory. */
    private static final int VALUES_A_CLIENT = 6;

    private final List<Socket> sockets = new ArrayList<>();

    @TempDir
    Path folder;

    @Test
    void noNodeRunsOutOfMemoryWhenClientsNeverReadTheirResponses() throws Exception {
        List<String> options = List.of(
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                ClassArchive.NODE.option(),
                "-XX:+ExitOnOutOfMemoryError");
        ClusterPlan plan =
                new ClusterPlan(3, ClusterPlan.nodeJarOfThisBuild(), folder, List.of("profile: geo"), options);
        AllPorts ports = new AllPorts(plan.nodes());
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);
        byte[] key = {'k'};
        try (ProcessCluster cluster = new ProcessCluster(plan, ports)) {
            int leader = cluster.startAndAwaitLeader().id();
            try (TenureClient client = cluster.connect()) {
                client.setBytes(key, value);
                for (int id : List.of(leader, (leader + 1) % plan.nodes())) {
                    connect(cluster.clientPort(id), nativeRequests());
                    connect(ports.redis(id), redisRequests());
                    connect(ports.http(id), httpRequests());
                    client.setBytes(key, value);
                    Await.until(() -> areAllAnswered() || !cluster.isRunning(id), cluster::describe);
                    assertThat(cluster.isRunning(id))
                            .as(cluster.process(id).lastWords())
                            .isTrue();
                    assertThat(client.getBytes(key)).hasValue(value);
                    assertThat(Files.readString(cluster.output(id)))
                            .contains("client buffers reached their memory limit")
                            .doesNotContain("OutOfMemory", "OutOfDirectMemory");
                    disconnect();
                }
            }
            assertThat(cluster.ids()).allMatch(cluster::isRunning);
        }
    }

    private static List<byte[]> nativeRequests() {
        ClientRequest.Builder watch =
                ClientRequest.newBuilder().setWatch(WatchRequest.newBuilder().setWaitMillis(1000));
        return List.of(
                repeated(get(ReadMode.FOLLOWER)),
                repeated(get(ReadMode.SESSION)),
                repeated(get(ReadMode.QUORUM)),
                repeated(watch));
    }

    private static ClientRequest.Builder get(ReadMode mode) {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setMode(mode)
                        .setAnyBytes(true));
    }

    private static byte[] repeated(ClientRequest.Builder request) {
        List<byte[]> frames = new ArrayList<>();
        frames.add(FramedBytes.of(Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.CLIENT)
                .build()));
        for (int id = 1; id <= VALUES_A_CLIENT; id++) {
            frames.add(FramedBytes.of(request.setId(id).build()));
        }
        return FramedBytes.join(frames.toArray(byte[][]::new));
    }

    private static List<byte[]> redisRequests() {
        return List.of(
                "GET k\r\n".repeat(VALUES_A_CLIENT).getBytes(US_ASCII),
                ("MGET" + " k".repeat(VALUES_A_CLIENT) + "\r\n").getBytes(US_ASCII));
    }

    private static List<byte[]> httpRequests() {
        String rest = " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        return List.of(
                ("GET /keys/k" + rest).repeat(VALUES_A_CLIENT).getBytes(US_ASCII),
                ("GET /watch?prefix=k" + rest).getBytes(US_ASCII),
                ("GET /watch?prefix=k&list=true" + rest).getBytes(US_ASCII));
    }

    private void connect(int port, List<byte[]> requests) throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            Socket socket = new Socket();
            sockets.add(socket);
            socket.setReceiveBufferSize(4096);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.getOutputStream().write(requests.get(i % requests.size()));
        }
    }

    /** Whether the node has begun to respond to each client, or has closed its connection. */
    private boolean areAllAnswered() {
        return sockets.stream().allMatch(SilentClientsIT::isAnswered);
    }

    private static boolean isAnswered(Socket socket) {
        try {
            if (socket.getInputStream().available() > 0) {
                return true;
            }
            socket.setSoTimeout(1);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true; // The node has reset the connection.
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }
}
