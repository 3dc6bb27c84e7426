package io.tenure.bench.fault.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bench.jar security migrate} briefly. */
final class MigrationIT {
    @Test
    void noOperationFailsWhileTheClusterMovesToTlsAndChangesItsCa(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClassArchive.plan(3, folder, "geo");

        assertThat(Migration.run(new Migration.Plan(plan, 100, 0.1), line -> {}))
                .isEmpty();
    }
}
