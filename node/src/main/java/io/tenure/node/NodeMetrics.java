package io.tenure.node;

import com.sun.management.OperatingSystemMXBean;
import io.tenure.handoff.Clock;
import io.tenure.handoff.Durations;
import io.tenure.handoff.NodeStatus;
import io.tenure.net.FlightRecorder;
import io.tenure.net.GatewayMeter;
import io.tenure.node.settings.Settings;
import io.tenure.protocol.TenureVersion;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.store.StateMachine;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.Locale;

/**
 * The names under which Prometheus gets what a node counts: etcd's where it has one, with our prefix, so that its alerts and dashboards
 * fit. Reads published values and plain fields, and makes no stage wait. Any thread.
 */
final class NodeMetrics {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    private final Settings settings;
    private final Clock clock;
    private final Durations forces;
    private final String version = TenureVersion.current();

    NodeMetrics(Settings settings, Clock clock, Durations forces) {
        this.settings = settings;
        this.clock = clock;
        this.forces = forces;
    }

    /** Of a node whose run has this assembly; null while it starts or repairs. Most counters begin anew with each run. */
    String read(NodeAssembly assembly, boolean isRepairing) {
        MetricText text = new MetricText();
        NodeStatus status = assembly == null ? null : assembly.status().get();
        text.gauge(
                "tenure_server_id",
                "Who this is.",
                1,
                "server_id",
                Integer.toString(settings.nodeId()),
                "cluster_id",
                settings.clusterId());
        text.gauge(
                "tenure_server_has_leader", "Whether a leader is known.", one(status != null && status.leader() >= 0));
        text.gauge(
                "tenure_server_is_leader",
                "Whether this node leads.",
                one(status != null && status.role() == Role.LEADER));
        text.gauge("tenure_repairing", "Whether damaged files are being mended.", one(isRepairing));
        text.histogram("tenure_disk_wal_fsync_duration_seconds", "Forces of logs.txt.", forces);
        text.gauge("tenure_build_info", "Always 1. The label is the version of this node.", 1, "version", version);
        addProcess(text);
        if (status != null) {
            addLog(text, status, assembly.store());
            addData(text, status, assembly.store());
            addLease(text, assembly.lease().get(), assembly.raftMeter());
            addPeers(text, assembly.raftMeter());
            addClients(text, assembly.gateway().meter());
            addReads(text, assembly.gateway().meter());
            addWrites(text, assembly.gateway().recorder());
        }
        return text.build();
    }

    private static void addProcess(MetricText text) {
        text.gauge(
                "process_start_time_seconds",
                "Since 1970.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            text.counter(
                    "process_cpu_seconds",
                    "Processor time.",
                    Math.max(0, system.getProcessCpuTime()) / NANOS_PER_SECOND);
        }
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            double seconds = Math.max(0, collector.getCollectionTime()) / MILLIS_PER_SECOND;
            text.counter("tenure_gc_seconds", "Time of the garbage collectors.", seconds, "gc", collector.getName());
        }
    }

    private static void addLog(MetricText text, NodeStatus status, StateMachine store) {
        text.gauge("tenure_server_term", "The present term.", status.term());
        text.gauge(
                "tenure_server_proposals_pending",
                "Entries that are not known to be committed.",
                status.lastIndex() - status.commitIndex());
        text.counter("tenure_server_proposals_committed", "The commit index.", status.commitIndex());
        text.counter("tenure_server_proposals_applied", "The applied index.", Math.max(0, store.appliedIndex()));
    }

    private static void addData(MetricText text, NodeStatus status, StateMachine store) {
        text.gauge("tenure_mvcc_db_total_size_in_bytes", "Memory that keys and values take.", store.dataBytes());
        text.gauge(
                "tenure_server_quota_backend_bytes",
                "Memory that they may take.",
                Math.min(store.dataBytesMax(), status.memory().dataBytesMax()));
        text.gauge("tenure_keys", "Keys that this node holds.", store.size());
        text.gauge(
                "tenure_expiring_keys",
                "Those of them that have a deadline.",
                store.deadlines().size());
        text.gauge(
                "tenure_disk_full",
                "Whether the disk takes no writes, or only deletions.",
                one(status.disk().isFull() || status.disk().isScarce()));
    }

    private void addLease(MetricText text, Lease lease, RaftMeter meter) {
        double leftNanos = lease == null ? 0 : Math.max(0, lease.endNanos() - clock.nanoTime());
        int limbo = lease == null ? 0 : lease.limbo().size();
        text.gauge(
                "tenure_lease_remaining_seconds",
                "For how long this node may answer reads alone.",
                leftNanos / NANOS_PER_SECOND);
        text.gauge(
                "tenure_limbo_keys",
                "Keys that a new leader's lease does not cover yet.",
                limbo == Integer.MAX_VALUE ? Double.POSITIVE_INFINITY : limbo);
        for (RaftMeter.Gap cause : RaftMeter.Gap.values()) {
            text.counter(
                    "tenure_lease_gaps",
                    "Times that this node's lease ended.",
                    meter.leaseGaps(cause),
                    "cause",
                    lower(cause));
        }
        text.histogram(
                "tenure_old_lease_wait_seconds",
                "From winning an election to the first commit, if an old lease had to run out.",
                meter.oldLeaseWaits());
        text.histogram("tenure_clock_pause_seconds", "How late the timers of the core were served.", meter.lateness());
        text.counter("tenure_server_leader_changes_seen", "Terms in which a leader was seen.", meter.leaderChanges());
    }

    private void addPeers(MetricText text, RaftMeter meter) {
        text.counter(
                "tenure_server_heartbeat_send_failures",
                "Heartbeats for which there was no link, or no room on it.",
                meter.heartbeatFailures());
        for (int member : settings.memberIds()) {
            text.counter(
                    "tenure_commit_closed_by",
                    "Times that this member's disk completed a majority.",
                    meter.commitsClosedBy(member),
                    "node",
                    Integer.toString(member));
        }
        meter.roundTrips().forEach((peer, durations) -> {
            String to = Integer.toString(peer);
            text.counter(
                    "tenure_network_peer_sent_failures",
                    "Requests for which there was no link, or no room on it.",
                    meter.sendFailuresTo(peer),
                    "To",
                    to);
            text.histogram(
                    "tenure_network_peer_round_trip_time_seconds", "Pings, one in two seconds.", durations, "To", to);
        });
    }

    private static void addClients(MetricText text, GatewayMeter meter) {
        text.counter(
                "tenure_server_proposals_failed",
                "Writes that the leader refused, or whose outcome it could not tell.",
                meter.failedWrites());
        text.counter("tenure_mvcc_put", "Values that this node was asked to write as leader.", meter.sets());
        text.counter("tenure_mvcc_delete", "Keys that it was asked to delete.", meter.deletes());
        text.counter("tenure_mvcc_txn", "Transactions, which all writes but plain ones are.", meter.transactions());
        text.counter(
                "tenure_watch_resyncs",
                "Watchers who were told that the log does not reach back to their place.",
                meter.watchResyncs());
        text.counter(
                "tenure_network_client_grpc_received_bytes",
                "On the client and Redis ports; the name is etcd's.",
                meter.traffic().receivedBytes());
        text.counter(
                "tenure_network_client_grpc_sent_bytes",
                "On the client and Redis ports; the name is etcd's.",
                meter.traffic().sentBytes());
        for (Outcome outcome : Outcome.values()) {
            if (outcome != Outcome.UNRECOGNIZED && outcome != Outcome.OUTCOME_UNSPECIFIED) {
                text.counter(
                        "tenure_requests",
                        "Answers to clients, forwarding nodes among them.",
                        meter.replies(outcome),
                        "outcome",
                        lower(outcome));
            }
        }
    }

    private static void addReads(MetricText text, GatewayMeter meter) {
        long all = 0;
        for (ReadMode mode : ReadMode.values()) {
            for (GatewayMeter.ReadEnd end : GatewayMeter.ReadEnd.values()) {
                if (mode != ReadMode.UNRECOGNIZED) {
                    long reads = meter.reads(mode, end);
                    text.counter(
                            "tenure_reads",
                            "Reads and pages of scans.",
                            reads,
                            "mode",
                            lower(mode),
                            "outcome",
                            lower(end));
                    all += reads;
                }
            }
        }
        text.counter("tenure_mvcc_range", "Reads and pages of scans, of any mode and outcome.", all);
    }

    private void addWrites(MetricText text, FlightRecorder recorder) {
        text.histogram(
                "tenure_write_duration_seconds",
                "From reading a write to its answer, of those that were done.",
                recorder.writes());
        for (int member : settings.memberIds()) {
            text.counter(
                    "tenure_slow_writes",
                    "Of the slowest hundredth, by the member whose disk completed the majority.",
                    recorder.closedBy(member),
                    "closed_by",
                    Integer.toString(member));
        }
        String name = "tenure_slow_write_seconds";
        String help = "Where the time of the slowest hundredth went.";
        text.counter(name, help, recorder.queueNanos() / NANOS_PER_SECOND, "stage", "queue");
        text.counter(name, help, recorder.commitNanos() / NANOS_PER_SECOND, "stage", "commit");
        text.counter(name, help, recorder.applyNanos() / NANOS_PER_SECOND, "stage", "apply");
        text.counter(
                "tenure_slow_write_own_force_seconds",
                "For how much of their commit this node's own disk did not have them.",
                recorder.ownForceNanos() / NANOS_PER_SECOND);
    }

    private static int one(boolean isSo) {
        return isSo ? 1 : 0;
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
