package io.tenure.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SecuredPortsTest {
    @Test
    void serves(@TempDir Path folder) throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(folder, 3);
                SSLSocket socket = SecuredCluster.socket(
                        SecuredCluster.sslContext(cluster.root()), cluster.redisPort(cluster.follower()));
                SSLSocket http =
                        SecuredCluster.socket(SecuredCluster.sslContext(cluster.root()), cluster.httpPort(0))) {
            socket.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .isEqualTo("+PONG\r\n");
            http.getOutputStream().write("GET /livez HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
            assertThat(new String(http.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 200");
        }
    }
}
