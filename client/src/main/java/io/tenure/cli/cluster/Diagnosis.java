package io.tenure.cli.cluster;

import io.tenure.client.ClusterStatus;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.LinkState;
import io.tenure.protocol.Majority;
import io.tenure.protocol.NamedNumbers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** Explains why a cluster cannot serve, and what to do next. */
public final class Diagnosis {
    private Diagnosis() {}

    /** Returns a diagnosis if the nodes belong to several clusters. */
    public static Optional<String> ofSeveralClusters(ClusterStatus status) {
        return status.addressesByCluster().size() < 2
                ? Optional.empty()
                : Optional.of(
                        ClusterIdentity.describeConflict(status.addressesByCluster())
                                + ". Stop the nodes of the wrong cluster, remove their addresses, or pin the right one with --cluster-id");
    }

    /** Explains why there is no leader. The result is empty if a node leads, or if the status shows no members. */
    public static Optional<String> ofMissingLeader(ClusterStatus status) {
        if (status.leader().isPresent() || status.voters().isEmpty()) {
            return Optional.empty();
        }
        Optional<String> unreached = ofUnreachedLeader(status);
        if (unreached.isPresent()) {
            return unreached;
        }
        List<ClusterStatus.Node> missing = missingVoters(status);
        if (looksNew(status)) {
            return Optional.of(adviceWithoutData(status, missing));
        }
        int voters = status.voters().size();
        int available = voters - missing.size();
        if (available >= Majority.of(voters)) {
            return Optional.of(
                    "no leader responds, although " + available + " of " + voters + " voters do"
                            + (missing.isEmpty() ? "" : ": " + describe(status, missing))
                            + (isAnyRefused(status)
                                    ? ". Nodes refuse each other, and their logs give the reason"
                                    : ". If this lasts, check the logs of the nodes, and the network between them and to this client"));
        }
        long down = missing.stream().filter(node -> isSilent(status, node)).count();
        return Optional.of("no majority: " + available + " of " + voters + " voters " + (available == 1 ? "is" : "are")
                + " available, and " + Majority.of(voters) + " are needed: " + describe(status, missing)
                + (down > 0
                        ? ". Start the nodes that are down, or repair the network. Ask any that are running, because they may have a leader"
                        : "")
                + (voters - down >= Majority.of(voters)
                        ? ". A majority of the voters is running, so discard no data. Check that their disks are mounted,"
                                + " and see docs/failures.md"
                        : ". If the majority is lost for good, see 'tenure recover' in docs/backup.md"));
    }

    /** A node of {@code tenure join} responds without a status while it has no data. */
    private static boolean isWaitingToJoin(ClusterStatus status, ClusterStatus.Node node) {
        return node.report().isEmpty() && FixedReasons.isUnjoined(node.error(), status.cluster());
    }

    private static boolean isSilent(ClusterStatus status, ClusterStatus.Node node) {
        return node.report().isEmpty() && !isWaitingToJoin(status, node);
    }

    /** Says why a node has sent no status. */
    static String absenceOf(ClusterStatus status, ClusterStatus.Node node) {
        return isWaitingToJoin(status, node)
                ? "runs without data, and is waiting to join the cluster"
                : "is unreachable (" + node.error() + ")";
    }

    /**
     * Returns a diagnosis if a member follows a leader that sent this client no status. A member forgets a silent
     * leader after an election timeout.
     */
    static Optional<String> ofUnreachedLeader(ClusterStatus status) {
        for (ClusterStatus.Node follower : status.nodes()) {
            int followed = follower.report()
                    .filter(report -> !report.role().equals(ClusterStatus.Report.REMOVED))
                    .map(ClusterStatus.Report::leader)
                    .orElse(-1);
            List<ClusterStatus.Node> leader = status.nodes().stream()
                    .filter(node -> node.id().equals(OptionalInt.of(followed))
                            && node.report().isEmpty())
                    .toList();
            if (status.leader().isEmpty() && !leader.isEmpty()) {
                return Optional.of("this client cannot reach the leader, but node "
                        + follower.id().orElseThrow()
                        + " follows it: " + describe(status, leader)
                        + ". If this lasts, add an address of the leader to --cluster, or that of a node that carries"
                        + " tunnels (limits.tunnelsMax)."
                        + " If the leader has moved, run 'kv members update' with its new client address as --cluster");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a warning for each voter that responds but cannot vote, so that one more failure may stop a healthy
     * cluster.
     */
    public static List<String> ofVotersWithoutVote(ClusterStatus status) {
        return missingVoters(status).stream()
                .filter(node -> node.report().isPresent())
                .map(node -> "warning: " + describe(status, List.of(node)))
                .toList();
    }

    /** Returns a warning for each member that sent no status. */
    static List<String> ofSilentMembers(ClusterStatus status) {
        return status.nodes().stream()
                .filter(node -> node.id().isPresent() && node.report().isEmpty())
                .map(node -> "warning: node " + node.id().getAsInt() + " at " + node.address()
                        + (isWaitingToJoin(status, node)
                                ? " " + absenceOf(status, node)
                                : " does not respond to this client"
                                        + (isCutFromLeader(status, node.id().getAsInt()) ? " or to the leader" : "")
                                        + " ("
                                        + node.error() + "). It may be down, hung or cut off"))
                .toList();
    }

    private static boolean isCutFromLeader(ClusterStatus status, int member) {
        return status.nodes().stream()
                .filter(node -> node.id().equals(status.leader()))
                .flatMap(node -> node.report().stream())
                .anyMatch(report ->
                        report.numbers().getOrDefault(HealthFindings.stateName(member), -1L) == LinkState.CUT.number());
    }

    /** Returns a warning if a node reports a large deletion that waits for disk space. */
    static List<String> ofWaitingDeletion(ClusterStatus status) {
        return status.nodes().stream()
                .flatMap(node -> node.report().stream())
                .map(ClusterStatus.Report::trouble)
                .filter(trouble -> trouble.contains(HealthFindings.DELETION_WAITS))
                .limit(1)
                .map(trouble -> "warning: " + trouble + ". Free space on the members that 'kv status' shows as full.")
                .toList();
    }

    /** Returns a warning for each faulty or saturated link, slow disk and conflicting setting. */
    static List<String> ofHealthFindings(ClusterStatus status) {
        Map<Integer, Map<String, Long>> numbers = new HashMap<>();
        for (ClusterStatus.Node node : status.nodes()) {
            node.id()
                    .ifPresent(id -> numbers.put(
                            id, node.report().map(ClusterStatus.Report::numbers).orElse(Map.of())));
        }
        return new HealthFindings(numbers)
                .among(numbers.keySet()).stream()
                        .map(found -> "warning: " + found.brief() + ": " + found.detail() + ". " + found.advice())
                        .toList();
    }

    /** Whether the nodes that respond are empty, have seen no election, and do not know of a loss of data. */
    private static boolean looksNew(ClusterStatus status) {
        List<ClusterStatus.Report> reports =
                status.nodes().stream().flatMap(node -> node.report().stream()).toList();
        return !reports.isEmpty()
                && reports.stream().allMatch(report -> report.lastIndex() == 0 && report.term() < 0)
                && reports.stream().allMatch(report -> Majority.canVote(report.numbers()));
    }

    private static String adviceWithoutData(ClusterStatus status, List<ClusterStatus.Node> missing) {
        if (status.voters().size() == 1) {
            // The first node of a cluster that has grown looks the same, so name no command.
            return "the only known member has no data, and waits. If it has ever belonged to a cluster, stop it, and mount"
                    + " its disk, replace the member (docs/members.md), or restore a backup (docs/backup.md). Only if it is"
                    + " new, see 'Found the cluster' in docs/deployment.md";
        }
        return "no node that responds has data" + (missing.isEmpty() ? "" : ", and " + describe(status, missing))
                + ". If the cluster had data, stop these nodes, and mount their disks or restore a backup (docs/backup.md)."
                + " To found a new cluster, "
                + (missing.isEmpty()
                        ? "run 'kv init'"
                        : "start all members and run 'kv init', or see 'tenure begin --help'");
    }

    private static boolean isAnyRefused(ClusterStatus status) {
        return status.nodes().stream()
                .flatMap(node -> node.report().stream())
                .anyMatch(report -> NamedNumbers.isRefused(report.numbers()));
    }

    private static List<ClusterStatus.Node> missingVoters(ClusterStatus status) {
        return status.nodes().stream()
                .filter(node -> status.voters().contains(node.id().orElse(-1)))
                .filter(node -> node.report()
                        .map(report -> !Majority.canVote(report.numbers()))
                        .orElse(true))
                .toList();
    }

    private static String describe(ClusterStatus status, List<ClusterStatus.Node> nodes) {
        return nodes.stream()
                .map(node -> "node " + node.id().orElseThrow() + " at " + node.address()
                        + node.report()
                                .map(report -> " cannot vote (" + report.trouble() + ")")
                                .orElse(" " + absenceOf(status, node)))
                .collect(Collectors.joining(", "));
    }
}
