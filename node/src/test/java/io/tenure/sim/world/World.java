package io.tenure.sim.world;

import io.tenure.gateway.GatewayFixture;
import io.tenure.history.History;
import io.tenure.history.Linearizability;
import io.tenure.history.Operation;
import io.tenure.history.Verdict;
import io.tenure.raft.Role;
import io.tenure.sim.faults.ClientLinkFaults;
import io.tenure.sim.faults.ClockFaults;
import io.tenure.sim.faults.ConversionFaults;
import io.tenure.sim.faults.CopyFaults;
import io.tenure.sim.faults.CorruptionFaults;
import io.tenure.sim.faults.DistanceChanges;
import io.tenure.sim.faults.EarlyCommitFaults;
import io.tenure.sim.faults.LargeFrameLoss;
import io.tenure.sim.faults.NarrowLinkFaults;
import io.tenure.sim.faults.Nemesis;
import io.tenure.sim.faults.Operators;
import io.tenure.sim.faults.StateLossFaults;
import io.tenure.sim.faults.TransferFaults;
import io.tenure.sim.invariants.ClientInvariants;
import io.tenure.sim.invariants.ClientsAreServedAgain;
import io.tenure.sim.invariants.ClusterRecovers;
import io.tenure.sim.invariants.CommittedLog;
import io.tenure.sim.invariants.InvariantChecker;
import io.tenure.sim.invariants.MemberInvariants;
import io.tenure.sim.invariants.PastIsExact;
import io.tenure.sim.invariants.Violation;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.JournalFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * One simulated cluster with its network, disks, clients and faults. A run has a fault phase and a recovery phase, and
 * ends with a linearizability check of all client operations.
 */
public final class World {
    private static final long[] CLIENT_CLOCK_LEADS_MILLIS = {0, -60_000, -700, 5_000};
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final long STEP_NANOS = 5 * MILLI;
    /** The possible fractions of unsynced sectors that survive a power failure. */
    private static final double[] SURVIVALS = {0, 0.3, 0.7, 0.95};

    private final Timeline timeline = new Timeline();
    private final Scenario scenario;
    private final Trace trace;
    private final SplittableRandom random;
    private final SimNetwork network;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimProcess[] processes;
    private final List<SimClient> clients = new ArrayList<>();
    private final InvariantChecker checker;
    private final ClientInvariants.LeasePublishedFirst leasePublishedFirst = new ClientInvariants.LeasePublishedFirst();
    private final ClientInvariants.VisibleBeforeAnswer visibleBeforeAnswer = new ClientInvariants.VisibleBeforeAnswer();
    private final History history = new History();
    private final Role[] roles;
    private final CorruptionFaults corruption;
    private final StateLossFaults stateLoss;
    private final CopyFaults copies;
    private final SimPeerTransport transport;
    private final Operators operators;
    private final EarlyCommitFaults earlyCommits;
    private final PastIsExact past;
    private final SimEtcdClients etcd;

    /** The source of random faults, or null in a scripted run. */
    private Nemesis nemesis;

    private int crashes;
    private int repairs;
    private int refusals;
    private boolean insidePause;
    private boolean faultsAreOver;
    private long progressAt = Timeline.NEVER;

    public World(Scenario scenario, SplittableRandom random, Trace trace) {
        this.scenario = scenario;
        this.random = random;
        this.trace = trace;
        network = new SimNetwork(timeline, random.split(), scenario.machines + scenario.clients, scenario.conditions);
        network.setExtraLatency(0, scenario.remoteNanos);
        processes = new SimProcess[scenario.machines];
        roles = new Role[scenario.machines];
        for (int id = 0; id < scenario.machines; id++) {
            SimClock clock = new SimClock(timeline, scenario.clockRates[id], random.nextLong(1L << 50));
            DiskLatency latency = new DiskLatency(random.split(), scenario.syncNanosMedian, scenario.slowSyncShare);
            nodes.add(new SimNode(
                    id,
                    scenario.nodes,
                    scenario.settings(id, 0),
                    clock,
                    new SimDisk(timeline, random.split(), latency)));
            nodes.get(id).memory = scenario.memory(id);
        }
        corruption = new CorruptionFaults(this, random.split());
        checker = new InvariantChecker(timeline, nodes, scenario);
        stateLoss = new StateLossFaults(this, random.split());
        copies = new CopyFaults(this, new SplittableRandom(scenario.seed ^ 0x434f_5059));
        transport = new SimPeerTransport(this, new SplittableRandom(scenario.seed ^ 0x5045_4552));
        for (int id = 0; id < scenario.clients; id++) {
            clients.add(new SimClient(this, id, random.split()));
        }
        past = new PastIsExact(this, new SplittableRandom(scenario.seed ^ 0x5041_5354));
        etcd = new SimEtcdClients(this);
        earlyCommits = new EarlyCommitFaults(this, new SplittableRandom(scenario.seed ^ 0x4f46_4652));
        operators = new Operators(this, new SplittableRandom(scenario.seed ^ 0x4f50_4552));
        if (scenario.oldFormat > 0) {
            StoredCluster.install(this, scenario.oldFormat);
        }
    }

    /** Runs the scenario with faults drawn from the seed. */
    public Report run(long faultPhaseNanos) {
        trace.add(0, scenario.toString());
        for (int id = 0; id < scenario.nodes; id++) {
            int starting = id;
            timeline.in(scenario.lateNanos(id) + random.nextLong(20 * MILLI), () -> start(starting));
        }
        clients.forEach(client -> timeline.in(random.nextLong(50 * MILLI), client::begin));
        if (scenario.transactionsFromNanos < faultPhaseNanos) {
            clients.forEach(client -> timeline.in(scenario.transactionsFromNanos, client.transactions()::begin));
            clients.subList(0, 2)
                    .forEach(client -> timeline.in(scenario.transactionsFromNanos, client.holder()::begin));
        }
        clients.subList(0, 2).forEach(client -> timeline.in(100 * MILLI, client.watcher()::begin));
        nemesis = new Nemesis(this, random.split());
        TransferFaults transfers = new TransferFaults(this, new SplittableRandom(scenario.seed ^ 0x4d4f_5645));
        LargeFrameLoss largeFrameLoss = new LargeFrameLoss(this, new SplittableRandom(scenario.seed ^ 0x4348_4f4b));
        NarrowLinkFaults narrowLinks = new NarrowLinkFaults(this, new SplittableRandom(scenario.seed ^ 0x4c49_4e4b));
        ClockFaults clocks = new ClockFaults(this, new SplittableRandom(scenario.seed ^ 0x434c_4f43));
        if (scenario.hasClockFaults) {
            clocks.begin();
        }
        DistanceChanges distances = new DistanceChanges(this, new SplittableRandom(scenario.seed ^ 0x4449_5354));
        distances.begin();
        nemesis.begin();
        transfers.begin();
        largeFrameLoss.begin();
        narrowLinks.begin();
        new ClientLinkFaults(this).begin();
        new ConversionFaults(this, new SplittableRandom(scenario.seed ^ 0x434f_4e56)).begin();
        operators.begin();
        past.begin();
        etcd.begin();
        transport.delayLeaseMessages(true);
        timeline.runUntil(scenario.pace() * faultPhaseNanos);
        distances.end();
        nemesis.end();
        transfers.end();
        largeFrameLoss.end();
        narrowLinks.end();
        clocks.end();
        return end();
    }

    /** Runs until the condition holds, and returns false on a timeout. */
    public boolean runUntil(BooleanSupplier condition, long nanosMax) {
        long end = timeline.now() + nanosMax;
        while (!condition.getAsBoolean() && timeline.now() < end) {
            timeline.runUntil(timeline.now() + STEP_NANOS);
        }
        return condition.getAsBoolean();
    }

    /** Ends all faults, and runs until the pauses and disk operations that have begun are over. */
    public void endFaults() {
        transport.filter((from, to, message) -> true);
        transport.delayLeaseMessages(false);
        transport.askNoPromisesOf(0);
        transport.limitEntries((from, to) -> Long.MAX_VALUE);
        trace("all faults are over");
        network.healAll();
        clients.forEach(client -> client.network().heal());
        network.allowAllFrameSizes();
        network.removeBandwidthLimits();
        network.setConditions(SimNetwork.Conditions.HEALTHY);
        long healed = Math.max(timeline.now(), network.heldUntil());
        stateLoss.end();
        operators.end();
        for (SimNode node : nodes) {
            node.disk.clearFaults();
            start(node.id);
            // Pauses and disk operations that have already begun run to their end.
            long pausedUntil = processes[node.id] == null ? 0 : processes[node.id].pausedUntil();
            healed = Math.max(healed, Math.max(node.disk.endNanos(), pausedUntil));
        }
        timeline.runUntil(healed);
    }

    /** Ends all faults, waits for the cluster to recover, and runs the final checks. */
    public Report end() {
        faultsAreOver = true;
        network.setRegions(new long[][] {{0}});
        endFaults();
        long healed = timeline.now();
        ClusterRecovers end = new ClusterRecovers(this);
        long ledNanos = end.awaitProgress(() -> progressAt != Timeline.NEVER);
        ClientsAreServedAgain.awaitAll(this);
        timeline.runUntil(timeline.now() + SECOND / 2);
        clients.forEach(SimClient::finish);
        etcd.finish();
        end.await();
        SimHolder.awaitAllGone(this);
        etcd.awaitAllServed();
        clients.forEach(client -> client.addResultsTo(history));
        Verdict verdict = new Linearizability(20, 20, 1_000_000).check(history);
        if (!verdict.isGood()) {
            throw new Violation("Linearizability", verdict.toString());
        }
        checker.ended();
        return report(ledNanos, Math.max(0, progressAt - healed));
    }

    private Report report(long ledNanos, long recoveredNanos) {
        long lost = 0;
        for (SimNode node : nodes) {
            lost += node.disk.bytesLost();
        }
        return new Report(
                scenario.seed,
                scenario.nodes,
                history.count(Operation.Kind.WRITE, Operation.Outcome.OK),
                clients.stream().mapToLong(SimClient::batchedWrites).sum(),
                clients.stream().mapToLong(SimClient::earlyConfirmations).sum(),
                history.count(Operation.Kind.READ, Operation.Outcome.OK),
                checker.answers().checked(),
                checker.expiry().expired(),
                clients.stream().mapToLong(client -> client.watcher().changes()).sum(),
                checker.checks().equalResults(),
                checker.leaseReads(),
                checker.earlyLeaseReads(),
                checker.holderReads(),
                checker.leaderships(),
                crashes,
                checker.compactions(),
                checker.installs(),
                refusals,
                corruption.corruptions(),
                repairs,
                corruption.foundRunning(),
                stateLoss.tally(),
                copies.tally(),
                earlyCommits.tally(),
                past.tally(),
                operators.tally(),
                checker.etcd().tally(),
                checker.answers().successes().names(),
                lost,
                ledNanos,
                recoveredNanos,
                timeline.happened(),
                trace.digest());
    }

    public SimEtcdClients etcd() {
        return etcd;
    }

    public CorruptionFaults corruption() {
        return corruption;
    }

    public Timeline timeline() {
        return timeline;
    }

    /**
     * Returns the time that an SDK client sends. Where machines pause, it is wrong by a constant. Elsewhere it has
     * stopped, so that it never hides a fault of the leases.
     */
    public long clientWallMillis(int client) {
        return scenario.hasPauses()
                ? SimClock.trueWallMillis(timeline)
                        + CLIENT_CLOCK_LEADS_MILLIS[client % CLIENT_CLOCK_LEADS_MILLIS.length]
                : GatewayFixture.STOPPED_CLOCK_MILLIS;
    }

    public Scenario scenario() {
        return scenario;
    }

    public SimNetwork network() {
        return network;
    }

    /** Adds an event to the trace and to the fingerprint. */
    public void trace(String event) {
        trace.add(now(), event);
    }

    public long now() {
        return timeline.now();
    }

    public SimNode node(int id) {
        return nodes.get(id);
    }

    public SimClient client(int id) {
        return clients.get(id);
    }

    public CommittedLog committed() {
        return checker.committed();
    }

    Trace trace() {
        return trace;
    }

    public InvariantChecker checker() {
        return checker;
    }

    public List<SimNode> nodes() {
        return nodes;
    }

    /**
     * The IDs of the nodes that have joined and are not switched off for good, whether they are still members or not.
     */
    public List<Integer> inService() {
        return nodes.stream()
                .filter(node -> node.presence == SimNode.Presence.IN_SERVICE)
                .map(node -> node.id)
                .toList();
    }

    public int anyInService(RandomGenerator chance) {
        List<Integer> ids = inService();
        return ids.get(chance.nextInt(ids.size()));
    }

    public Operators operators() {
        return operators;
    }

    public List<SimClient> clients() {
        return clients;
    }

    /** The process of a node, or null. */
    public SimProcess process(int node) {
        return processes[node];
    }

    public CopyFaults copies() {
        return copies;
    }

    public StateLossFaults stateLoss() {
        return stateLoss;
    }

    /** Whether a node's files are corrupt. */
    public boolean hasCorruption() {
        return !corruption.isOver();
    }

    ClientInvariants.LeasePublishedFirst leasePublishedFirst() {
        return leasePublishedFirst;
    }

    ClientInvariants.VisibleBeforeAnswer visibleBeforeAnswer() {
        return visibleBeforeAnswer;
    }

    /** Returns the client's endpoint in the network. */
    public int endpointOf(SimClient client) {
        return client.endpoint();
    }

    /** Starts a process, which serves once the disk operations of its recovery are complete. */
    public void start(int id) {
        SimNode node = nodes.get(id);
        if (processes[id] != null || stateLoss.blocksStart(id) || node.presence != SimNode.Presence.IN_SERVICE) {
            return;
        }
        node.configure(scenario.settings(id, node.boots));
        scenario.keepClock(node, random);
        SimProcess process;
        try {
            process = new SimProcess(this, node, node.settings, random.split());
        } catch (JournalFailure | StorageException e) {
            if (isRefusedAsRemoved(id, e)) {
                node.disk.onProcessDeath();
                retire(id);
                return;
            }
            if (!SimulatedFailure.isCauseOf(e)) {
                throw new Violation("Recovers", node + " can't use its data directory: " + e.getMessage());
            }
            trace(node + " could not start: " + e.getMessage());
            node.disk.onProcessDeath();
            timeline.in(50 * MILLI, () -> start(id));
            return;
        }
        processes[id] = process;
        node.boots++;
        trace(node + " starts");
        timeline.at(node.disk.endNanos(), () -> {
            if (process.isAlive()) {
                process.serve();
                if (process.isRepairing()) {
                    return;
                }
                corruption.onIntact(id);
                transport.linkUp(process);
                trace(node + " is back with " + node.log.lastIndex() + " entries in term " + node.raft.currentTerm());
            }
        });
    }

    /** Whether a node has stopped, with good reason, because it was removed. */
    public boolean isRefusedAsRemoved(int id, RuntimeException failure) {
        return failure.getMessage().contains("has been removed")
                && checker.committed().roster().hasRemoved(id);
    }

    /** Switches a machine off for good. */
    public void retire(int id) {
        trace(nodes.get(id) + " is switched off for good");
        nodes.get(id).presence = SimNode.Presence.RETIRED;
        stateLoss.onRetired(id);
        corruption.onIntact(id);
        crash(id, false, 0);
    }

    public int crashes() {
        return crashes;
    }

    /** Kills a process, and restarts it after {@code downNanos}. With {@code power}, unsynced writes may be lost. */
    public void crash(int id, boolean power, long downNanos) {
        SimProcess process = processes[id];
        if (process == null) {
            return;
        }
        SimNode node = nodes.get(id);
        crashes++;
        processes[id] = null;
        process.die();
        long lostBefore = node.disk.bytesLost();
        if (power) {
            node.disk.onPowerLoss(SURVIVALS[random.nextInt(SURVIVALS.length)]);
            stateLoss.onPowerLoss(node);
        } else {
            node.disk.onProcessDeath();
        }
        trace(node + (power ? " loses power, and " + (node.disk.bytesLost() - lostBefore) + " bytes" : " is killed")
                + ", for " + downNanos / MILLI + " ms");
        roles[id] = null;
        checker.died(node);
        clients.forEach(client -> client.onDeath(process));
        for (SimProcess other : processes) {
            if (other != null) {
                timeline.in(random.nextLong(20 * MILLI), () -> other.linkLost(id));
                if (other.etcdPort() != null) {
                    other.etcdPort().forwarder().client().onDeath(process);
                }
            }
        }
        transport.gone(id);
        stateLoss.onCrash(id, downNanos);
        timeline.in(downNanos, () -> start(id));
    }

    /** A process has repaired its files; the node starts again with them. */
    void onRepaired(SimProcess process) {
        int id = process.node().id;
        if (processes[id] != process) {
            return;
        }
        repairs++;
        corruption.onIntact(id);
        trace(process.node() + " has repaired itself");
        processes[id] = null;
        process.die();
        process.node().disk.onProcessDeath();
        timeline.in(0, () -> start(id));
    }

    /** Stops a process gracefully, after it has given up leadership or timed out. */
    public void stop(int id, long downNanos) {
        SimProcess process = processes[id];
        if (process != null && process.isServing()) {
            trace(process.node() + " is asked to stop");
            CompletableFuture<Void> resigned = process.resign(SECOND);
            closeOnce(resigned, timeline.now() + 3 * SECOND, process, downNanos);
        }
    }

    private void closeOnce(CompletableFuture<Void> resigned, long latest, SimProcess process, long downNanos) {
        int id = process.node().id;
        if (processes[id] != process || !process.isServing()) {
            return;
        }
        if (!resigned.isDone() && timeline.now() < latest) {
            timeline.in(MILLI, () -> closeOnce(resigned, latest, process, downNanos));
        } else if (process.inTurn(process::closeJournal)) {
            crash(id, false, downNanos);
        }
    }

    void onDiskFailure(SimProcess process, JournalFailure failure) {
        if (failure.getCause() instanceof DiskFullException) {
            throw new Violation("FullDiskStopsNobody", failure.getMessage());
        }
        trace(process.node() + " stops: " + failure.getMessage());
        int id = process.node().id;
        // The process sees the error only when the disk operation completes.
        timeline.at(process.node().disk.endNanos(), () -> {
            if (processes[id] == process) {
                crash(id, random.nextBoolean(), random.nextLong(200 * MILLI));
            }
        });
    }

    /** Drops all further peer messages that do not pass the filter. */
    public void filter(MessageFilter newFilter) {
        transport.filter(newFilter);
    }

    public SimPeerTransport transport() {
        return transport;
    }

    boolean isInsidePause() {
        return insidePause;
    }

    /** Runs the rest of the simulation while a process is paused within a turn. */
    void passWhilePaused(long nanos) {
        insidePause = true;
        timeline.runUntil(timeline.now() + nanos);
        insidePause = false;
    }

    /** The messages of a turn are about to leave. */
    void beforeSending(SimNode node) {
        if (MemberInvariants.hasAppendedChange(node)) {
            trace(node + " appends " + node.roster());
            if (nemesis != null) {
                nemesis.onChange(node.id);
            }
        }
    }

    void onRaftTurn(SimNode node) {
        if (nemesis != null) {
            earlyCommits.onTurn(node, nemesis);
        }
        if (node.timings.observe(now(), node.raft.timing())) {
            trace(node + " uses " + node.raft.timingInForce());
        }
        Role role = node.raft.role();
        stateLoss.onTurn(node);
        trace.mix(timeline.now(), node.id, node.raft.commitIndex());
        if (role != roles[node.id]) {
            roles[node.id] = role;
            trace(node + " is " + role + " in term " + node.raft.currentTerm() + ", log "
                    + node.raft.log().last() + ", committed " + node.raft.commitIndex());
        }
    }

    /** A write was acknowledged to a client. */
    void onProgress() {
        if (faultsAreOver && progressAt == Timeline.NEVER) {
            progressAt = timeline.now();
        }
    }

    /** A node has refused a write for a full disk. */
    void onDiskFullAnswer() {
        refusals++;
    }

    /** Returns how many writes were refused for lack of space. */
    public int refusals() {
        return refusals;
    }

    public boolean isInFaultPhase() {
        return !faultsAreOver;
    }

    /** Returns the running leader with the highest term, or -1. */
    public int leader() {
        int found = -1;
        long term = -1;
        for (SimNode node : nodes) {
            if (node.isAlive() && node.raft.role() == Role.LEADER && node.raft.currentTerm() > term) {
                found = node.id;
                term = node.raft.currentTerm();
            }
        }
        return found;
    }
}
