package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;

/** Scripts about memory that is used up. */
final class MemoryScripts {
    /** This is enough memory for two of the four large values. */
    static final long MEMORY_BYTES = 3500;

    private static final int LARGE = 1200;
    private static final long MILLI = 1_000_000;

    private MemoryScripts() {}

    /**
     * Node 2 has memory for two large values, so the leader refuses a third, even while node 2 is down. Reads and
     * overwrites still work, and shrinking a value frees memory.
     */
    static void full(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        write(world, writer, 0, LARGE);
        write(world, writer, 1, LARGE);
        refuse(world, writer, 2);
        write(world, writer, 1, LARGE);
        world.stop(2, 1000 * MILLI);
        await(world, "node 2 is gone", () -> world.process(2) == null);
        refuse(world, writer, 2);
        await(world, "node 2 is back", () -> world.process(2) != null && Script.committedEverywhere(world));
        check(world.node(2).store.dataBytes() <= MEMORY_BYTES, "node 2 holds more than it has room for");
        write(world, writer, 1, 1);
        write(world, writer, 2, LARGE);
        await(world, "all nodes have committed the log", () -> Script.committedEverywhere(world));
    }

    /**
     * The leader restarts while node 2 is down, so it does not know that node's limit and accepts four large values.
     * Node 2 catches up only after two have shrunk, and by a snapshot, because replaying the log could exceed its
     * memory.
     */
    static void outgrown(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        world.stop(2, 3000 * MILLI);
        await(world, "node 2 is gone", () -> world.process(2) == null);
        world.stop(0, 10 * MILLI);
        await(world, "node 0 is gone", () -> world.process(0) == null);
        await(world, "node 0 leads again", () -> Script.leads(world, 0));
        for (int key = 0; key < 4; key++) {
            write(world, writer, key, LARGE);
        }
        check(world.process(2) == null, "node 2 is back too early");
        write(world, writer, 0, LARGE);
        SimNode small = world.node(2);
        await(
                world,
                "node 2 has more than it has room for",
                () -> small.store != null && small.store.dataBytes() > MEMORY_BYTES);
        write(world, writer, 0, LARGE);
        check(
                !world.runUntil(() -> Script.committedEverywhere(world), 500 * MILLI),
                "node 2 takes writes for which it has no room");
        write(world, writer, 0, 1);
        write(world, writer, 1, 1);
        await(world, "all nodes have committed the log", () -> Script.committedEverywhere(world));
        check(small.store.dataBytes() <= MEMORY_BYTES, "node 2 holds more than it has room for");
    }

    private static void write(World world, SimClient writer, int key, int length) {
        long done = writer.done();
        writer.write(key, length);
        await(world, "key " + key + " is written", () -> writer.done() == done + 1);
    }

    private static void refuse(World world, SimClient writer, int key) {
        int refusals = world.refusals();
        long done = writer.done();
        writer.write(key, LARGE);
        await(world, "key " + key + " is refused", () -> world.refusals() > refusals);
        await(world, "the writer gives up", writer::isIdle, SimClient.IDLE_NANOS_MAX);
        check(writer.done() == done, "a value was taken for which node 2 has no room");
        long read = writer.done();
        writer.read(0);
        await(world, "reads go on", () -> writer.done() == read + 1);
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation("MemoryIsEnough", otherwise);
        }
    }
}
