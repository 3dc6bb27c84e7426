package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.ClientOptions;
import io.tenure.client.NotDoneException;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.ReadResult;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads that a follower answers, with real nodes and the SDK. */
@Tag("full")
class ReadsNearbyTest {
    private static final int NODES = 3;

    @TempDir
    private Path folder;

    private ClusterWithPorts cluster;
    private TenureClient writer;
    private int follower;
    private TenureClient near;

    @BeforeEach
    void start() throws IOException {
        cluster = new ClusterWithPorts(folder, NODES, "");
        writer = cluster.client();
        writer.set("k", "first");
        follower = cluster.follower();
        near = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + cluster.clientPort(follower)).withTimeout(Duration.ofSeconds(2)));
    }

    @AfterEach
    void stop() {
        near.close();
        cluster.close();
    }

    @Test
    void aFollowerReadSeesAllPreviouslyAcknowledgedWrites() {
        for (int i = 0; i < 50; i++) {
            writer.set("k", "v" + i);
            ReadResult read = near.read("k", ReadOptions.of(ReadMode.FOLLOWER));
            assertThat(read.value()).contains("v" + i);
            assertThat(read.node()).isEqualTo(follower);
            assertThat(read.age()).contains(Duration.ZERO);
        }
    }

    @Test
    void aSessionReadSeesWritesMadeThroughAnotherNode() {
        for (int i = 0; i < 50; i++) {
            writer.set("k", "v" + i);
            near.continueSession(writer.sessionIndex());
            ReadResult read = near.read("k", ReadOptions.of(ReadMode.SESSION));
            assertThat(read.value()).contains("v" + i);
            assertThat(read.node()).isEqualTo(follower);
        }
    }

    @Test
    void anIsolatedFollowerServesReadsUntilTheStalenessBoundIsExceeded() {
        Duration bound = Duration.ofSeconds(3);
        assertThat(near.read("k", ReadOptions.notOlderThan(bound)).value()).contains("first");
        for (int id = 0; id < NODES; id++) {
            if (id != follower) {
                cluster.stop(id);
            }
        }
        // A stopping leader transfers leadership, so this node may lead briefly and report an age of zero.
        Await.until("a read with a positive age", () -> {
            ReadResult read = near.read("k", ReadOptions.notOlderThan(Duration.ofMinutes(10)));
            assertThat(read.value()).contains("first");
            assertThat(read.age().orElseThrow()).isGreaterThanOrEqualTo(Duration.ZERO);
            return !read.age().orElseThrow().isZero();
        });

        assertThatThrownBy(() -> {
                    while (true) {
                        ReadResult bounded = near.read("k", ReadOptions.notOlderThan(bound));
                        assertThat(bounded.age())
                                .hasValueSatisfying(age -> assertThat(age).isLessThanOrEqualTo(bound));
                    }
                })
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("ms old, which is staler than the read allows");
        assertThat(near.read("k", ReadOptions.notOlderThan(Duration.ofMinutes(10)))
                        .age())
                .hasValueSatisfying(age -> assertThat(age).isGreaterThan(bound));
        assertThatThrownBy(() -> near.read("k", ReadOptions.of(ReadMode.FOLLOWER)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("knows no leader");
    }
}
