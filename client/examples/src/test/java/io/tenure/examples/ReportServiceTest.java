package io.tenure.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.testkit.TenureCluster;
import io.tenure.testkit.TenureExtension;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(TenureExtension.class)
@Timeout(120)
final class ReportServiceTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
    void theLeaderFollowsItsSettingsAndResignsOnSigterm(TenureCluster cluster, TenureClient client) throws Exception {
        Process service = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ReportService.class.getName(),
                        cluster.addresses())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            awaitReport(client, service, "Untitled");
            client.set(ReportService.TITLE, "Sales");
            awaitReport(client, service, "Sales");
            assertEquals(Optional.of("process-" + service.pid()), client.get(ReportService.LEADER));

            service.destroy(); // This sends SIGTERM.
            service.waitFor();

            assertEquals(Optional.empty(), client.get(ReportService.LEADER));
        } finally {
            service.destroyForcibly().waitFor();
        }
    }

    private static void awaitReport(TenureClient client, Process service, String title) {
        Watch reports = client.watch(KeyRange.prefix(ReportService.REPORT));
        while (!client.get(ReportService.REPORT).equals(Optional.of(title))) {
            assertTrue(service.isAlive(), "the service has exited");
            var _ = reports.next();
        }
    }
}
