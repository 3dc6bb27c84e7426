package io.tenure.sim.scripts;

import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.World;

/** Scripts about writes that share a frame. */
final class BatchScripts {
    private BatchScripts() {}

    /**
     * Only the first two of four writes reach the next leader. The client retries all four, and each takes effect once.
     */
    static void halfABatchSurvives(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        SimClient client = world.client(0);
        long half = cluster.node(0).log.lastIndex() + 2;
        long firstTerm = cluster.node(0).raft.currentTerm();
        long done = client.done();
        world.transport().limitEntries((from, to) -> from == 0 ? half : Long.MAX_VALUE);
        world.filter((from, to, message) -> to != 0);
        for (int i = 0; i < 4; i++) {
            client.startWrite(i % 2, 1);
        }
        client.act();
        cluster.await("node 1 has half of the batch", () -> Script.stores(world, 1, half));
        expect(cluster.node(1).log.lastIndex() == half && client.done() == done, "the batch was not split");
        cluster.kill(0);
        cluster.elect(1);
        cluster.await("all four writes are done", () -> client.done() == done + 4);
        expect(client.batchedWrites() >= 8, "the writes or their retries did not share a frame");
        expect(
                cluster.node(1).log.term(half) == firstTerm
                        && cluster.node(1).log.lastIndex() == half + 3,
                "the log does not end with two old writes, a NO-OP and two new writes");
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.letAnyoneCampaign();
    }

    private static void expect(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("Batches", problem);
        }
    }
}
