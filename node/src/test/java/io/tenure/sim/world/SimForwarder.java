package io.tenure.sim.world;

import io.tenure.client.logic.RequestLogic;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.SleepClock;
import io.tenure.reference.EtcdReply;
import io.tenure.replica.Replica;
import io.tenure.security.Caller;
import io.tenure.security.ForwardedCallers;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;

/**
 * What the ports of one process share. As in production, their requests go through the SDK's request logic, over
 * connections that start at their node.
 */
final class SimForwarder {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final SimNode node;
    private final Replica replica;
    private final SimClient client;
    private Map<Integer, String> addresses = Map.of();

    SimForwarder(World world, SimNode node, Replica replica, RandomGenerator random) {
        this.world = world;
        this.node = node;
        this.replica = replica;
        // A reading of the replica's own clock could pause the process, and the forwarder would be entered again.
        SleepClock time = new SleepClock(node.clock::nanoTime, node.clock::wallMillis);
        client = SimClient.forwarderOf(world, node.id, time::sinceEpochMillis, random);
    }

    SimClient client() {
        return client;
    }

    RequestLogic logic() {
        return client.logic();
    }

    /**
     * {@code start} gets a deadline, hands a request to the {@link #logic}, and returns the number of its operation.
     */
    void send(Caller caller, int timeoutMillis, LongUnaryOperator start, Consumer<Result> then) {
        followCluster();
        logic().forwardFor(ForwardedCallers.encode(caller));
        client.onResult(start.applyAsLong(world.now() + timeoutMillis * MILLI), result -> {
            world.trace().addIfKept(world.now(), () -> "port of " + node + ": " + EtcdReply.describe(result));
            then.accept(result);
        });
        client.act();
    }

    private void followCluster() {
        Map<Integer, String> current = new TreeMap<>();
        replica.cluster().clientAddresses().forEach((id, address) -> current.put(id, address.toString()));
        if (!current.equals(addresses)) {
            addresses = current;
            logic().expectCluster(world.now(), replica.gateway().clusterIdentity());
            logic().useMembers(world.now(), current);
        }
        logic().renewSession(replica.gateway().commitIndex());
    }

    void onDeath() {
        logic().close(world.now(), "the process has died");
        world.timeline().in(0, client::act);
    }
}
