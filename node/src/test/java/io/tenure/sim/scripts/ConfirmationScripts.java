package io.tenure.sim.scripts;

import io.tenure.protocol.proto.ReadMode;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimTransactions;
import io.tenure.sim.world.World;

/**
 * Scripts about provisional responses, which the leader sends before the commit and a follower then confirms. Node 0
 * leads, and the writing client is on the machine of node 1.
 */
final class ConfirmationScripts {
    private static final long MILLI = 1_000_000;

    /** The nodes need a few pings to learn all round trips. */
    private static final long MEASURED_MILLIS = 2100;

    private final World world;
    private final SimClient client;

    private ConfirmationScripts(World world, long oneWayMillis) {
        this.world = world;
        client = world.client(1);
        world.network().setExtraLatency(0, oneWayMillis * MILLI);
        TransactionScripts.startAndSettle(world);
        write(1, 1);
        world.runUntil(() -> false, MEASURED_MILLIS * MILLI);
    }

    static Scenario scenario() {
        Scenario scenario = Scenario.faultFree(3, 100, Scenario.SMALL + ", uncommittedBytesMax: 16KiB")
                .withLongClientTimeout();
        scenario.earlyCommit = true;
        return scenario;
    }

    /** A batch and a transaction take one round trip of 20 ms each, and the client then reads what it wrote. */
    static void oneRoundTrip(World world) {
        ConfirmationScripts script = new ConfirmationScripts(world, 10);
        SimClient client = script.client;
        long early = client.earlyConfirmations();
        long startNanos = client.now();
        script.write(3, 1);
        script.expectOneRoundTripSince(startNanos);
        startNanos = client.now();
        client.read(0, ReadMode.SESSION, 0);
        world.client(0).read(0);
        expect(
                TransactionScripts.succeeds(world, TransactionScripts.setIfAbsent(client, "t0")),
                "the lock is not taken");
        expect(client.earlyConfirmations() == early + 4, "not all writes were confirmed early");
        script.expectOneRoundTripSince(startNanos);
    }

    private void expectOneRoundTripSince(long startNanos) {
        long nanos = client.lastResultAtNanos() - startNanos;
        expect(nanos < 23 * MILLI, "the request took " + nanos + " ns");
    }

    /** With a round trip of about 7 ms, early commit saves too little time to be used. */
    static void nearLeader(World world) {
        ConfirmationScripts script = new ConfirmationScripts(world, 3);
        script.write(3, 1);
        expect(
                script.client.provisionalResponses() == 0
                        && world.checker().offers().offers() == 0,
                "early commit is used on a LAN");
    }

    /** The leader appends only the start of a batch, and refuses the rest as busy. */
    static void partlyRefusedBatch(World world) {
        ConfirmationScripts script = new ConfirmationScripts(world, 10);
        long before = script.client.provisionalResponses();
        script.write(12, 2000);
        expect(
                script.client.batchedWrites() >= 12 && script.client.provisionalResponses() == before + 12,
                "a write got a provisional response without being appended");
    }

    /**
     * The lock's entry reaches no follower. While node 1 waits for its index, the next leader commits another entry
     * there.
     */
    static void anotherEntryAtTheIndex(World world) {
        SimClient client = new ConfirmationScripts(world, 10).client;
        long index = Script.log(world, 0).lastIndex() + 1;
        long provisional = client.provisionalResponses();
        world.filter((from, to, message) -> from != 0 && to != 0);
        world.runUntil(() -> false, 60 * MILLI);
        SimTransactions.Pending lock = TransactionScripts.setIfAbsent(client, "t0");
        Script.await(world, "the client has a provisional response", () -> client.provisionalResponses() > provisional);
        // The client must not learn of the failover from node 0, or its retry would take the lock.
        world.network().partition(0, world.endpointOf(client));
        Script.await(
                world,
                "node 1 has applied another entry",
                () -> world.node(1).store.appliedIndex() >= index);
        world.runUntil(() -> false, 2 * MILLI);
        expect(lock.result == null, "the client believes that it has the lock");
        world.filter((from, to, message) -> true);
        expect(TransactionScripts.succeeds(world, lock), "the retry does not take the lock");
    }

    private void write(int count, int length) {
        long done = client.done();
        for (int i = 0; i < count; i++) {
            client.startWrite(0, length);
        }
        client.act();
        Script.await(world, "the writes are done", () -> client.done() == done + count);
    }

    private static void expect(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("Confirmations", problem);
        }
    }
}
