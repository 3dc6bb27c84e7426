package io.tenure.cli.cluster;

import io.tenure.client.ClusterStatus;
import io.tenure.client.TenureClient;
import io.tenure.protocol.Majority;
import io.tenure.protocol.NamedNumbers;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The wait of {@code kv health --all}: every member must follow one leader, have caught up and be able to vote. */
final class MemberReadiness {
    /** Limits how long a dead host delays each poll. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);

    private static final long POLL_PAUSE_NANOS = Duration.ofMillis(200).toNanos();

    private final Set<Integer> skipped;

    /**
     * The index that members must reach: the leader's commit index when all first followed it. Under load, they would
     * never reach its current index.
     */
    private long goalIndex = -1;

    MemberReadiness(Set<Integer> skipped) {
        this.skipped = skipped;
    }

    /** Polls at least once, and returns the first status without problems, or the last one at the deadline. */
    ClusterStatus await(TenureClient client, long deadlineNanos) {
        Duration timeout = Collections.min(List.of(client.options().timeout(), POLL_TIMEOUT));
        try (TenureClient fresh = client.connectAnother(client.options().withTimeout(timeout))) {
            ClusterStatus status = fresh.status();
            while (!problemsIn(status).isEmpty()
                    && status.addressesByCluster().size() < 2
                    && System.nanoTime() - deadlineNanos < 0) {
                LockSupport.parkNanos(POLL_PAUSE_NANOS);
                status = fresh.status();
            }
            return status;
        }
    }

    /** Returns one sentence for each member that is not ready. */
    List<String> problemsIn(ClusterStatus status) {
        if (status.leader().isEmpty()) {
            return List.of(Diagnosis.ofSeveralClusters(status)
                    .or(() -> Diagnosis.ofMissingLeader(status))
                    .orElse("no leader responds"));
        }
        ClusterStatus.Report leader = status.nodes().stream()
                .filter(node -> node.id().equals(status.leader()))
                .flatMap(node -> node.report().stream())
                .findFirst()
                .orElseThrow();
        List<String> problems = members(status)
                .flatMap(node -> problemOf(status, node, leader).map(problem -> name(node) + problem).stream())
                .toList();
        if (!problems.isEmpty() || goalIndex >= 0) {
            return problems;
        }
        goalIndex = leader.commitIndex();
        return problemsIn(status);
    }

    /** Returns a warning for each member whose ability to vote could not be checked. */
    List<String> warnings(ClusterStatus status) {
        return members(status)
                .filter(node -> node.report()
                        .filter(report -> NamedNumbers.voting(report.numbers()) == NamedNumbers.Voting.UNREPORTED)
                        .isPresent())
                .map(node -> "warning: " + name(node)
                        + "does not report whether it is rejoining, because you lack the monitor role")
                .toList();
    }

    private Stream<ClusterStatus.Node> members(ClusterStatus status) {
        return status.nodes().stream()
                .filter(node ->
                        node.id().isPresent() && !skipped.contains(node.id().getAsInt()))
                .filter(node -> node.report()
                        .filter(report -> report.role().equals(ClusterStatus.Report.REMOVED))
                        .isEmpty());
    }

    private Optional<String> problemOf(ClusterStatus status, ClusterStatus.Node node, ClusterStatus.Report leader) {
        if (node.report().isEmpty()) {
            return Optional.of(Diagnosis.absenceOf(status, node));
        }
        ClusterStatus.Report report = node.report().get();
        if (!Majority.canVote(report.numbers())) {
            return Optional.of("cannot vote (" + report.trouble() + ")");
        }
        // Without metrics, a rejoin cannot be distinguished from other trouble.
        if (report.numbers().isEmpty() && !report.trouble().isEmpty()) {
            return Optional.of("reports a problem (" + report.trouble() + ")");
        }
        // A node that has just restarted may know a high commit index before it has heard from the leader.
        if (report.leader() != leader.leader() || report.term() != leader.term()) {
            return Optional.of("does not follow the leader, node " + leader.leader());
        }
        return report.commitIndex() < goalIndex
                ? Optional.of("has committed only " + report.commitIndex() + " of " + goalIndex + " entries")
                : Optional.empty();
    }

    private static String name(ClusterStatus.Node node) {
        return "node " + node.id().getAsInt() + " at " + node.address() + " ";
    }
}
