package io.tenure.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("measuring")
final class EtcdTargetTest {
    private final List<HttpServer> nodes = new ArrayList<>();
    private final Set<String> written = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stopNodes() {
        nodes.forEach(node -> node.stop(0));
    }

    /** Starts a stand-in for etcd, and returns its address. Without a leader, it drops the connection of a write. */
    private String startNode(String name, boolean knowsLeader) throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        nodes.add(node);
        node.createContext("/", exchange -> {
            try (exchange) {
                boolean isStatus = exchange.getRequestURI().getPath().equals(EtcdTarget.STATUS_PATH);
                if (!isStatus) {
                    written.add(name);
                }
                if (isStatus || knowsLeader) {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody()
                            .write((knowsLeader ? "{\"leader\":\"7\"}" : "{}").getBytes(StandardCharsets.UTF_8));
                }
            }
        });
        node.start();
        return "127.0.0.1:" + node.getAddress().getPort();
    }

    @Test
    @Timeout(60)
    void afterAFailureTheClientSkipsNodesWithoutALeader() throws Exception {
        try (EtcdTarget client =
                new EtcdTarget(List.of(startNode("near", false), startNode("lost", false), startNode("far", true)))) {
            boolean hasFailed = true;
            while (hasFailed) {
                hasFailed = client.set("key", "value")
                        .handle((response, error) -> error != null)
                        .get();
            }
        }
        assertThat(written).containsExactlyInAnyOrder("near", "far");
    }
}
