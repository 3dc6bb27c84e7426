package io.tenure.sim.scripts;

import io.tenure.cluster.Pong;
import io.tenure.protocol.proto.TermRecord;
import io.tenure.raft.Message;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.World;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Scripts in which leadership must leave a member with bad links or a slow disk, or must stay. They have the timing of
 * the profile {@code geo}. Node 0 is preferred and leads first, so each move goes against the priorities.
 */
final class HealthScripts {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    /** With this factor, each fsync takes the longest time of the simulator, which is 500 ms. */
    private static final int SLOW_DISK = 5000;

    private final World world;
    private final ScriptedCluster cluster;

    private HealthScripts(World world) {
        this.world = world;
        cluster = new ScriptedCluster(world, world.scenario().machines - world.scenario().nodes);
        cluster.letAnyoneCampaign();
        world.nodes().forEach(node -> world.network().setExtraLatency(node.id, 25 * MILLI));
        stays(5);
    }

    static Scenario world(int voters, int learners) {
        return Scenario.faultFree(voters, learners, 1200, "keyBytesMax: 64, valueBytesMax: 256KiB")
                .slow(1400, "everyLogBytes: 1GiB")
                .withLongClientTimeout()
                .dedicated()
                .prefer(0, 10_000)
                .byHealth();
    }

    static Scenario threeVoters() {
        return world(3, 0);
    }

    static void cutLink(World world) {
        HealthScripts script = new HealthScripts(world);
        world.network().partition(0, 2);
        script.allFollow(1, 8);
        script.stays(40);
        world.network().heal(0, 2);
        script.stays(10);
        script.allFollow(0, 20);
    }

    static void oneWayLink(World world, int from, int to) {
        HealthScripts script = new HealthScripts(world);
        world.network().cut(from, to);
        script.allFollow(1, 8);
        script.stays(30);
    }

    /**
     * No single outage of the link is long enough to move leadership, and each interval between outages would be long
     * enough to move it back.
     */
    static void flappingLink(World world) {
        HealthScripts script = new HealthScripts(world);
        for (long i = 0; i < 4; i++) {
            world.timeline().in(i * 28 * SECOND, () -> world.network().partition(0, 2));
            world.timeline().in((i * 28 + 3) * SECOND, () -> world.network().heal(0, 2));
        }
        script.stays(28);
        script.allFollow(1, 8);
        script.stays(80);
    }

    static void shortOutages(World world) {
        HealthScripts script = new HealthScripts(world);
        for (long i = 0; i < 35; i++) {
            world.timeline().in(i * 3 * SECOND, () -> world.network().partition(0, 2));
            world.timeline()
                    .in(i * 3 * SECOND + 1200 * MILLI, () -> world.network().heal(0, 2));
        }
        script.stays(9);
        script.allFollow(1, 15);
        script.stays(90);
        script.allFollow(0, 60);
    }

    /** Node 1 is isolated twice. In between, only its link to the leader has time to recover. */
    static void followerIsIsolatedTwice(World world) {
        HealthScripts script = new HealthScripts(world);
        world.network().isolate(1, 3);
        script.stays(8);
        world.network().heal(0, 1);
        script.stays(2);
        world.network().isolate(1, 3);
        script.stays(8);
        world.network().heal(0, 1);
        world.network().heal(1, 2);
        script.stays(35);
    }

    /** Only node 3 reaches all five voters. */
    static void severalCutLinks(World world) {
        HealthScripts script = new HealthScripts(world);
        script.cluster.partition(List.of(4), List.of(0, 1));
        world.network().partition(0, 2);
        script.allFollow(3, 9);
        script.stays(30);
    }

    static void learnerIsCutOff(World world) {
        HealthScripts script = new HealthScripts(world);
        script.cluster.partition(List.of(3), List.of(0, 1));
        script.allFollow(2, 8);
    }

    /** The cluster is idle, so only tests of the disk show that it is slow, and that it has recovered. */
    static void slowDisk(World world) {
        HealthScripts script = new HealthScripts(world);
        script.cluster.node(0).disk.latency().slowSyncs(SLOW_DISK);
        script.allFollow(1, 15);
        script.stays(40);
        script.cluster.node(0).disk.latency().slowSyncs(1);
        script.allFollow(0, 35);
    }

    static void allDisksAreSlow(World world) {
        HealthScripts script = new HealthScripts(world);
        world.nodes().forEach(node -> node.disk.latency().slowSyncs(SLOW_DISK));
        script.stays(30);
    }

    static void lossyLeader(World world) {
        HealthScripts script = new HealthScripts(world);
        RandomGenerator random = new SplittableRandom(1);
        world.filter((from, to, message) -> from != 0 || random.nextInt(100) >= 15);
        script.anotherLeads(40);
        script.stays(60);
    }

    static void everyTransferFails(World world) {
        HealthScripts script = new HealthScripts(world);
        RandomGenerator random = new SplittableRandom(1);
        world.filter((from, to, message) -> !(message instanceof Message.TimeoutNow)
                && (from != 0 || !(message instanceof Pong) || random.nextInt(100) >= 30));
        script.anotherLeads(30);
    }

    /** The members notice at different times that a follower has stopped or started. */
    static void followersRestart(World world) {
        HealthScripts script = new HealthScripts(world);
        script.stays(30);
        for (int node = 1; node <= 2; node++) {
            world.crash(node, false, 8300 * MILLI);
            script.stays(20);
        }
    }

    /** A client beside the leader fills its links, and the queue in its router adds 300 ms to every round trip. */
    static void saturatedLinks(World world) {
        world.network().moveTo(world.endpointOf(world.client(0)), 0);
        HealthScripts script = new HealthScripts(world);
        world.network().queue(0, 1).limit(150_000);
        world.network().queue(0, 2).limit(150_000);
        for (int second = 0; second < 20; second++) {
            world.client(0).write(0, 140_000);
            script.stays(1);
            world.network().setExtraLatency(0, 175 * MILLI);
        }
    }

    /** An overloaded leader answers pings late, but the same load would follow it to any other node. */
    static void leaderPauses(World world) {
        HealthScripts script = new HealthScripts(world);
        for (long i = 0; i < 40; i++) {
            world.timeline().in(i * 730 * MILLI, () -> world.process(0).pause(400 * MILLI));
        }
        script.stays(30);
    }

    static void pauseOutlastsTheLease(World world) {
        HealthScripts script = new HealthScripts(world);
        world.process(0).pause(1200 * MILLI);
        script.within(
                2,
                "the timeline names the pause",
                () -> world.process(0).terms().get(0).getEnd() == TermRecord.End.END_PAUSED);
    }

    /** Requires that this node takes over in time, and that every member then commits a write. */
    private void allFollow(int leader, int secondsMax) {
        within(
                secondsMax,
                "all follow node " + leader,
                () -> world.nodes().stream().allMatch(node -> node.raft.leader() == leader));
        cluster.write(1);
        cluster.settle();
    }

    private void anotherLeads(int secondsMax) {
        within(secondsMax, "another node leads", () -> world.leader() > 0);
        cluster.write(1);
    }

    private void within(int seconds, String what, BooleanSupplier condition) {
        if (!world.runUntil(condition, seconds * SECOND)) {
            throw new Violation("HealthyMemberLeads", "not within " + seconds + " s: " + what);
        }
    }

    /** Requires that the leader does not even try to transfer leadership, because clients would wait meanwhile. */
    private void stays(int seconds) {
        int leader = world.leader();
        if (world.runUntil(
                () -> !Script.leads(world, leader) || cluster.node(leader).raft.holdsRequests(), seconds * SECOND)) {
            throw new Violation("LeadershipDoesNotFlap", "node " + leader + " did not lead for " + seconds + " s");
        }
    }
}
