package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FileDescriptorsTest {
    @Test
    void connectionsLeaveDescriptorsForFilesAndPeers() {
        assertThat(FileDescriptors.connectionsMax(10_000, 3, 1 << 20, 20)).isEqualTo(10_000);
        assertThat(FileDescriptors.connectionsMax(10_000, 3, 130, 20)).isEqualTo(31);
        assertThat(FileDescriptors.connectionsMax(10_000, 3, 60, 20)).isEqualTo(1);
    }
}
