package io.tenure.client;

import io.tenure.protocol.TenureVersion;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Every known node's view of itself, asked at about the same time.
 *
 * @param cluster id of the cluster, empty if no node answered
 * @param leader id of the node that leads in the largest term, if one does
 * @param nodes by id, those of unknown id last
 * @param placement what each node would be like as leader, as that one sees it; empty if it has not told
 */
public record ClusterStatus(String cluster, OptionalInt leader, List<Node> nodes, Optional<Placement> placement) {
    /** Keeps a copy of the list. */
    public ClusterStatus {
        nodes = List.copyOf(nodes);
    }

    /**
     * One node. Without a report it was unreachable.
     *
     * @param id empty if neither the node nor another one has told it
     * @param address host:port by which it was asked
     * @param error why there is no report, empty if there is one
     */
    public record Node(OptionalInt id, String address, Optional<Report> report, String error) {}

    /**
     * What a node says of itself.
     *
     * @param role LEADER, FOLLOWER or CANDIDATE
     * @param leader id of the leader that it knows, -1 if none
     * @param leaseLeftMillis of its own lease, -1 if it has none
     * @param timing as it is now, as it may change by itself; empty if the node is too old to tell
     * @param trouble what keeps it from doing all its work, a full disk say; empty if nothing does
     * @param numbers what else can be watched, by name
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
        /** Keeps a copy of the numbers, in the order of their names. */
        public Report {
            numbers = Collections.unmodifiableMap(new TreeMap<>(numbers));
        }

        /** Of a node that tells no more than that. */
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

        /** Returns the node's version of Tenure, such as {@code 0.2.0}. It is empty if the node is older than 0.2.0. */
        public Optional<String> version() {
            return TenureVersion.reportedIn(numbers);
        }
    }

    /**
     * Heartbeat, lease and election timeout of a node.
     *
     * @param leaseMillis that it asks for if it leads
     */
    public record Timing(
            long heartbeatMillis, long leaseMillis, long electionTimeoutMinMillis, long electionTimeoutMaxMillis) {}

    /**
     * What clients would wait for if other nodes led.
     *
     * @param outlooks by id
     * @param reads of late that this rests on; if there were no writes either, it is as if clients were spread evenly over the nodes
     */
    public record Placement(List<Outlook> outlooks, long reads, long writes) {
        /** Keeps a copy of the list. */
        public Placement {
            outlooks = List.copyOf(outlooks);
        }

        /** Where requests would take least on average; empty if nothing is known of any node. */
        public OptionalInt fastest() {
            return outlooks.stream()
                    .filter(each -> each.waits().isPresent())
                    .min(Comparator.comparingDouble(
                            each -> meanMicros(each.waits().get())))
                    .map(each -> OptionalInt.of(each.node()))
                    .orElse(OptionalInt.empty());
        }

        private double meanMicros(Waits waits) {
            boolean known = reads + writes > 0;
            return (known ? reads : 1.0) * waits.readMeanMicros() + (known ? writes : 1.0) * waits.writeMeanMicros();
        }
    }

    /**
     * One node in the leader's place.
     *
     * @param region empty if it is not known
     * @param rank how much the settings want it to lead: the more, the larger
     * @param fit whether it could take over now
     * @param waits empty if too few distances are known
     */
    public record Outlook(int node, String region, int rank, boolean fit, Optional<Waits> waits) {}

    /** What distance alone takes: on average, and 99 of 100 requests at most. */
    public record Waits(long readMeanMicros, long readP99Micros, long writeMeanMicros, long writeP99Micros) {}
}
