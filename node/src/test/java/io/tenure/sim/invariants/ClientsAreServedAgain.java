package io.tenure.sim.invariants;

import io.tenure.config.Settings;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Once a leader serves and a new connection to it would work, directly or through another node, a client that was
 * served before is served again within the time that docs/guarantees.md states. The clients must keep calling.
 */
public final class ClientsAreServedAgain {
    private static final long MILLI = 1_000_000;
    private static final long WAIT_NANOS_MAX = 10_000 * MILLI;
    /** The bound for a crowd that has found all nodes down. */
    static final long OUTAGE_NANOS_MAX = 60_000 * MILLI;
    /** A renewal has 7 s on a LAN, of which the failover may use two election timeouts. */
    private static final long RENEWAL_NANOS_MAX = 7_000 * MILLI;
    /** A leader that needs longer to commit an entry is slow, so the wait is not the client's fault. */
    private static final long COMMIT_NANOS_MAX = 1_000 * MILLI;

    /** The nodes at which a client can reach the leader of a term, and since when. */
    private record Chance(long term, List<Integer> nodes, long sinceNanos) {}

    private final World world;
    private final IntPredicate canCommit;
    private final Map<Integer, Chance> chances = new TreeMap<>();
    /** When each client last found all nodes down. */
    private final Map<Integer, Long> outageAtNanos = new TreeMap<>();

    private long awaitedIndex;
    private long awaitedSinceNanos;

    public ClientsAreServedAgain(World world, IntPredicate canCommit) {
        this.world = world;
        this.canCommit = canCommit;
    }

    /** Runs until each application has been served, also one that never was. All faults must be over. */
    public static void awaitAll(World world) {
        long sinceNanos = world.now();
        for (SimClient client : world.clients()) {
            long nanosMax = client.isCrowdInOutage() ? OUTAGE_NANOS_MAX : WAIT_NANOS_MAX;
            if ((client.isApplication() || client.isCrowdInOutage())
                    && !world.runUntil(
                            () -> client.lastSuccessAtNanos() > sinceNanos && !client.isCrowdInOutage(),
                            sinceNanos + nanosMax - world.now())) {
                throw new Violation(
                        "ClientsAreServedAgain", nanosMax / MILLI + " ms after the cluster has recovered, " + client);
            }
        }
    }

    /** Call it every few milliseconds. */
    public void check() {
        SimNode leader = servingLeader();
        for (int id : world.scenario().applications.keySet()) {
            SimClient client = world.client(id);
            if (world.nodes().stream().noneMatch(node -> client.network().hasEntrance(node.id, node.id))) {
                outageAtNanos.put(id, world.now());
            }
            List<Integer> nodes = leader == null ? List.of() : waysTo(leader.id, client);
            Chance chance = chances.get(id);
            if (nodes.isEmpty() || client.lastSuccessAtNanos() == 0 || isExcused(id)) {
                chances.remove(id);
            } else if (chance == null || chance.term != leader.raft.currentTerm() || !nodes.containsAll(chance.nodes)) {
                chances.put(id, new Chance(leader.raft.currentTerm(), nodes, world.now()));
            } else {
                requireService(id, chance);
            }
        }
    }

    private SimNode servingLeader() {
        if (world.leader() < 0) {
            return null;
        }
        SimNode leader = world.node(world.leader());
        if (leader.raft.commitIndex() >= Math.min(awaitedIndex, leader.log.lastIndex())) {
            awaitedIndex = leader.log.lastIndex();
            awaitedSinceNanos = world.now();
        }
        boolean serves = leader.validLease() != null
                && leader.log.term(leader.raft.commitIndex()) == leader.raft.currentTerm()
                && world.process(leader.id).pausedUntil() <= world.now()
                && world.now() - awaitedSinceNanos < COMMIT_NANOS_MAX
                && canCommit.test(leader.id);
        return serves ? leader : null;
    }

    private List<Integer> waysTo(int leader, SimClient client) {
        return client.network().reachesDirectly(leader)
                ? List.of(leader)
                : world.inService().stream()
                        .filter(node -> client.network().hasEntrance(node, leader))
                        .toList();
    }

    /** A crowd may take longer after all nodes were down, and after slow responses. */
    private boolean isExcused(int id) {
        SimClient client = world.client(id);
        long troubleAtNanos = Math.max(outageAtNanos.getOrDefault(id, Long.MIN_VALUE), client.slowResponseAtNanos());
        return world.scenario().crowd > 0 && world.now() < troubleAtNanos + WAIT_NANOS_MAX;
    }

    private void requireService(int id, Chance chance) {
        SimClient client = world.client(id);
        long sinceNanos = Math.max(chance.sinceNanos, client.network().faultAtNanos());
        long nanosMax = client.setup().renews() && world.scenario().profile == Settings.Profile.LAN
                ? RENEWAL_NANOS_MAX - 2 * MILLI * world.scenario().electionMillisMax
                : WAIT_NANOS_MAX;
        if (world.now() - Math.max(sinceNanos, client.waitingSinceNanos()) > nanosMax) {
            throw new Violation(
                    "ClientsAreServedAgain",
                    "client " + id + " has waited for " + nanosMax / MILLI + " ms, although it can reach the leader at "
                            + chance.nodes + ": " + client.setup() + ", in a crowd of " + world.scenario().crowd);
        }
    }
}
