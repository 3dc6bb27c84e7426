package io.tenure.sim.faults;

import io.tenure.config.Settings;
import io.tenure.raft.Input;
import io.tenure.raft.PeerMessage;
import io.tenure.sim.world.MessageFilter;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.World;
import io.tenure.transport.peer.Lane;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Faults that do not end or that keep coming back, and what they leave of the cluster. Links fail as they would under
 * TCP.
 */
public final class LastingFaults implements MessageFilter {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;

    /** The transport closes a connection after this long without an acknowledgement. */
    private static final long LINK_TIMEOUT_NANOS = 3 * SECOND;

    private static final int SMALL_FRAME_BYTES_MAX = 1024;
    /** How long a recurring fault lasts or stays away. These lie on both sides of every lease and timeout. */
    private static final long[] PHASE_MILLIS = {200, 500, 800, 1200, 2000, 2800, 4000, 8000, 12_000};

    private static final long UNUSABLE = Long.MAX_VALUE;

    /** One direction between two nodes, from best to worst. */
    private enum Path {
        GOOD,
        NARROW,
        /** The first large frame stalls the main connection. */
        DROPS_LARGE_FRAMES,
        /** The control connection works, but nothing arrives on the main connection. */
        STALLED,
        CUT
    }

    private final World world;
    private final int voters;
    private final long endNanos;
    private final Path[][] paths;

    /** Each node's fsync time: 0 for a fast disk, and {@link #UNUSABLE} if the node stores nothing. */
    private final long[] fsyncNanos;

    private long newestFaultNanos;
    private long recurredUntilNanos;

    /** The run ends the faults at {@code endNanos} at the latest. */
    public LastingFaults(World world, long endNanos) {
        this.world = world;
        this.endNanos = endNanos;
        voters = world.scenario().nodes;
        fsyncNanos = new long[world.scenario().machines];
        paths = new Path[fsyncNanos.length][fsyncNanos.length];
        Arrays.stream(paths).forEach(row -> Arrays.fill(row, Path.GOOD));
        newestFaultNanos = world.now();
    }

    /** The slowest fsync with which the profile guarantees progress. */
    public long fsyncNanosMax() {
        return (world.scenario().profile == Settings.Profile.GEO ? 800 : 100) * MILLI;
    }

    /** Adds a random fault that leaves {@code majority} able to serve. Half of the faults aim at the leader. */
    public void addRandom(RandomGenerator random, List<Integer> majority) {
        int node = world.leader() >= 0 && random.nextBoolean() ? world.leader() : world.anyInService(random);
        boolean isNeeded = majority.contains(node);
        int kind = random.nextInt(12);
        if (kind < 6) {
            List<Integer> peers = new ArrayList<>(world.inService());
            peers.removeIf(peer -> peer == node || (isNeeded && majority.contains(peer)));
            Collections.shuffle(peers, new Random(random.nextLong()));
            boolean isOutgoing = random.nextBoolean();
            for (int peer : peers.subList(0, 1 + random.nextInt(peers.size()))) {
                breakLink(kind, isOutgoing ? node : peer, isOutgoing ? peer : node);
            }
        } else if (kind == 6) {
            world.inService().forEach(each -> slowDisk(each, fsyncNanosMax()));
        } else if (kind == 7 || isNeeded) {
            slowDisk(node, random.nextInt(3) == 0 ? fsyncNanosMax() / (2 + random.nextInt(6)) : fsyncNanosMax());
        } else if (kind == 8) {
            slowDisk(node, fsyncNanosMax() + random.nextLong(3 * SECOND));
        } else if (kind == 9) {
            disable(node, "has a hung disk");
            world.node(node).disk.latency().stallUntil(endNanos);
        } else if (kind == 10) {
            fillDisk(node, random.nextBoolean() ? 0 : Scenario.DISK_RESERVE_BYTES / 2);
        } else if (random.nextBoolean()) {
            kill(node);
        } else {
            vanish(node);
        }
    }

    /**
     * Adds a fault that comes and goes, at one or all links of a node, or in its process. It spares {@code majority}.
     */
    public void addRecurring(RandomGenerator random, List<Integer> majority) {
        List<Integer> others = new ArrayList<>(world.inService());
        others.removeAll(majority);
        int node = others.contains(world.leader()) ? world.leader() : others.get(random.nextInt(others.size()));
        int peer = majority.contains(world.leader()) ? world.leader() : majority.get(0);
        long downNanos = drawPhaseNanos(random);
        long periodNanos = downNanos + drawPhaseNanos(random);
        Runnable fault = drawPassingFault(random, node, peer, downNanos);
        onFault("node " + node + " has a fault for " + downNanos / MILLI + " ms in every " + periodNanos / MILLI
                + " ms");
        recur(fault, downNanos, periodNanos);
    }

    /** Returns a fault within {@code majority}. Nobody may be able to serve meanwhile, so each run is a new fault. */
    public Runnable drawFaultOfMajority(RandomGenerator random, List<Integer> majority, long downNanos) {
        int node = majority.contains(world.leader()) && random.nextBoolean() ? world.leader() : majority.get(0);
        int peer = majority.get(node == majority.get(0) ? 1 : 0);
        Runnable fault = drawPassingFault(random, node, peer, downNanos);
        return () -> {
            onFault("node " + node + " of the last majority has a fault for " + downNanos / MILLI + " ms");
            recurredUntilNanos = Math.max(recurredUntilNanos, world.now() + downNanos);
            fault.run();
        };
    }

    public static long drawPhaseNanos(RandomGenerator random) {
        return MILLI * PHASE_MILLIS[random.nextInt(PHASE_MILLIS.length)];
    }

    private Runnable drawPassingFault(RandomGenerator random, int node, int peer, long nanos) {
        return switch (random.nextInt(5)) {
            case 0, 1 -> () -> interrupt(node, peer, nanos);
            case 2, 3 -> () -> isolate(node, nanos);
            default -> () -> pause(node, nanos);
        };
    }

    /** Runs a fault that lasts {@code downNanos} now, and again in each period. */
    public void recur(Runnable fault, long downNanos, long periodNanos) {
        if (world.isInFaultPhase()) {
            recurredUntilNanos = Math.max(recurredUntilNanos, world.now() + downNanos);
            fault.run();
            world.timeline().in(periodNanos, () -> recur(fault, downNanos, periodNanos));
        }
    }

    private void pause(int node, long nanos) {
        if (world.process(node) != null) {
            world.trace("node " + node + " is paused");
            world.process(node).pause(nanos);
        }
    }

    /** Interrupts all links of a node for a while. */
    public void isolate(int node, long nanos) {
        world.inService().stream().filter(peer -> peer != node).forEach(peer -> interrupt(node, peer, nanos));
    }

    private void interrupt(int one, int other, long nanos) {
        world.trace("the link between nodes " + one + " and " + other + " is interrupted");
        interruptOneWay(one, other, nanos);
        interruptOneWay(other, one, nanos);
    }

    private void interruptOneWay(int from, int to, long nanos) {
        if (nanos < LINK_TIMEOUT_NANOS) {
            world.network().holdUntil(from, to, world.now() + nanos);
            return;
        }
        world.network().cut(from, to);
        afterLinkTimeout(() -> reportLoss(from, to));
        world.timeline().in(nanos, () -> {
            if (paths[from][to] != Path.CUT) {
                world.network().restore(from, to);
                if (world.process(from) != null) {
                    world.process(from).linkUp(to);
                }
            }
        });
    }

    private void breakLink(int kind, int from, int to) {
        switch (kind) {
            case 0, 1 -> cut(from, to);
            case 2 -> cutOneWay(from, to);
            case 3 -> narrow(from, to, 16_000);
            case 4 -> worsen(from, to, Path.DROPS_LARGE_FRAMES);
            default -> worsen(from, to, Path.STALLED);
        }
    }

    public void kill(int node) {
        disable(node, "is dead");
        world.crash(node, false, endNanos - world.now());
    }

    /** Loses a machine without closing its connections. */
    public void vanish(int node) {
        world.inService().stream().filter(peer -> peer != node).forEach(peer -> cut(node, peer));
        world.network().isolate(node, world.scenario().machines + world.scenario().clients);
        kill(node);
    }

    public void fillDisk(int node, long bytesLeft) {
        disable(node, "has a full disk");
        world.node(node).disk.fill(bytesLeft);
    }

    private void disable(int node, String how) {
        onFault("node " + node + " " + how);
        fsyncNanos[node] = UNUSABLE;
    }

    public void slowDisk(int node, long nanos) {
        if (nanos > fsyncNanos[node]) {
            onFault("an fsync of node " + node + " takes " + nanos / MILLI + " ms");
            fsyncNanos[node] = nanos;
            world.node(node).disk.latency().fixSyncs(nanos);
        }
    }

    public void cut(int one, int other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    private void cutOneWay(int from, int to) {
        worsen(from, to, Path.CUT);
        world.network().cut(from, to);
        afterLinkTimeout(() -> reportLoss(from, to));
    }

    private void reportLoss(int from, int to) {
        if (world.process(from) != null) {
            world.process(from).offer(new Input.LinkLost(to));
        }
    }

    private void afterLinkTimeout(Runnable action) {
        world.timeline().in(LINK_TIMEOUT_NANOS, () -> {
            if (world.isInFaultPhase()) {
                action.run();
            }
        });
    }

    public void narrow(int from, int to, long bytesPerSecond) {
        worsen(from, to, Path.NARROW);
        world.network().queue(from, to).limit(bytesPerSecond);
    }

    private void worsen(int from, int to, Path path) {
        if (path.compareTo(paths[from][to]) > 0) {
            onFault("the path from " + from + " to " + to + " is " + path);
            paths[from][to] = path;
        }
    }

    private void onFault(String fault) {
        world.trace("from now on, " + fault);
        newestFaultNanos = world.now();
    }

    @Override
    public boolean passes(int from, int to, PeerMessage message) {
        if (paths[from][to] == Path.DROPS_LARGE_FRAMES
                && new PeerCodec(from).encode(message).getSerializedSize() > SMALL_FRAME_BYTES_MAX) {
            worsen(from, to, Path.STALLED);
            // The connection times out, and the large handshakes of its successors do not arrive either.
            afterLinkTimeout(() -> {
                worsen(from, to, Path.CUT);
                world.network().cut(from, to);
                reportLoss(from, to);
            });
        }
        return paths[from][to] != Path.STALLED || Lane.of(message) == Lane.CONTROL;
    }

    /** When the newest fault began, or first had an effect. */
    public long newestFaultNanos() {
        return newestFaultNanos;
    }

    /** When the latest occurrence of a recurring fault ends. */
    public long recurredUntilNanos() {
        return recurredUntilNanos;
    }

    /** Whether this node could commit writes as the leader, however slowly. */
    public boolean canCommit(int node) {
        return hasMajority(node, UNUSABLE - 1, Path.DROPS_LARGE_FRAMES);
    }

    /** Whether this node can be elected by voters whose disks are not slow. */
    public boolean hasFastMajority(int node) {
        long fastNanosMax = world.scenario().profile == Settings.Profile.GEO ? 250 * MILLI : 90 * MILLI;
        return hasMajority(node, fastNanosMax, Path.STALLED);
    }

    private boolean hasMajority(int node, long nanosMax, Path worst) {
        long count = IntStream.range(0, voters)
                .filter(voter -> fsyncNanos[voter] <= nanosMax)
                .filter(voter -> paths[node][voter].compareTo(worst) <= 0 && paths[voter][node].compareTo(worst) <= 0)
                .count();
        return fsyncNanos[node] <= nanosMax && count > voters / 2;
    }
}
