package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.TenureClient;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.NativeLeases;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class WaitingDeletionTest {
    private static final String WAITS = "a large deletion waits for disk space";

    @Test
    void statusAndHealthNameADeletionThatWaitsForDiskSpace(@TempDir Path directory) throws IOException {
        String quota = "limits: {dataBytesMax: 4 MiB, diskReserveBytes: 2 MiB}";
        try (ClusterWithPorts cluster = ClusterWithPorts.steady(directory, 1, quota)) {
            TenureClient client = cluster.client();
            long index = client.set("app/k", "v").index();
            // Only the next leader continues a deletion that is recorded like this.
            KeyInterval range = KeyInterval.ofPrefix("app/".getBytes(StandardCharsets.UTF_8));
            new NativeLeases(client)
                    .send(KeyStep.newBuilder()
                            .setKind(StepKind.SET)
                            .setKey(HiddenKeys.DELETION)
                            .setValue(ByteString.copyFrom(
                                    new DeletionRecord(index + 1, 77, 1, 0, range, range).value())));
            assertThat(KvRun.of(client, "status").out()).doesNotContain(WAITS);
            cluster.stopAll();
            Path ballast = Files.write(cluster.directory(0).resolve("ballast"), new byte[3 << 20]);
            cluster.startAll();

            Await.until("the deletion", () -> KvRun.of(client, "status").out(), out -> out.contains(WAITS));
            assertThat(KvRun.of(client, "status").out()).contains("keys from \"app/\" up to \"app0\"");
            assertThat(KvRun.of(client, "status", "-o", "json").out()).contains(WAITS, "app0");
            assertThat(KvRun.of(client, "health").err()).contains(WAITS, "keys from \"app/\" up to \"app0\"");

            Files.delete(ballast);
            assertThat(client.get("app/k")).isEmpty();
            assertThat(KvRun.of(client, "status").out()).doesNotContain(WAITS);
            assertThat(KvRun.of(client, "health").err()).doesNotContain(WAITS);
        }
    }
}
