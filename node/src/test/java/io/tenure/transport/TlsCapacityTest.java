package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.server.ProcessResources;
import io.tenure.server.SecuredCluster;
import io.tenure.server.TenureNode;
import io.tenure.transport.tls.NodeTls;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ports of a node whose memory has room for only one more TLS connection. */
@Timeout(120)
@Tag("full")
final class TlsCapacityTest {
    @Test
    void everyPortRefusesNewConnectionsAndKeepsTheOldOnes(@TempDir Path folder) throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(folder, 1)) {
            SSLContext root = SecuredCluster.sslContext(cluster.root());
            ClientMemory memory = memoryOf(cluster.running().get(0));
            Await.until("earlier clients have left", () -> memory.usedBytes() == 0);
            EmbeddedChannel crowd = new EmbeddedChannel();
            long crowdBytes = memory.bytesMax() / 4 * 3 - NodeTls.ENGINE_BYTES;
            assertThat(memory.open(crowd, "test").reserve(crowdBytes, ConnectionPurpose.APPLICATION))
                    .isTrue();

            try (Socket last = SecuredCluster.socket(root, cluster.redisPort(0))) {
                assertThat(ask(last, "PING")).isEqualTo("+PONG");

                try (TenureClient application = cluster.connectAsRoot()) {
                    assertThat(application.status().nodes().get(0).error())
                            .contains("no memory for more TLS connections");
                }
                assertThat(NamedNumbers.of(cluster.status(0)))
                        .as("an operator gets in")
                        .containsEntry("redisConnectionsMax", 1L);
                assertThat(ask(root, cluster.redisPort(0), "PING")).isEqualTo("-ERR max number of clients reached");
                assertThat(ask(root, cluster.httpPort(0), "GET /kv/a HTTP/1.0\r\n"))
                        .contains(" 503 ");
                assertThat(ask(root, cluster.httpPort(0), "GET /livez HTTP/1.0\r\n"))
                        .contains(" 200 ");
                cluster.link(0, SecuredCluster.dialer(cluster.nodeFiles(), "")).close();
                assertThat(ask(last, "PING")).isEqualTo("+PONG");

                crowd.close().sync();
                assertThat(ask(root, cluster.redisPort(0), "PING")).isEqualTo("+PONG");
            }
        }
    }

    @Test
    void aNodeThatHasFilledUpFailsAuthAndServesHealthChecksWithoutAWarning(@TempDir Path folder) throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(folder, 1);
                LoggedLines log = new LoggedLines()) {
            Token token = Token.generate();
            try (TenureClient root = cluster.connectAsRoot()) {
                root.users().add("reader", Rights.NONE.withRead(""), token);
            }
            ClientMemory memory = memoryOf(cluster.running().get(0));
            SSLContext root = SecuredCluster.sslContext(cluster.root());
            SSLContext anonymous =
                    SecuredCluster.sslContext(cluster.certificates().anonymous());
            try (Socket early = SecuredCluster.socket(anonymous, cluster.redisPort(0))) {
                assertThat(ask(early, "GET a")).startsWith("-NOAUTH");
                EmbeddedChannel crowd = new EmbeddedChannel();
                ClientMemory.Account account = memory.open(crowd, "test");
                Await.until(
                        "the node is full",
                        () -> account.reserve(memory.bytesMax() / 32 * 27, ConnectionPurpose.ADMINISTRATION));

                assertThat(ask(root, cluster.httpPort(0), "GET /livez HTTP/1.1\r\nHost: localhost\r\n"))
                        .contains(" 200 ");
                assertThat(log.lines()).noneMatch(line -> line.contains("refused connection"));
                assertThat(ask(early, "AUTH " + token.secret())).isEqualTo("-ERR max number of clients reached");
                assertThat(ask(early, "GET a")).startsWith("-NOAUTH");

                crowd.close().sync();
                assertThat(ask(early, "AUTH " + token.secret())).isEqualTo("+OK");
            }
        }
    }

    @Test
    void secondConnectionsHaveAReserveAndLeaveThatOfOperators() {
        ClientMemory memory = new ClientMemory(3_200, System::nanoTime);
        List<Integer> accepted = new ArrayList<>();
        for (ConnectionPurpose purpose : List.of(
                ConnectionPurpose.APPLICATION, ConnectionPurpose.SECOND_CONNECTION, ConnectionPurpose.ADMINISTRATION)) {
            int count = 0;
            while (memory.open(new EmbeddedChannel(), "test").reserve(100, purpose)) {
                count++;
            }
            accepted.add(count);
        }
        assertThat(accepted).containsExactly(24, 2, 1);
    }

    private static ClientMemory memoryOf(TenureNode node) throws ReflectiveOperationException {
        Field process = TenureNode.class.getDeclaredField("process");
        process.setAccessible(true);
        return ((ProcessResources) process.get(node)).network().memory();
    }

    private static String ask(SSLContext client, int port, String line) throws IOException {
        try (Socket socket = SecuredCluster.socket(client, port)) {
            return ask(socket, line);
        }
    }

    private static String ask(Socket socket, String line) throws IOException {
        socket.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.US_ASCII));
        return EchoPort.readLine(socket).strip();
    }
}
