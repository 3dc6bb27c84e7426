package io.tenure.client;

import io.tenure.protocol.TenureVersion;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The status that each known node reported, at about the same time.
 *
 * @param cluster the cluster ID, or an empty string if no node responded or the nodes belong to several clusters
 * @param leader the ID of the leader with the highest term, or empty if no node is the leader
 * @param nodes the nodes in the order of their IDs, followed by those whose ID is unknown
 * @param placement the leader's estimate of client latency with each node as leader, or empty if it reported none
 * @param voters the IDs of the members that vote, as far as the nodes have reported them
 * @param addressesByCluster the addresses that responded, by the identity of their cluster. With more than one entry,
 *     the nodes are in the order of their addresses, and there is no leader.
 */
public record ClusterStatus(
        String cluster,
        OptionalInt leader,
        List<Node> nodes,
        Optional<Placement> placement,
        List<Integer> voters,
        Map<String, List<String>> addressesByCluster) {
    /** Copies the collections. */
    public ClusterStatus {
        nodes = List.copyOf(nodes);
        voters = List.copyOf(voters);
        addressesByCluster = Collections.unmodifiableMap(new LinkedHashMap<>(addressesByCluster));
    }

    /** Creates a status without voters and cluster identities. */
    public ClusterStatus(String cluster, OptionalInt leader, List<Node> nodes, Optional<Placement> placement) {
        this(cluster, leader, nodes, placement, List.of(), Map.of());
    }

    /**
     * One node and its report.
     *
     * @param id the node's ID, or empty if no node has reported it
     * @param address the {@code host:port} at which the client contacted the node
     * @param report the node's status, or empty if the node was unreachable
     * @param error the reason why there is no report, or an empty string if there is one
     */
    public record Node(OptionalInt id, String address, Optional<Report> report, String error) {}

    /**
     * The status that a node reports about itself.
     *
     * @param role {@code LEADER}, {@code FOLLOWER}, {@code CANDIDATE}, {@code LEARNER} or {@link #REMOVED}
     * @param term the node's current Raft term
     * @param leader the ID of the leader that the node knows, or -1 if it knows none
     * @param leaseLeftMillis the remaining time of the node's own lease, or -1 if it has none
     * @param lastIndex the index of the last entry in its log
     * @param commitIndex the index of the last entry that it knows to be committed
     * @param appliedIndex the index of the last entry that it has applied
     * @param timing the timing that it uses now, or empty if the node has not reported it
     * @param trouble a problem that limits the node, such as a full disk, or an empty string if there is none
     * @param numbers further metrics, by name. It is empty if the caller lacks the monitor role.
     */
    public record Report(
            String role,
            long term,
            int leader,
            long leaseLeftMillis,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            Optional<Timing> timing,
            String trouble,
            Map<String, Long> numbers) {
        /**
         * The role of a node that is no longer a member. It is listed only if it responds at an address of
         * {@link ClientOptions}.
         */
        public static final String REMOVED = "REMOVED";

        /** Copies the metrics, sorted by name. */
        public Report {
            numbers = Collections.unmodifiableMap(new TreeMap<>(numbers));
        }

        /** Creates a report without further metrics. */
        public Report(
                String role,
                long term,
                int leader,
                long leaseLeftMillis,
                long lastIndex,
                long commitIndex,
                long appliedIndex,
                Optional<Timing> timing,
                String trouble) {
            this(role, term, leader, leaseLeftMillis, lastIndex, commitIndex, appliedIndex, timing, trouble, Map.of());
        }

        /** Returns the node's version of Tenure, such as {@code 0.12.0}. It is empty if the node sent no metrics. */
        public Optional<String> version() {
            return TenureVersion.reportedIn(numbers);
        }
    }

    /**
     * The heartbeat interval, lease duration and election timeout of a node.
     *
     * @param heartbeatMillis the time between two heartbeats
     * @param leaseMillis the lease duration that the node requests when it is the leader
     * @param electionTimeoutMinMillis the shortest election timeout
     * @param electionTimeoutMaxMillis the longest election timeout
     */
    public record Timing(
            long heartbeatMillis, long leaseMillis, long electionTimeoutMinMillis, long electionTimeoutMaxMillis) {}

    /**
     * The latency that clients could expect with each node as the leader.
     *
     * @param outlooks the estimate for each node, in the order of their IDs
     * @param reads the number of recent reads on which the estimates are based
     * @param writes the number of recent writes. If both numbers are 0, clients are assumed to be spread evenly over
     *     the nodes.
     * @param layouts the estimates for early commit and read leases. A single node reports none.
     */
    public record Placement(List<Outlook> outlooks, long reads, long writes, List<Layout> layouts) {
        /** Copies the lists of estimates. */
        public Placement {
            outlooks = List.copyOf(outlooks);
            layouts = List.copyOf(layouts);
        }

        /** Creates a placement without layouts. */
        public Placement(List<Outlook> outlooks, long reads, long writes) {
            this(outlooks, reads, writes, List.of());
        }

        /**
         * Returns the ID of the node that would give the lowest mean latency as leader, or empty if there are no
         * estimates.
         */
        public OptionalInt fastest() {
            return outlooks.stream()
                    .filter(each -> each.waits().isPresent())
                    .min(Comparator.comparingDouble(
                            each -> meanMicros(each.waits().get())))
                    .map(each -> OptionalInt.of(each.node()))
                    .orElse(OptionalInt.empty());
        }

        private double meanMicros(Waits waits) {
            // The forecast includes 50 reads and 50 writes that are spread evenly over the voters.
            return (reads + 50.0) * waits.readMeanMicros() + (writes + 50.0) * waits.writeMeanMicros();
        }
    }

    /**
     * The estimate for one node as the leader.
     *
     * @param node the node's ID
     * @param region its region, or an empty string if that is unknown
     * @param rank how strongly the settings prefer it as leader; a higher rank is preferred
     * @param fit whether it could take over leadership now
     * @param waits the estimated latency, or empty if too few round-trip times are known
     */
    public record Outlook(int node, String region, int rank, boolean fit, Optional<Waits> waits) {}

    /** The mean and p99 latency of reads and writes that network distance alone causes, in microseconds. */
    public record Waits(long readMeanMicros, long readP99Micros, long writeMeanMicros, long writeP99Micros) {}

    /**
     * The estimate for one way to configure the cluster, with the present leader.
     *
     * @param name {@code current}, or an alternative such as {@code early commit}
     * @param keys {@code all}. A layout with read leases for prefixes is listed twice instead, for {@code leased} and
     *     {@code other} keys.
     * @param latencies one for each member whose round-trip times are known
     * @param readWaitMicrosMax how long a read at the leader can wait because its key is being written
     */
    public record Layout(String name, String keys, List<Latency> latencies, long readWaitMicrosMax) {
        /** Copies the list. */
        public Layout {
            latencies = List.copyOf(latencies);
        }
    }

    /** The network time of a linearizable read and of a write for a client next to a node, in microseconds. */
    public record Latency(int node, long readMicros, long writeMicros) {}
}
