package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.transport.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's forecast, on real nodes. */
@Tag("full")
final class ForecastOfPortsTest {
    private static final int REQUESTS = 200;

    /** A request loses two thirds of its weight in a minute, so the bound leaves room for a slow machine. */
    @Test
    void theForecastCountsTheRequestsOfAFollowersPort(@TempDir Path folder) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(folder, 3, "");
                RespClient redis = new RespClient(cluster.redisPort(cluster.follower()))) {
            for (int i = 0; i < REQUESTS; i++) {
                assertThat(redis.call("set", "k", "v")).isEqualTo("+OK");
                redis.call("get", "k");
            }

            Await.until(
                    "a forecast with the follower's requests",
                    Duration.ofSeconds(30),
                    () -> cluster.client().status().placement(),
                    seen -> seen.filter(each -> Math.min(each.reads(), each.writes()) > REQUESTS / 4)
                            .isPresent());
        }
    }
}
