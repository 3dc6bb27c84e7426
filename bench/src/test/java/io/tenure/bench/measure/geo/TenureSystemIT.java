package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.measure.geo.network.Matrix;
import io.tenure.bench.measure.geo.network.Wan;
import io.tenure.transport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("measuring")
final class TenureSystemIT {
    /**
     * A quorum read from region b takes 80 ms by b's own route. It would take 240 ms through the leader's advertised
     * address, which emulates the route from region c.
     */
    @Test
    void clientsReachTheLeaderByTheRouteOfTheirOwnRegion(@TempDir Path directory) throws Exception {
        Path matrix = Files.writeString(
                directory.resolve("m.matrix"),
                "a a rtt=1\nb b rtt=1\nc c rtt=1\na b rtt=40\na c rtt=200\nb c rtt=40\n");
        try (Wan wan = new Wan(Matrix.of(matrix.toString()), 1);
                TenureSystem system = new TenureSystem(
                        wan,
                        ClassArchive.plan(3, directory.resolve("nodes"), "geo"),
                        List.of("c"),
                        FastWrites.OFF,
                        false,
                        false)) {
            system.configure();
            system.lead("a");
            // A client that began its search for the leader at a random address would use the slow route in one of
            // three cases.
            for (int i = 0; i < 12; i++) {
                try (Target client = system.connectApart("b", GeoLoadSpec.QUORUM_GET)) {
                    Await.until(
                            "a read on the direct route",
                            Duration.ofSeconds(20),
                            () -> readMillis(client),
                            millis -> millis < 240);
                }
            }
        }
    }

    private static long readMillis(Target client) {
        long startNanos = System.nanoTime();
        client.get("key").join();
        return Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    }
}
