package io.tenure.bench.fault.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.process.ClassArchive;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.JvmOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One round of {@code bench.jar transactions}. */
final class TransactionsIT {
    @Test
    void clientsAreToldTheTruthThoughAnswersAndALeaderAreLost(@TempDir Path folder) throws Exception {
        List<String> settings = new ArrayList<>(Trial.SETTINGS);
        settings.add("profile: lan");
        ClusterPlan plan = new ClusterPlan(
                        3, ClusterPlan.nodeJarOfThisBuild(), folder, settings, JvmOptions.SHORT_LIVED)
                .withJvmOption(ClassArchive.NODE.option());
        List<String> said = new ArrayList<>();
        assertThat(Trial.run(plan, new Trial.Goal(200, 1, Duration.ZERO), said::add))
                .isEmpty();
        assertThat(String.join("\n", said))
                .contains("1 leaders killed")
                .containsPattern("tx-counter: (\\d{3,}) additions, 0 refused, 0 unknown; total \\1\n");
    }
}
