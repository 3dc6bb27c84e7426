package io.tenure.node;

import com.sun.management.OperatingSystemMXBean;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.tenure.handoff.Clock;
import io.tenure.handoff.Durations;
import io.tenure.handoff.NodeStatus;
import io.tenure.net.GatewayMeter;
import io.tenure.node.settings.Settings;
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

    NodeMetrics(Settings settings, Clock clock, Durations forces) {
        this.settings = settings;
        this.clock = clock;
        this.forces = forces;
    }

    /** Of a node whose run has this assembly; null while it starts or repairs. Most counters begin anew with each run. */
    MetricSnapshots read(NodeAssembly assembly, boolean isRepairing) {
        MetricList list = new MetricList();
        NodeStatus status = assembly == null ? null : assembly.status().get();
        list.gauge(
                "tenure_server_id",
                "Who this is.",
                1,
                "server_id",
                Integer.toString(settings.nodeId()),
                "cluster_id",
                settings.clusterId());
        list.gauge(
                "tenure_server_has_leader", "Whether a leader is known.", one(status != null && status.leader() >= 0));
        list.gauge(
                "tenure_server_is_leader",
                "Whether this node leads.",
                one(status != null && status.role() == Role.LEADER));
        list.gauge("tenure_repairing", "Whether damaged files are being mended.", one(isRepairing));
        list.histogram("tenure_disk_wal_fsync_duration_seconds", "Forces of logs.txt.", forces);
        addProcess(list);
        if (status != null) {
            addLog(list, status, assembly.store());
            addData(list, status, assembly.store());
            addLease(list, assembly.lease().get(), assembly.raftMeter());
            addPeers(list, assembly.raftMeter());
            addClients(list, assembly.gateway().meter());
            addReads(list, assembly.gateway().meter());
        }
        return list.build();
    }

    private static void addProcess(MetricList list) {
        list.gauge(
                "process_start_time_seconds",
                "Since 1970.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            list.counter(
                    "process_cpu_seconds",
                    "Processor time.",
                    Math.max(0, system.getProcessCpuTime()) / NANOS_PER_SECOND);
        }
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            double seconds = Math.max(0, collector.getCollectionTime()) / MILLIS_PER_SECOND;
            list.counter("tenure_gc_seconds", "Time of the garbage collectors.", seconds, "gc", collector.getName());
        }
    }

    private static void addLog(MetricList list, NodeStatus status, StateMachine store) {
        list.gauge("tenure_server_term", "The present term.", status.term());
        list.gauge(
                "tenure_server_proposals_pending",
                "Entries that are not known to be committed.",
                status.lastIndex() - status.commitIndex());
        list.counter("tenure_server_proposals_committed", "The commit index.", status.commitIndex());
        list.counter("tenure_server_proposals_applied", "The applied index.", Math.max(0, store.appliedIndex()));
    }

    private static void addData(MetricList list, NodeStatus status, StateMachine store) {
        list.gauge("tenure_mvcc_db_total_size_in_bytes", "Memory that keys and values take.", store.dataBytes());
        list.gauge(
                "tenure_server_quota_backend_bytes",
                "Memory that they may take.",
                Math.min(store.dataBytesMax(), status.memory().dataBytesMax()));
        list.gauge("tenure_keys", "Keys that this node holds.", store.size());
        list.gauge(
                "tenure_expiring_keys",
                "Those of them that have a deadline.",
                store.deadlines().size());
        list.gauge(
                "tenure_disk_full",
                "Whether the disk takes no writes, or only deletions.",
                one(status.disk().isFull() || status.disk().isScarce()));
    }

    private void addLease(MetricList list, Lease lease, RaftMeter meter) {
        double leftNanos = lease == null ? 0 : Math.max(0, lease.endNanos() - clock.nanoTime());
        int limbo = lease == null ? 0 : lease.limbo().size();
        list.gauge(
                "tenure_lease_remaining_seconds",
                "For how long this node may answer reads alone.",
                leftNanos / NANOS_PER_SECOND);
        list.gauge(
                "tenure_limbo_keys",
                "Keys that a new leader's lease does not cover yet.",
                limbo == Integer.MAX_VALUE ? Double.POSITIVE_INFINITY : limbo);
        for (RaftMeter.Gap cause : RaftMeter.Gap.values()) {
            list.counter(
                    "tenure_lease_gaps",
                    "Times that this node's lease ended.",
                    meter.leaseGaps(cause),
                    "cause",
                    lower(cause));
        }
        list.histogram(
                "tenure_old_lease_wait_seconds",
                "From winning an election to the first commit, if an old lease had to run out.",
                meter.oldLeaseWaits());
        list.histogram("tenure_clock_pause_seconds", "How late the timers of the core were served.", meter.lateness());
        list.counter("tenure_server_leader_changes_seen", "Terms in which a leader was seen.", meter.leaderChanges());
    }

    private void addPeers(MetricList list, RaftMeter meter) {
        list.counter(
                "tenure_server_heartbeat_send_failures",
                "Heartbeats for which there was no link, or no room on it.",
                meter.heartbeatFailures());
        for (int member : settings.memberIds()) {
            list.counter(
                    "tenure_commit_closed_by",
                    "Times that this member's disk completed a majority.",
                    meter.commitsClosedBy(member),
                    "node",
                    Integer.toString(member));
        }
        meter.roundTrips().forEach((peer, durations) -> {
            String to = Integer.toString(peer);
            list.counter(
                    "tenure_network_peer_sent_failures",
                    "Requests for which there was no link, or no room on it.",
                    meter.sendFailuresTo(peer),
                    "To",
                    to);
            list.histogram(
                    "tenure_network_peer_round_trip_time_seconds", "Pings, one in two seconds.", durations, "To", to);
        });
    }

    private static void addClients(MetricList list, GatewayMeter meter) {
        list.counter(
                "tenure_server_proposals_failed",
                "Writes that the leader refused, or whose outcome it could not tell.",
                meter.failedWrites());
        list.counter("tenure_mvcc_put", "Values that this node was asked to write as leader.", meter.sets());
        list.counter("tenure_mvcc_delete", "Keys that it was asked to delete.", meter.deletes());
        list.counter("tenure_mvcc_txn", "Transactions, which all writes but plain ones are.", meter.transactions());
        list.counter(
                "tenure_watch_resyncs",
                "Watchers who were told that the log does not reach back to their place.",
                meter.watchResyncs());
        list.counter(
                "tenure_network_client_grpc_received_bytes",
                "On the client and Redis ports; the name is etcd's.",
                meter.traffic().receivedBytes());
        list.counter(
                "tenure_network_client_grpc_sent_bytes",
                "On the client and Redis ports; the name is etcd's.",
                meter.traffic().sentBytes());
        for (Outcome outcome : Outcome.values()) {
            if (outcome != Outcome.UNRECOGNIZED && outcome != Outcome.OUTCOME_UNSPECIFIED) {
                list.counter(
                        "tenure_requests",
                        "Answers to clients, forwarding nodes among them.",
                        meter.replies(outcome),
                        "outcome",
                        lower(outcome));
            }
        }
    }

    private static void addReads(MetricList list, GatewayMeter meter) {
        long all = 0;
        for (ReadMode mode : ReadMode.values()) {
            for (GatewayMeter.ReadEnd end : GatewayMeter.ReadEnd.values()) {
                if (mode != ReadMode.UNRECOGNIZED) {
                    long reads = meter.reads(mode, end);
                    list.counter(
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
        list.counter("tenure_mvcc_range", "Reads and pages of scans, of any mode and outcome.", all);
    }

    private static int one(boolean isSo) {
        return isSo ? 1 : 0;
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
