package io.tenure.server.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.tenure.api.etcd.EtcdMeter;
import io.tenure.config.Settings;
import io.tenure.gateway.FlightRecorder;
import io.tenure.gateway.GatewayMeter;
import io.tenure.gateway.PauseCheck;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.status.NodeStatus;
import io.tenure.model.status.RenewalCounts;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.TenureVersion;
import io.tenure.protocol.proto.MemberCheck;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.Member;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.replica.RaftMeter;
import io.tenure.replica.Replica;
import io.tenure.replica.SessionMeter;
import io.tenure.replica.check.CheckFindings;
import io.tenure.replica.history.HistoryStage;
import io.tenure.stage.Clock;
import io.tenure.stage.LatencyHistogram;
import io.tenure.transport.Network;
import io.tenure.transport.PortLoad;
import io.tenure.transport.PortLoads;
import io.tenure.transport.Traffic;
import io.tenure.transport.tls.ClientCertificates;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.NodeTls;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Exports a node's metrics to Prometheus. Where etcd has the same metric, its name is used with our prefix, so that its
 * alerts and dashboards fit. It reads published values and plain fields, and never blocks a stage. Any thread may call
 * it.
 */
public final class NodeMetrics {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    private final Settings settings;
    private final Clock clock;
    private final LatencyHistogram fsyncTimes;
    private final Traffic traffic;
    private final PortLoads loads;
    private final Optional<NodeTls> tls;
    private final String version = TenureVersion.current();

    public NodeMetrics(Settings settings, Clock clock, LatencyHistogram fsyncTimes, Network network) {
        traffic = network.traffic();
        loads = network.loads();
        tls = network.tls();
        this.settings = settings;
        this.clock = clock;
        this.fsyncTimes = fsyncTimes;
    }

    /** {@code replica} is null while the node starts or repairs. Most counters restart with each replica. */
    public String read(Replica replica, Optional<EtcdMeter> etcd, boolean isRepairing) {
        return collect(replica, etcd, isRepairing).build();
    }

    /** Returns the same metrics, and also those that etcd's alerts and tools look for under etcd's own names. */
    public String readForEtcdPort(Replica replica, EtcdMeter etcd) {
        MetricText text = collect(replica, Optional.of(etcd), false);
        EtcdNames.addTo(text, etcd);
        return text.build();
    }

    private MetricText collect(Replica replica, Optional<EtcdMeter> etcd, boolean isRepairing) {
        MetricText text = new MetricText();
        NodeStatus status = replica == null ? null : replica.published().status();
        text.gauge(
                "tenure_server_id",
                "Always 1. The labels identify the node.",
                1,
                "server_id",
                Integer.toString(settings.nodeId()),
                "cluster_id",
                settings.clusterId());
        text.gauge(
                "tenure_server_has_leader",
                "1 if this node knows a leader, otherwise 0.",
                one(status != null && status.leader() >= 0));
        text.gauge(
                "tenure_server_is_leader",
                "1 if this node is the leader, otherwise 0.",
                one(status != null && status.role() == Role.LEADER));
        Member self =
                replica == null ? null : replica.published().members().current().member(settings.nodeId());
        text.gauge(
                "tenure_server_is_learner",
                "1 if this node is a learner, otherwise 0.",
                one(self != null && !self.votes()));
        text.gauge("tenure_repairing", "1 while this node repairs corrupt files, otherwise 0.", one(isRepairing));
        text.histogram("tenure_disk_wal_fsync_duration_seconds", "The fsync latency of logs.txt.", fsyncTimes);
        text.gauge("tenure_build_info", "Always 1. The label is the version of this node.", 1, "version", version);
        addProcess(text);
        addSecurity(text);
        loads.all().forEach(load -> addConnections(text, load));
        if (status != null) {
            addLog(text, status, replica.store());
            addData(text, status, replica.store());
            addLease(text, replica.published().lease(), replica.raftMeter());
            addReadLeases(text, replica);
            EarlyCommitMetrics.addTo(text, replica.raftMeter().earlyCommits());
            EtcdMetrics.addTo(text, etcd.orElseGet(EtcdMeter::new), replica.store());
            addChecks(text, replica.checkFindings());
            addSessions(text, replica.sessionMeter());
            addHistory(text, replica.history());
            List<Integer> voters = replica.published().members().current().voters();
            addPeers(text, replica.raftMeter(), voters);
            HealthMetrics.addTo(text, replica.published().placement().health().get());
            addClients(text, replica.gateway().meter());
            text.counter(
                    "tenure_refused_requests",
                    "Requests and logins that were refused for a lack of credentials or rights.",
                    replica.refusals());
            addReads(text, replica.gateway().meter());
            addPauses(text, replica.pauses());
            addRenewals(text, replica.published().renewals());
            addWrites(text, replica.gateway().recorder(), voters);
        }
        return text;
    }

    private static void addRenewals(MetricText text, RenewalCounts renewals) {
        String help = "Renewals of locks and registrations that this node has accepted as the leader.";
        text.counter("tenure_renewals", help, renewals.logged(), "logged", "true");
        text.counter("tenure_renewals", help, renewals.unlogged(), "logged", "false");
    }

    private static void addConnections(MetricText text, PortLoad load) {
        if (load.port() == ClientPort.CLIENT) {
            text.gauge(
                    "tenure_tunnels",
                    "The connections that this node carries from clients to members.",
                    load.tunnels());
            text.counter(
                    "tenure_tunnels_refused",
                    "Tunnels that this node has refused after their login, or could not connect.",
                    load.refusedTunnels());
        }
        String port = load.port().label();
        text.gauge(
                "tenure_connections",
                "The open connections of each port for clients.",
                load.connections(),
                "port",
                port);
        text.gauge(
                "tenure_connections_max",
                "The connections that the setting, the limit on open files and the memory for TLS allow.",
                load.connectionsMax(),
                "port",
                port);
    }

    private static void addSessions(MetricText text, SessionMeter meter) {
        text.gauge(
                "tenure_retry_horizon_seconds",
                "How far back this node remembers request IDs, at least. It counts from 0 after a start.",
                meter.horizonNanos() / NANOS_PER_SECOND);
        text.counter("tenure_sessions_evicted", "The client sessions that this node has forgotten.", meter.evictions());
    }

    private static void addHistory(MetricText text, HistoryStage history) {
        text.gauge("tenure_history_bytes", "The disk space that the history uses.", history.bytes());
        text.gauge(
                "tenure_history_oldest_revision",
                "This node can read every revision from this one on.",
                history.oldestRevision());
        text.gauge(
                "tenure_history_oldest_timestamp_seconds",
                "The time to which the history reaches back, or 0 if it has no times yet.",
                TimeUnit.MILLISECONDS.toSeconds(history.oldestMillis()));
    }

    private static void addChecks(MetricText text, CheckFindings findings) {
        text.counter("tenure_checks", "The consistency checks in which this node took part.", findings.checks());
        text.counter(
                "tenure_check_differences",
                "The consistency checks that found different data on any member.",
                findings.differences());
        text.gauge(
                "tenure_check_differed",
                "1 if this node has differed from the majority and has not begun to rejoin, otherwise 0.",
                one(findings.differedAtIndex() > 0));
        text.gauge(
                "tenure_check_unchecked_members",
                "The members that the last consistency check could not compare.",
                findings.members(MemberCheck.State.NOT_CHECKED).size());
        long ageMillis = findings.ageMillis();
        text.gauge(
                "tenure_check_age_seconds",
                "The time since the last consistency check. +Inf before the first.",
                ageMillis < 0 ? Double.POSITIVE_INFINITY : ageMillis / MILLIS_PER_SECOND);
    }

    private void addSecurity(MetricText text) {
        text.gauge(
                "tenure_security_stage",
                "The setting security.stage: 1 for accept, 2 for connect and 3 for require. 0 without TLS.",
                settings.security().map(security -> security.stage().number()).orElse(0));
        text.gauge(
                "tenure_certificate_expiry_timestamp_seconds",
                "When this node's certificate expires, as Unix time. +Inf without TLS.",
                expiry(NodeKeys::certificateExpiry));
        text.gauge(
                "tenure_ca_expiry_timestamp_seconds",
                "When the first certificate in the CA file expires, as Unix time. +Inf without TLS.",
                expiry(NodeKeys::caExpiry));
        Optional<ClientCertificates.Expiry> client =
                tls.flatMap(node -> node.clientCertificates().earliest());
        text.gauge(
                "tenure_client_certificate_expiry_timestamp_seconds",
                "When the first certificate of a connected client expires, as Unix time. +Inf if none has one.",
                client.map(first -> (double) first.epochSeconds()).orElse(Double.POSITIVE_INFINITY),
                "user",
                client.map(ClientCertificates.Expiry::user).orElse(""));
        text.gauge(
                "tenure_certificate_reload_failing",
                "1 while the certificate files cannot be used and the node keeps its earlier ones, otherwise 0.",
                one(tls.filter(NodeTls::isReloadFailing).isPresent()));
        tls.ifPresent(node -> text.gauge(
                "tenure_plaintext_connections",
                "The number of client connections that are served without TLS.",
                node.plaintextConnections()));
    }

    private double expiry(Function<NodeKeys, Instant> which) {
        return tls.map(node -> (double) which.apply(node.keys()).getEpochSecond())
                .orElse(Double.POSITIVE_INFINITY);
    }

    private static void addProcess(MetricText text) {
        text.gauge(
                "process_start_time_seconds",
                "The start time of the process, as Unix time.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            text.counter(
                    "process_cpu_seconds",
                    "The CPU time of the process.",
                    Math.max(0, system.getProcessCpuTime()) / NANOS_PER_SECOND);
        }
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            double seconds = Math.max(0, collector.getCollectionTime()) / MILLIS_PER_SECOND;
            text.counter(
                    "tenure_gc_seconds",
                    "The time spent in each garbage collector.",
                    seconds,
                    "gc",
                    collector.getName());
        }
    }

    private static void addLog(MetricText text, NodeStatus status, StateMachine store) {
        text.gauge("tenure_server_term", "The current Raft term.", status.term());
        text.gauge(
                "tenure_server_proposals_pending",
                "The number of log entries above the commit index.",
                status.lastIndex() - status.commitIndex());
        text.counter("tenure_server_proposals_committed", "The commit index.", status.commitIndex());
        text.counter("tenure_server_proposals_applied", "The applied index.", Math.max(0, store.appliedIndex()));
    }

    private static void addData(MetricText text, NodeStatus status, StateMachine store) {
        text.gauge("tenure_mvcc_db_total_size_in_bytes", "The memory that keys and values use.", store.dataBytes());
        text.gauge(
                "tenure_server_quota_backend_bytes",
                "The memory limit for keys and values.",
                Math.min(store.dataBytesMax(), status.memory().dataBytesMax()));
        text.gauge("tenure_keys", "The number of keys on this node.", store.keyCount());
        text.gauge("tenure_expiring_keys", "The number of keys with a TTL.", store.expiringKeyCount());
        text.gauge("tenure_kept_keys", "The number of keys whose renewals need no log entry.", store.keptKeyCount());
        text.gauge(
                "tenure_disk_full",
                "1 if this node accepts no writes, or only deletions, for lack of disk space, otherwise 0.",
                one(status.disk().isFull() || status.disk().isScarce()));
    }

    private void addLease(MetricText text, Lease lease, RaftMeter meter) {
        double leftNanos = lease == null ? 0 : Math.max(0, lease.endNanos() - clock.nanoTime());
        int limbo = lease == null || settings.quorumReads() ? 0 : lease.limbo().size();
        text.gauge(
                "tenure_lease_remaining_seconds",
                "How much longer this node may serve reads under its lease.",
                leftNanos / NANOS_PER_SECOND);
        text.gauge(
                "tenure_limbo_keys",
                "The number of keys that a new leader's lease does not cover yet.",
                limbo == Integer.MAX_VALUE ? Double.POSITIVE_INFINITY : limbo);
        for (RaftMeter.Gap cause : RaftMeter.Gap.values()) {
            text.counter(
                    "tenure_lease_gaps",
                    "How often this node's lease ended, by cause.",
                    meter.leaseGaps(cause),
                    "cause",
                    lower(cause));
        }
        text.histogram(
                "tenure_old_lease_wait_seconds",
                "The time from winning an election to the first commit, if an earlier leader's lease had to expire.",
                meter.oldLeaseWaits());
        text.histogram(
                "tenure_clock_pause_seconds",
                "How late this node's timers fired, which shows pauses of the JVM or the machine.",
                meter.lateness());
        text.counter(
                "tenure_server_leader_changes_seen",
                "The number of terms in which this node has seen a leader.",
                meter.leaderChanges());
    }

    private void addReadLeases(MetricText text, Replica replica) {
        Lease lease = replica.published().readLease();
        text.gauge(
                "tenure_read_lease_remaining_seconds",
                "How much longer this follower may serve reads under its read lease.",
                (lease == null ? 0 : Math.max(0, lease.endNanos() - clock.nanoTime())) / NANOS_PER_SECOND);
        text.counter(
                "tenure_read_lease_reads",
                "Reads that this node has served at once under its read lease.",
                replica.gateway().meter().holderReads());
        for (int voter : replica.published().members().current().voters()) {
            String node = Integer.toString(voter);
            text.counter(
                    "tenure_read_lease_commit_delay_seconds",
                    "For how long writes that a majority had were waiting for the holder of a read lease.",
                    replica.raftMeter().holderDelayNanos(voter) / NANOS_PER_SECOND,
                    "node",
                    node);
            text.counter(
                    "tenure_read_lease_suspensions",
                    "How often a holder has delayed a write by 500 ms, and so got no read lease for 5 s.",
                    replica.raftMeter().holderSuspensions(voter),
                    "node",
                    node);
        }
    }

    private void addPeers(MetricText text, RaftMeter meter, List<Integer> voters) {
        text.counter(
                "tenure_server_heartbeat_send_failures",
                "Heartbeats that were not sent, because the connection was down or its queue was full.",
                meter.heartbeatFailures());
        for (int member : voters) {
            text.counter(
                    "tenure_commit_closed_by",
                    "How often each member's fsync completed a majority.",
                    meter.commitsClosedBy(member),
                    "node",
                    Integer.toString(member));
        }
        meter.roundTrips().forEach((peer, durations) -> {
            String to = Integer.toString(peer);
            text.counter(
                    "tenure_network_peer_sent_failures",
                    "Requests to a peer that were not sent, because the connection was down or its queue was full.",
                    meter.sendFailuresTo(peer),
                    "To",
                    to);
            text.histogram(
                    "tenure_network_peer_round_trip_time_seconds",
                    "The round-trip time of a ping that is sent to each peer every second.",
                    durations,
                    "To",
                    to);
        });
    }

    private void addClients(MetricText text, GatewayMeter meter) {
        text.counter(
                "tenure_server_proposals_failed",
                "Writes that the leader refused, or whose outcome it could not determine.",
                meter.failedWrites());
        text.counter("tenure_mvcc_put", "Values that this node was asked to write as leader.", meter.sets());
        text.counter("tenure_mvcc_delete", "Keys that this node was asked to delete as leader.", meter.deletes());
        text.counter(
                "tenure_mvcc_txn",
                "Transactions that this node received as leader. Every write other than a plain SET is a transaction.",
                meter.transactions());
        text.counter("tenure_watch_resyncs", "Watches whose position was no longer in the log.", meter.watchResyncs());
        text.counter(
                "tenure_provisional_responses",
                "Writes for which this node, as leader, sent a provisional response, so that a follower could confirm them.",
                meter.replies(Outcome.PROVISIONAL));
        text.counter(
                "tenure_early_confirmations",
                "Writes of Redis and HTTP clients that this node confirmed before the leader's response arrived.",
                meter.earlyConfirmations());
        text.counter(
                "tenure_network_client_grpc_received_bytes",
                "Bytes received on the client and Redis ports. Only the name refers to gRPC, to match etcd's.",
                traffic.receivedBytes());
        text.counter(
                "tenure_network_client_grpc_sent_bytes",
                "Bytes sent on the client and Redis ports. Only the name refers to gRPC, to match etcd's.",
                traffic.sentBytes());
        for (Outcome outcome : Outcome.values()) {
            if (outcome != Outcome.UNRECOGNIZED
                    && outcome != Outcome.OUTCOME_UNSPECIFIED
                    && outcome != Outcome.PROVISIONAL) {
                text.counter(
                        "tenure_requests",
                        "Responses to clients and to forwarding nodes, by outcome.",
                        meter.replies(outcome),
                        "outcome",
                        lower(outcome));
            }
        }
    }

    private static void addPauses(MetricText text, PauseCheck pauses) {
        text.counter(
                "tenure_clock_jumps",
                "How often the wall clock has jumped forward, as after a pause of the machine.",
                pauses.jumps());
        text.counter(
                "tenure_requests_from_clocks_ahead",
                "Messages from clients and followers whose time suggested a pause of this machine. No lease served them.",
                pauses.requestsFromAhead());
    }

    private static void addReads(MetricText text, GatewayMeter meter) {
        long all = 0;
        for (ReadMode mode : ReadMode.values()) {
            for (GatewayMeter.ReadEnd end : GatewayMeter.ReadEnd.values()) {
                if (mode != ReadMode.UNRECOGNIZED) {
                    long reads = meter.reads(mode, end);
                    text.counter(
                            "tenure_reads",
                            "Reads and scan pages, by read mode and outcome.",
                            reads,
                            "mode",
                            lower(mode),
                            "outcome",
                            lower(end));
                    all += reads;
                }
            }
        }
        text.counter("tenure_mvcc_range", "Reads and scan pages, of any mode and outcome.", all);
    }

    private void addWrites(MetricText text, FlightRecorder recorder, List<Integer> voters) {
        text.histogram(
                "tenure_write_duration_seconds",
                "The time from reading a successful write request to its response.",
                recorder.writes());
        for (int member : voters) {
            text.counter(
                    "tenure_slow_writes",
                    "The slowest 1% of the timed writes, by the member whose fsync completed the majority.",
                    recorder.closedBy(member),
                    "closed_by",
                    Integer.toString(member));
        }
        String name = "tenure_slow_write_seconds";
        String help = "The time that the slowest 1% of the timed writes spent in each stage.";
        text.counter(name, help, recorder.queueNanos() / NANOS_PER_SECOND, "stage", "queue");
        text.counter(name, help, recorder.commitNanos() / NANOS_PER_SECOND, "stage", "commit");
        text.counter(name, help, recorder.applyNanos() / NANOS_PER_SECOND, "stage", "apply");
        text.counter(
                "tenure_slow_write_own_force_seconds",
                "The part of the slow writes' commit time during which this node's own fsync had not finished.",
                recorder.ownFsyncNanos() / NANOS_PER_SECOND);
    }

    private static int one(boolean isSo) {
        return isSo ? 1 : 0;
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
