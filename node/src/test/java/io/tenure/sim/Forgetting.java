package io.tenure.sim;

import io.tenure.server.cli.RejoinCommand;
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
final class Forgetting {
    private static final long MILLI = 1_000_000;
    private static final int NOBODY = -1;
    private static final long SLOW_OPERATOR_NANOS = 1500 * MILLI;
    private static final Pattern INCARNATION = Pattern.compile("(?m)^incarnation (\\d+)$");
    private static final Pattern REJOINED = Pattern.compile("(?m)^rejoining false$");
    private static final Pattern BOOT_COUNT = Pattern.compile("(?m)^bootCount (\\d+)$");

    /** How often a node lost its state, was refused by a peer, and completed a rejoin. */
    record Tally(int times, int refusals, int rejoined) {
        Tally plus(Tally other) {
            return new Tally(times + other.times, refusals + other.refusals, rejoined + other.rejoined);
        }

        @Override
        public String toString() {
            return times + " times forgetful, " + refusals + " times refused, " + rejoined + " times rejoined";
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
    private int forgetful = NOBODY;
    /** Whether the loss is invisible to peers in a handshake. */
    private boolean isUnnoticed;

    /** The peers that know of a later boot than the old copy has; empty unless some peers may not know. */
    private List<Integer> witnesses = List.of();

    private boolean operatorIsCalled;
    private boolean isBeingMade;
    private int times;
    private int refusals;
    private int rejoined;

    Forgetting(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    Tally tally() {
        return new Tally(times, refusals, rejoined);
    }

    /** Returns whether a node has lost state and not yet recovered. */
    boolean isUnderWay() {
        return stage != Stage.NONE;
    }

    boolean isOn(int node) {
        return isUnderWay() && node == forgetful;
    }

    boolean isAnyUnaware() {
        return stage == Stage.UNAWARE;
    }

    /** The node is switched off for good, so it need not rejoin. */
    void onRetired(int node) {
        if (isOn(node)) {
            stage = Stage.NONE;
            forgetful = NOBODY;
        }
    }

    /** Whether the node may not start now. */
    boolean holds(int node) {
        return node == forgetful && stage == Stage.IN_REPAIR;
    }

    /** Returns whether the node has lost state without noticing. */
    boolean isUnaware(int node) {
        return node == forgetful && stage == Stage.UNAWARE;
    }

    /** Sometimes saves a copy of the data directory, to be restored by a later fault. */
    void onPowerLoss(SimNode node) {
        if (stage == Stage.NONE && random.nextInt(3) == 0) {
            copies.put(node.id, node.disk.copyFolder(node.folder));
        }
    }

    /** Cuts a node's power and destroys some of its state, but only in ways that the cluster can detect. */
    void strike(int id, long downNanos) {
        SimProcess process = world.process(id);
        if (isUnderWay() || world.isRotten() || process == null || !process.isServing()) {
            return;
        }
        SimNode node = world.nodes().get(id);
        Map<String, byte[]> copy = copies.get(id);
        switch (random.nextInt(5)) {
            case 0 -> loseFolder(id, downNanos);
            case 1 -> {
                if (id < world.scenario().nodes
                        && !mayLeadAlone(node)
                        && isKnownToAll(node, number(INCARNATION, node), 0)) {
                    lose(node, null, Stage.UNAWARE, downNanos, "loses its folder, and nobody minds");
                }
            }
            case 2 -> {
                if (copy != null
                        && !mayLeadAlone(node)
                        && isKnownToAll(node, number(INCARNATION, copy), number(BOOT_COUNT, copy) + 1)) {
                    lose(node, copy, Stage.UNAWARE, downNanos, "gets an older copy of its folder back");
                }
            }
            case 3 -> {
                lose(node, node.disk.copyFolder(node.folder), Stage.REJOINING, downNanos, "loses the end of its log");
                world.witness().forgot(node);
                BitRot rot = new BitRot(node, random);
                if (random.nextBoolean() || !rot.cutEndOfLog()) {
                    rot.loseEndOfLog();
                }
            }
            default -> loseMetadata(id, downNanos);
        }
    }

    /** A node loses power, and both copies of its metadata are corrupt. */
    void loseMetadata(int id, long downNanos) {
        SimNode node = world.nodes().get(id);
        lose(node, node.disk.copyFolder(node.folder), Stage.REJOINING, downNanos, "loses its metadata");
        new BitRot(node, random).turnBitsOfMetadata();
    }

    /** A node loses power, and its logs.txt is emptied. */
    void emptyLog(int id, long downNanos) {
        SimNode node = world.nodes().get(id);
        lose(node, null, Stage.REJOINING, downNanos, "loses the text of its log");
        world.witness().forgot(node);
        node.disk.inode(node.folder + "/logs.txt").cutShort(0);
    }

    /** Nobody could refuse a node that goes back to a time when it was the only voter. */
    private boolean mayLeadAlone(SimNode node) {
        return world.witness().committed().rosters().all().stream()
                .anyMatch(roster -> roster.isQuorum(id -> id == node.id));
    }

    /** A node loses power and its data directory, and rejoins at once. */
    void loseFolder(int id, long downNanos) {
        lose(world.nodes().get(id), null, Stage.IN_REPAIR, downNanos, "loses its folder");
        world.timeline().in(downNanos, this::rejoin);
    }

    /** Cuts a node's power and restores a copy from its latest boot, so its boot count looks normal to its peers. */
    void putBackUnnoticed(int id, Map<String, byte[]> copy, long downNanos) {
        lose(world.nodes().get(id), copy, Stage.UNAWARE, downNanos, "gets a copy of its folder back");
        isUnnoticed = true;
    }

    /**
     * A node loses power and gets an old copy back, if at least one peer can tell. Its operator is slow, and restarts it as it is.
     *
     * @return whether that has happened
     */
    boolean putBack(int id, Map<String, byte[]> copy, long downNanos) {
        SimNode node = world.nodes().get(id);
        List<Integer> knowing = world.inService().stream()
                .filter(other ->
                        knows(world.nodes().get(other), node, number(INCARNATION, copy), number(BOOT_COUNT, copy) + 1))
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
        witnesses = knowing;
        return true;
    }

    /** The manual promises nothing for an old copy that meets an uninformed peer before it has recorded a refusal. */
    boolean mayMeet(int one, int other) {
        boolean isCopy = !witnesses.isEmpty() && (isUnaware(one) || isUnaware(other));
        return !isCopy || witnesses.contains(one) || witnesses.contains(other) || hasRecordedRefusal(forgetful);
    }

    boolean hasRecordedRefusal(int id) {
        SimNode node = world.nodes().get(id);
        return node.disk.durableContent(node.folder + '/' + RefusalFile.NAME) != null;
    }

    private void lose(SimNode node, Map<String, byte[]> copy, Stage next, long downNanos, String what) {
        forgetful = node.id;
        stage = Stage.NONE;
        world.crash(node.id, true, downNanos);
        times++;
        isUnnoticed = false;
        witnesses = List.of();
        operatorIsCalled = false;
        if (next == Stage.REJOINING && node.logStart()[0] == 0) {
            world.witness().forgotVotes(node);
        } else if (next == Stage.REJOINING) {
            // The metadata records where a compacted log starts. Without it, the node may keep only its snapshot.
            world.witness().forgot(node);
        } else {
            node.disk.replaceFolder(node.folder, copy);
            world.witness().forgot(node);
        }
        stage = next;
        copies.remove(node.id);
        tell(node + " " + what);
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
            byte[] content = other.disk.durableContent(other.folder + '/' + name);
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
        return number(line, node.disk.copyFolder(node.folder));
    }

    /** Returns a number from the metadata, or -1 if the line is missing. */
    private static long number(Pattern line, Map<String, byte[]> folder) {
        Matcher found =
                line.matcher(new String(folder.getOrDefault("metadata.copy.txt", new byte[0]), StandardCharsets.UTF_8));
        return found.find() ? Long.parseLong(found.group(1)) : -1;
    }

    /** Checks a failed handshake, which only a loss of state can justify. */
    void onRefused(SimDoor one, SimDoor other, String objection) {
        if (!isUnaware(one.nodeId()) && !isUnaware(other.nodeId())) {
            throw new Violation(
                    "Admitted",
                    "nodes " + one.nodeId() + " and " + other.nodeId() + " do not speak, though none has forgotten: "
                            + objection);
        }
        refusals++;
        tell("refused: " + objection);
        if (!operatorIsCalled) {
            operatorIsCalled = true;
            world.timeline()
                    .in(random.nextLong(200 * MILLI) + (witnesses.isEmpty() ? 0 : SLOW_OPERATOR_NANOS), this::takeOut);
        }
    }

    /** Checks that neither node of a successful handshake should have been refused. */
    void onAdmitted(SimDoor one, SimDoor other) {
        if (!isUnnoticed && (isUnaware(one.nodeId()) || isUnaware(other.nodeId()))) {
            throw new Violation(
                    "ForgetfulIsRefused",
                    "nodes " + one.nodeId() + " and " + other.nodeId() + " speak, though node " + forgetful
                            + " has forgotten and does not know");
        }
    }

    private void takeOut() {
        if (stage == Stage.UNAWARE) {
            witnesses = List.of();
            long down = random.nextLong(100 * MILLI);
            if (world.process(forgetful) != null) {
                world.crash(forgetful, false, down);
            } else {
                onCrash(forgetful, down);
            }
        }
    }

    /** Schedules a rejoin after a crash, because an old copy that has recorded no refusal must not be started twice. */
    void onCrash(int node, long downNanos) {
        if (isUnaware(node) && (witnesses.isEmpty() || !hasRecordedRefusal(node))) {
            stage = Stage.IN_REPAIR;
            world.timeline().in(downNanos, this::rejoin);
        }
    }

    private void rejoin() {
        if (stage != Stage.IN_REPAIR || isBeingMade) {
            return;
        }
        SimNode node = world.nodes().get(forgetful);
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
        isBeingMade = true;
        world.timeline().at(node.disk.endNanos(), () -> {
            isBeingMade = false;
            node.disk.onProcessDeath();
            if (!isOn(node.id)) {
                return;
            }
            world.witness().forgot(node);
            stage = Stage.REJOINING;
            tell(node + " rejoins");
            world.start(node.id);
        });
    }

    /** Called after each turn of a node's Raft agent. */
    void onTurn(SimNode node) {
        boolean rejoins = stage == Stage.REJOINING && node.id == forgetful;
        if (rejoins
                && !node.raft.isRejoining()
                && REJOINED.matcher(node.durableMetadata()).find()) {
            stage = Stage.NONE;
            forgetful = NOBODY;
            node.lostLog = null;
            rejoined++;
            tell(node + " has rejoined");
        }
    }

    /** Makes a node that has lost its state rejoin now, because the fault phase is over. */
    void end() {
        takeOut();
        rejoin();
    }

    @Override
    public String toString() {
        return "node " + forgetful + " has forgotten, and is " + stage;
    }

    private void tell(String deed) {
        world.story().tell(world.timeline().now(), deed);
    }
}
