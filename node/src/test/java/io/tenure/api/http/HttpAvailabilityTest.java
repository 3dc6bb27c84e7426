package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.http.route.NodeView;
import io.tenure.api.http.route.ReplicaBridge;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.transport.Await;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.FreePorts;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServerLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests an HTTP port that is limited to two connections, on a node that never finishes starting. */
public final class HttpAvailabilityTest {
    private final Network network = HttpPort.openNetwork(
            Thread::new,
            new Network(null, Transport.NIO, System::nanoTime, new ClientMemory(32 << 20, System::nanoTime)));
    private final List<RawHttp> connections = new ArrayList<>();
    private HttpPort http;
    private int port;

    public static final class Starting implements NodeView {
        @Override
        public Optional<ReplicaBridge> serving() {
            return Optional.empty();
        }

        @Override
        public boolean isRepairing() {
            return false;
        }

        @Override
        public boolean hasOpenMetrics() {
            return false;
        }

        @Override
        public String metrics() {
            return "up 1\n";
        }
    }

    @BeforeEach
    void open() throws IOException {
        port = FreePorts.find(1).get(0);
        http = new HttpPort(network, new Starting(), new ClientServerLimits(2, 4096, 4096, 4096, 1000));
        http.open(HostPort.parse("127.0.0.1:" + port));
    }

    @AfterEach
    void close() throws IOException {
        for (RawHttp connection : connections) {
            connection.close();
        }
        http.close();
        network.close();
    }

    private RawHttp connect() throws IOException {
        RawHttp connection = new RawHttp(port);
        connections.add(connection);
        return connection;
    }

    private String get(String path) throws IOException {
        try (RawHttp connection = new RawHttp(port)) {
            return connection.send("GET " + path + " HTTP/1.0\r\n\r\n").readToEnd();
        }
    }

    @Test
    void aWatchStaysOpenWhileTheNodeStarts() throws IOException {
        RawHttp watch = connect().send("GET /watch HTTP/1.1\r\n\r\n");

        assertThat(watch.readBlock()).contains("HTTP/1.1 200 OK", "content-type: text/event-stream");
        assertThat(watch.readBlock()).startsWith("event: trouble").anyMatch(line -> line.contains("is starting"));
        assertThat(watch.readBlock()).startsWith("event: trouble");
        assertThat(get("/watch?prefx=a")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void aPortAtItsConnectionLimitReportsTheLimitAndStillServesMonitoring() throws Exception {
        RawHttp first = connect();
        connect();

        assertThat(get("/")).startsWith("HTTP/1.1 503 ").contains("retry-after: 1\r\n", "limits.connectionsMax");
        assertThat(get("/watch")).startsWith("HTTP/1.1 200 ").contains("text/event-stream", "event: trouble\nretry: ");
        assertThat(get("/metrics")).endsWith("up 1\n");
        assertThat(connect().send("GET /livez HTTP/1.1\r\n\r\n").readToEnd())
                .startsWith("HTTP/1.1 200 ")
                .contains("connection: close");

        first.close();
        Await.until("a free connection", () -> get("/").startsWith("HTTP/1.1 200 "));
    }

    @Test
    void silentConnectionsCannotKeepHealthChecksOut() throws IOException {
        for (int i = 0; i < 3 * HttpPort.SPARE_CONNECTIONS; i++) {
            connect().send(i % 2 == 0 ? "" : "GET /livez HTTP/1.1\r\n");
        }
        RawHttp check;
        // Block the event loop until the health check is sent. Otherwise, a pause of this thread could make the port
        // close the connection as idle.
        CompletableFuture<Void> sent = new CompletableFuture<>();
        network.loop().execute(sent::join);
        try {
            check = connect().send("GET /livez HTTP/1.0\r\n\r\n");
        } finally {
            sent.complete(null);
        }
        assertThat(check.readToEnd()).startsWith("HTTP/1.1 200 ");
    }
}
