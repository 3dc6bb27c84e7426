package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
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
    private static final int VALUE_BYTES = 512 << 10;

    @TempDir
    private Path directory;

    /** Members without a region count as remote. With two members, a write is committed only once both have it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entriesAreCompressedOnlyOnRequest(boolean compress) throws IOException {
        try (LoopbackProxy peers = new LoopbackProxy(0);
                LoopbackProxy clients = new LoopbackProxy(0);
                ClusterWithPorts cluster = new ClusterWithPorts("links", directory, 2)) {
            for (int id = 0; id < 2; id++) {
                peers.forward(cluster.peerPort(id));
                clients.forward(cluster.clientPort(id));
            }
            cluster.setSettings(
                    "bindAddress: %s\nlinks: {compress: %s}".formatted(LoopbackProxy.BIND_ADDRESS, compress));
            cluster.startAndAwaitLeader();

            cluster.client().set("key", "a".repeat(VALUE_BYTES));

            if (compress) {
                assertThat(peers.bytes).hasValueBetween(1, VALUE_BYTES / 2);
            } else {
                assertThat(peers.bytes).hasValueGreaterThan(VALUE_BYTES);
            }
        }
    }
}
