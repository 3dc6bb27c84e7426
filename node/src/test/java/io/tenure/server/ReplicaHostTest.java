package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.storage.wal.JournalFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a run tells of its end. */
final class ReplicaHostTest {
    /** Damage is repaired, and the next run begins: that must not hide that a force has failed. */
    @Test
    void aFailedDiskIsToldEvenAfterAnotherFailure() {
        List<Throwable> told = new ArrayList<>();
        Throwable first = new IllegalStateException("first");
        Throwable disk = new JournalFailure("no force", new IOException("today"));
        try (ProcessResources process = new ProcessResources(1, 1)) {
            Settings settings = Settings.parse(
                    "node0.yaml", "{nodeId: 0, clusterId: test, members: [{id: 0, peer: 'a:1', client: 'a:2'}]}");
            ReplicaHost run = new ReplicaHost(settings, new NodeSecurity(settings), process, null, told::add);
            run.fail(first);
            run.fail(new IllegalStateException("second"));
            run.fail(disk);
        }
        assertThat(told).containsExactly(first, disk);
    }
}
