package io.tenure.raft;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Several cores on an in-memory network whose messages a test can drop, delay and duplicate. Each node's clock has its
 * own rate. Messages arrive at once unless held, and writes are synced at once unless {@code diskIsFast} is false.
 * Nothing happens between the test's calls.
 */
final class Cluster {
    /** A message in flight. */
    record Packet(int from, int to, Message message) {}

    private record Link(int from, int to) {}

    private final Tuning tuning;
    private final TreeMap<Integer, TestNode> nodes = new TreeMap<>();
    private final TreeMap<Integer, Draw> draws = new TreeMap<>();
    private final TreeMap<Integer, Double> rates = new TreeMap<>();
    private final TreeMap<Integer, Long> offsets = new TreeMap<>();
    private final List<Packet> wire = new ArrayList<>();
    private final Set<Link> cut = new HashSet<>();
    private final Set<Link> held = new HashSet<>();
    private Predicate<Packet> heldIf = packet -> false;
    private final Set<Integer> paused = new HashSet<>();
    /** The true time, from which the nodes' clocks are derived. */
    private long worldNanos = Tuning.nanos(10_000);

    /** Node 0 has the shortest election timeouts, the last node the longest. */
    Cluster(Tuning tuning) {
        this.tuning = tuning;
        for (int id = 0; id < tuning.nodes; id++) {
            draws.put(id, new Draw(tuning.nodes == 1 ? 0 : id / (tuning.nodes - 1.0)));
            add(id, draws.get(id));
        }
    }

    /** Creates nodes that share one random generator. */
    Cluster(Tuning tuning, RandomGenerator random) {
        this.tuning = tuning;
        for (int id = 0; id < tuning.nodes; id++) {
            add(id, random);
        }
    }

    static Cluster of(int nodes) {
        return new Cluster(Tuning.of(nodes));
    }

    private void add(int id, RandomGenerator random) {
        rates.put(id, 1.0);
        offsets.put(id, Tuning.nanos(1_000) * id);
        nodes.put(id, new TestNode(id, tuning, random, clock(id)));
    }

    TestNode node(int id) {
        return nodes.get(id);
    }

    List<TestNode> nodes() {
        return List.copyOf(nodes.values());
    }

    List<TestNode> others(int id) {
        return nodes.values().stream().filter(node -> node.id != id).toList();
    }

    private long clock(int id) {
        return offsets.get(id) + (long) (worldNanos * rates.get(id));
    }

    long worldNanos() {
        return worldNanos;
    }

    /** Sets the rate of a node's clock relative to true time. */
    Cluster skew(int id, double rate) {
        long before = clock(id);
        rates.put(id, rate);
        offsets.put(id, before - (long) (worldNanos * rate));
        return this;
    }

    /** Lets time pass for all; timers fire when they are due, messages arrive at once. */
    void advanceMillis(long millis) {
        long target = worldNanos + Tuning.nanos(millis);
        settle();
        for (TestNode next = nextToWake(target); next != null; next = nextToWake(target)) {
            worldNanos = Math.max(worldNanos, wakeInWorld(next));
            readClocks();
            next.tick();
            settle();
        }
        worldNanos = target;
        readClocks();
    }

    private TestNode nextToWake(long target) {
        TestNode first = null;
        for (TestNode node : nodes.values()) {
            boolean due = node.isUp() && !paused.contains(node.id) && wakeInWorld(node) <= target;
            if (due && (first == null || wakeInWorld(node) < wakeInWorld(first))) {
                first = node;
            }
        }
        return first;
    }

    private long wakeInWorld(TestNode node) {
        double world = (node.raft().wakeAtNanos() - offsets.get(node.id)) / rates.get(node.id);
        return rates.get(node.id) == 1.0
                ? node.raft().wakeAtNanos() - offsets.get(node.id)
                : (long) Math.ceil(world) + 1;
    }

    private void readClocks() {
        for (TestNode node : nodes.values()) {
            node.now = Math.max(node.now, clock(node.id));
        }
    }

    /** Lets time pass until {@code condition} holds; fails after {@code millisMax}. */
    void advanceUntil(Predicate<Cluster> condition, long millisMax) {
        for (long millis = 0; !condition.test(this); millis++) {
            if (millis >= millisMax) {
                throw new AssertionError("not within " + millisMax + " ms");
            }
            advanceMillis(1);
        }
    }

    /** Delivers messages until no deliverable ones remain. */
    void settle() {
        collect();
        for (Packet next = nextToDeliver(); next != null; next = nextToDeliver()) {
            deliver(next);
        }
    }

    private void collect() {
        for (TestNode node : nodes.values()) {
            for (Output.Send send : node.sent) {
                if (!cut.contains(new Link(node.id, send.to()))) {
                    wire.add(new Packet(node.id, send.to(), send.message()));
                }
            }
            node.sent.clear();
        }
    }

    private Packet nextToDeliver() {
        for (Packet packet : wire) {
            boolean waits = held.contains(new Link(packet.from, packet.to)) || heldIf.test(packet);
            if (!waits && !paused.contains(packet.to)) {
                return packet;
            }
        }
        return null;
    }

    /** Delivers one message, even over a held or cut link. */
    void deliver(Packet packet) {
        wire.remove(packet);
        TestNode to = nodes.get(packet.to);
        if (to.isUp() && !paused.contains(packet.to)) {
            to.now = Math.max(to.now, clock(to.id));
            to.receive(packet.from, packet.message);
        }
        collect();
    }

    /** Returns the undelivered messages from one node to another. */
    List<Packet> inFlight(int from, int to) {
        collect();
        return wire.stream().filter(each -> each.from == from && each.to == to).toList();
    }

    /** Returns all undelivered messages. */
    List<Packet> inFlight() {
        collect();
        return List.copyOf(wire);
    }

    /** Drops the undelivered messages that match. */
    void drop(Predicate<Packet> lost) {
        collect();
        wire.removeIf(lost);
    }

    /** Messages from one node to another wait from now on. */
    void hold(int from, int to) {
        held.add(new Link(from, to));
    }

    void release(int from, int to) {
        held.remove(new Link(from, to));
    }

    /** Messages that match wait from now on, until {@link #healAll}. */
    void holdIf(Predicate<Packet> fits) {
        heldIf = fits;
    }

    void cut(int from, int to) {
        cut.add(new Link(from, to));
        wire.removeIf(packet -> packet.from == from && packet.to == to);
    }

    void cutBoth(int one, int other) {
        cut(one, other);
        cut(other, one);
    }

    void isolate(int id) {
        others(id).forEach(other -> cutBoth(id, other.id));
    }

    void healAll() {
        cut.clear();
        held.clear();
        heldIf = packet -> false;
    }

    /** Pauses a process, which handles no timers or messages until {@link #resume}. */
    void pause(int id) {
        paused.add(id);
    }

    void resume(int id) {
        paused.remove(id);
        readClocks();
    }

    void crash(int id) {
        node(id).crash();
        wire.removeIf(packet -> packet.to == id);
    }

    void restart(int id) {
        node(id).boot(clock(id));
    }

    /** Gives this node the shortest election timeout from now on. */
    void favour(int id) {
        draws.forEach((other, draw) -> draw.position = other == id ? 0 : 1);
    }

    /** Waits until a leader, preferably {@code id}, has committed its first entry. */
    TestNode elect(int id) {
        favour(id);
        advanceUntil(cluster -> cluster.node(id).isLeader(), 20 * tuning.electionMaxMillis);
        settle();
        return node(id);
    }

    /** The leader of the latest term, or null. */
    TestNode leader() {
        TestNode leader = null;
        for (TestNode node : nodes.values()) {
            if (node.isLeader()
                    && (leader == null
                            || node.raft().currentTerm() > leader.raft().currentTerm())) {
                leader = node;
            }
        }
        return leader;
    }
}
