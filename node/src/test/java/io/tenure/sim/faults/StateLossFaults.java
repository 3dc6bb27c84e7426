package io.tenure.sim.faults;

import io.tenure.server.cli.RejoinCommand;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimHandshake;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.SimulatedFailure;
import io.tenure.sim.world.World;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes one node at a time lose its votes, promises and acknowledged entries. The node loses its data directory, both
 * copies of its metadata or the end of its log, or is restored from an old copy. If the node does not notice, its peers
 * must refuse it, and the simulated operator then makes it rejoin.
 */
public final class StateLossFaults {
    private static final long MILLI = 1_000_000;
    private static final int NOBODY = -1;
    private static final long SLOW_OPERATOR_NANOS = 1500 * MILLI;
    private static final Pattern INCARNATION = Pattern.compile("(?m)^incarnation (\\d+)$");
    private static final Pattern REJOINED = Pattern.compile("(?m)^rejoining false$");
    private static final Pattern BOOT_COUNT = Pattern.compile("(?m)^bootCount (\\d+)$");

    /** How often a node lost its state, was refused by a peer, and completed a rejoin. */
    public record Tally(int times, int refusals, int rejoined) {
        public Tally plus(Tally other) {
            return new Tally(times + other.times, refusals + other.refusals, rejoined + other.rejoined);
        }

        @Override
        public String toString() {
            return times + " losses of state, " + refusals + " times refused, " + rejoined + " times rejoined";
        }
    }

    private enum Stage {
        NONE,
        /** The node starts without knowing that it has lost state. */
        UNAWARE,
        /** The node is down while the operator prepares the rejoin. */
        IN_REPAIR,
        REJOINING
    }

    private final World world;
    private final RandomGenerator random;
    private final Map<Integer, Map<String, byte[]>> copies = new TreeMap<>();
    private Stage stage = Stage.NONE;
    private int victim = NOBODY;
    /** Whether the loss is invisible to peers in a handshake. */
    private boolean isUnnoticed;

    /**
     * The peers that can recognize the restored data directory as outdated. Empty unless some other peers may be unable
     * to.
     */
    private List<Integer> informedPeers = List.of();

    private boolean operatorIsCalled;
    private boolean isPreparingRejoin;
    private int times;
    private int refusals;
    private int rejoined;

    public StateLossFaults(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public Tally tally() {
        return new Tally(times, refusals, rejoined);
    }

    /** Returns whether a node has lost state and not yet recovered. */
    public boolean isInProgress() {
        return stage != Stage.NONE;
    }

    boolean isOn(int node) {
        return isInProgress() && node == victim;
    }

    public boolean isAnyUnaware() {
        return stage == Stage.UNAWARE;
    }

    /** The node is switched off for good, so it need not rejoin. */
    public void onRetired(int node) {
        if (isOn(node)) {
            stage = Stage.NONE;
            victim = NOBODY;
        }
    }

    /** Whether the node may not start now. */
    public boolean blocksStart(int node) {
        return node == victim && stage == Stage.IN_REPAIR;
    }

    /** Returns whether the node has lost state without noticing. */
    public boolean isUnaware(int node) {
        return node == victim && stage == Stage.UNAWARE;
    }

    /** Sometimes saves a copy of the data directory, to be restored by a later fault. */
    public void onPowerLoss(SimNode node) {
        if (stage == Stage.NONE && random.nextInt(3) == 0) {
            copies.put(node.id, node.disk.copyDirectory(node.directory));
        }
    }

    /** Cuts a node's power and destroys some of its state, but only in ways that the cluster can detect. */
    void injectFault(int id, long downNanos) {
        SimProcess process = world.process(id);
        if (isInProgress() || world.hasCorruption() || process == null || !process.isServing()) {
            return;
        }
        SimNode node = world.node(id);
        Map<String, byte[]> copy = copies.get(id);
        switch (random.nextInt(5)) {
            case 0 -> loseDirectory(id, downNanos);
            case 1 -> {
                if (id < world.scenario().nodes
                        && !mayLeadAlone(node)
                        && isKnownToAll(node, number(INCARNATION, node), 0)) {
                    lose(
                            node,
                            null,
                            Stage.UNAWARE,
                            downNanos,
                            "loses its data directory, and restarts without a rejoin");
                }
            }
            case 2 -> {
                if (copy != null
                        && !mayLeadAlone(node)
                        && isKnownToAll(node, number(INCARNATION, copy), number(BOOT_COUNT, copy) + 1)) {
                    lose(node, copy, Stage.UNAWARE, downNanos, "gets an older copy of its data directory back");
                }
            }
            case 3 -> {
                lose(
                        node,
                        node.disk.copyDirectory(node.directory),
                        Stage.REJOINING,
                        downNanos,
                        "loses the end of its log");
                world.checker().onStateLost(node);
                FileCorruptor corruption = new FileCorruptor(node, random);
                if (random.nextBoolean() || !corruption.cutEndOfLog()) {
                    corruption.loseEndOfLog();
                }
            }
            default -> loseMetadata(id, downNanos);
        }
    }

    /** A node loses power, and both copies of its metadata are corrupt. */
    public void loseMetadata(int id, long downNanos) {
        SimNode node = world.node(id);
        lose(node, node.disk.copyDirectory(node.directory), Stage.REJOINING, downNanos, "loses its metadata");
        new FileCorruptor(node, random).corruptMetadata();
    }

    /** A node loses power, and its logs.txt is emptied. */
    public void emptyLog(int id, long downNanos) {
        SimNode node = world.node(id);
        lose(node, null, Stage.REJOINING, downNanos, "loses the text of its log");
        world.checker().onStateLost(node);
        node.disk.inode(node.directory + "/logs.txt").cutShort(0);
    }

    /**
     * Returns whether the node could lead as the only voter. No peer could then detect that its data directory is
     * outdated.
     */
    private boolean mayLeadAlone(SimNode node) {
        return world.committed().rosters().all().stream().anyMatch(roster -> roster.isQuorum(id -> id == node.id));
    }

    /** A node loses power and its data directory, and rejoins at once. */
    public void loseDirectory(int id, long downNanos) {
        lose(world.node(id), null, Stage.IN_REPAIR, downNanos, "loses its data directory");
        world.timeline().in(downNanos, this::rejoin);
    }

    /** Cuts a node's power and restores a copy from its latest boot, so its boot count looks normal to its peers. */
    public void putBackUnnoticed(int id, Map<String, byte[]> copy, long downNanos) {
        lose(world.node(id), copy, Stage.UNAWARE, downNanos, "gets a copy of its data directory back");
        isUnnoticed = true;
    }

    /**
     * Restores an old copy of a node's data directory, and delays the rejoin. Returns false if no peer could detect
     * that.
     */
    public boolean putBack(int id, Map<String, byte[]> copy, long downNanos) {
        SimNode node = world.node(id);
        List<Integer> knowing = world.inService().stream()
                .filter(other ->
                        knows(world.node(other), node, number(INCARNATION, copy), number(BOOT_COUNT, copy) + 1))
                .toList();
        if (knowing.isEmpty() || mayLeadAlone(node)) {
            return false;
        }
        lose(
                node,
                copy,
                Stage.UNAWARE,
                downNanos,
                "gets an old copy of its directory back, as nodes " + knowing + " can tell");
        informedPeers = knowing;
        return true;
    }

    /**
     * Returns whether two nodes may connect. Until a node with an outdated data directory has recorded a refusal, it
     * may reach only peers that can detect that, because the manual guarantees nothing otherwise.
     */
    public boolean mayMeet(int one, int other) {
        boolean isCopy = !informedPeers.isEmpty() && (isUnaware(one) || isUnaware(other));
        return !isCopy || informedPeers.contains(one) || informedPeers.contains(other) || hasRecordedRefusal(victim);
    }

    public boolean hasRecordedRefusal(int id) {
        SimNode node = world.node(id);
        return node.disk.durableContent(node.directory + '/' + RefusalFile.NAME) != null;
    }

    private void lose(SimNode node, Map<String, byte[]> copy, Stage next, long downNanos, String what) {
        victim = node.id;
        stage = Stage.NONE;
        world.crash(node.id, true, downNanos);
        times++;
        isUnnoticed = false;
        informedPeers = List.of();
        operatorIsCalled = false;
        if (next == Stage.REJOINING && node.logStart()[0] == 0 && !node.lacksFirstRecord()) {
            world.checker().onVotesLost(node);
        } else if (next == Stage.REJOINING) {
            // The metadata records where a compacted log starts. Without it, the node may keep only its snapshot.
            // Without it and the first index record, nothing shows the format of the log.
            world.checker().onStateLost(node);
        } else {
            node.disk.replaceDirectory(node.directory, copy);
            world.checker().onStateLost(node);
        }
        stage = next;
        copies.remove(node.id);
        world.trace(node + " " + what);
    }

    /** Returns whether every other node has persisted at least this boot count for the node. */
    private boolean isKnownToAll(SimNode node, long incarnation, long bootCount) {
        for (SimNode other : world.nodes()) {
            boolean isJoining = other.presence == SimNode.Presence.SPARE && other.disk.isMounted();
            if (isJoining) {
                return false;
            }
            if (other == node || other.presence != SimNode.Presence.IN_SERVICE) {
                continue;
            }
            if (!knows(other, node, incarnation, bootCount)) {
                return false;
            }
        }
        return true;
    }

    private static boolean knows(SimNode other, SimNode node, long incarnation, long bootCount) {
        for (String name : new String[] {"metadata.txt", "metadata.copy.txt"}) {
            byte[] content = other.disk.durableContent(other.directory + '/' + name);
            String text = content == null ? "" : new String(content, StandardCharsets.UTF_8);
            Matcher peer = Pattern.compile("(?m)^peer " + node.id + " " + incarnation + " (\\d+) ")
                    .matcher(text);
            if (!peer.find() || Long.parseLong(peer.group(1)) < bootCount) {
                return false;
            }
        }
        return true;
    }

    private static long number(Pattern line, SimNode node) {
        return number(line, node.disk.copyDirectory(node.directory));
    }

    /** Returns a number from the metadata, or -1 if the line is missing. */
    private static long number(Pattern line, Map<String, byte[]> directory) {
        Matcher found = line.matcher(
                new String(directory.getOrDefault("metadata.copy.txt", new byte[0]), StandardCharsets.UTF_8));
        return found.find() ? Long.parseLong(found.group(1)) : -1;
    }

    /** Checks a failed handshake, which only a loss of state can justify. */
    public void onRefused(SimHandshake one, SimHandshake other, String reason) {
        if (!isUnaware(one.nodeId()) && !isUnaware(other.nodeId())) {
            throw new Violation(
                    "Admitted",
                    "nodes " + one.nodeId() + " and " + other.nodeId()
                            + " refuse to connect, though neither has lost state: " + reason);
        }
        refusals++;
        world.trace("refused: " + reason);
        if (!operatorIsCalled) {
            operatorIsCalled = true;
            world.timeline()
                    .in(
                            random.nextLong(200 * MILLI) + (informedPeers.isEmpty() ? 0 : SLOW_OPERATOR_NANOS),
                            this::takeOut);
        }
    }

    /** Checks that neither node of a successful handshake should have been refused. */
    public void onAdmitted(SimHandshake one, SimHandshake other) {
        if (!isUnnoticed && (isUnaware(one.nodeId()) || isUnaware(other.nodeId()))) {
            throw new Violation(
                    "NodeWithLostStateIsRefused",
                    "nodes " + one.nodeId() + " and " + other.nodeId() + " are connected, though node " + victim
                            + " has lost state without noticing");
        }
    }

    /** Whether a node has stopped, with good reason, because its peers have noticed its outdated data directory. */
    boolean isRefusedAsOutdated(SimProcess process) {
        return isUnaware(process.node().id) && process.isRefusedForLostData();
    }

    /** Stops a node that has lost state without noticing, and schedules its rejoin. */
    void takeOut() {
        if (stage == Stage.UNAWARE) {
            informedPeers = List.of();
            long down = random.nextLong(100 * MILLI);
            if (world.process(victim) != null) {
                world.crash(victim, false, down);
            } else {
                onCrash(victim, down);
            }
        }
    }

    /**
     * Schedules a rejoin after a crash, because an outdated data directory that has recorded no peer's refusal must not
     * be started twice.
     */
    public void onCrash(int node, long downNanos) {
        if (isUnaware(node) && (informedPeers.isEmpty() || !hasRecordedRefusal(node))) {
            stage = Stage.IN_REPAIR;
            world.timeline().in(downNanos, this::rejoin);
        }
    }

    private void rejoin() {
        if (stage != Stage.IN_REPAIR || isPreparingRejoin) {
            return;
        }
        SimNode node = world.node(victim);
        try {
            RejoinCommand.begin(
                    node.disk.mount(), node.settings, random, world.scenario().leaseMillisMax());
        } catch (StorageException e) {
            if (!SimulatedFailure.isCauseOf(e)) {
                throw new Violation("Recovers", node + " can't rejoin: " + e.getMessage());
            }
            node.disk.onProcessDeath();
            world.timeline().in(50 * MILLI, this::rejoin);
            return;
        }
        isPreparingRejoin = true;
        world.timeline().at(node.disk.endNanos(), () -> {
            isPreparingRejoin = false;
            node.disk.onProcessDeath();
            if (!isOn(node.id)) {
                return;
            }
            world.checker().onStateLost(node);
            stage = Stage.REJOINING;
            world.trace(node + " rejoins");
            world.start(node.id);
        });
    }

    /** Called after each turn of a node's Raft agent. */
    public void onTurn(SimNode node) {
        boolean rejoins = stage == Stage.REJOINING && node.id == victim;
        if (rejoins
                && !node.raft.isRejoining()
                && REJOINED.matcher(node.durableMetadata()).find()) {
            stage = Stage.NONE;
            victim = NOBODY;
            node.lostLog = null;
            rejoined++;
            world.trace(node + " has rejoined");
        }
    }

    /** Makes a node that has lost its state rejoin now, because the fault phase is over. */
    public void end() {
        takeOut();
        rejoin();
    }

    @Override
    public String toString() {
        return "node " + victim + " has lost its state, and is " + stage;
    }
}
