package io.tenure.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenure.client.TenureClient;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.testkit.TenureCluster;
import io.tenure.testkit.TenureExtension;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(TenureExtension.class)
final class FencedReportTest {
    private static final Duration WAIT_TIME = Duration.ofSeconds(30);

    @Test
    void aWriterThatLostTheLockCannotOverwriteTheNextOwnersReport(TenureClient client) {
        try (KeepAlive keepAlive = new KeepAlive(client, Duration.ofMinutes(1))) {
            FencedReport slow = new FencedReport(client, keepAlive, "slow");
            FencedReport next = new FencedReport(client, keepAlive, "next");

            FencedReport.Result result = slow.write(WAIT_TIME, () -> {
                assertEquals(FencedReport.Result.LOCK_BUSY, next.write(Duration.ZERO, () -> "early"));
                client.delete(FencedReport.LOCK); // The same happens when the lock expires during a pause.
                assertEquals(FencedReport.Result.WRITTEN, next.write(WAIT_TIME, () -> "current"));
                return "stale";
            });

            assertEquals(FencedReport.Result.LOCK_LOST, result);
            assertEquals(Optional.of("current"), client.get(FencedReport.REPORT));
        }
    }

    @Test
    void theProgramWritesAReportAndReleasesTheLock(TenureCluster cluster, TenureClient client) {
        FencedReport.main(new String[] {cluster.addresses()});

        assertTrue(client.get(FencedReport.REPORT).orElseThrow().startsWith("written by"));
        assertEquals(Optional.empty(), client.get(FencedReport.LOCK));
    }
}
