package io.tenure.api.overview;

import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.Majority;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.TenureVersion;
import io.tenure.protocol.proto.MemberHealth;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.raft.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/** Finds what is wrong with a cluster, and what an operator should do about it. */
final class Problems {
    /**
     * @param node null if the problem concerns the whole cluster
     * @param brief a clause for the summary
     */
    record Problem(boolean isCritical, String code, Integer node, String brief, String message, String advice) {}

    /**
     * The lag above which a follower is reported. Under full load, a healthy follower is a few thousand entries behind.
     */
    static final long LAG_ENTRIES_MAX = 50_000;

    private static final String RECOVERY_STEPS = "Only if the majority is lost for good, recover from a survivor, which"
            + " loses the writes that it lacks: (1) Check that no member names a leader in \"kv status\", and stop all"
            + " clients. (2) Run \"tenure verify DIR\" on each survivor's data directory. Of those that are neither"
            + " rejoining nor refused, stop the one whose last entry has the highest term, and then the highest index."
            + " (3) There, run \"tenure recover --backup FILE --from DIR --cluster ALL_OLD_ADDRESSES\", with --conf in a"
            + " secured cluster. (4) Stop the other old nodes for good. (5) Write settings for one member, with a new"
            + " clusterId and dataDir. Keep the security settings, with security.realm set to the old realm, which is"
            + " by default the old clusterId. Give each new host a certificate."
            + " (6) Run \"tenure restore --conf SETTINGS FILE\", start that node, and add"
            + " the others with \"tenure join\". (7) Check \"kv user list\", because removed users and tokens can return.";

    private final Overview cluster;
    private final List<Problem> found = new ArrayList<>();

    Problems(Overview cluster) {
        this.cluster = cluster;
        checkLeader();
        cluster.members.members().forEach(this::checkMember);
        checkData();
        cluster.findings().among(cluster.members.ids()).forEach(this::warn);
        checkVersions();
        // The other nodes may report that they cannot reach a node, so that node's own problem comes before theirs.
        // A cut link comes even earlier, because it makes a node that runs look unreachable.
        found.sort(Comparator.comparing((Problem problem) -> !problem.isCritical())
                .thenComparing(problem -> !problem.code().equals("link_cut"))
                .thenComparing(problem -> !problem.code().equals("unreachable")));
    }

    /** Critical problems come first. */
    List<Problem> all() {
        return found;
    }

    String health() {
        return found.isEmpty() ? "healthy" : found.get(0).isCritical() ? "unavailable" : "degraded";
    }

    String summary() {
        if (found.isEmpty()) {
            int count = cluster.members.members().size();
            return "The cluster is healthy: node " + cluster.leader + " leads, and "
                    + (count == 1 ? "it is the only member." : "all " + count + " members are up to date.");
        }
        Problem first = found.get(0);
        if (first.isCritical()) {
            return "The cluster cannot serve " + (cluster.hasLeader() ? "all" : "reads or") + " writes, because "
                    + first.brief() + ".";
        }
        int more = found.size() - 1;
        return "The cluster serves reads and writes, but " + first.brief()
                + (more == 0
                        ? "."
                        : more == 1 ? ", and there is 1 more problem." : ", and there are " + more + " more problems.");
    }

    private void checkLeader() {
        NodeStatus leader = cluster.leaderStatus();
        IntPredicate canVote = id -> Majority.canVote(cluster.statuses.get(id));
        if (!cluster.hasLeader() && !cluster.members.isQuorum(canVote)) {
            long reachable = cluster.voters().stream().filter(canVote::test).count();
            String brief = "only " + reachable + " of " + cluster.voters().size() + " voters "
                    + (reachable == 1 ? "is" : "are") + " reachable and able to vote";
            found.add(new Problem(
                    true,
                    "no_majority",
                    null,
                    brief,
                    "There is no leader: " + brief + ", as node " + cluster.self + " sees it, which is not a majority.",
                    cluster.members.isQuorum(id -> cluster.statuses.containsKey(id) || cluster.unjoined.contains(id))
                            ? "A majority of the voters is running, so discard no data. Check that their disks are mounted, and start the members that are down."
                            : "Start the members that are down, or repair the network. " + RECOVERY_STEPS));
        } else if (!cluster.hasLeader()) {
            found.add(
                    new Problem(
                            true,
                            "no_leader",
                            null,
                            "it has no leader",
                            "A majority of the voters is running, but they have not elected a leader.",
                            cluster.statuses.values().stream().anyMatch(Problems::isEmptyOrRefused)
                                    ? "Members have no data, or are refused. See their logs."
                                    : "An election normally takes less than a second. If this lasts, check the logs of the members and the network between their peer ports."));
        } else if (leader != null
                && leader.getLeaseLeftMillis() < 0
                && leader.getTiming().getLeaseMillis() > 0) {
            warn(
                    "no_lease",
                    cluster.leader,
                    "has no lease",
                    "Reads are slower or wait until a majority grants one.",
                    "This is normal for a moment after a leader change. If it lasts, check the network between the members.");
        }
    }

    private void checkMember(Member member) {
        int node = member.id();
        NodeStatus status = cluster.statuses.get(node);
        MemberHealth health = cluster.health.get(node);
        if (cluster.unjoined.contains(node)) {
            warn(
                    "unreachable",
                    node,
                    "runs without data",
                    "It is waiting to join the cluster.",
                    "If it should have data, stop it and mount its disk. Otherwise, see its log.");
            return;
        }
        if (status == null) {
            warn(
                    "unreachable",
                    node,
                    "is unreachable",
                    "Node " + cluster.self + " gets no response from its address " + member.clientAddress() + ".",
                    "Start the node, or check its log and the network."
                            + (cluster.hasLeader()
                                    ? " If it is gone for good, start a new node with \"tenure join\" and --replaces "
                                            + node + "."
                                    : ""));
            return;
        }
        if (!status.getTrouble().isEmpty()) {
            boolean isFull = status.getReport().getIsFull();
            found.add(new Problem(
                    isFull && Overview.leads(status),
                    "node_trouble",
                    node,
                    "node " + node + (isFull ? " reports a lack of disk space or memory" : " reports a problem"),
                    "Node " + node + " reports: " + status.getTrouble() + ".",
                    isFull
                            ? "Delete keys, or give the node more disk space or memory."
                            : "See the log of node " + node + "."));
        }
        if (cluster.hasLeader()
                && node != cluster.leader
                && (status.getLeaderId() != cluster.leader || isUnheard(health))) {
            warn(
                    "disconnected",
                    node,
                    "has no contact with the leader",
                    "It is running, but it does not follow node " + cluster.leader + ".",
                    isEmptyOrRefused(status)
                            ? "It has no data, or is refused. See its log."
                            : "Check its log, and the network between the peer ports of the two nodes.");
        } else if (health != null && (health.getSnapshotTotalBytes() > 0 || health.getLagEntries() > LAG_ENTRIES_MAX)) {
            warn(
                    "lagging",
                    node,
                    "is behind the leader",
                    "It lacks " + health.getLagEntries() + " log entries"
                            + (health.getSnapshotTotalBytes() > 0 ? ", and is receiving a snapshot." : "."),
                    "Wait for it to catch up. If the lag keeps growing, check its disk and network.");
        }
    }

    private static boolean isEmptyOrRefused(NodeStatus status) {
        return NamedNumbers.isRefused(NamedNumbers.of(status)) || NamedNumbers.awaitsInit(NamedNumbers.of(status));
    }

    private boolean isUnheard(MemberHealth health) {
        NodeStatus leader = cluster.leaderStatus();
        return health != null
                && leader != null
                && (health.getLastHeardMillis() < 0
                        || health.getLastHeardMillis() > 2 * leader.getTiming().getElectionTimeoutMaxMillis());
    }

    private void checkData() {
        int before = found.size();
        for (int node : cluster.members.ids()) {
            long index = NamedNumbers.of(cluster.statuses.getOrDefault(node, NodeStatus.getDefaultInstance()))
                    .getOrDefault(NamedNumbers.CHECK_DIFFERED_AT_INDEX, 0L);
            if (index > 0) {
                warn(
                        "data_differs",
                        node,
                        "has failed a consistency check",
                        "Its data differed from the majority at index " + index + ".",
                        "It normally rejoins by itself. If this warning stays, transfer leadership away from it, stop it, run \"tenure rejoin --conf SETTINGS\", and start it. Run \"kv check\" again, take a new backup, and verify your application's data.");
            }
        }
        if (found.size() == before
                && cluster.lastCheck().filter(last -> last.different() > 0).isPresent()) {
            found.add(new Problem(
                    false,
                    "data_differs",
                    null,
                    "its members have different data",
                    "The last consistency check found members with different data.",
                    "Discard nothing yet. Start all members, and run \"kv check\". If no majority agrees, stop your"
                            + " writers, transfer leadership to one member of each group in turn, and compare the"
                            + " output of \"kv export\". Let a member with the right data lead, and rebuild the others"
                            + " one at a time with \"tenure rejoin\"."));
        }
    }

    private void checkVersions() {
        List<String> versions = cluster.statuses.values().stream()
                .flatMap(status -> TenureVersion.reportedIn(NamedNumbers.of(status)).stream())
                .distinct()
                .sorted()
                .toList();
        if (versions.size() > 1) {
            found.add(new Problem(
                    false,
                    "mixed_versions",
                    null,
                    "its members run different versions",
                    "The members run the versions " + String.join(" and ", versions) + ".",
                    "Finish the upgrade, one node at a time."));
        }
    }

    private void warn(HealthFindings.Finding finding) {
        String brief = finding.brief();
        String message = Character.toUpperCase(brief.charAt(0)) + brief.substring(1) + ": " + finding.detail() + ".";
        Integer node = finding.nodes().size() == 1 ? finding.nodes().get(0) : null;
        found.add(new Problem(false, finding.code(), node, brief, message, finding.advice()));
    }

    private void warn(String code, int node, String state, String detail, String advice) {
        found.add(new Problem(
                false, code, node, "node " + node + " " + state, "Node " + node + " " + state + ". " + detail, advice));
    }
}
