package io.tenure.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.protocol.Limits;
import io.tenure.storage.wal.OldLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class BinaryValuesTest {
    private static final byte[] BINARY = {-1, -1, -1};

    @Test
    void binaryValuesAreWrittenInBase64AndSurviveARestartLikeThoseWithEscapes(@TempDir Path directory)
            throws IOException {
        byte[] largest = new byte[Limits.VALUE_BYTES_MAX_DEFAULT];
        new Random(1).nextBytes(largest);
        OldLogs.writeCluster(directory, 1, "FORMAT 2", "SET before \\xff\\xff\\xff");
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "")) {
            TenureClient client = cluster.client();
            client.setBytes(key("after"), BINARY);
            client.setBytes(key("text"), "a b c d".getBytes(UTF_8));
            assertThat(cluster.log(0))
                    .anyMatch(line -> line.startsWith("SET after \\b//// "))
                    .anyMatch(line -> line.startsWith("SET text a\\sb\\sc\\sd "));
            client.setBytes(key("largest"), largest);

            cluster.stop(0);
            cluster.start(0);
            assertThat(client.getBytes(key("before"))).hasValue(BINARY);
            assertThat(client.getBytes(key("after"))).hasValue(BINARY);
            assertThat(client.getBytes(key("largest"))).hasValue(largest);
        }
    }

    private static byte[] key(String text) {
        return text.getBytes(UTF_8);
    }
}
