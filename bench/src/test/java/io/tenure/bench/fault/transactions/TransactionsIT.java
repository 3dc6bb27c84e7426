package io.tenure.bench.fault.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One round of {@code bench.jar transactions}. */
final class TransactionsIT {
    @Test
    void resultsAreCorrectDespiteLostResponsesAndALeaderCrash(@TempDir Path folder) throws Exception {
        List<String> settings = new ArrayList<>(TransactionsRun.SETTINGS);
        settings.add("profile: lan");
        settings.add("ioThreads: 2");
        ClusterPlan plan = ClassArchive.plan(3, folder, settings);
        List<String> output = new ArrayList<>();
        assertThat(TransactionsRun.run(plan, new TransactionsRun.Goal(200, 1, Duration.ZERO), output::add))
                .isEmpty();
        assertThat(String.join("\n", output))
                .contains("1 leaders killed")
                .containsPattern("tx-counter: (\\d{3,}) additions, 0 refused, 0 unknown; total \\1\n");
    }
}
