package io.tenure.bench.measure.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tenure.bench.process.ClassArchive;
import io.tenure.bench.process.ClusterPlan;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a very short comparison. If Redis is not installed, only Tenure is measured. */
@Tag("measuring")
final class RedisComparisonIT {
    private static final String REDIS = "redis-server";

    @TempDir
    Path directory;

    @Test
    void everyFigureIsMeasuredAndReported() throws Exception {
        boolean hasRedis = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, REDIS)));
        ClusterPlan tenure = ClassArchive.plan(3, directory, "lan");
        RedisComparison.Plan plan =
                new RedisComparison.Plan(tenure, REDIS, RedisServers.Fsync.ALWAYS, 1000, 1, 0.1, 0, 0.1);

        RedisComparison.Results results = RedisComparison.run(plan, line -> {});

        assertThat(results.samples()).as("%s", results.remarks()).hasSize(hasRedis ? 13 : 8);
        RedisReport report = new RedisReport(plan, results, Map.of());
        assertThat(report.markdown())
                .contains(
                        "does not wait for the replica's disk", "| SET, pipeline of 16, one WAIT after the pipeline |")
                .contains(hasRedis ? "**Redis " + results.redisVersion() + "**" : "- Redis is left out: ");
        JsonNode rows = new ObjectMapper().readTree(report.json()).get("rows");
        assertThat(rows).hasSize(5).allMatch(row -> row.has("follower") && row.has("redis") == hasRedis);
        // On a busy machine, some of these short measurement windows may get no reply.
        assertThat(rows).anyMatch(row -> row.get("leader").get("perSecond").asDouble() > 0);
        if (Files.exists(Path.of("/proc/self/schedstat"))) {
            assertThat(report.markdown()).containsPattern("at the leader's Redis port \\| \\d");
        }
    }
}
