package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.cluster.Pong;
import io.tenure.config.Settings;
import io.tenure.protocol.proto.TermRecord;
import io.tenure.protocol.proto.TermRecord.End;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.ClientSetup;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNetwork;
import io.tenure.sim.world.SimWire;
import io.tenure.sim.world.World;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/** Scripts in which a cluster on three continents places its leader by latency. Europe wins the first election. */
final class CenterScripts {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final long MINUTE = 60 * SECOND;

    private static final int EUROPE = 0;
    private static final int US = 1;
    private static final int ASIA = 2;

    /** Half of the round trips of 93 ms from the US to Europe, 155 ms to Asia, and 220 ms between those. */
    private static final long[][] ONE_WAY_NANOS = {
        {0, 46_500_000, 110_000_000}, {46_500_000, 0, 77_500_000}, {110_000_000, 77_500_000, 0}
    };

    private static final List<Integer> CENTERED_MILLIS_MAX = List.of(105, 105, 168);
    private static final List<Integer> ETCD_CLIENTS = List.of(3, 3, 2);

    /** TCP hides the loss of 2% of the frames, but they and those behind them arrive some round trips late. */
    private static final SimNetwork.Conditions LOSSY =
            new SimNetwork.Conditions(100_000, 500_000, 0.02, 600 * MILLI, 0, 0, true);

    private final World world;

    private CenterScripts(World world) {
        this.world = world;
        world.network().setRegions(ONE_WAY_NANOS);
        for (int id = 0; id < world.scenario().clients; id++) {
            world.network().moveTo(world.endpointOf(world.client(id)), id % ONE_WAY_NANOS.length);
        }
        Script.startAndElect0(world);
        world.filter((_, _, _) -> true);
    }

    /** The settings name only the members. The first client of each region is an SDK, which reports where it is. */
    static Scenario world(long seed) {
        Scenario scenario = Scenario.shipped(seed, Settings.Profile.AUTO, 3, 0).withPlacement("");
        for (int region = 0; region < ONE_WAY_NANOS.length; region++) {
            scenario.applications.put(
                    region, new ClientSetup(ConnectionPolicy.SDK, ClientSetup.Given.ALL, region, 0, false));
        }
        return scenario;
    }

    static Scenario worldThatAsksForLatency() {
        return world(0).withPlacement("byLatency: true");
    }

    /**
     * Each of etcd's clients sends its next write when the last is done. So Asia, which gains from the move, sends the
     * fewest.
     */
    static void findsTheCenter(World world) {
        CenterScripts script = new CenterScripts(world);
        long endNanos = 45 * SECOND;
        world.runUntil(() -> false, SECOND);
        script.mediansMillis(true, endNanos - world.now());
        for (boolean writes : new boolean[] {true, false}) {
            List<Long> medians = script.mediansMillis(writes, 2 * SECOND);
            world.trace("script: " + (writes ? "writes" : "reads") + " take " + medians + " ms");
            check(
                    IntStream.range(0, medians.size())
                            .allMatch(site -> medians.get(site) <= CENTERED_MILLIS_MAX.get(site)),
                    (writes ? "writes" : "reads") + " from Europe, the US and Asia take " + medians + " ms");
        }
        check(
                world.process(EUROPE).terms().stream()
                        .map(TermRecord::getEnd)
                        .toList()
                        .contains(End.END_LATENCY),
                "the timeline does not say why the leader has moved");
    }

    /** Runs etcd's clients at each site for this long, and returns the median latency by site. */
    private List<Long> mediansMillis(boolean writes, long nanos) {
        List<List<Long>> latencies = new ArrayList<>();
        for (int site = 0; site < ONE_WAY_NANOS.length; site++) {
            latencies.add(new ArrayList<>());
            for (int i = 0; i < ETCD_CLIENTS.get(site); i++) {
                keepCalling(site, writes, world.now() + nanos, latencies.get(site));
            }
        }
        world.runUntil(() -> false, nanos);
        latencies.forEach(Collections::sort);
        return latencies.stream()
                .map(each -> each.isEmpty() ? Long.MAX_VALUE : Math.ceilDiv(each.get(each.size() / 2), MILLI))
                .toList();
    }

    private void keepCalling(int site, boolean writes, long untilNanos, List<Long> latencies) {
        long startNanos = world.now();
        if (startNanos < untilNanos) {
            world.etcd().callAt(site, writes, isDone -> {
                if (isDone) {
                    latencies.add(world.now() - startNanos);
                }
                world.timeline().in(isDone ? 0 : 100 * MILLI, () -> keepCalling(site, writes, untilNanos, latencies));
            });
        }
    }

    /** The operator's choice outlasts a better forecast, but not the leadership that it began. */
    static void operatorChooses(World world) {
        CenterScripts script = new CenterScripts(world);
        script.transferTo(EUROPE);
        script.staysFor(EUROPE, MINUTE);
        script.transferTo(ASIA);
        script.staysFor(ASIA, 2 * MINUTE);

        world.filter(Script.onlyElects(ASIA));
        long term = world.node(ASIA).raft.currentTerm();
        world.process(ASIA).pause(5 * SECOND);
        await(
                world,
                "Asia is elected again",
                () -> Script.leads(world, ASIA) && world.node(ASIA).raft.currentTerm() > term,
                MINUTE);
        world.filter((_, _, _) -> true);
        script.movesTo(US);
    }

    /** Right after leadership has moved to the center, nearly all reads come from Europe. */
    static void latencyChooses(World world) {
        CenterScripts script = new CenterScripts(world);
        script.movesTo(US);
        script.keepReading(() -> EUROPE, 0, world.now() + 2 * MINUTE);
        script.staysFor(US, 2 * MINUTE);
    }

    /** The links of the leader in the center lose packets. They recover as soon as it has given way. */
    static void centerLosesPackets(World world) {
        CenterScripts script = new CenterScripts(world);
        script.movesTo(US);
        world.filter((from, to, message) -> {
            if (from == US && message instanceof Pong pong && pong.number() % 2 == 0) {
                world.network().holdUntil(from, to, world.now() + 400 * MILLI);
            }
            return true;
        });
        script.movesTo(EUROPE);
        world.filter((_, _, _) -> true);
        script.staysFor(EUROPE, 2 * MINUTE);
    }

    /** With {@code byLatency: true}, leadership returns even after an operator's transfer. */
    static void hasNoHolds(World world) {
        CenterScripts script = new CenterScripts(world);
        script.transferTo(ASIA);
        script.movesTo(US);
    }

    /** The US reports no load, like a node of version 0.11.0, until it is upgraded. */
    static void centerIsOld(World world) {
        CenterScripts script = new CenterScripts(world);
        world.filter((from, to, message) -> {
            if (from != US || !(message instanceof Pong pong) || pong.load() == null) {
                return true;
            }
            byte[] frame = SimWire.bytesOf(new PeerCodec(from)
                    .encode(new Pong(
                            pong.number(), pong.roundTrips(), pong.health(), null, pong.allowsGeoHeartbeats())));
            world.timeline().in(ONE_WAY_NANOS[from][to], () -> world.process(to).receive(from, frame));
            return false;
        });
        script.staysFor(EUROPE, MINUTE);
        world.filter((_, _, _) -> true);
        script.movesTo(US);
    }

    /** For half an hour on lossy links, nearly all reads come from one region, which changes every two minutes. */
    static void loadShifts(World world) {
        CenterScripts script = new CenterScripts(world);
        await(
                world,
                "the timing of geo",
                () -> world.nodes().stream().allMatch(node -> node.raft.hasGeoTiming()),
                MINUTE);
        world.network().setConditions(LOSSY);
        long endNanos = world.now() + 30 * MINUTE;
        script.keepReading(
                () -> (int) ((world.now() / (2 * MINUTE) + world.scenario().seed) % ONE_WAY_NANOS.length), 0, endNanos);
        TreeSet<Long> terms = new TreeSet<>();
        world.runUntil(
                () -> {
                    if (world.leader() >= 0) {
                        terms.add(world.node(world.leader()).raft.currentTerm());
                    }
                    return terms.size() > 4;
                },
                endNanos - world.now());
        world.trace("script: terms " + terms + " had leaders");
        check(terms.size() <= 4, "the leader has moved four times: " + script.describeEnds());
        check(terms.size() >= 3, "the leader has not followed the load; terms " + terms + " had leaders");
    }

    private List<String> describeEnds() {
        return IntStream.range(0, ONE_WAY_NANOS.length)
                .boxed()
                .flatMap(node -> world.process(node).terms().stream().filter(term -> term.getLeader() == node))
                .sorted(Comparator.comparingLong(TermRecord::getTerm))
                .map(term -> "node " + term.getLeader() + " until " + term.getEndMillis() + " ms, " + term.getEnd())
                .toList();
    }

    /** The busy region reads four times a second, and each region writes now and then. */
    private void keepReading(IntSupplier busyRegion, long step, long untilNanos) {
        world.client(busyRegion.getAsInt()).read(0);
        if (step % 20 == 0) {
            world.client((int) (step / 20 % ONE_WAY_NANOS.length)).write(0);
        }
        if (world.now() < untilNanos) {
            world.timeline().in(250 * MILLI, () -> keepReading(busyRegion, step + 1, untilNanos));
        }
    }

    private void transferTo(int node) {
        world.runUntil(() -> false, SECOND);
        SimClient operator = world.client(0);
        operator.transfer(node);
        await(world, "the transfer is done", () -> operator.isIdle() && Script.leads(world, node));
    }

    private void staysFor(int node, long nanos) {
        BooleanSupplier hasLeft = () -> !Script.leads(world, node);
        check(!world.runUntil(hasLeft, nanos), "leadership has left node " + node);
    }

    private void movesTo(int node) {
        check(world.runUntil(() -> Script.leads(world, node), 2 * MINUTE), "leadership has not moved to node " + node);
    }

    private static void check(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("LeaderIsPlaced", problem);
        }
    }
}
