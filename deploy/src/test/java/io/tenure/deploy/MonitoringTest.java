package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Checks the alert rules and the dashboard without a cluster. ReadmeIT checks that nodes serve their metrics. */
final class MonitoringTest {
    private static final Path FOLDER = Repository.ROOT.resolve("deploy/monitoring");

    @Test
    void promtoolAcceptsTheAlertRules(@TempDir Path scratch) throws Exception {
        assumeTrue(Shell.has("promtool"), "no promtool on this machine");
        Shell checked = Shell.run(FOLDER, scratch.resolve("out"), List.of("promtool", "check", "rules", "alerts.yaml"));
        assertThat(checked.exitCode()).as(checked.output()).isZero();
    }

    @Test
    @Tag("full")
    void theAlertsForDisastersFireOnlyAfterOne(@TempDir Path scratch) throws Exception {
        assumeTrue(Shell.has("promtool"), "no promtool on this machine");
        Shell tested = Shell.run(
                Repository.ROOT.resolve("deploy/src/test/resources"),
                scratch.resolve("out"),
                List.of("promtool", "test", "rules", "disaster-alerts.yaml"));
        assertThat(tested.exitCode()).as(tested.output()).isZero();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theBackupMetricIsZeroUntilTheFirstSuccessAndOutlastsAFailure(@TempDir Path scratch) throws Exception {
        Shell ran = Shell.bash(
                scratch,
                Map.of("TEXTFILE_DIR", "metrics"),
                "for step in started succeeded started; do sh \"$repo\"/deploy/lib/backup-metric.sh $step 3; tail -n 1 metrics/*; done");
        assertThat(ran.output())
                .matches("(tenure_backup_last_success_timestamp_seconds.node=.3..) 0\n(\\1 \\d{10}\n)\\2");
    }

    @Test
    void theAlertTestScriptInjectsAFaultForEachAlert() throws Exception {
        assertThat(Files.readString(Repository.ROOT.resolve("bench/alerts.sh")))
                .contains(Pattern.compile("- alert: (\\w+)")
                        .matcher(Files.readString(FOLDER.resolve("alerts.yaml")))
                        .results()
                        .map(match -> match.group(1))
                        .toList());
    }

    @Test
    void everyDashboardQueryFiltersByTheSelectedJob() throws Exception {
        assertThat(new ObjectMapper()
                        .readTree(FOLDER.resolve("dashboard.json").toFile())
                        .findValuesAsString("expr"))
                .isNotEmpty()
                .allMatch(query -> query.contains("job=\"$job\""));
    }

    /**
     * Stat panels must use instant queries. With a range query, a panel would keep showing the last sample of a node
     * that is down.
     */
    @Test
    void statPanelsShowOnlyThePresentValue() throws Exception {
        assertThat(new ObjectMapper()
                        .readTree(FOLDER.resolve("dashboard.json").toFile())
                        .path("panels"))
                .filteredOn(panel -> panel.path("type").asString().equals("stat"))
                .isNotEmpty()
                .allSatisfy(panel -> assertThat(panel.path("targets"))
                        .allMatch(target -> target.path("instant").asBoolean()
                                && !target.path("range").asBoolean(true)));
    }
}
