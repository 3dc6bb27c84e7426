package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.raft.Message;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Scripts in which the first leaders of a new cluster fail, each after it has drawn a founding ID. */
final class FoundingScripts {
    private static final long FOR_EVER = 1_000_000_000_000L;

    private FoundingScripts() {}

    /** Node 2 hears nothing from the first leader, so it can only get the ID from the disk of node 1. */
    static void powerFailsBeforeTheFirstCommit(World world) {
        world.filter((from, to, message) ->
                !(message instanceof Message.AppendEntryReply || message instanceof Message.Synced)
                        && !(to == 2 && message instanceof Message.AppendEntry)
                        && Script.onlyElects(0).passes(from, to, message));
        start(world, 0);
        start(world, 1);
        start(world, 2);
        await(
                world,
                "both have stored the first entry",
                () -> Script.stores(world, 0, 1) && Script.stores(world, 1, 1));
        long drawn = drawnBy(world.node(0));
        world.crash(0, true, FOR_EVER);
        world.crash(1, true, FOR_EVER);

        world.filter(Script.onlyElects(1));
        start(world, 1);
        expect(world, drawn, 1, 2);
        start(world, 0);
        expect(world, drawn, 0);
    }

    static void secondFounderWins(World world) {
        raceTwoFounders(world);
        long drawn = drawnBy(world.node(1));
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        expect(world, drawn, 0, 1, 2);
    }

    static void firstFounderWins(World world) {
        long drawn = raceTwoFounders(world);
        world.crash(1, true, FOR_EVER);
        world.crash(0, true, FOR_EVER);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        world.filter(Script.onlyElects(0));
        start(world, 0);
        expect(world, drawn, 0, 2);
        start(world, 1);
        expect(world, drawn, 1);
    }

    /** Nodes 0 and 1 each store a first entry of their own, and node 0 knows both IDs. Returns that of node 0. */
    private static long raceTwoFounders(World world) {
        world.transport().limitEntries((from, to) -> 0);
        Script.startAndElect0(world);
        await(world, "node 0 has stored its first entry", () -> Script.stores(world, 0, 1));
        long drawn = drawnBy(world.node(0));
        world.crash(0, true, FOR_EVER);
        world.filter(Script.onlyElects(1));
        await(world, "node 1 has stored its first entry", () -> Script.stores(world, 1, 1));
        start(world, 0);
        String second = HexFormat.of().toHexDigits(drawnBy(world.node(1)));
        await(
                world,
                "node 0 has recorded both IDs",
                () -> recorded(world.node(0)).contains(second));
        if (drawnBy(world.node(1)) == drawn) {
            throw violation("both leaders have drawn " + drawn);
        }
        return drawn;
    }

    private static void start(World world, int id) {
        world.start(id);
        await(world, "node " + id + " runs", () -> world.node(id).isAlive());
    }

    private static String recorded(SimNode node) {
        return node.disk.durableNames(node.directory).contains("founding.txt")
                ? new String(node.disk.durableContent(node.directory + "/founding.txt"), StandardCharsets.UTF_8)
                : "";
    }

    private static long drawnBy(SimNode leader) {
        String suffix = " term " + leader.log.term(1);
        return recorded(leader)
                .lines()
                .filter(line -> line.endsWith(suffix))
                .map(line -> HexFormat.fromHexDigitsToLong(line.split(" ", -1)[1]))
                .findAny()
                .orElseThrow(() -> violation(leader + " has stored the first entry without a founding ID"));
    }

    private static void expect(World world, long foundingId, int... nodes) {
        for (int id : nodes) {
            SimNode node = world.node(id);
            await(world, "node " + id + " knows of a commit", () -> node.raft.commitIndex() > 0);
            if (node.foundingId.getAsLong() != foundingId) {
                throw violation(node + " states " + node.foundingId.getAsLong() + " instead of " + foundingId);
            }
        }
    }

    private static Violation violation(String problem) {
        return new Violation("FoundingIsAgreed", problem);
    }
}
