package io.tenure.sim.faults;

import io.tenure.raft.Input;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.World;
import java.util.random.RandomGenerator;

/**
 * Moves leadership at random times by client requests, direct inputs to the core and graceful stops. Sometimes it cuts
 * the link to the target, so that the transfer is aborted and TimeoutNow arrives late.
 */
public final class TransferFaults {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final Scenario scenario;
    private final RandomGenerator random;
    private boolean ended;

    public TransferFaults(World world, RandomGenerator random) {
        this.world = world;
        this.scenario = world.scenario();
        this.random = random;
    }

    public void begin() {
        scheduleNext();
    }

    /** Starts no further faults. */
    public void end() {
        ended = true;
    }

    private void scheduleNext() {
        long nanos = (long) (-Math.log(1 - random.nextDouble()) * 1.5 * scenario.faultNanosMean);
        world.timeline().in(50 * MILLI + nanos, this::move);
    }

    private void move() {
        if (ended) {
            return;
        }
        scheduleNext();
        int leader = world.leader();
        if (leader < 0) {
            return;
        }
        int target = random.nextInt(4) == 0 ? Input.Transfer.ANY : world.anyInService(random);
        switch (random.nextInt(9)) {
            case 0 -> {
                int client = random.nextInt(scenario.clients);
                world.trace("client " + client + " wants leadership moved to " + target);
                world.client(client).transfer(target);
            }
            case 1, 2 -> transfer(leader, target);
            case 3, 4 -> {
                transfer(leader, target);
                if (target >= 0 && target != leader) {
                    // Cut the link at about the time when TimeoutNow is sent.
                    long until = 100_000 + random.nextLong(5 * MILLI);
                    world.timeline().in(until, () -> cut(leader, target));
                }
            }
            case 5 -> {
                world.trace("node " + leader + " is asked to transfer leadership twice");
                transfer(leader, target);
                transfer(leader, Input.Transfer.ANY);
            }
            case 6 -> hint(leader);
            default -> world.stop(leader, MILLI * (2 + random.nextInt(2 * scenario.electionMillisMax)));
        }
    }

    /** Falsely reports to some nodes that the leader's process has died. */
    private void hint(int leader) {
        for (int id = 0; id < scenario.machines; id++) {
            if (id != leader && world.process(id) != null && random.nextInt(4) > 0) {
                world.trace("node " + id + " suspects that node " + leader + " is dead");
                world.process(id).offer(new Input.PeerGone(leader));
            }
        }
    }

    private void transfer(int leader, int target) {
        world.trace("node " + leader + " is asked to transfer leadership to "
                + (target < 0 ? "anybody" : "node " + target));
        world.process(leader).offer(new Input.Transfer(Input.NO_TICKET, target, Long.MAX_VALUE));
    }

    private void cut(int leader, int target) {
        if (!ended) {
            world.trace("nodes " + leader + " and " + target + " are cut off from each other");
            world.network().partition(leader, target);
        }
    }
}
