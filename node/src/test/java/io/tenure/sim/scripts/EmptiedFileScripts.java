package io.tenure.sim.scripts;

import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Scripts in which an operator empties files of stopped nodes by mistake, and then restores them from copies. */
final class EmptiedFileScripts {
    private static final long SECOND = 1_000_000_000L;
    private static final long FOR_EVER = 1_000_000_000_000L;

    private EmptiedFileScripts() {}

    /** A log rotation tool empties logs.txt on all three nodes. */
    static void rotatedLogs(World world) {
        empty(world, 3, 3, "logs.txt");
    }

    /** The logs of two nodes are emptied. The third cannot know what those two had acknowledged. */
    static void rotatedLogsOfAMajority(World world) {
        empty(world, 2, 2, "logs.txt");
    }

    /** Both of two voters stop. One intact copy is enough, because the other node restores its log from it. */
    static void rotatedLogsOfTwoVoters(World world) {
        empty(world, 2, 1, "logs.txt");
    }

    /** The log and metadata of all nodes are emptied, as by an operator who wants to free disk space. */
    static void allTextFiles(World world) {
        empty(world, 3, 3, "logs.txt", "metadata.txt", "metadata.copy.txt");
    }

    /**
     * Empties the files, and checks that the nodes stop without changing anything and recover once the copies are
     * restored.
     */
    private static void empty(World world, int nodes, int restored, String... files) {
        RepairScripts.startAndWrite(world, 6, 0);
        world.runUntil(() -> false, 2 * SECOND);
        for (SimNode node : world.nodes()) {
            world.stop(node.id, FOR_EVER);
            RepairScripts.awaitStop(world, node);
        }
        List<Map<String, byte[]>> copies = new ArrayList<>();
        List<Map<String, byte[]>> emptied = new ArrayList<>();
        for (SimNode node : world.nodes().subList(0, nodes)) {
            Map<String, byte[]> copy = node.disk.copyDirectory(node.directory);
            Map<String, byte[]> left = new TreeMap<>(copy);
            for (String file : files) {
                left.put(file, new byte[0]);
            }
            copies.add(copy);
            emptied.add(left);
            world.corruption().replaceFiles(node, left);
        }
        world.nodes().forEach(node -> world.start(node.id));
        world.runUntil(() -> world.corruption().failedRepairs().size() == nodes, 60 * SECOND);
        RepairScripts.check(world.corruption().failedRepairs().size() == nodes, "not all have stopped");
        for (String message : world.corruption().failedRepairs()) {
            RepairScripts.check(
                    message.contains("Nothing was truncated. To recover: restore an intact copy of the corrupt file")
                            && message.contains("restore a backup"),
                    "unexpected error message: " + message);
        }
        for (SimNode node : world.nodes().subList(0, nodes)) {
            Map<String, byte[]> now = node.disk.copyDirectory(node.directory);
            emptied.get(node.id)
                    .forEach((name, bytes) -> RepairScripts.check(
                            name.startsWith("dump") || Arrays.equals(bytes, now.get(name)), node + " changed " + name));
            if (node.id < restored) {
                world.corruption().replaceFiles(node, copies.get(node.id));
            } else {
                // This node may regain its last entries only after the repair, from the next leader.
                world.checker().onStateLost(node);
            }
            world.start(node.id);
        }
        RepairScripts.awaitAll(world);
        world.nodes().forEach(node -> RepairScripts.check(!node.raft.isRejoining(), node + " has lost its state"));
    }
}
