package io.tenure.sim.world;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.model.RandomRequests;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.reference.Store;
import io.tenure.sim.invariants.EtcdResponsesMatchTheLog;
import io.tenure.sim.invariants.Roster;
import io.tenure.sim.invariants.VersionsAreExact;
import io.tenure.sim.invariants.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The clients of the etcd ports. They send random requests to any node, renew some leases and let others expire, and
 * watch. They share keys with {@link SimTransactions}, and only read those of the other native clients.
 */
public final class SimEtcdClients {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final int OPEN_MAX = 16;

    /** A longer write could exceed the limit of the simulated nodes. */
    private static final int WRITE_BYTES_MAX = 600;

    private static final long SHORT_LEASE_SECONDS_MAX = 3;
    private static final List<Long> LEASES = List.of(1L, 0x7101_fb9a_d9cf_bdd6L, -2L, 4L);
    private static final List<ByteString> KEYS = List.of(
            SimTransactions.text("t0"),
            SimTransactions.text("t1"),
            SimTransactions.text("t LEASE"),
            SimTransactions.text("t\uff21"),
            ByteString.fromHex("74f00020"),
            SimTransactions.text("u"),
            ByteString.fromHex("ff".repeat(8)));
    private static final List<ByteString> OTHER_KEYS =
            Stream.of("\0", "e", "h0", "k0", "t").map(SimTransactions::text).toList();
    private static final List<ByteString> VALUES = List.of(
            ByteString.EMPTY, SimTransactions.text("LEASE"), SimTransactions.text("a b"), ByteString.fromHex("ff20c3"));
    private static final Map<Class<?>, EtcdMethod> METHODS = Map.of(
            RangeRequest.class, EtcdMethod.RANGE,
            PutRequest.class, EtcdMethod.PUT,
            DeleteRangeRequest.class, EtcdMethod.DELETE_RANGE,
            TxnRequest.class, EtcdMethod.TXN,
            CompactionRequest.class, EtcdMethod.COMPACT,
            LeaseGrantRequest.class, EtcdMethod.LEASE_GRANT,
            LeaseId.class, EtcdMethod.LEASE_REVOKE,
            LeaseTimeToLiveRequest.class, EtcdMethod.LEASE_TIME_TO_LIVE,
            EmptyRequest.class, EtcdMethod.LEASE_LEASES);

    private final World world;
    private final RandomGenerator random;
    private final EtcdResponsesMatchTheLog responses;
    private final RandomRequests requests;
    private final VersionsAreExact versions;
    private final List<SimEtcdWatcher> watchers = new ArrayList<>();
    private final SimEtcdLocks locks;
    private final long pauseNanosMax;
    private int openCount;
    private long lastWriteAtNanos;
    private long lastReadAtNanos;
    private long nextProbeNanos;
    private boolean isFinished;

    SimEtcdClients(World world) {
        this.world = world;
        random = new SplittableRandom(world.scenario().seed ^ 0x4554_4344);
        responses = world.checker().etcd();
        RandomRequests.Parts parts = new RandomRequests.Parts(
                KEYS, OTHER_KEYS, this::drawValue, LEASES, List.of(0L, 2L, 2L, 2L, SHORT_LEASE_SECONDS_MAX, 61L));
        requests = new RandomRequests(random, parts, model(), world.committed()::lastIndex);
        versions = new VersionsAreExact(world, random, KEYS, LEASES);
        locks = new SimEtcdLocks(world, this, new SplittableRandom(world.scenario().seed ^ 0x4c4f_434b));
        // A run with lasting faults is ten times as long.
        pauseNanosMax = (world.scenario().profile == null ? world.scenario().pace() * 40 : 300) * MILLI;
    }

    private Store model() {
        return world.committed().model().etcd();
    }

    private ByteString drawValue() {
        return random.nextBoolean() ? anyOf(VALUES) : SimTransactions.text(Integer.toString(random.nextInt(100)));
    }

    /** Starts the workload, if the nodes have the port. */
    public void begin() {
        if (world.scenario().hasEtcd) {
            keepCalling();
            versions.begin();
            SimPortClients others =
                    new SimPortClients(world, new SplittableRandom(world.scenario().seed ^ 0x5245_5350));
            repeat(pauseNanosMax / MILLI, port -> others.callAt(port.node()));
            for (int i = 0; i < 2; i++) {
                watchers.add(new SimEtcdWatcher(world, this, requests, random));
                watchers.get(i).keepActing(10 * pauseNanosMax);
            }
            // These would fill the smallest memory limits, and take too long in a run with lasting faults.
            if (world.scenario().memoryBytes[0] == 0 && world.scenario().profile == null) {
                locks.begin();
                new SimEtcdUsers(world, this, new SplittableRandom(world.scenario().seed ^ 0x5553_4552)).begin();
                new SimEtcdBulk(world, this, new SplittableRandom(world.scenario().seed ^ 0x4255_4c4b)).begin();
            }
        }
    }

    void finish() {
        isFinished = true;
    }

    boolean isFinished() {
        return isFinished;
    }

    /** Since when no port has served a write, or since when none has served a linearizable read. */
    public long unservedSinceNanos() {
        return Math.min(lastWriteAtNanos, lastReadAtNanos);
    }

    /** Returns a port that listens, or null. */
    SimEtcdPort anyPort() {
        SimProcess process = world.process(world.anyInService(random));
        return process != null
                        && process.etcdPort() != null
                        && process.etcdPort().isListening()
                ? process.etcdPort()
                : null;
    }

    /**
     * Sends a valid linearizable Range, at most twice a second. The random requests may include none for a long time,
     * and a gap in the reads then says nothing about the ports.
     */
    public void probeReads() {
        SimEtcdPort port = world.now() < nextProbeNanos || isFinished ? null : anyPort();
        if (port != null) {
            nextProbeNanos = world.now() + SECOND / 2;
            RangeRequest range =
                    RangeRequest.newBuilder().setKey(SimTransactions.text("t0")).build();
            send(port, EtcdMethod.RANGE, range, reply -> followUp(port, range, reply));
        }
    }

    /** Sends a Put or a linearizable Range to a node's port. {@code then} learns whether it has succeeded. */
    public void callAt(int node, boolean writes, Consumer<Boolean> then) {
        ByteString key = KEYS.getFirst();
        Message request = writes
                ? PutRequest.newBuilder().setKey(key).setValue(drawValue()).build()
                : RangeRequest.newBuilder().setKey(key).build();
        send(
                world.process(node).etcdPort(),
                METHODS.get(request.getClass()),
                request,
                reply -> then.accept(!reply.isError()));
    }

    private void keepCalling() {
        if (!isFinished) {
            world.timeline().in(random.nextLong(pauseNanosMax), this::keepCalling);
            call(anyPort());
        }
    }

    private void call(SimEtcdPort port) {
        boolean isTooEarly = world.committed().model().sixthIndex() == 0 && random.nextInt(20) > 0;
        if (port == null || isFinished || isTooEarly || openCount >= OPEN_MAX) {
            return;
        }
        long lease = requests.anyLease();
        // Each holder pauses for three seconds out of six, so that its lease expires.
        if (random.nextInt(6) == 0 && Math.floorMod(world.now() / SECOND + lease, 6) < 3) {
            renew(port, lease);
            return;
        }
        Message request = requests.next();
        boolean isTooLarge = EtcdRules.canWrite(request) && request.getSerializedSize() > WRITE_BYTES_MAX;
        if (!isTooLarge && !(request instanceof LeaseId && random.nextBoolean())) {
            send(port, METHODS.get(request.getClass()), request, reply -> followUp(port, request, reply));
        }
    }

    private void renew(SimEtcdPort port, long lease) {
        if (port != null && !isFinished) {
            send(
                    port,
                    EtcdMethod.LEASE_KEEP_ALIVE,
                    LeaseId.newBuilder().setID(lease).build(),
                    reply -> {});
        }
    }

    /** A call right after another's response is the one most likely to find a node that lags. */
    private void followUp(SimEtcdPort port, Message request, EtcdReply reply) {
        if (reply.isError()) {
            return;
        }
        if (EtcdRules.canWrite(request)) {
            lastWriteAtNanos = world.now();
        } else if (request instanceof RangeRequest range && !range.getSerializable()) {
            lastReadAtNanos = world.now();
        }
        if (request instanceof LeaseGrantRequest grant && random.nextBoolean()) {
            renew(anyPort(), grant.getID());
        } else if (random.nextBoolean()) {
            call(port.isListening() && random.nextBoolean() ? port : anyPort());
        }
    }

    /** Gives an action a listening port at random times, until the clients finish. */
    void repeat(long pauseMillisMax, Consumer<SimEtcdPort> action) {
        world.timeline().in(random.nextLong(pauseMillisMax * MILLI), () -> {
            if (!isFinished) {
                repeat(pauseMillisMax, action);
                SimEtcdPort port = anyPort();
                if (port != null) {
                    action.accept(port);
                }
            }
        });
    }

    /** Makes a call whose reply must equal that of the model. */
    void send(SimEtcdPort port, EtcdMethod method, Message request, Consumer<EtcdReply> then) {
        EtcdResponsesMatchTheLog.Exchange exchange =
                new EtcdResponsesMatchTheLog.Exchange(method, request, port.store());
        List<Message> received = new ArrayList<>();
        openCount++;
        SimEtcdCall call = port.open(method, random.nextInt(4) == 0, received::add, error -> {
            openCount--;
            EtcdReply reply = error.isEmpty() ? EtcdReply.of(received.get(0)) : new EtcdReply(null, error);
            world.trace().mix(world.now(), port.node().id, error.length());
            world.trace().addIfKept(world.now(), () -> "etcd at " + port.node() + ": " + exchange + " -> " + reply);
            responses.onEnd(exchange, reply);
            then.accept(reply);
        });
        call.request(
                request, () -> responses.onArrival(exchange, port.reported(), port.leasedPrefixes(), call.writeIds()));
        if (method.streamsRequests()) {
            call.endInput();
        }
        if (!isFinished && random.nextInt(4) == 0) {
            world.timeline().in(random.nextLong(2 * SECOND), call::cancel);
        }
    }

    /** Requires of a healthy cluster that each member's port serves, that watches catch up, and that leases end. */
    void awaitAllServed() {
        if (!world.scenario().hasEtcd) {
            return;
        }
        for (int member : Roster.ids(world.committed().roster().members())) {
            SimEtcdPort port = world.process(member).etcdPort();
            List<Integer> served = new ArrayList<>();
            await("EtcdPortServes", "the port of node " + member + " does not listen", port::isListening);
            readUntilServed(port, () -> served.add(member));
            await("EtcdPortServes", "node " + member + " serves no read", () -> !served.isEmpty());
            await(
                    "PortResponsesMatchTheLog",
                    "a Redis or HTTP call of node " + member + " has not ended",
                    () -> world.process(member).redisAndHttp().openCalls() == 0);
        }
        await("EtcdPortServes", "a call has not ended", () -> openCount == 0);
        await("LocksAreExclusive", "a call that has given up still has its key", locks::haveAllLeft);
        await("KeysExpire", "the lease of a dead holder is still there", () -> {
            long now = world.committed().lastIndex();
            return model().leasesAt(now).stream()
                    .allMatch(id -> model().leaseSeconds(id, now) > SHORT_LEASE_SECONDS_MAX);
        });
        for (SimEtcdWatcher watcher : watchers) {
            await("EtcdWatchMissesNothing", "a watch lacks events, or a request has no response", watcher::isUpToDate);
        }
    }

    private void readUntilServed(SimEtcdPort port, Runnable onServed) {
        send(
                port,
                EtcdMethod.RANGE,
                RangeRequest.newBuilder().setKey(KEYS.get(0)).build(),
                reply -> {
                    if (reply.isError()) {
                        world.timeline().in(100 * MILLI, () -> readUntilServed(port, onServed));
                    } else {
                        onServed.run();
                    }
                });
    }

    private void await(String invariant, String failure, BooleanSupplier condition) {
        if (!world.runUntil(condition, 15 * SECOND)) {
            throw new Violation(invariant, "15 s after the cluster has recovered, " + failure);
        }
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
