package io.tenure.sim;

import io.tenure.history.History;
import io.tenure.history.Linearizability;
import io.tenure.history.Operation;
import io.tenure.history.Verdict;
import io.tenure.raft.Role;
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
final class World {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final long STEP_NANOS = 5 * MILLI;
    /** The possible fractions of unsynced sectors that survive a power failure. */
    private static final double[] SURVIVALS = {0, 0.3, 0.7, 0.95};

    private final Timeline timeline = new Timeline();
    private final Scenario scenario;
    private final Story story;
    private final SplittableRandom random;
    private final SimNetwork network;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimProcess[] processes;
    private final List<SimClient> clients = new ArrayList<>();
    private final Witness witness;
    private final ClientInvariants.LeasePublishedFirst leasePublishedFirst = new ClientInvariants.LeasePublishedFirst();
    private final ClientInvariants.VisibleBeforeAnswer visibleBeforeAnswer = new ClientInvariants.VisibleBeforeAnswer();
    private final History history = new History();
    private final Role[] roles;
    private final Rot rot;
    private final Forgetting forgetting;
    private final Copies copies;
    private final SimPost post;
    private final Operators operators;
    private final EarlyCommits earlyCommits;
    private final PastIsExact past;

    /** The source of random faults, or null in a scripted run. */
    private Nemesis nemesis;

    private int crashes;
    private int repairs;
    private int refusals;
    private boolean insidePause;
    private boolean troubleIsOver;
    private long progressAt = Timeline.NEVER;

    World(Scenario scenario, SplittableRandom random, Story story) {
        this.scenario = scenario;
        this.random = random;
        this.story = story;
        network = new SimNetwork(timeline, random.split(), scenario.machines + scenario.clients, scenario.weather);
        network.moveAway(0, scenario.remoteNanos);
        processes = new SimProcess[scenario.machines];
        roles = new Role[scenario.machines];
        for (int id = 0; id < scenario.machines; id++) {
            SimClock clock = new SimClock(timeline, scenario.clockRates[id], random.nextLong(1L << 50));
            DiskPace pace = new DiskPace(random.split(), scenario.forceNanosMedian, scenario.slowForceShare);
            nodes.add(new SimNode(
                    id, scenario.nodes, scenario.settings(id, 0), clock, new SimDisk(timeline, random.split(), pace)));
            nodes.get(id).room = scenario.memory(id);
        }
        rot = new Rot(this, random.split());
        witness = new Witness(
                timeline,
                nodes,
                !scenario.isBeyondClockBound(),
                scenario.isClockStopping(),
                1 + scenario.clockDriftReal);
        forgetting = new Forgetting(this, random.split());
        copies = new Copies(this, new SplittableRandom(scenario.seed ^ 0x434f_5059));
        post = new SimPost(this, new SplittableRandom(scenario.seed ^ 0x5045_4552));
        for (int id = 0; id < scenario.clients; id++) {
            clients.add(new SimClient(this, id, random.split()));
        }
        past = new PastIsExact(this, new SplittableRandom(scenario.seed ^ 0x5041_5354));
        earlyCommits = new EarlyCommits(this, new SplittableRandom(scenario.seed ^ 0x4f46_4652));
        operators = new Operators(this, new SplittableRandom(scenario.seed ^ 0x4f50_4552));
    }

    /** Runs the scenario with faults drawn from the seed. */
    Report run(long troubleNanos) {
        story.tell(0, scenario.toString());
        for (int id = 0; id < scenario.nodes; id++) {
            int starting = id;
            timeline.in(scenario.lateNanos(id) + random.nextLong(20 * MILLI), () -> start(starting));
        }
        clients.forEach(client -> timeline.in(random.nextLong(50 * MILLI), client::begin));
        if (scenario.transactionsFromNanos < troubleNanos) {
            clients.forEach(client -> timeline.in(scenario.transactionsFromNanos, client.transactions()::begin));
        }
        clients.subList(0, 2).forEach(client -> timeline.in(100 * MILLI, client.watcher()::begin));
        nemesis = new Nemesis(this, random.split());
        Moves moves = new Moves(this, new SplittableRandom(scenario.seed ^ 0x4d4f_5645));
        Chokes chokes = new Chokes(this, new SplittableRandom(scenario.seed ^ 0x4348_4f4b));
        NarrowLinkFaults narrowLinks = new NarrowLinkFaults(this, new SplittableRandom(scenario.seed ^ 0x4c49_4e4b));
        nemesis.begin();
        moves.begin();
        chokes.begin();
        narrowLinks.begin();
        operators.begin();
        past.begin();
        post.delayLeaseTalk(true);
        timeline.runUntil(troubleNanos);
        nemesis.end();
        moves.end();
        chokes.end();
        narrowLinks.end();
        return end();
    }

    /** Runs until the condition holds, and returns false on a timeout. */
    boolean runUntil(BooleanSupplier condition, long nanosMax) {
        long end = timeline.now() + nanosMax;
        while (!condition.getAsBoolean() && timeline.now() < end) {
            timeline.runUntil(timeline.now() + STEP_NANOS);
        }
        return condition.getAsBoolean();
    }

    /** Ends all faults, waits for the cluster to recover, and runs the final checks. */
    Report end() {
        troubleIsOver = true;
        post.filter((from, to, message) -> true);
        post.delayLeaseTalk(false);
        post.askNoPromisesOf(0);
        post.limitEntries((from, to) -> Long.MAX_VALUE);
        story.tell(timeline.now(), "all faults are over");
        network.mendAll();
        network.unchokeAll();
        network.widenAll();
        network.changeWeather(SimNetwork.Weather.FAIR);
        long healed = timeline.now();
        forgetting.end();
        operators.end();
        for (SimNode node : nodes) {
            node.disk.behave();
            start(node.id);
            // Pauses and disk operations that have already begun run to their end.
            long pausedUntil = processes[node.id] == null ? 0 : processes[node.id].pausedUntil();
            healed = Math.max(healed, Math.max(node.disk.endNanos(), pausedUntil));
        }
        timeline.runUntil(healed);
        EndState end = new EndState(this);
        long ledNanos = end.awaitProgress(() -> progressAt != Timeline.NEVER);
        timeline.runUntil(timeline.now() + SECOND / 2);
        clients.forEach(SimClient::finish);
        end.await();
        clients.forEach(client -> client.writeDown(history));
        Verdict verdict = new Linearizability(20, 20, 1_000_000).check(history);
        if (!verdict.isGood()) {
            throw new Violation("Linearizability", verdict.toString());
        }
        witness.ended();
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
                witness.answers().judged(),
                witness.expiry().expired(),
                clients.stream().mapToLong(client -> client.watcher().changes()).sum(),
                witness.checks().equalResults(),
                witness.leaseReads(),
                witness.earlyLeaseReads(),
                witness.holderReads(),
                witness.leaderships(),
                crashes,
                witness.compactions(),
                witness.installs(),
                refusals,
                rot.bitsTurned(),
                repairs,
                rot.foundRunning(),
                forgetting.tally(),
                copies.tally(),
                earlyCommits.tally(),
                past.tally(),
                operators.tally(),
                lost,
                ledNanos,
                recoveredNanos,
                timeline.happened(),
                story.digest());
    }

    Rot rot() {
        return rot;
    }

    Timeline timeline() {
        return timeline;
    }

    Scenario scenario() {
        return scenario;
    }

    SimNetwork network() {
        return network;
    }

    Story story() {
        return story;
    }

    Witness witness() {
        return witness;
    }

    List<SimNode> nodes() {
        return nodes;
    }

    /** The IDs of the nodes that have joined and are not switched off for good, whether they are still members or not. */
    List<Integer> inService() {
        return nodes.stream()
                .filter(node -> node.presence == SimNode.Presence.IN_SERVICE)
                .map(node -> node.id)
                .toList();
    }

    int anyInService(RandomGenerator chance) {
        List<Integer> ids = inService();
        return ids.get(chance.nextInt(ids.size()));
    }

    Operators operators() {
        return operators;
    }

    List<SimClient> clients() {
        return clients;
    }

    /** The process of a node, or null. */
    SimProcess process(int node) {
        return processes[node];
    }

    Copies copies() {
        return copies;
    }

    Forgetting forgetting() {
        return forgetting;
    }

    /** Whether a node's files are corrupt. */
    boolean isRotten() {
        return !rot.isOver();
    }

    ClientInvariants.LeasePublishedFirst leasePublishedFirst() {
        return leasePublishedFirst;
    }

    ClientInvariants.VisibleBeforeAnswer visibleBeforeAnswer() {
        return visibleBeforeAnswer;
    }

    /** Returns the client's endpoint in the network. */
    int placeOf(SimClient client) {
        return scenario.machines + client.id();
    }

    /** Starts a process, which serves once the disk operations of its recovery are complete. */
    void start(int id) {
        SimNode node = nodes.get(id);
        if (processes[id] != null || forgetting.holds(id) || node.presence != SimNode.Presence.IN_SERVICE) {
            return;
        }
        node.configure(scenario.settings(id, node.lives));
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
                throw new Violation("Recovers", node + " can't use its own folder: " + e.getMessage());
            }
            story.tell(timeline.now(), node + " could not start: " + e.getMessage());
            node.disk.onProcessDeath();
            timeline.in(50 * MILLI, () -> start(id));
            return;
        }
        processes[id] = process;
        node.lives++;
        story.tell(timeline.now(), node + " starts");
        timeline.at(node.disk.endNanos(), () -> {
            if (process.isAlive()) {
                process.serve();
                if (process.isRepairing()) {
                    return;
                }
                rot.onGood(id);
                post.linkUp(process);
                story.tell(
                        timeline.now(),
                        node + " is back with " + node.log.lastIndex() + " entries in term " + node.raft.currentTerm());
            }
        });
    }

    /** Whether a node has stopped, with good reason, because it was removed. */
    boolean isRefusedAsRemoved(int id, RuntimeException failure) {
        return failure.getMessage().contains("has been removed")
                && witness.committed().roster().hasRemoved(id);
    }

    /** Switches a machine off for good. */
    void retire(int id) {
        story.tell(timeline.now(), nodes.get(id) + " is switched off for good");
        nodes.get(id).presence = SimNode.Presence.RETIRED;
        forgetting.onRetired(id);
        rot.onGood(id);
        crash(id, false, 0);
    }

    int crashes() {
        return crashes;
    }

    /** Kills a process, and restarts it after {@code downNanos}. With {@code power}, unsynced writes may be lost. */
    void crash(int id, boolean power, long downNanos) {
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
            forgetting.onPowerLoss(node);
        } else {
            node.disk.onProcessDeath();
        }
        story.tell(
                timeline.now(),
                node + (power ? " loses power, and " + (node.disk.bytesLost() - lostBefore) + " bytes" : " is killed")
                        + ", for " + downNanos / MILLI + " ms");
        roles[id] = null;
        witness.died(node);
        clients.forEach(client -> client.onDeath(process));
        for (SimProcess other : processes) {
            if (other != null) {
                timeline.in(random.nextLong(20 * MILLI), () -> other.linkLost(id));
            }
        }
        post.gone(id);
        forgetting.onCrash(id, downNanos);
        timeline.in(downNanos, () -> start(id));
    }

    /** A process has repaired its files; the node starts again with them. */
    void onRepaired(SimProcess process) {
        int id = process.node().id;
        if (processes[id] != process) {
            return;
        }
        repairs++;
        rot.onGood(id);
        story.tell(timeline.now(), process.node() + " has repaired itself");
        processes[id] = null;
        process.die();
        process.node().disk.onProcessDeath();
        timeline.in(0, () -> start(id));
    }

    /** Stops a process gracefully, after it has given up leadership or timed out. */
    void stop(int id, long downNanos) {
        SimProcess process = processes[id];
        if (process != null && process.isServing()) {
            story.tell(timeline.now(), process.node() + " is told to stop");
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
        story.tell(timeline.now(), process.node() + " stops: " + failure.getMessage());
        int id = process.node().id;
        // The process sees the error only when the disk operation completes.
        timeline.at(process.node().disk.endNanos(), () -> {
            if (processes[id] == process) {
                crash(id, random.nextBoolean(), random.nextLong(200 * MILLI));
            }
        });
    }

    /** Drops all further peer messages that do not pass the filter. */
    void filter(MessageFilter newFilter) {
        post.filter(newFilter);
    }

    SimPost post() {
        return post;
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
            story.tell(timeline.now(), node + " appends " + node.roster());
            if (nemesis != null) {
                nemesis.onChange(node.id);
            }
        }
    }

    void onRaftTurn(SimNode node) {
        if (nemesis != null) {
            earlyCommits.onTurn(node, nemesis);
        }
        Role role = node.raft.role();
        forgetting.onTurn(node);
        story.mix(timeline.now(), node.id, node.raft.commitIndex());
        if (role != roles[node.id]) {
            roles[node.id] = role;
            story.tell(
                    timeline.now(),
                    node + " is " + role + " in term " + node.raft.currentTerm() + ", log "
                            + node.raft.log().last() + ", committed " + node.raft.commitIndex());
        }
    }

    /** A write was acknowledged to a client. */
    void onProgress() {
        if (troubleIsOver && progressAt == Timeline.NEVER) {
            progressAt = timeline.now();
        }
    }

    /** A node has refused a write for a full disk. */
    void onDiskFullAnswer() {
        refusals++;
    }

    /** Returns how many writes were refused for lack of space. */
    int refusals() {
        return refusals;
    }

    boolean isTroubled() {
        return !troubleIsOver;
    }
}
