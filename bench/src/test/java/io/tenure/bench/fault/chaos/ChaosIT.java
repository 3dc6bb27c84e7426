package io.tenure.bench.fault.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects one fault of each group into real processes with read leases, under load, and checks all responses. */
final class ChaosIT {
    private static final List<FaultKind> FAULTS = List.of(
            FaultKind.ISOLATE_LEADER,
            FaultKind.TORN_TAIL,
            FaultKind.KILL_TWO,
            FaultKind.CUT_FROM_LEADER,
            FaultKind.FULL_DISK_LEADER,
            FaultKind.PAUSE_LEADER,
            FaultKind.SLOW_LINKS,
            FaultKind.SWITCH_READ_LEASE,
            FaultKind.REPLACE_LEADER);

    @TempDir
    Path folder;

    @Test
    void noAcknowledgedWriteIsLostUnderInjectedFaults() throws Exception {
        ClusterPlan cluster = ClassArchive.plan(
                3,
                folder,
                List.of("profile: lan", "ioThreads: 2", "limits: {segmentBytes: 64 KiB, " + ChaosCluster.QUOTA + "}"));
        ChaosPlan plan = new ChaosPlan(
                Duration.ofSeconds(20), FAULTS.size(), 1, FAULTS, Duration.ofMillis(350), 20, 400, 4, 1000, true, true);
        try (ChaosCluster chaos = new ChaosCluster(cluster, 1, false, true, ChaosSetup.LAN)) {
            chaos.start();
            Chaos.Result result = Chaos.run(plan, chaos, line -> {});
            assertThat(result.violations()).isEmpty();
            assertThat(FAULTS).allMatch(fault -> result.table().times(fault) > 0, "was injected");
            assertThat(result.holderReads()).isPositive();
            assertThat(result.table().aroundMin()).isGreaterThanOrEqualTo(100);
        }
    }

    @Test
    @Tag("measuring")
    void faultsReachNodesThatUseTls() throws Exception {
        ClusterPlan cluster = ClassArchive.plan(3, folder, List.of("profile: lan"));
        List<FaultKind> faults = List.of(FaultKind.ISOLATE_LEADER, FaultKind.REPLACE_FOLLOWER);
        ChaosPlan plan = new ChaosPlan(
                Duration.ofSeconds(1), faults.size(), 1, faults, Duration.ofMillis(350), 4, 200, 4, 1000, true, true);
        ChaosSetup tls =
                new ChaosSetup(Optional.empty(), false, false, false, true, false, false, false, Optional.empty());
        try (ChaosCluster chaos = new ChaosCluster(cluster, 1, false, true, tls)) {
            chaos.start();
            ProcessCluster nodes = chaos.processes();
            int leader = nodes.awaitLeader(ChaosEnvironment.RECOVERY_TIME_MAX).id();
            nodes.await(
                    "TLS connections",
                    () -> nodes.metric(leader, "tlsConnections").orElse(0L) > 0);

            Chaos.Result result = Chaos.run(plan, chaos, line -> {});

            assertThat(result.violations()).isEmpty();
            assertThat(faults).allMatch(fault -> result.table().times(fault) > 0, "was injected");
        }
    }
}
