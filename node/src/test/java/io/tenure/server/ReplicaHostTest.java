package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.storage.wal.JournalFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which failures a {@link ReplicaHost} reports. */
final class ReplicaHostTest {
    /**
     * A replica restarts after a repair, so an earlier failure must not hide a failed fsync, which has to stop the
     * node.
     */
    @Test
    void aDiskFailureIsReportedEvenAfterAnotherFailure() {
        List<Throwable> reported = new ArrayList<>();
        Throwable first = new IllegalStateException("first");
        Throwable disk = new JournalFailure("fsync failed", new IOException("I/O error"));
        try (ProcessResources process = new ProcessResources(1)) {
            Settings settings = Settings.parse(
                    "node0.yaml",
                    "{nodeId: 0, clusterId: test, security: none, members: [{id: 0, peer: 'a:1', client: 'a:2'}]}");
            ReplicaHost run = new ReplicaHost(settings, new NodeSecurity(settings), process, null, reported::add);
            run.fail(first);
            run.fail(new IllegalStateException("second"));
            run.fail(disk);
        }
        assertThat(reported).containsExactly(first, disk);
    }
}
