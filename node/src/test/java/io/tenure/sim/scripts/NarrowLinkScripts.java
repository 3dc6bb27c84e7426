package io.tenure.sim.scripts;

import io.tenure.raft.Input;
import io.tenure.raft.RaftLog;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SendQueue;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.function.BooleanSupplier;

/** Scripts that check progress on links with little bandwidth. Node 0 is the first leader. */
final class NarrowLinkScripts {
    private static final long MILLI = 1_000_000;
    private static final int VALUE_BYTES = 250_000;

    /** One large value then takes 1.6 s, which is 11 leases, or twice the watchdog's timeout. */
    private static final long BYTES_PER_SECOND = 160_000;

    private static final String LIMITS = "keyBytesMax: 64, valueBytesMax: 256KiB";

    private NarrowLinkScripts() {}

    static Scenario scenario(int nodes) {
        return Scenario.faultFree(nodes, 140, LIMITS).slow(150, "everyLogBytes: 1GiB");
    }

    static Scenario withSnapshots() {
        return Scenario.faultFree(3, 140, LIMITS + ", segmentBytes: 4KiB")
                .slow(150, "everyLogBytes: 4KiB, keepLogBytes: 0KiB, bytesPerSecondMax: 64MiB");
    }

    /** The leader keeps its lease without a gap while a large entry blocks all its main connections. */
    static void largeEntry(World world) {
        ScriptedCluster cluster = start(world);
        SimNode leader = cluster.node(0);
        long index = leader.log.lastIndex() + 1;
        limitLeader(world, BYTES_PER_SECOND);
        world.client(0).write(0, VALUE_BYTES);
        within(world, 1_800, "the large entry is committed", () -> {
            require(leader.validLease() != null, "the leader has lost its lease");
            return leader.raft.commitIndex() >= index;
        });
        world.network().removeBandwidthLimits();
    }

    /** A leader whose entries never arrive steps down, even though it can still renew its lease. */
    static void stalledMainConnections(World world) {
        start(world);
        limitLeader(world, 1);
        SimClient client = world.client(0);
        client.write(0, 1);
        within(world, 1_000, "another node leads", () -> world.leader() > 0);
        world.network().removeBandwidthLimits();
    }

    /** A leader resigns while a second of small entries is queued for its followers. They elect a successor at once. */
    static void resignationBehindABacklog(World world) {
        ScriptedCluster cluster = start(world);
        limitLeader(world, 20_000);
        for (int i = 0; i < 40; i++) {
            world.client(0).write(0, 500);
            cluster.advanceMillis(3);
        }
        world.process(0).offer(new Input.Resign());
        within(world, 100, "another node leads", () -> world.leader() > 0);
        world.network().removeBandwidthLimits();
    }

    /** A follower that lacks a large entry gets it once. */
    static void catchUp(World world) {
        ScriptedCluster cluster = start(world);
        cluster.kill(2);
        cluster.write(VALUE_BYTES);
        restartBehindNarrowLink(cluster);
    }

    /** A follower that needs a snapshot gets each chunk once. */
    static void snapshot(World world) {
        ScriptedCluster cluster = start(world);
        cluster.kill(2);
        cluster.write(VALUE_BYTES);
        RaftLog log = cluster.node(0).raft.log();
        long large = log.lastIndex();
        for (int i = 0; i < 100 && log.base().index() < large; i++) {
            world.client(0).write(1, 10_000);
            cluster.advanceMillis(20);
        }
        cluster.await(
                "the leader has compacted the large entry", () -> log.base().index() >= large);
        restartBehindNarrowLink(cluster);
    }

    private static void restartBehindNarrowLink(ScriptedCluster cluster) {
        World world = cluster.world;
        SendQueue link = world.network().queue(0, 2);
        long before = link.sentBytes();
        link.limit(BYTES_PER_SECOND);
        world.start(2);
        long index = cluster.node(0).raft.commitIndex();
        within(
                world,
                3_000,
                "node 2 has caught up",
                () -> cluster.node(2).isAlive() && cluster.node(2).raft.commitIndex() >= index);
        long bytes = link.sentBytes() + link.queuedBytes() - before;
        require(bytes > VALUE_BYTES && bytes < 1.2 * VALUE_BYTES, "catching up took " + bytes + " bytes");
        world.network().removeBandwidthLimits();
    }

    private static ScriptedCluster start(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        cluster.letAnyoneCampaign();
        return cluster;
    }

    private static void limitLeader(World world, long bytesPerSecond) {
        for (int to = 1; to < world.scenario().nodes; to++) {
            world.network().queue(0, to).limit(bytesPerSecond);
        }
    }

    private static void within(World world, long millis, String what, BooleanSupplier condition) {
        require(world.runUntil(condition, millis * MILLI), "not within " + millis + " ms: " + what);
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("ProgressOnNarrowLinks", problem);
        }
    }
}
