package io.tenure.replica;

import io.tenure.cluster.ClusterView;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.config.SettingsLimits;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.ClientQueues;
import io.tenure.gateway.ClientRing;
import io.tenure.gateway.GatewayLimits;
import io.tenure.gateway.PauseCheck;
import io.tenure.gateway.ReplicaView;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.request.Response;
import io.tenure.model.status.Published;
import io.tenure.protocol.Limits;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.TenureVersion;
import io.tenure.raft.Input;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Recovered;
import io.tenure.replica.check.CheckFindings;
import io.tenure.replica.check.ConsistencyCheck;
import io.tenure.replica.check.HashStage;
import io.tenure.replica.dump.AuditLog;
import io.tenure.replica.history.HistoryStage;
import io.tenure.replica.members.FormatConversion;
import io.tenure.replica.members.MemberPublisher;
import io.tenure.replica.members.MemberRequests;
import io.tenure.replica.placement.ConfirmingNodes;
import io.tenure.replica.placement.LeaderPlacement;
import io.tenure.replica.users.UserLines;
import io.tenure.replica.users.UserRequests;
import io.tenure.replica.write.ReplicaState;
import io.tenure.replica.write.SessionIssuer;
import io.tenure.security.Access;
import io.tenure.security.AppliedUsers;
import io.tenure.security.Audit;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeup;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.wal.RecoveredState;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One member of one Raft group: its stages and the queues between them. It starts no thread and opens no port. A
 * process or the simulator gives the stages their turns.
 */
public final class Replica {
    /** A stage, and the wake-up that asks for its next turn. */
    public record Part(Stage stage, Wakeup wakeup) {}

    private final Wakeups wakeups = new Wakeups();
    private final Published published = new Published();
    private final Inbox<Input> events = new Inbox<>(RaftQueues.EVENTS_MAX, wakeups.raft);
    private final ReplicaStorage storage;
    private final NodeIdentity identity;
    private final ClusterView cluster;
    private final KnownPeers known;
    private final RaftAgent raftAgent;
    private final ClientGateway gateway;
    private final PauseCheck pauses;
    private final Access access;
    private final HashStage hashing;
    private final CheckFindings checkFindings;

    /**
     * Recovers the data directory and creates the stages.
     *
     * @throws io.tenure.storage.format.StorageException if the directory cannot be used; the message says what to do
     */
    public Replica(Settings settings, Dependencies dependencies) {
        Inbox<Response> responses = new Inbox<>(RaftQueues.RESPONSES_MAX, wakeups.gateway, wakeups.raft);
        Inbox<ApplyBatch> batches = new Inbox<>(RaftQueues.APPLY_BATCHES_MAX, wakeups.applier, wakeups.raft);
        storage = new ReplicaStorage(settings, dependencies, wakeups, published, events, batches, responses);
        hashing = new HashStage(storage.applier, dependencies.clock(), wakeups.check, wakeups.applier, wakeups.raft);
        checkFindings = new CheckFindings(settings.nodeId(), dependencies.clock());
        access = new Access(
                new AppliedUsers(() -> storage.store.cluster().users()),
                storage.audit.map(Audit.class::cast).orElse(Audit.NONE));
        RecoveredState recovery = storage.journal.recovery();
        identity = new NodeIdentity(
                settings.clusterId(),
                settings.nodeId(),
                recovery.incarnation(),
                recovery.bootCount(),
                storage.bootId,
                recovery.hardState().rejoining());
        known = storage.newKnownPeers();
        cluster = new ClusterView(
                settings.clusterId(),
                settings.nodeId(),
                published::members,
                storage.founding::id,
                known::hasPeerWithoutFoundingIds);
        PeerInbox peers = new PeerInbox(List.of(), RaftQueues.PEER_MESSAGES_MAX, wakeups.raft);
        PeerSender sender = dependencies.links().connect(identity, known, peers, this::offerOptional);
        ClientQueues clients = new ClientQueues(
                new ClientRing(settings.limits().clientRingBytes(), requestBytesMax(settings.limits())),
                wakeups.raft,
                this::offerOptional,
                responses,
                storage.history,
                // Commit timings need no wake-up, because the write's response wakes the gateway.
                new Inbox<>(RaftQueues.APPLY_BATCHES_MAX, () -> {}),
                storage.backupReads,
                new Inbox<>(RaftQueues.MEMBER_CALLS_MAX, wakeups.raft),
                storage.past.requests);
        published.setQuorumReads(settings.quorumReads());
        pauses = new PauseCheck(dependencies.clock(), published, settings.strictLease(), known::handshakeOf);
        raftAgent = newRaftAgent(
                settings, dependencies, new RaftQueues(peers, sender, events, clients, storage.queues, batches));
        gateway = newGateway(settings, dependencies, clients, sender);
    }

    /**
     * Keeps this replica from founding a cluster before {@code kv init}, unless the operator has run {@code tenure
     * begin} on its directory. Call it before any port opens or any stage runs.
     */
    public void requireInit() {
        if (storage.members.empty().isEmpty()) {
            raftAgent.requireInit();
            known.acceptOtherDirectoriesWhile(raftMeter()::awaitsInit);
        }
    }

    /** Returns the memory outside the heap that the queue of requests uses once it has been filled. */
    public static int requestQueueBytes(SettingsLimits limits) {
        return ClientRing.capacityBytes(limits.clientRingBytes(), requestBytesMax(limits));
    }

    private static int requestBytesMax(SettingsLimits limits) {
        return Limits.KEY_BYTES_MAX + limits.valueBytesMax();
    }

    /** See {@link ConsistencyCheck#outvoted}. */
    public CompletableFuture<Long> outvoted() {
        return raftAgent.outvoted();
    }

    public PauseCheck pauses() {
        return pauses;
    }

    private RaftAgent newRaftAgent(Settings settings, Dependencies dependencies, RaftQueues queues) {
        Clock clock = dependencies.clock();
        RecoveredState recovery = storage.journal.recovery();
        Raft core = new Raft(
                settings.toParameters(storage.members.founding())
                        .withSentMax(dependencies.bounds().sentMax()),
                new Recovered(
                        recovery.hardState(),
                        recovery.commitIndex(),
                        recovery.log(),
                        queues.log().time.wanted(),
                        store().cluster().configuration(),
                        storage.members.cached()),
                LineEncoder.FOR_CORE,
                dependencies.random(),
                clock.nanoTime());
        RaftView raft = core.view();
        storage.members.empty().forEach(peer -> core.step(clock.nanoTime(), new Input.KnownEmpty(peer)));
        FormatConversion conversion = new FormatConversion(raft, store());
        // A snapshot from before the conversion would claim revisions and versions that are not fixed yet.
        storage.schedule.onlyIf(store()::hasLatestFormat);
        UserLines lines =
                new UserLines(store(), access::users, published, raft.log().lastIndex());
        SessionIssuer issuer = new SessionIssuer(new SplittableRandom(identity.bootId()));
        return new RaftAgent(
                settings,
                core,
                new ReplicaState(
                        raft,
                        store(),
                        storage.sessions,
                        issuer,
                        lines,
                        conversion,
                        dependencies.bounds().partKeyBytesMax()),
                new RaftAgent.Members(
                        newAdminRequests(settings, dependencies, raft, lines, conversion),
                        new MemberPublisher(
                                settings.self().asVoterWithReadLease(), published, queues.sender(), wakeups.log),
                        new LeaderPlacement(settings, published.placement(), queues.sender()),
                        new ConfirmingNodes(settings, dependencies.bounds().offersAtAnyDistance(), published),
                        storage.founding),
                new RaftAgent.Observers(storage.schedule, published, pauses, storage.dump),
                clock,
                queues);
    }

    private AdminRequests newAdminRequests(
            Settings settings, Dependencies dependencies, RaftView raft, UserLines lines, FormatConversion conversion) {
        return new AdminRequests(
                raft,
                new MemberRequests(
                        raft, conversion, settings, published.placement(), dependencies.random(), known::statedAddress),
                new UserRequests(
                        raft,
                        lines,
                        conversion,
                        dependencies.clock(),
                        dependencies.tls().dialsTls()),
                new ConsistencyCheck(
                        settings,
                        raft,
                        store(),
                        hashing::hashAt,
                        checkFindings,
                        storage.journal.copyMark(),
                        dependencies.clock().nanoTime()));
    }

    private ClientGateway newGateway(
            Settings settings, Dependencies dependencies, ClientQueues queues, PeerSender sender) {
        Clock clock = dependencies.clock();
        SettingsLimits limits = settings.limits();
        return new ClientGateway(
                cluster,
                clock,
                queues,
                new ReplicaView(
                        store(),
                        published,
                        pauses,
                        settings.clockDriftMax(),
                        () -> troubleWithPeers(sender),
                        metrics(settings, dependencies, sender),
                        known::records,
                        id -> id == identity.nodeId() ? identity.incarnation() : known.incarnationOf(id)),
                new GatewayLimits(
                        limits.keyBytesMax(),
                        limits.valueBytesMax(),
                        limits.outstandingRequestsMax(),
                        limits.outstandingPerConnectionMax(),
                        limits.requestWindow()),
                access,
                storage.dump);
    }

    private String troubleWithPeers(PeerSender sender) {
        String rejoining =
                raftMeter().isRejoining() ? "node " + identity.nodeId() + " is rejoining, and cannot vote yet" : "";
        String empty = raftMeter().awaitsInit() ? "node " + identity.nodeId() + " has no data, and waits" : "";
        return known.quarantine()
                .cause()
                .map(cause -> cause.describe(identity.nodeId()))
                .orElseGet(() -> Stream.of(rejoining, empty, sender.refusal())
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; ")));
    }

    /** The values that {@code kv status -o json} reports in addition to those of the core. */
    private SortedMap<String, LongSupplier> metrics(Settings settings, Dependencies dependencies, PeerSender sender) {
        SortedMap<String, LongSupplier> metrics =
                new TreeMap<>(dependencies.tls().statusNumbers());
        StateMachine store = store();
        metrics.putAll(checkFindings.statusNumbers());
        metrics.putAll(history().statusNumbers());
        metrics.put(NamedNumbers.AWAITS_INIT, () -> raftMeter().awaitsInit() ? 1 : 0);
        metrics.put(NamedNumbers.DATA_BYTES, store::dataBytes);
        metrics.put(NamedNumbers.DATA_BYTES_MAX, store::dataBytesMax);
        metrics.put(NamedNumbers.DUMP_ERRORS, storage.dump::errors);
        metrics.put(NamedNumbers.EXPIRING_KEYS, store::expiringKeyCount);
        metrics.put(NamedNumbers.FORMAT, () -> store.format().number());
        metrics.put(NamedNumbers.GEO_TIMING, () -> published.hasGeoTiming() ? 1 : 0);
        metrics.put(NamedNumbers.HELD_BYTES, store::heldBytes);
        metrics.put(NamedNumbers.KEPT_KEYS, store::keptKeyCount);
        metrics.put(NamedNumbers.KEYS, store::keyCount);
        metrics.put(NamedNumbers.PROFILE_OF + settings.profile().name().toLowerCase(Locale.ROOT), () -> 1);
        for (String name : SettingsReport.numberNames(settings)) {
            metrics.put(name, () -> published.members().current().isVoter(identity.nodeId()) ? 1 : 0);
        }
        metrics.put(NamedNumbers.QUORUM_READS, () -> published.quorumReads() ? 1 : 0);
        metrics.put(NamedNumbers.READ_LEASE, () -> published.members().current().isHolder(identity.nodeId()) ? 1 : 0);
        metrics.put(NamedNumbers.REFUSED, () -> known.quarantine().cause().isPresent() ? 1 : 0);
        metrics.put(NamedNumbers.REFUSED_LINKS, sender::refusedLinks);
        metrics.put(NamedNumbers.REJOINING, () -> raftMeter().isRejoining() ? 1 : 0);
        metrics.put(NamedNumbers.SCRUB_PASSES, storage.scrub::passes);
        long version = TenureVersion.toNumber(TenureVersion.current());
        metrics.put(TenureVersion.NUMBER_NAME, () -> version);
        metrics.put(NamedNumbers.WATCHERS, () -> gateway.watchers());
        return metrics;
    }

    public NodeIdentity identity() {
        return identity;
    }

    public ClusterView cluster() {
        return cluster;
    }

    public Access access() {
        return access;
    }

    public ClientGateway gateway() {
        return gateway;
    }

    /**
     * Records the traffic since the last call, and returns the nanoseconds until the next call is due. Only the
     * gateway's thread may call it.
     */
    public long sampleTraffic() {
        return gateway.reports().sampleTraffic();
    }

    public CheckFindings checkFindings() {
        return checkFindings;
    }

    public HistoryStage history() {
        return storage.past.stage;
    }

    public SessionMeter sessionMeter() {
        return raftAgent.sessionMeter();
    }

    public RaftMeter raftMeter() {
        return raftAgent.meter();
    }

    public StateMachine store() {
        return storage.store;
    }

    public Published published() {
        return published;
    }

    /** Returns the view of the Raft core. Only the Raft agent's thread or a simulator may read it. */
    public RaftView raft() {
        return raftAgent.core().view();
    }

    /**
     * Gives up leadership permanently, by a transfer or by releasing the lease.
     *
     * @return completes when the replica can stop without delaying clients; stopping earlier is safe too
     */
    public CompletableFuture<Void> resign(long patienceNanos) {
        return offer(new Input.Stop(patienceNanos)) ? raftAgent.resigned() : CompletableFuture.completedFuture(null);
    }

    /** Passes an event to the core, and returns false if the queue is full. Any thread may call it. */
    public boolean offer(Input event) {
        return events.offer(event);
    }

    /** Like {@link #offer}, but it leaves half of the queue to the results of disk tasks, which must not be dropped. */
    public boolean offerOptional(Input event) {
        return events.hasRoomFor(RaftQueues.EVENTS_MAX / 2) && offer(event);
    }

    /** The index of the last durable entry. Call it on the log stage's thread, or after that stage is closed. */
    public long lastIndex() {
        return storage.journal.lastIndex();
    }

    /** How often all files have been verified since the start. Any thread may call it. */
    public long scrubPasses() {
        return storage.scrub.passes();
    }

    public Part raftStage() {
        return new Part(raftAgent, wakeups.raft);
    }

    public Part applierStage() {
        return new Part(storage.applier, wakeups.applier);
    }

    public Part gatewayStage() {
        return new Part(gateway, wakeups.gateway);
    }

    /** Returns the stage that writes the log. Closing it closes the journal and unlocks the data directory. */
    public Part logStage() {
        return new Part(storage.log, wakeups.log);
    }

    public Part snapshotStage() {
        return new Part(storage.snapshots, wakeups.snapshot);
    }

    public Part scrubStage() {
        return new Part(storage.scrub, wakeups.scrub);
    }

    public Part checkStage() {
        return new Part(hashing, wakeups.check);
    }

    public Part historyStage() {
        return new Part(history(), wakeups.history);
    }

    public Part backupStage() {
        return new Part(storage.backups, wakeups.backup);
    }

    /** Returns the stage that writes the audit log; empty without the {@code security} setting. */
    public Optional<Part> auditStage() {
        return storage.audit.map(audit -> new Part(audit, wakeups.audit));
    }

    /** The number of requests and logins that were refused since the start. Any thread may call it. */
    public long refusals() {
        return storage.audit.map(AuditLog::refusals).orElse(0L);
    }

    public Part dumpStage() {
        return new Part(storage.dump, wakeups.dump);
    }
}
