package io.tenure.sim.scripts;

import io.tenure.config.Settings;
import io.tenure.raft.lease.ReadLease;
import io.tenure.sim.faults.ClientLinkFaults;
import io.tenure.sim.faults.LastingFaults;
import io.tenure.sim.faults.Nemesis;
import io.tenure.sim.invariants.ClientsAreServedAgain;
import io.tenure.sim.invariants.ClusterRecovers;
import io.tenure.sim.invariants.HandoverDoesNoHarm;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Checks that a cluster with the settings of a profile serves while its faults last (docs/guarantees.md). The idea is
 * that of TigerBeetle's liveness mode. Each of three regions has a writer and a reader, with one call at a time.
 * Further clients are applications with networks of their own.
 */
public final class LivenessRun {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;

    /** The one-way latencies between the US, Europe and Asia. */
    private static final long[][] CONTINENTS = regions(46, 77, 115);

    private static final long[][] ONE_CONTINENT = regions(15, 33, 18);
    private static final long[][] ONE_SITE = regions(0, 0, 0);

    /** With the network's own latency, these are just above and just below the thresholds of the choice. */
    private static final long[][] CITIES = regions(5, 6, 5);

    private static final long[][] ZONES = regions(2, 3, 3);

    private static final int REGIONS = 3;

    /** A longer distance shows after 18 pings. */
    private static final long CHOICE_NANOS_MAX = 25 * SECOND;

    /** Every client is served this soon after the newest fault, and after its last success. */
    private static final long OUTAGE_NANOS_MAX = 30 * SECOND;

    /** Leadership has settled this long after the newest fault. */
    private static final long SETTLE_NANOS = 60 * SECOND;

    private static final long SETTLED_GAP_NANOS_MAX = 15 * SECOND;
    private static final long OBSERVED_NANOS = 100 * SECOND;
    private static final long FAULTS_APART_NANOS_MAX = 12 * SECOND;

    /** How often the last majority is interrupted: enough for each wait of a leader that keeps losing its term. */
    private static final int MAJORITY_FAULTS = 4;

    private final World world;
    private final ScriptedCluster cluster;
    private final RandomGenerator random;
    private final long roundTripNanos;
    private LastingFaults faults;
    private HandoverDoesNoHarm handovers;
    private ClientsAreServedAgain applications;
    private long writesFromNanos;

    /** Starts a cluster that node 0 leads. Under the profile {@code geo}, it spans three continents. */
    LivenessRun(World world) {
        this(world, CONTINENTS);
    }

    LivenessRun(World world, long[][] geoRegions) {
        this(world, new SplittableRandom(1), geoRegions, ONE_SITE, false);
    }

    /** If the cluster {@code moves}, it begins with the distances that suit the other timing. */
    private LivenessRun(World world, RandomGenerator random, long[][] geoRegions, long[][] lanRegions, boolean moves) {
        this.world = world;
        this.random = random;
        Scenario scenario = world.scenario();
        world.trace(scenario.toString());
        boolean isGeo = scenario.profile == Settings.Profile.GEO;
        long[][] regions = isGeo ? geoRegions : lanRegions;
        roundTripNanos = 2 * Math.max(regions[0][2], regions[1][2]) + MILLI;
        world.network().setRegions(moves ? (isGeo ? lanRegions : geoRegions) : regions);
        for (int id = 0; id < scenario.clients; id++) {
            world.network().moveTo(world.endpointOf(world.client(id)), id % REGIONS);
        }
        cluster = new ScriptedCluster(world, scenario.machines - scenario.nodes);
        cluster.letAnyoneCampaign();
        if (moves) {
            awaitTiming(!isGeo);
            world.network().setRegions(regions);
        }
        awaitTiming(isGeo);
        IntStream.range(0, 2 * REGIONS).forEach(this::call);
        scenario.applications.keySet().forEach(id -> world.client(id).keepCalling());
        world.runUntil(() -> false, 5 * SECOND);
    }

    /** The bounds of a run are those of its profile, so the nodes must have chosen that timing before faults begin. */
    private void awaitTiming(boolean isGeo) {
        BooleanSupplier hasTiming = () -> world.nodes().stream().allMatch(node -> node.raft.hasGeoTiming() == isGeo);
        if (!world.runUntil(hasTiming, CHOICE_NANOS_MAX)) {
            throw new Violation("TimingSuitsDistances", "the nodes have not chosen " + (isGeo ? "geo" : "lan"));
        }
    }

    static long[][] regions(long millis01, long millis02, long millis12) {
        return new long[][] {
            {0, millis01 * MILLI, millis02 * MILLI},
            {millis01 * MILLI, 0, millis12 * MILLI},
            {millis02 * MILLI, millis12 * MILLI, 0}
        };
    }

    /**
     * Makes one to three random faults permanent or recurring. Some seeds have passing faults first, some are idle at
     * first, and some begin with a recurring fault of their last majority.
     */
    public static void runSeed(World world, RandomGenerator random) {
        LivenessRun run = start(world, random);
        for (int holder = random.nextInt(6); holder < REGIONS; holder++) {
            run.cluster.complete(run.cluster.begin(ReadLeaseScripts.update(holder, true)));
        }
        if (world.scenario().hasSmallWindow) {
            run.writeLongLog(); // It waits until all members have the whole log, so nobody else may write yet.
        }
        if (world.scenario().seed % 2 == 0) {
            world.client(0).holder().begin();
            world.client(1).holder().begin();
        }
        if (world.scenario().hasEtcd) {
            world.etcd().begin();
        }
        if (random.nextInt(3) == 0) {
            run.injectPassingFaults();
        }
        if (random.nextInt(4) == 0) {
            run.pauseWrites(40 * SECOND);
        }
        List<Integer> voters = new ArrayList<>(
                IntStream.range(0, world.scenario().nodes).boxed().toList());
        Collections.shuffle(voters, new Random(random.nextLong()));
        List<Integer> majority = voters.subList(0, voters.size() / 2 + 1);
        boolean hitsMajority = random.nextInt(5) == 0;
        LastingFaults faults = run.beginFaults(hitsMajority ? (MAJORITY_FAULTS + 1) * 2 * OUTAGE_NANOS_MAX : 0);
        ClientLinkFaults clientLinks = new ClientLinkFaults(world);
        clientLinks.begin();
        if (hitsMajority) {
            voters.subList(majority.size(), voters.size()).forEach(faults::vanish);
            run.keepInterrupting(majority);
        }
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            run.observe(random.nextBoolean() ? 0 : random.nextLong(FAULTS_APART_NANOS_MAX), () -> {});
            if (random.nextInt(4) == 0) {
                faults.addRecurring(random, majority);
            } else {
                faults.addRandom(random, majority);
            }
            clientLinks.strike();
        }
        run.requireProgress();
    }

    private static LivenessRun start(World world, RandomGenerator random) {
        long[][] geoRegions = random.nextInt(3) == 0 ? ONE_CONTINENT : CONTINENTS;
        if (!world.scenario().choosesTiming) {
            return new LivenessRun(world, random, geoRegions, ONE_SITE, false);
        }
        boolean isClose = random.nextInt(4) == 0;
        return new LivenessRun(
                world, random, isClose ? CITIES : geoRegions, isClose ? ZONES : ONE_SITE, random.nextInt(3) == 0);
    }

    private void keepInterrupting(List<Integer> majority) {
        observe(FAULTS_APART_NANOS_MAX, () -> {});
        long downNanos = LastingFaults.drawPhaseNanos(random);
        long upNanos = LastingFaults.drawPhaseNanos(random);
        Runnable fault = faults.drawFaultOfMajority(random, majority, downNanos);
        for (int round = 0; round < MAJORITY_FAULTS; round++) {
            fault.run();
            observe(downNanos, () -> {});
            requirePromptElections();
            observe(upNanos, () -> {});
        }
    }

    /** Runs until a leader serves, which may first await a read lease. Votes may split, so each term has this bound. */
    private void requirePromptElections() {
        long nanosMax = MILLI * (2L * world.scenario().electionMillisMax + ReadLease.MILLIS) + 4 * roundTripNanos;
        while (!hasServingLeader()) {
            long term = highestTerm();
            if (!world.runUntil(() -> hasServingLeader() || highestTerm() > term, nanosMax)) {
                throw new Violation(
                        "ServesDuringFaults", "nobody serves or starts an election for " + nanosMax / MILLI + " ms");
            }
            requireService(faults.newestFaultNanos(), OUTAGE_NANOS_MAX);
        }
    }

    private long highestTerm() {
        return world.nodes().stream()
                .filter(node -> node.raft != null)
                .mapToLong(node -> node.raft.currentTerm())
                .max()
                .orElseThrow();
    }

    boolean hasServingLeader() {
        return world.nodes().stream()
                .anyMatch(node ->
                        node.validLease() != null && node.log.term(node.raft.commitIndex()) == node.raft.currentTerm());
    }

    private void injectPassingFaults() {
        Nemesis nemesis = new Nemesis(world, random);
        nemesis.begin();
        world.runUntil(() -> false, 10 * MILLI * world.scenario().electionMillisMax);
        nemesis.end();
        world.endFaults();
        // The restarts and repairs that are already scheduled must not undo a lasting fault.
        world.runUntil(() -> false, 12 * MILLI * world.scenario().electionMillisMax);
        Script.await(world, "all members are intact", new ClusterRecovers(world)::isWhole, 60 * SECOND);
    }

    /** Makes the log twenty times as long as a small window. */
    void writeLongLog() {
        for (int i = 0; i < 80; i++) {
            cluster.write(Scenario.SMALL_WINDOW_BYTES / 4);
        }
        cluster.settle();
    }

    void pauseWrites(long nanos) {
        writesFromNanos = world.now() + nanos;
    }

    private void call(int id) {
        SimClient client = world.client(id);
        if (client.isFinished()) {
            return;
        }
        if (client.isIdleButForRenewals() && !isWriter(id)) {
            client.read(random.nextInt(world.scenario().keys));
        } else if (client.isIdleButForRenewals() && world.now() >= writesFromNanos) {
            client.write(random.nextInt(4) == 0 ? 1500 : 0);
        }
        world.timeline().in(random.nextLong(SECOND), () -> call(id));
    }

    private static boolean isWriter(int client) {
        return client < REGIONS;
    }

    LastingFaults beginFaults() {
        return beginFaults(0);
    }

    private LastingFaults beginFaults(long extraNanos) {
        faults = new LastingFaults(
                world, world.now() + extraNanos + 3 * FAULTS_APART_NANOS_MAX + OBSERVED_NANOS + SECOND);
        handovers = new HandoverDoesNoHarm(world, faults, roundTripNanos);
        applications = new ClientsAreServedAgain(world, faults::canCommit);
        world.filter((from, to, message) -> {
            handovers.onMessage(from, to, message);
            return faults.passes(from, to, message);
        });
        return faults;
    }

    /** Requires that all clients are served, and that leadership settles. A preferred node may still take over. */
    void requireProgress() {
        Set<Long> settledTerms = new TreeSet<>();
        observe(OBSERVED_NANOS, () -> {
            long settledNanos = Math.max(faults.newestFaultNanos(), writesFromNanos) + SETTLE_NANOS;
            requireService(settledNanos, SETTLED_GAP_NANOS_MAX);
            if (world.now() > settledNanos && world.leader() >= 0) {
                settledTerms.add(world.node(world.leader()).raft.currentTerm());
            }
            if (settledTerms.size() > 2) {
                throw new Violation("LeadershipSettles", "terms " + settledTerms + " had leaders without a new fault");
            }
        });
    }

    /** Runs for a while. Every few milliseconds, it checks the clients, the handovers and {@code check}. */
    void observe(long nanos, Runnable check) {
        world.runUntil(
                () -> {
                    handovers.check();
                    applications.check();
                    requireService(faults.newestFaultNanos(), OUTAGE_NANOS_MAX);
                    check.run();
                    return false;
                },
                nanos);
    }

    private void requireService(long fromNanos, long gapNanosMax) {
        long etcdGapNanos =
                world.scenario().hasEtcd ? world.now() - Math.max(world.etcd().unservedSinceNanos(), fromNanos) : 0;
        if (etcdGapNanos > gapNanosMax / 2) {
            world.etcd().probeReads();
        }
        if (etcdGapNanos > gapNanosMax) {
            throw new Violation(
                    "EtcdPortServes", "no port has served a write or a read for " + gapNanosMax / SECOND + " s");
        }
        for (int id = 0; id < 2 * REGIONS; id++) {
            long sinceNanos = Math.max(world.client(id).lastSuccessAtNanos(), isWriter(id) ? writesFromNanos : 0);
            if (world.now() - Math.max(sinceNanos, fromNanos) > gapNanosMax) {
                throw new Violation(
                        "ServesDuringFaults",
                        "client " + id + " has had no " + (isWriter(id) ? "write" : "read") + " for "
                                + gapNanosMax / SECOND + " s");
            }
        }
    }
}
