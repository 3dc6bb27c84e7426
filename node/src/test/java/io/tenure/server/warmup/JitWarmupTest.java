package io.tenure.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.gateway.GatewayMeter.ReadEnd;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.Parameters;
import io.tenure.replica.Replica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node only logs a warm-up that fails, and never notices one that misses the code it should run. */
final class JitWarmupTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"lan", "geo", "assignment", "assignment\nheartbeatMillis: 5"})
    void everyLeaderIsFollowedByAnother(String profile) throws Exception {
        List<Integer> leaders = new ElectionWarmup(parameters(profile)).play();

        assertThat(leaders).hasSize(61);
        for (int i = 1; i < leaders.size(); i++) {
            assertThat(leaders.get(i)).as("leader %d of %s", i, leaders).isNotEqualTo(leaders.get(i - 1));
        }
    }

    @Test
    void writesAreAppliedAndReadsAreServedUnderTheLease() {
        Replica replica = new ServingWarmup().play();

        assertThat(replica.store().appliedIndex()).isGreaterThanOrEqualTo(30 * 32);
        assertThat(replica.store().get("key31")).isEqualTo("v".repeat(100));
        assertThat(replica.gateway().meter().reads(ReadMode.LEASE, ReadEnd.AT_ONCE))
                .isEqualTo(30 * 32);
    }

    private Parameters parameters(String profile) throws Exception {
        Path file = folder.resolve("node.yaml");
        Files.write(
                file,
                List.of(
                        "nodeId: 0",
                        "clusterId: warmup",
                        "members: [{id: 0, peer: \"127.0.0.1:1\", client: \"127.0.0.1:2\"}]",
                        "dataDir: data",
                        "profile: " + profile));
        return Settings.load(file).toParameters();
    }
}
