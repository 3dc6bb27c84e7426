package io.tenure.sim.scripts;

import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.config.Settings.Profile;
import io.tenure.protocol.proto.TermRecord;
import io.tenure.protocol.proto.TimingRecord;
import io.tenure.raft.Timing;
import io.tenure.sim.faults.LastingFaults;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.ClientSetup;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimChange;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Scripts about clusters whose settings name no timing (docs/internals/lease.md, 11.1). */
final class TimingScripts {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;

    private static final long[][] ONE_SITE = LivenessRun.regions(0, 0, 0);
    private static final long[][] CITIES = LivenessRun.regions(6, 6, 6);

    /** The round trips are 140 ms from the US to Europe, 170 ms to Asia, and 300 ms between those. */
    private static final long[][] FAR_CONTINENTS = LivenessRun.regions(70, 85, 150);

    /** Of the clients, this one is an SDK that finds its nearest node by itself. */
    private static final int SDK = 2;

    private final World world;
    private final ScriptedCluster cluster;

    /** Starts a cluster that node 0 leads. Client i is in region i. */
    private TimingScripts(World world, long[][] regions) {
        this.world = world;
        world.network().setRegions(regions);
        for (int id = 0; id < world.scenario().clients; id++) {
            world.network().moveTo(world.endpointOf(world.client(id)), id % regions.length);
        }
        cluster = new ScriptedCluster(world, world.scenario().machines - world.scenario().nodes);
        cluster.letAnyoneCampaign();
    }

    static Scenario voters(int voters, int learners) {
        return Scenario.shipped(Profile.LAN, voters, learners).withoutProfile();
    }

    static Scenario threeVoters() {
        return voters(3, 0);
    }

    static Scenario withQuietClient() {
        return threeVoters()
                .withApplications(
                        2000, new ClientSetup(ConnectionPolicy.SDK_WITHOUT_SPARES, ClientSetup.Given.ONE, 0, 0, false));
    }

    static void usIsCutOff(World world) {
        TimingScripts script = new TimingScripts(world, FAR_CONTINENTS);
        script.writeFor(10 * SECOND, 1);

        new LastingFaults(world, world.now() + 23 * SECOND).vanish(0);
        List<Long> outages = script.writeFor(22 * SECOND, 1).stream()
                .filter(millis -> millis > 1000)
                .toList();

        require(outages.size() == 1 && outages.getFirst() <= 2600, "the outages took " + outages + " ms");
        require(
                world.checker().leaderships() == 2,
                "there were " + world.checker().leaderships() + " leaders");
        require(script.timingOf(world.leader()).equals(Timing.GEO), "the successor lacks the timing of geo");
    }

    static void lanPaysNothing(World world) {
        TimingScripts script = new TimingScripts(world, ONE_SITE);
        SimClient quiet = world.clients().getLast();
        quiet.keepCalling();
        script.writeFor(SECOND, 1);
        script.cluster.advanceMillis(30_000);
        require(quiet.dials() == 1, "a quiet client has dialed " + quiet.dials() + " times");

        world.crash(0, false, 3 * SECOND);
        List<Long> millis = script.writeFor(2 * SECOND, 1);

        require(millis.getFirst() <= 450, "the failover took " + millis.getFirst() + " ms");
        require(world.checker().offers().offers() == 0, "a leader has sent an offer");
        require(world.nodes().stream().allMatch(node -> node.timings.changes() == 0), "the timing has changed");
    }

    /** The client has connected while the cluster still had the timing of {@code lan}. */
    static void earlyCommitFollows(World world) {
        TimingScripts script = new TimingScripts(world, FAR_CONTINENTS);
        script.writeFor(SECOND, SDK);
        require(!world.node(0).raft.hasGeoTiming(), "the leader has chosen geo too soon");

        List<Long> millis = script.writeFor(20 * SECOND, SDK);
        require(millis.getLast() < 200, "a write from Asia takes " + millis.getLast() + " ms");
    }

    static void slowDiskMovesTheLeader(World world) {
        TimingScripts script = new TimingScripts(world, CITIES);
        script.awaitTiming(true);
        script.writeFor(SECOND, 1);

        world.node(0).disk.latency().fixSyncs(400 * MILLI);
        script.writeFor(25 * SECOND, 1);

        require(
                world.process(0).terms().getFirst().getEnd() == TermRecord.End.END_SLOW_DISK,
                "node 0 has not handed over because of its disk");
    }

    static void voterIsFixedToLan(World world) {
        TimingScripts script = new TimingScripts(world, FAR_CONTINENTS);
        script.cluster.advanceMillis(10_000);

        Timing timing = script.timingOf(0);
        require(timing.equals(Timing.ofMillis(50, 1000, 1400, 2200)), "the leader uses " + timing);
        require(script.timingOf(2).equals(Timing.LAN), "node 2 has changed its timing");
    }

    /** Node 2 is distant, and so is the learner. */
    static void onlyTheDistantVoterCounts(World world) {
        long far = 50 * MILLI;
        long[][] regions = {{0, 0, far, far}, {0, 0, far, far}, {far, far, 0, 0}, {far, far, 0, 0}};
        TimingScripts script = new TimingScripts(world, regions);
        script.awaitTiming(true);
        BooleanSupplier hasLan = () -> !world.node(0).raft.hasGeoTiming();

        world.crash(2, false, 31 * SECOND);
        require(!world.runUntil(hasLan, 30 * SECOND), "the leader has forgotten the distant voter");
        script.cluster.advanceMillis(3000);
        script.cluster.complete(
                script.cluster.begin(SimChange.of(List.of(), List.of(2)).setAllowFewVoters(true)));

        require(world.runUntil(hasLan, SECOND), "the distant learner keeps the timing of geo");
        List<String> recorded = world.process(0).records().getTimingsList().stream()
                .map(TimingRecord::getDescription)
                .map(text -> text.replaceAll("\\.[0-9]", ""))
                .toList();
        require(
                recorded.equals(List.of(
                        "Node 0 chose the timing of geo, because voter 2 is 100 ms away.",
                        "Node 0 chose the timing of lan, because the farthest voter is only 0 ms away.")),
                "the timeline has " + recorded);
    }

    /**
     * Just after the followers have adopted the other timing, the leader is cut off with its lease, and they restart
     * and elect a successor. The invariants check that the successor waits for the longer of the two leases.
     */
    static void changeMeetsRestartAndElection(World world, boolean toGeo) {
        TimingScripts script = new TimingScripts(world, toGeo ? ONE_SITE : CITIES);
        script.awaitTiming(!toGeo);
        script.cluster.advanceMillis(3000);
        world.network().setRegions(toGeo ? CITIES : ONE_SITE);
        script.awaitTiming(toGeo);
        script.cluster.advanceMillis(15);
        long leftNanos =
                world.node(0).validLease().endNanos() - world.node(0).clock.nanoTime();
        require(leftNanos > 600 * MILLI, "the leader has no long lease");

        script.cluster.partition(List.of(0), List.of(1, 2));
        world.crash(1, true, MILLI);
        world.crash(2, true, MILLI);
        long committed = world.committed().lastIndex();
        world.client(1).write(0);
        for (int i = 0; i < 20; i++) {
            world.client(0).read(0);
            script.cluster.advanceMillis(50);
        }

        script.cluster.await(
                "a successor commits",
                () -> world.leader() > 0 && world.committed().lastIndex() > committed);
        world.network().healAll();
        script.awaitTiming(toGeo);
    }

    private Timing timingOf(int node) {
        return world.node(node).raft.timing();
    }

    private void awaitTiming(boolean isGeo) {
        require(
                world.runUntil(
                        () -> world.nodes().stream().allMatch(node -> node.raft.hasGeoTiming() == isGeo), 25 * SECOND),
                "the nodes have not chosen " + (isGeo ? "geo" : "lan"));
    }

    /** Has a client write without a pause, and returns the milliseconds between its successes. */
    private List<Long> writeFor(long nanos, int id) {
        SimClient client = world.client(id);
        List<Long> millis = new ArrayList<>();
        long sinceNanos = world.now();
        for (long end = world.now() + nanos; world.now() < end; ) {
            client.write(0);
            require(world.runUntil(client::isIdle, 10 * SECOND), "a write has taken over 10 s");
            if (client.lastSuccessAtNanos() > sinceNanos) {
                millis.add((client.lastSuccessAtNanos() - sinceNanos) / MILLI);
                sinceNanos = client.lastSuccessAtNanos();
            }
        }
        return millis;
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("TimingSuitsDistances", problem);
        }
    }
}
