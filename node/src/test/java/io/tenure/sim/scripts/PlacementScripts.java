package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;

/** Scripts about automatic leader placement. */
final class PlacementScripts {
    private static final long MILLI = 1_000_000;
    /** How long a node must be healthy before leadership moves to it. */
    private static final int SETTLE_MILLIS = 300;

    private static final long FLAKY_NANOS = 40_000 * MILLI;
    /** A backoff that starts at 300 ms and doubles reaches 38 s after seven failures. */
    private static final int RETURNS_MAX = 8;

    private PlacementScripts() {}

    /** The preferred leader crashes and restarts. It leads again only after it has been healthy for a while. */
    static void returns(World world) {
        startAll(world);
        await(world, "the preferred node leads", () -> Script.leads(world, 0));
        SimClient client = world.client(0);
        client.write(0, 1);
        await(world, "a write is done", client::isIdle);
        world.crash(0, false, 100 * MILLI);
        await(world, "another node leads", () -> Script.leads(world, 1) || Script.leads(world, 2));
        await(world, "the preferred node is back", () -> world.node(0).isAlive());
        long back = world.now();
        await(world, "node 0 leads again", () -> Script.leads(world, 0));
        if (world.now() - back < SETTLE_MILLIS * MILLI) {
            throw new Violation("LeadershipWaitsForHealth", "node 0 led again at once");
        }
    }

    /** The preferred node crashes whenever it leads, so leadership returns to it less and less often. */
    static void flaky(World world) {
        startAll(world);
        await(world, "the preferred node leads", () -> Script.leads(world, 0));
        long end = world.now() + FLAKY_NANOS;
        int returns = 0;
        while (world.runUntil(() -> Script.leads(world, 0), end - world.now())) {
            returns++;
            world.timeline().runUntil(world.now() + 50 * MILLI);
            world.crash(0, false, 50 * MILLI);
        }
        if (returns < 3 || returns > RETURNS_MAX) {
            throw new Violation("LeadershipDoesNotFlap", "a node that keeps dying led " + returns + " times");
        }
    }

    /** Returns a scenario in which node 0 is the preferred leader. */
    static Scenario world() {
        return Scenario.faultFree(3, 100, Scenario.SMALL).prefer(0, SETTLE_MILLIS);
    }

    /** The clients report their latency to each node, and the leader transfers leadership to a node near them. */
    static void farAway(World world) {
        Script.startAndElect0(world);
        world.filter((from, to, message) -> true);
        world.clients().forEach(SimClient::begin);
        await(world, "a node near the clients leads", () -> !Script.leads(world, 0), FLAKY_NANOS);
        await(world, "it is known to lead", () -> Script.leads(world, 1) || Script.leads(world, 2));
        int near = Script.leads(world, 1) ? 1 : 2;
        long term = world.node(near).raft.currentTerm();
        world.timeline().runUntil(world.now() + FLAKY_NANOS / 4);
        if (!Script.leads(world, near) || world.node(near).raft.currentTerm() != term) {
            throw new Violation("LeadershipDoesNotFlap", "the leader near the clients did not stay");
        }
    }

    /** Returns a scenario in which node 0 is far from the clients. */
    static Scenario remoteWorld() {
        return Scenario.faultFree(3, 100, Scenario.SMALL).byLatency(5 * MILLI, SETTLE_MILLIS);
    }

    private static void startAll(World world) {
        for (SimNode node : world.nodes()) {
            world.start(node.id);
        }
    }
}
