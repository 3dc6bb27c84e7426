package io.tenure.sim.faults;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.sim.world.DirectRequest;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimClock;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Stops clocks and makes them jump, as a hypervisor can. That breaks the assumption on which leases rest. */
public final class ClockFaults {
    private static final long MILLI = 1_000_000;
    private static final int LOCAL_READS = 6;

    /** A node need not notice a shorter sleep by its wall clock, and a simulated lease has no margin for that. */
    private static final long PAUSE_NANOS_MIN = 25 * MILLI;

    private final World world;
    private final RandomGenerator random;
    private final Set<Integer> stopped = new TreeSet<>();
    private final Map<Integer, Long> pausedUntilNanos = new HashMap<>();
    private boolean ended;

    /**
     * Until then, no other machine pauses with all its clocks, because two that pause together vouch for each other.
     */
    private long stoppedUntilNanos;

    public ClockFaults(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public void begin() {
        world.timeline().in(3 * drawNanos() / 2, this::injectFault);
    }

    /** Lets all clocks run again. */
    public void end() {
        ended = true;
        for (int id : stopped) {
            world.node(id).clock.stopFor(0);
            rescheduleTimers(id);
        }
    }

    private void injectFault() {
        if (ended) {
            return;
        }
        begin();
        int leader = world.leader();
        int target = leader >= 0 && random.nextInt(3) > 0 ? leader : world.anyInService(random);
        long nanos = drawNanos();
        if (world.scenario().hasPauses()) {
            pause(target, PAUSE_NANOS_MIN + nanos);
            return;
        }
        switch (random.nextInt(5)) {
            case 0 -> jump(target, nanos);
            case 1 -> {
                // The promises of the others end at once, while the target still relies on them.
                cutOff(target, nanos);
                world.inService().stream().filter(id -> id != target).forEach(id -> jump(id, nanos));
            }
            case 2 -> stop(target, nanos);
            case 3 -> {
                cutOff(target, nanos);
                stop(target, nanos);
            }
            default -> suspend(target, nanos);
        }
    }

    /** Pauses a machine with one clock or both, or only sets its wall clock. No read may become stale. */
    private void pause(int id, long nanos) {
        SimProcess process = world.process(id);
        if (process == null
                || !process.isServing()
                || pausedUntilNanos.getOrDefault(id, 0L) > world.timeline().now()) {
            return;
        }
        SimClock clock = world.node(id).clock;
        long correctedInNanos = nanos + drawNanos();
        pausedUntilNanos.put(id, world.timeline().now() + correctedInNanos + 1);
        world.timeline().in(correctedInNanos, clock::correctWallClock);
        if (random.nextInt(4) == 0) {
            world.trace("the wall clock of node " + id + " is set");
            clock.moveWallClock(random.nextBoolean() ? nanos : -nanos);
            return;
        }
        // A read lease is the operator's word that its holder does not pause with all its clocks.
        boolean isHolder = world.inService().stream()
                .map(other -> world.node(other).raft)
                .anyMatch(raft -> raft != null && raft.configuration().isHolder(id));
        if (world.scenario().stopsWallClocks() && !isHolder && world.timeline().now() >= stoppedUntilNanos) {
            stoppedUntilNanos = pausedUntilNanos.get(id) + MILLI * world.scenario().electionMillisMax;
            suspend(id, nanos);
        } else {
            cutOff(id, nanos + drawNanos() / 4);
            world.trace("node " + id + " sleeps for " + nanos / MILLI + " ms");
            clock.suspendFor(nanos);
            process.pause(nanos);
            rescheduleTimers(id);
        }
    }

    /** Suspends the whole machine. Afterwards, its clients reach it before its peers do. */
    private void suspend(int id, long nanos) {
        cutOff(id, nanos + drawNanos() / 4);
        stop(id, nanos);
        if (world.process(id) != null) {
            world.process(id).pause(nanos);
        }
    }

    private void stop(int id, long nanos) {
        world.trace("the clock of node " + id + " stops for " + nanos / MILLI + " ms");
        stopped.add(id);
        world.node(id).clock.stopFor(nanos);
        rescheduleTimers(id);
    }

    private void jump(int id, long nanos) {
        world.trace("the clock of node " + id + " jumps ahead by " + nanos / MILLI + " ms");
        world.node(id).clock.jumpAhead(nanos);
        world.checker().expiry().onClockJump(nanos);
        rescheduleTimers(id);
    }

    /** Cuts a node off from its peers, at times together with another node, which then still follows it. */
    private void cutOff(int id, long nanos) {
        int companion = random.nextInt(3) == 0 ? world.anyInService(random) : id;
        world.trace("nodes " + id + " and " + companion + " are cut off for " + nanos / MILLI + " ms");
        for (int other : world.inService()) {
            if (other != id && other != companion) {
                world.network().partition(id, other);
                world.network().partition(companion, other);
            }
        }
        if (random.nextBoolean()) {
            // The clients find the next leader, and write there.
            world.clients().forEach(client -> world.network().partition(id, world.endpointOf(client)));
        }
        for (int i = 0; i < LOCAL_READS; i++) {
            int reader = random.nextBoolean() ? id : companion;
            world.timeline().in(random.nextLong(nanos / 2, nanos), () -> readAt(reader));
        }
        world.timeline().in(nanos, world.network()::healAll);
    }

    /** Reads like a client that does not look for a leader. */
    private void readAt(int id) {
        SimProcess process = world.process(id);
        if (ended || process == null || !process.isServing()) {
            return;
        }
        String key = SimClient.key(random.nextInt(world.scenario().keys));
        long floor = world.checker().reads().floor(key);
        GetRequest.Builder get = GetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setMode(random.nextBoolean() ? ReadMode.LEASE : ReadMode.FOLLOWER);
        DirectRequest read = new DirectRequest(reply -> {
            if (reply.getOutcome() == Outcome.DONE) {
                String value = reply.getFound() ? reply.getValue().toStringUtf8() : null;
                // The response can interrupt the turn that commits the value, and the checker sees a turn only at its
                // end.
                world.timeline().in(0, () -> world.checker().reads().answered(key, value, floor, id));
            }
        });
        ClientRequest request = ClientRequest.newBuilder().setId(1).setGet(get).build();
        if (world.scenario().hasPauses() && random.nextBoolean()) {
            read.deliverFromOwnPort(process, request);
        } else {
            read.deliver(process, request);
        }
    }

    private void rescheduleTimers(int id) {
        SimProcess process = world.process(id);
        if (process != null && process.isServing()) {
            process.wakeAllThreads();
        }
    }

    private long drawNanos() {
        return MILLI * (1 + random.nextInt(8 * world.scenario().electionMillisMax));
    }
}
