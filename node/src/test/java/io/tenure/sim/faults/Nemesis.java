package io.tenure.sim.faults;

import io.tenure.sim.invariants.Roster;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimDisk;
import io.tenure.sim.world.SimNetwork;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Injects random faults. A quarter of them target leases: a leader that has just renewed its lease, the followers that
 * promised it, or several elections in quick succession.
 */
public final class Nemesis {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final Scenario scenario;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final RandomGenerator fills;
    private boolean ended;

    public Nemesis(World world, RandomGenerator random) {
        this.world = world;
        this.scenario = world.scenario();
        this.network = world.network();
        this.random = random;
        this.fills = new SplittableRandom(scenario.seed);
    }

    public void begin() {
        world.timeline().in(20 * MILLI, this::injectFault);
        if (scenario.fillNanosMean > 0) {
            world.timeline().in(scenario.fillNanosMean, this::fillDisks);
        }
    }

    /** Starts no further faults. */
    public void end() {
        ended = true;
    }

    /**
     * Injects a fault as a leader sends a new configuration: the entry reaches only some members, or the leader fails
     * soon after.
     */
    public void onChange(int leader) {
        if (ended || random.nextInt(3) > 0) {
            return;
        }
        long delay = random.nextLong(10 * MILLI);
        switch (random.nextInt(8)) {
            case 0 -> isolate(leader);
            case 1 -> after(delay, () -> crash(leader));
            case 2 -> after(delay, () -> chaseLeaders(leader));
            case 3 -> withholdPromises();
            case 4, 5 -> after(random.nextInt(3) * delay, () -> damage(world.anyInService(random)));
            default -> {
                world.trace("the new configuration reaches only some members");
                othersInRandomOrder(leader).stream()
                        .filter(other -> random.nextInt(3) > 0)
                        .forEach(other -> network.cut(leader, other));
                after(delay, () -> crash(leader));
            }
        }
        after(MILLI * random.nextInt(4 * scenario.electionMillisMax), this::heal);
    }

    /**
     * Injects a fault while only this follower knows of a commit: the leader does not hear of it, or one of the two
     * nodes fails.
     */
    void onEarlyCommit(int follower, int leader) {
        if (ended || leader < 0) {
            return;
        }
        int target = random.nextBoolean() ? follower : leader;
        switch (random.nextInt(4)) {
            case 0 -> after(0, () -> isolateOneWay(leader));
            case 1 -> after(0, () -> isolate(target));
            case 2 -> after(0, () -> crash(target));
            default -> after(0, () -> damage(target));
        }
        after(MILLI * random.nextInt(2 * scenario.electionMillisMax), this::heal);
    }

    private void withholdPromises() {
        int nodes = random.nextBoolean() ? (1 << scenario.machines) - 1 : random.nextInt(1 << scenario.machines);
        long nanos = MILLI * (1 + random.nextInt(3 * scenario.electionMillisMax));
        world.trace("nodes " + Roster.ids(nodes) + " promise nothing for " + nanos / MILLI + " ms");
        world.transport().askNoPromisesOf(nodes);
        after(nanos, () -> world.transport().askNoPromisesOf(0));
    }

    private void injectFault() {
        if (ended) {
            return;
        }
        world.timeline().in((long) (-Math.log(1 - random.nextDouble()) * scenario.faultNanosMean), this::injectFault);
        int leader = world.leader();
        if (leader >= 0 && random.nextInt(4) == 0) {
            targetLease(leader);
            return;
        }
        int target = leader >= 0 && random.nextBoolean() ? leader : world.anyInService(random);
        if (random.nextInt(30) == 0) {
            withholdPromises();
        }
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> heal();
            case 3 -> isolate(target);
            case 4 -> isolateOneWay(target);
            case 5 -> cutSome();
            case 6 -> split();
            case 7, 8 -> crash(target);
            case 9 -> crashDuringDiskOperation(target);
            case 10 -> failSync(target);
            case 11 -> stallDisk(target);
            case 12 -> pause(target);
            case 13 -> pauseInTurn(target);
            case 14 -> changeClockOrSlowDisk(target);
            default -> rarely(target);
        }
    }

    /** Fills the disks of one or more nodes, completely or nearly, as another program might. */
    private void fillDisks() {
        if (ended) {
            return;
        }
        world.timeline().in((long) (-Math.log(1 - fills.nextDouble()) * scenario.fillNanosMean), this::fillDisks);
        int leader = world.leader();
        List<Integer> ids = world.inService();
        int sides = switch (fills.nextInt(4)) {
            case 0 -> 1 << Math.max(0, ids.indexOf(leader));
            case 1 -> 1 << fills.nextInt(ids.size());
            case 2 -> fills.nextInt(1, 1 << ids.size());
            default -> (1 << ids.size()) - 1;
        };
        for (int position : Roster.ids(sides)) {
            fillDisk(world.node(ids.get(position)).disk, ids.get(position));
        }
    }

    private void fillDisk(SimDisk disk, int id) {
        long left = switch (fills.nextInt(4)) {
            case 0 -> 0;
            case 1 -> fills.nextLong(2_000);
            case 2 -> fills.nextLong(Scenario.DISK_RESERVE_BYTES);
            default -> Scenario.DISK_RESERVE_BYTES + fills.nextLong(4_000);
        };
        long nanos = MILLI * (1 + fills.nextInt(12 * scenario.electionMillisMax));
        world.trace("the disk of node " + id + " has " + left + " bytes left for " + nanos / MILLI + " ms");
        disk.fill(left);
        world.timeline().in(nanos, disk::freeSpace);
    }

    /** Injects a sequence of faults that endangers leases and would rarely occur by chance. */
    private void targetLease(int leader) {
        List<Integer> others = othersInRandomOrder(leader);

        network.healAll();
        if (random.nextInt(5) < 2) {
            chaseLeaders(leader);
            return;
        }
        // Leave the leader a bare majority. Then isolate it, or restart the voters that promised its lease.
        world.trace("node " + leader + " keeps only the bare majority");
        List<Integer> kept = new ArrayList<>(others);
        Roster roster = world.node(leader).roster();
        for (int other : others) {
            if (roster.isQuorum(id -> id == leader || (id != other && kept.contains(id)))) {
                kept.remove(/* element */ (Integer) other);
                network.partition(leader, other);
            }
        }
        long delay = MILLI * (scenario.electionMillisMin / 4 + random.nextInt(scenario.electionMillisMin));
        if (random.nextBoolean()) {
            after(delay, () -> isolate(leader));
        } else {
            for (int voter : kept) {
                boolean power = random.nextBoolean();
                after(delay + random.nextLong(5 * MILLI), () -> {
                    network.partition(leader, voter);
                    world.crash(voter, power, 2 * MILLI);
                });
            }
        }
    }

    /** Isolates several successive leaders, so that their leases overlap. */
    private void chaseLeaders(int leader) {
        isolate(leader);
        for (int i = 1; i <= 2 + random.nextInt(3); i++) {
            long delay = i * MILLI * (scenario.electionMillisMax + random.nextInt(scenario.electionMillisMax));
            after(delay, () -> {
                int next = world.leader();
                if (next >= 0) {
                    network.healAll();
                    isolate(next);
                    if (random.nextBoolean()) {
                        network.partition(leader, world.anyInService(random));
                    }
                }
            });
        }
    }

    private void heal() {
        world.trace("the network is healed");
        network.healAll();
    }

    private void isolate(int node) {
        world.trace("node " + node + " is isolated");
        network.isolate(node, withClients());
    }

    private void isolateOneWay(int node) {
        network.healAll();
        boolean out = random.nextBoolean();
        world.trace("node " + node + (out ? " cannot send" : " cannot receive"));
        for (int other = 0; other < scenario.machines; other++) {
            if (other != node && random.nextInt(10) > 0) {
                network.cut(out ? node : other, out ? other : node);
            }
        }
    }

    private void cutSome() {
        world.trace("some links are cut");
        for (int from = 0; from < scenario.machines; from++) {
            for (int to = 0; to < scenario.machines; to++) {
                if (from != to && random.nextInt(10) < 3) {
                    network.cut(from, to);
                }
            }
        }
    }

    private void split() {
        network.healAll();
        int sides = 1 + random.nextInt(Math.max(1, (1 << scenario.machines) - 2));
        world.trace("the network is split: " + Integer.toBinaryString(sides));
        for (int a = 0; a < scenario.machines; a++) {
            for (int b = 0; b < a; b++) {
                if ((sides >> a & 1) != (sides >> b & 1)) {
                    network.partition(a, b);
                }
            }
        }
    }

    private void crash(int node) {
        world.crash(node, random.nextBoolean(), drawDowntime());
    }

    private void crashDuringDiskOperation(int node) {
        int k = 1 + random.nextInt(20);
        boolean power = random.nextInt(3) > 0;
        long down = drawDowntime();
        world.trace("node " + node + " will crash at its disk's operation " + k + " from now");
        SimProcess process = world.process(node);
        world.node(node)
                .disk
                .crashAtOperation(
                        k,
                        time -> world.timeline().at(time, () -> {
                            SimProcess current = world.process(node);
                            if (!ended && current != null && (current == process || process == null)) {
                                world.crash(node, power, down);
                            }
                        }));
    }

    private void failSync(int node) {
        if (random.nextInt(3) == 0) {
            world.trace("an fsync of node " + node + " will fail");
            world.node(node).disk.failSync(1 + random.nextInt(5));
        }
    }

    private void stallDisk(int node) {
        long nanos = MILLI * (1 + random.nextInt(10 * scenario.electionMillisMin));
        world.trace("the disk of node " + node + " stalls for " + nanos / MILLI + " ms");
        world.node(node).disk.latency().stallUntil(world.now() + nanos);
    }

    private void pause(int node) {
        SimProcess process = world.process(node);
        if (process != null) {
            long nanos = drawPause(node);
            world.trace("node " + node + " is paused for " + nanos / MILLI + " ms");
            process.pause(nanos);
        }
    }

    private void pauseInTurn(int node) {
        SimProcess process = world.process(node);
        if (process != null) {
            long nanos = drawPause(node);
            world.trace("node " + node + " will be paused inside a turn for " + nanos / MILLI + " ms");
            process.pauseAtNextClock(nanos);
        }
    }

    private void changeClockOrSlowDisk(int id) {
        SimNode node = world.node(id);
        if (random.nextBoolean()) {
            node.disk.latency().slowDown(random.nextBoolean() ? 1 : 1 + random.nextInt(20));
            return;
        }
        double rate = scenario.drawRate(random, scenario.clockDriftReal(id, Math.max(0, node.boots - 1)));
        world.trace("the clock of node " + id + " runs at " + rate);
        node.clock.changeRate(rate);
        if (world.process(id) != null && world.process(id).isServing()) {
            world.process(id).wakeAllThreads();
        }
    }

    private void rarely(int target) {
        switch (random.nextInt(10)) {
            case 0 -> {
                world.trace("every node loses power");
                for (int id = 0; id < scenario.machines; id++) {
                    world.crash(id, true, random.nextLong(100 * MILLI));
                }
            }
            case 1 -> world.stop(target, drawDowntime());
            case 2 -> {
                for (int id :
                        othersInRandomOrder(target).subList(0, world.inService().size() / 2)) {
                    crash(id);
                }
            }
            default -> damage(target);
        }
    }

    /** Corrupts or destroys a node's data, but only if the other voters are enough to restore it. */
    private void damage(int target) {
        if (!world.operators().toleratesDamage()) {
            return;
        }
        switch (random.nextInt(7)) {
            case 0 -> world.corruption().whileDown(target, drawDowntime());
            case 1, 2, 3 -> world.corruption().whileRunning(target);
            default -> world.stateLoss().injectFault(target, drawDowntime());
        }
    }

    private long drawDowntime() {
        return switch (random.nextInt(3)) {
            case 0 -> 2 * MILLI;
            case 1 -> MILLI * (5 + random.nextInt(scenario.electionMillisMin));
            default -> MILLI * (scenario.electionMillisMax + random.nextInt(5 * scenario.electionMillisMax));
        };
    }

    private long drawPause(int node) {
        return MILLI * (1 + random.nextInt(3 * scenario.leaseMillis[node]));
    }

    private List<Integer> othersInRandomOrder(int node) {
        List<Integer> others = new ArrayList<>(world.inService());
        others.remove(/* element */ (Integer) node);
        Collections.shuffle(others, new Random(random.nextLong()));
        return others;
    }

    /**
     * Returns how many endpoints to cut off. Clients usually stay connected, so that they could observe stale reads.
     */
    private int withClients() {
        return random.nextInt(4) == 0 ? scenario.machines + scenario.clients : scenario.machines;
    }

    private void after(long nanos, Runnable action) {
        world.timeline().in(nanos, () -> {
            if (!ended) {
                action.run();
            }
        });
    }
}
