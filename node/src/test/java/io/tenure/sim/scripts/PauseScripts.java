package io.tenure.sim.scripts;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.DirectClient;
import io.tenure.sim.world.DirectRequest;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimClock;
import io.tenure.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Scripts in which one machine pauses with all its clocks, and then hears its clients before its peers. Nodes 0 to 2
 * vote, node 0 leads first, and node 3 is a learner.
 */
final class PauseScripts {
    private static final long MILLI = 1_000_000;
    private static final long PAUSE_MILLIS = 4_000;

    /** A node that needs no other responds within this time. */
    private static final long RESPONSE_MILLIS = 40;

    private static final int LEARNER = 3;
    private static final List<Integer> OTHER_VOTERS = List.of(1, 2);

    private final World world;
    private final ScriptedCluster cluster;
    private long setBackMillis;

    private PauseScripts(World world) {
        this.world = world;
        cluster = new ScriptedCluster(world, 1);
    }

    static Scenario scenario() {
        return Scenario.faultFree(3, 1, 1000, Scenario.SMALL).withPauses();
    }

    static void clientsOfAPausedLeader(World world) {
        PauseScripts script = new PauseScripts(world);
        SimClock paused = world.node(0).clock;
        Map<String, DirectClient> remote = new LinkedHashMap<>();
        for (long leadMillis : List.of(0L, 60_000L, -60_000L, -PAUSE_MILLIS)) {
            remote.put("whose clock leads by " + leadMillis + " ms", script.clientOf(0, leadMillis));
        }
        remote.put(
                "whose clock was set back",
                new DirectClient(
                        world.process(0), SimClock.CLIENTS_MACHINE, () -> script.trueMillis() - script.setBackMillis));
        Map<String, DirectClient> all = new LinkedHashMap<>(remote);
        all.put("on that machine", new DirectClient(world.process(0), SimClock.machineOf(0), paused::wallMillis));
        all.put("on an unknown machine", new DirectClient(world.process(0), MachineId.NONE, paused::wallMillis));

        script.readAFewTimes(all.values());
        script.setBackMillis = PAUSE_MILLIS;
        script.readAFewTimes(all.values());
        script.withoutMajority(() -> remote.forEach(
                (name, client) -> script.requireServed("a client " + name, get(client, ReadMode.LEASE))));

        all.put("that is new, and behind by the pause", script.clientOf(0, -PAUSE_MILLIS));
        script.pauseLeader(List.of(0));
        // The first request after the pause must not become the measure of the next ones.
        for (int i = 0; i < 2; i++) {
            all.forEach((name, client) -> script.requireUnserved("a client " + name, get(client, ReadMode.LEASE)));
        }
        ScriptedCluster.check(world.node(0).validLease() != null, "the lease has ended too early for this script");
    }

    static void boundedReadsAtAPausedLeader(World world) {
        PauseScripts script = new PauseScripts(world);
        script.cluster.advanceMillis(100);
        script.withoutMajority(
                () -> script.requireServed("a new client", get(script.clientOf(0, 0), ReadMode.BOUNDED)));
        script.pauseLeader(List.of(0));
        DirectClient client = script.clientOf(0, 0);
        // The heartbeats that nobody answers must not make the data seem new, during the lease or after it.
        for (int i = 0; i < 30; i++) {
            script.requireUnserved("a bounded read", get(client, ReadMode.BOUNDED));
            script.cluster.advanceMillis(RESPONSE_MILLIS);
        }
    }

    static void holderOfAPausedLeader(World world) {
        PauseScripts script = new PauseScripts(world);
        script.makeHolder(LEARNER);
        script.cluster.await(
                "the holder has a lease", () -> world.node(LEARNER).readLease.get() != null);
        script.pauseLeader(List.of(0, LEARNER));
        // The holder answers heartbeats again, and the leader's lease seems valid.
        script.cluster.advanceMillis(2L * world.scenario().heartbeatMillis + RESPONSE_MILLIS);
        ScriptedCluster.check(world.node(0).validLease() != null, "the lease has ended too early for this script");
        script.requireUnserved("the holder's own port", script.fromOwnPort(LEARNER, get(ReadMode.FOLLOWER)));
        script.requireUnserved("a bounded read", script.fromOwnPort(LEARNER, get(ReadMode.BOUNDED)));
    }

    static void clientOfAPausedHolder(World world) {
        PauseScripts script = new PauseScripts(world);
        script.makeHolder(LEARNER);
        script.cluster.await(
                "the holder has a lease", () -> world.node(LEARNER).readLease.get() != null);
        DirectClient client = script.clientOf(LEARNER, -60_000);
        script.readAFewTimes(List.of(client));
        script.cluster.partition(List.of(LEARNER), List.of(0, 1, 2));
        script.requireServed("a client of the holder", get(client, ReadMode.FOLLOWER));

        script.pause(LEARNER, () -> script.cluster.write(2));
        script.requireUnserved("a client of the holder", get(client, ReadMode.FOLLOWER));
        script.requireUnserved("a bounded read", get(client, ReadMode.BOUNDED));
    }

    static void ownPortsOfALeadingHolder(World world) {
        PauseScripts script = new PauseScripts(world);
        String key = SimClient.key(0);
        script.makeHolder(0, key);
        Map<String, Consumer<DirectRequest>> served = Map.of(
                "a key under the prefix", script.fromOwnPort(0, getMany(key)),
                "a scan of the prefix", script.fromOwnPort(0, scan(key)));
        Map<String, Consumer<DirectRequest>> unserved = Map.of(
                "another key too", script.fromOwnPort(0, getMany(key, "other")),
                "a wider scan", script.fromOwnPort(0, scan(key.substring(0, 1))),
                "a forwarded read", sent -> script.clientOf(0, 0).deliver(getMany(key), sent));
        served.forEach((name, read) -> script.withoutMajority(() -> script.requireServed(name, read)));
        unserved.forEach((name, read) -> script.withoutMajority(() -> script.requireUnserved(name, read)));
    }

    static void learnerVouchesForTheLease(World world) {
        PauseScripts script = new PauseScripts(world);
        script.cluster.advanceMillis(500);
        script.withoutMajority(() ->
                script.requireServed("the learner's own port", script.fromOwnPort(LEARNER, get(ReadMode.FOLLOWER))));
    }

    private void makeHolder(int id, String... prefixes) {
        MemberUpdate.Builder update = MemberUpdate.newBuilder().setNodeId(id);
        if (prefixes.length == 0) {
            update.setReadLease(true);
        }
        List.of(prefixes).forEach(prefix -> update.addReadLeasePrefixes(ByteString.copyFromUtf8(prefix)));
        cluster.complete(cluster.begin(MembersRequest.newBuilder().setUpdate(update)));
        cluster.settle();
    }

    private long trueMillis() {
        return SimClock.trueWallMillis(world.timeline());
    }

    private DirectClient clientOf(int id, long leadMillis) {
        return new DirectClient(world.process(id), SimClock.CLIENTS_MACHINE, () -> trueMillis() + leadMillis);
    }

    private void readAFewTimes(Iterable<DirectClient> clients) {
        for (int i = 0; i < 3; i++) {
            clients.forEach(client -> requireServed("a connected client", get(client, ReadMode.FOLLOWER)));
            cluster.advanceMillis(3L * world.scenario().heartbeatMillis);
        }
    }

    /** Runs the reads while the leader has its lease, but reaches no other voter. */
    private void withoutMajority(Runnable reads) {
        cluster.partition(List.of(0), OTHER_VOTERS);
        reads.run();
        world.network().healAll();
        cluster.advanceMillis(3L * world.scenario().heartbeatMillis);
    }

    /** The others replace the leader and its value. The nodes in {@code cutOff} do not learn of that. */
    private void pauseLeader(List<Integer> cutOff) {
        cluster.partition(
                cutOff,
                Stream.of(1, 2, LEARNER).filter(id -> !cutOff.contains(id)).toList());
        cutOff.forEach(id -> world.network().partition(id, world.endpointOf(world.client(0))));
        pause(0, () -> {
            cluster.elect(1);
            cluster.write(2);
        });
        ScriptedCluster.check(world.node(0).validLease() != null, "node 0 has noticed that its lease has ended");
    }

    private void pause(int id, Runnable meanwhile) {
        long endNanos = world.timeline().now() + PAUSE_MILLIS * MILLI;
        world.node(id).clock.stopFor(PAUSE_MILLIS * MILLI);
        world.process(id).pause(PAUSE_MILLIS * MILLI);
        world.process(id).wakeAllThreads();
        meanwhile.run();
        ScriptedCluster.check(world.timeline().now() < endNanos, "the pause is too short for this script");
        world.runUntil(() -> false, endNanos - world.timeline().now());
    }

    private void requireServed(String reader, Consumer<DirectRequest> read) {
        if (!isServed(read, RESPONSE_MILLIS)) {
            throw new Violation("LeaseServesReads", "no lease has served " + reader);
        }
    }

    private void requireUnserved(String reader, Consumer<DirectRequest> read) {
        if (isServed(read, RESPONSE_MILLIS / 4)) {
            throw new Violation("ReadsNeedAQuorum", "a lease has served " + reader);
        }
    }

    private boolean isServed(Consumer<DirectRequest> read, long withinMillis) {
        DirectRequest sent = new DirectRequest();
        read.accept(sent);
        return world.runUntil(sent::isAnswered, withinMillis * MILLI)
                && sent.answer().getOutcome() == Outcome.DONE;
    }

    private Consumer<DirectRequest> fromOwnPort(int id, ClientRequest request) {
        return sent -> sent.deliverFromOwnPort(world.process(id), request);
    }

    private static Consumer<DirectRequest> get(DirectClient client, ReadMode mode) {
        return sent -> client.deliver(get(mode), sent);
    }

    private static ClientRequest get(ReadMode mode) {
        return QuorumReadScripts.get(mode).setId(1).build();
    }

    private static ClientRequest getMany(String... keys) {
        GetManyRequest.Builder get = GetManyRequest.newBuilder().setMode(ReadMode.FOLLOWER);
        List.of(keys).forEach(key -> get.addKeys(ByteString.copyFromUtf8(key)));
        return ClientRequest.newBuilder().setId(1).setGetMany(get).build();
    }

    private static ClientRequest scan(String prefix) {
        KeySpan span = RequestedKeys.spanOf(KeyInterval.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8)));
        return ClientRequest.newBuilder()
                .setId(1)
                .setScan(ScanRequest.newBuilder().setMode(ReadMode.FOLLOWER).setSpan(span))
                .build();
    }
}
