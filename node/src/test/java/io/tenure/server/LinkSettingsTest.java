package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fails if a node accepts a setting of its links but ignores it. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
final class LinkSettingsTest {
    private static final String BIND_ADDRESS = "127.0.0.2";
    private static final int VALUE_BYTES = 512 << 10;

    @TempDir
    private Path directory;

    /** Members without a region count as remote. With two members, a write is committed only once both have it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entriesAreCompressedOnlyOnRequest(boolean compress) throws IOException {
        try (CountingProxy peers = new CountingProxy();
                CountingProxy clients = new CountingProxy();
                ClusterWithPorts cluster = new ClusterWithPorts("links", directory, 2)) {
            for (int id = 0; id < 2; id++) {
                peers.forward(cluster.peerPort(id));
                clients.forward(cluster.clientPort(id));
            }
            cluster.setSettings("bindAddress: %s\nlinks: {compress: %s}".formatted(BIND_ADDRESS, compress));
            cluster.startAndAwaitLeader();

            cluster.client().set("key", "a".repeat(VALUE_BYTES));

            if (compress) {
                assertThat(peers.bytes).hasValueBetween(1, VALUE_BYTES / 2);
            } else {
                assertThat(peers.bytes).hasValueGreaterThan(VALUE_BYTES);
            }
        }
    }

    /** Passes connections from the nodes' advertised address to their bind address. */
    private static final class CountingProxy implements AutoCloseable {
        final AtomicLong bytes = new AtomicLong();

        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final List<ServerSocket> servers = new ArrayList<>();

        void forward(int port) throws IOException {
            ServerSocket server = new ServerSocket();
            servers.add(server);
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            untilClosed(() -> {
                while (true) {
                    Socket caller = server.accept();
                    untilClosed(() -> serve(caller, port));
                }
            });
        }

        private Void serve(Socket caller, int port) throws IOException {
            try (caller) {
                Socket node = new Socket(BIND_ADDRESS, port);
                untilClosed(() -> copy(node, caller));
                return copy(caller, node);
            }
        }

        private Void copy(Socket from, Socket to) throws IOException {
            try (to) {
                byte[] buffer = new byte[8192];
                int length;
                while ((length = from.getInputStream().read(buffer)) >= 0) {
                    bytes.addAndGet(length);
                    to.getOutputStream().write(buffer, 0, length);
                }
                return null;
            }
        }

        private void untilClosed(Callable<Void> work) {
            var _ = threads.submit(work);
        }

        @Override
        public void close() throws IOException {
            for (ServerSocket server : servers) {
                server.close();
            }
            threads.shutdown();
        }
    }
}
