package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv check} and the reports of the automatic check, with real nodes. */
@Tag("full")
@Timeout(180)
final class CheckCommandTest {
    @TempDir
    Path directory;

    @Test
    void anAlteredValueInAWellFormedSnapshotIsReportedByTheConsistencyCheck() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 3, "")) {
            TenureClient client = cluster.client();
            client.set("key", "right");
            Await.until("all are equal", () -> KvRun.of(client, "check").exitCode() == 0);
            String backup = KvRun.of(
                            client, "backup", directory.resolve("backup").toString(), "-o", "json")
                    .out();
            int node = Integer.parseInt(backup.replaceAll("(?s).*\"node\":(\\d+).*", "$1"));
            cluster.stop(node);
            KvRun incomplete = KvRun.of(client, "check");
            assertThat(incomplete.exitCode()).isEqualTo(2);
            assertThat(incomplete.out()).containsPattern(node + " +not checked .* did not respond");

            alter(directory.resolve("logs_node_" + node).resolve("snapshot.txt"));
            cluster.start(node);

            String warning = "the data of node " + node + " differed from the majority";
            Await.until(
                    "the automatic check",
                    () -> KvRun.of(client, "status").out().contains(warning));
            KvRun check = KvRun.of(client, "check", "-o", "json");
            assertThat(check.exitCode()).isEqualTo(6);
            assertThat(check.out()).contains("{\"id\":" + node + ",\"result\":\"different\"");
            assertThat(check.err()).contains("node " + node, "tenure rejoin");
            KvRun health = KvRun.of(client, "health");
            assertThat(health.exitCode()).isZero();
            assertThat(health.err()).contains(warning);
            assertThat(cluster.httpGet(node, "/metrics"))
                    .containsPattern("tenure_check_differences_total [1-9]")
                    .contains("\ntenure_check_differed 1");
            assertThat(cluster.httpGet(node, "/cluster")).contains("data_differs", "lastCheck");
        }
    }

    private static void alter(Path snapshot) throws IOException {
        String text = Files.readString(snapshot).replace("right", "wrong");
        String values = text.substring(0, text.indexOf("part "));
        String part = values + "part " + checksum(values) + "\n";
        Files.writeString(snapshot, part + "end 1 " + checksum(part) + "\n");
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
