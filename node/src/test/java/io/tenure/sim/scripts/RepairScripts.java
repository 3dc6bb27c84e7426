package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.cluster.RepairMessage;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNetwork;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/** Scripts about the corruption and repair of files. */
final class RepairScripts {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;
    private static final long FOR_EVER = 1_000_000_000_000L;
    private static final int WRITES = 6;
    private static final int CORRUPT_INDEX = 4;

    private RepairScripts() {}

    /**
     * The same entry is corrupt on all three nodes. They wait until every member has responded, and then stop with a
     * clear message. Restoring one copy lets all of them recover.
     */
    static void allCopies(World world) {
        List<Long> offsets = writeAndStop(world);
        for (int id = 0; id < 3; id++) {
            flipBit(world, id, offsets.get(id));
        }
        world.start(0);
        world.start(1);
        world.runUntil(() -> !world.corruption().failedRepairs().isEmpty(), 30 * SECOND);
        check(world.corruption().failedRepairs().isEmpty(), "two have stopped before the third has answered");
        world.start(2);
        await(
                world,
                "all have stopped",
                () -> world.corruption().failedRepairs().size() == 3,
                30 * SECOND);
        for (String message : world.corruption().failedRepairs()) {
            check(
                    message.contains("logs.txt, line " + CORRUPT_INDEX + " (entry " + CORRUPT_INDEX + ")")
                            && message.contains("No member can provide entry " + CORRUPT_INDEX + ": node ")
                            && message.contains("its copy is corrupt too")
                            && message.contains("To recover: restore an intact copy"),
                    "unexpected error message: " + message);
        }
        flipBit(world, 1, offsets.get(1));
        for (int id = 0; id < 3; id++) {
            world.start(id);
        }
        awaitAll(world);
    }

    /** The same entry is corrupt on two of three nodes, and both repair it from the third. */
    static void majority(World world) {
        List<Long> offsets = writeAndStop(world);
        flipBit(world, 0, offsets.get(0));
        flipBit(world, 1, offsets.get(1));
        world.start(0);
        world.start(1);
        world.runUntil(() -> false, 10 * SECOND);
        world.start(2);
        awaitAll(world);
        check(world.corruption().failedRepairs().isEmpty(), "somebody has stopped");
    }

    /**
     * An entry is corrupt on a node that has not recorded it as committed, though a later record shows that it was
     * synced. At first only a former leader responds, which has a different, uncommitted entry there. The node must
     * neither copy that entry nor truncate its log.
     */
    static void stalePeer(World world) {
        startAndWrite(world, WRITES, 0);
        long corruptIndex = Script.log(world, 0).lastIndex() + 1;
        world.filter((from, to, message) -> !PeerMessages.hasEntries(message));
        SimClient client = world.client(0);
        client.write(0, 1);
        await(world, "node 0 has an entry of its own", () -> Script.stores(world, 0, corruptIndex));
        world.crash(0, false, FOR_EVER);
        world.filter(Script.onlyElects(1));
        await(world, "node 1 leads, and nodes 1 and 2 have committed others", client::isIdle);
        client.write(0, 1);
        await(world, "node 2 has one more", () -> Script.stores(world, 2, corruptIndex + 2));
        world.crash(1, false, FOR_EVER);
        world.crash(2, false, FOR_EVER);
        flipBit(world, 2, offsetOf(world.node(2), corruptIndex));

        world.start(0);
        world.start(2);
        world.runUntil(() -> false, 5 * SECOND);
        check(!world.process(2).isServing(), "node 2 serves, though nobody could give it what it lacks");
        world.start(1);
        awaitAll(world);
    }

    /** A repair fetches a snapshot over a link with a round trip of 400 ms, and requests each chunk about once. */
    static void slowLink(World world) {
        startAndWrite(world, 12, 200 << 10);
        SimNode node = world.node(2);
        await(
                world,
                "node 2 has a snapshot",
                () -> node.disk.durableContent(node.directory + "/snapshot.txt") != null,
                20 * SECOND);
        world.runUntil(() -> false, SECOND);
        world.stop(2, FOR_EVER);
        awaitStop(world, node);
        int size = node.disk.durableContent(node.directory + "/snapshot.txt").length;
        world.corruption().flipBit(node, "snapshot.txt", size / 2, 0);
        world.network().setConditions(new SimNetwork.Conditions(200 * MILLI, 200 * MILLI, 0, 0, 0, 0, true));
        int pieces = size / (256 << 10) + 1;
        check(pieces >= 2, "the snapshot has only " + size + " bytes");
        int[] requests = new int[1];
        world.filter((from, to, message) -> {
            requests[0] += message instanceof RepairMessage.Request ? 1 : 0;
            return true;
        });
        world.start(2);
        long allowed = (pieces + 4L) * 400 * MILLI;
        await(world, "node 2 is back", () -> world.process(2).isServing(), allowed);
        check(requests[0] <= pieces + 4, requests[0] + " requests for " + pieces + " pieces");
        world.network().setConditions(SimNetwork.Conditions.HEALTHY);
    }

    /** A repair on a full disk waits for free space, and then continues. */
    static void fullDisk(World world) {
        List<Long> offsets = writeAndStop(world);
        flipBit(world, 2, offsets.get(2));
        world.start(0);
        world.start(1);
        world.node(2).disk.fill(0);
        int crashes = world.crashes();
        world.start(2);
        world.runUntil(() -> false, 5 * SECOND);
        check(world.crashes() == crashes, "the full disk has ended the repair");
        check(!world.process(2).isServing(), "it serves from a full disk, with a damaged log");
        world.node(2).disk.freeSpace();
        awaitAll(world);
    }

    static void awaitAll(World world) {
        for (SimNode node : world.nodes()) {
            await(
                    world,
                    node + " serves",
                    () -> world.process(node.id) != null
                            && world.process(node.id).isServing(),
                    20 * SECOND);
        }
    }

    /** Writes entries, stops all nodes, and returns each node's offset of the byte to corrupt. */
    private static List<Long> writeAndStop(World world) {
        startAndWrite(world, WRITES, 0);
        // A graceful stop persists the commit index.
        List<Long> offsets = new ArrayList<>();
        for (SimNode node : world.nodes()) {
            world.stop(node.id, FOR_EVER);
        }
        world.nodes().forEach(node -> awaitStop(world, node));
        for (SimNode node : world.nodes()) {
            offsets.add(offsetOf(node, CORRUPT_INDEX));
        }
        return offsets;
    }

    static void awaitStop(World world, SimNode node) {
        await(world, node + " has stopped", () -> world.process(node.id) == null, 5 * SECOND);
    }

    private static long offsetOf(SimNode node, long index) {
        byte[] text = node.disk.durableContent(node.directory + "/logs.txt");
        int at = 0;
        for (long line = 1; line < index; line++) {
            at = indexOfLineFeed(text, at) + 1;
        }
        return at + 5L;
    }

    private static int indexOfLineFeed(byte[] text, int from) {
        int at = from;
        while (text[at] != '\n') {
            at++;
        }
        return at;
    }

    static void startAndWrite(World world, int writes, int length) {
        Script.startAndElect0(world);
        SimClient client = world.client(0);
        for (int i = 0; i < writes; i++) {
            client.write(i % world.scenario().keys, length);
            int done = i + 1;
            await(world, "write " + i + " is done", () -> client.done() == done, 20 * SECOND);
        }
        await(world, "all is committed everywhere", () -> Script.committedEverywhere(world), 20 * SECOND);
        world.filter((from, to, message) -> true);
    }

    private static void flipBit(World world, int id, long at) {
        world.corruption().flipBit(world.node(id), "logs.txt", (int) at, 0);
    }

    static void check(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("Repair", problem);
        }
    }
}
