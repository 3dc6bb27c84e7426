package io.tenure.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsSnapshotsTest {
    @ParameterizedTest
    @CsvSource({
        "'', 20, 1024, 256",
        "everyLogBytes: auto, 20, 1024, 256",
        "everyLogBytes: 128 MiB, 20, 1024, 0",
        "'', 20, 512, 108",
        "'', 20, 0, 0",
        "'', 300, 1024, 0",
        "'', 300, 8192, 256"
    })
    void theLogGrowsOnlyByDefaultAndWithinTheHistory(String setting, long snapshotMib, long historyMib, long extraMib) {
        Settings settings = Settings.parse(
                "node.yaml",
                "nodeId: 0\nclusterId: test\nmembers: [{id: 0, peer: 'n:1', client: 'n:2'}]\nsnapshots: {" + setting
                        + "}");
        assertThat(settings.snapshots().extraLogBytesMax(snapshotMib << 20, historyMib << 20))
                .isEqualTo(extraMib << 20);
    }
}
