package io.tenure.sim.world;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.service.EtcdService;
import io.tenure.api.etcd.service.MetricsPage;
import io.tenure.api.etcd.state.StandInNode;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.cluster.ClusterView;
import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Member;
import io.tenure.reference.EtcdReply;
import io.tenure.replica.Replica;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;

/** The etcd port of one process: the real service on a simulated loop. */
final class SimEtcdPort implements StandInNode {
    private static final long MILLI = 1_000_000;
    private static final long NO_INDEX = Long.MAX_VALUE;

    private final World world;
    private final SimProcess process;
    private final Replica replica;
    private final RandomGenerator random;
    private final SimForwarder forwarder;
    private final EtcdService service;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Map<Caller, SimEtcdCall> calls = new LinkedHashMap<>();

    /** The call whose request the service is handling right now, or null. */
    private SimEtcdCall served;

    private boolean isPassDue;
    private boolean isListening;
    private long awaitedIndex = NO_INDEX;
    private Runnable appliedTask;
    private long reported;
    private long callCount;
    private boolean hasLostOutcome;

    SimEtcdPort(World world, SimProcess process, Replica replica) {
        this.world = world;
        this.process = process;
        this.replica = replica;
        SimNode node = process.node();
        random = new SplittableRandom((world.scenario().seed * 100 + node.id) * 1000 + node.boots);
        forwarder = new SimForwarder(world, node, replica, random);
        service = new EtcdService(this, new MetricsPage(false, () -> ""));
        store().onApplied(this::wakeIfApplied);
        afterPass(() -> service.start(() -> isListening = true));
    }

    SimNode node() {
        return process.node();
    }

    SimForwarder forwarder() {
        return forwarder;
    }

    boolean isListening() {
        return isListening && process.isAlive();
    }

    /** Whether the cluster has forgotten the request ID of a write whose outcome this port did not know. */
    boolean hasLostOutcome() {
        return hasLostOutcome;
    }

    /** The highest revision in any response of this port. */
    long reported() {
        return reported;
    }

    void onReported(long revision) {
        reported = Math.max(reported, revision);
    }

    /** The prefixes of this node's read lease, as far as it knows. */
    List<ByteString> leasedPrefixes() {
        Member self = cluster().members().current().member(node().id);
        return self == null || !self.holdsReadLease()
                ? List.of()
                : self.readLeasePrefixes().list().stream()
                        .map(ByteString::copyFrom)
                        .toList();
    }

    /** Begins a call. {@code onEnd} receives its error, or an empty text. */
    SimEtcdCall open(EtcdMethod method, boolean needsLeader, Consumer<Message> onResponse, Consumer<String> onEnd) {
        return open(Identity.PLAINTEXT, method, needsLeader, onResponse, onEnd);
    }

    SimEtcdCall open(
            Identity identity,
            EtcdMethod method,
            boolean needsLeader,
            Consumer<Message> onResponse,
            Consumer<String> onEnd) {
        Caller caller = new Caller(Caller.Port.HTTP, "etcd call " + ++callCount, identity);
        SimEtcdCall call = new SimEtcdCall(this, caller, needsLeader, onResponse, error -> {
            calls.remove(caller);
            onEnd.accept(error);
        });
        calls.put(caller, call);
        afterPass(() -> call.listenWith(service.open(method, call)));
        return call;
    }

    /** Makes a call with one request and one response, whose reply no invariant sees by itself. */
    SimEtcdCall call(Identity identity, EtcdMethod method, Message.Builder request, Consumer<EtcdReply> then) {
        Message sent = request.build();
        List<Message> received = new ArrayList<>();
        SimEtcdCall call = open(identity, method, false, received::add, error -> {
            EtcdReply reply = error.isEmpty() ? EtcdReply.of(received.get(0)) : new EtcdReply(null, error);
            world.trace()
                    .addIfKept(
                            world.now(),
                            () -> "etcd at " + node() + ": " + identity + " " + method + " " + EtcdReply.describe(sent)
                                    + " -> " + reply);
            if (!reply.isError()) {
                world.checker().answers().successes().add("etcd " + method);
            }
            then.accept(reply);
        });
        call.request(sent, () -> {});
        if (method.streamsRequests()) {
            call.endInput();
        }
        return call;
    }

    /** Sends a transaction as the Redis and HTTP ports of this node would, and ignores its result. */
    void sendNative(Identity identity, KeyStep.Builder step) {
        transact(
                new Caller(Caller.Port.HTTP, "native", identity),
                TransactionRequest.newBuilder().addSteps(step).build(),
                TIMEOUT_MILLIS,
                result -> {});
    }

    void serve(SimEtcdCall call, Runnable delivery) {
        served = call;
        delivery.run();
        served = null;
    }

    void onDeath() {
        List.copyOf(calls.values()).forEach(SimEtcdCall::onPortDeath);
        forwarder.onDeath();
    }

    @Override
    public StateMachine store() {
        return replica.store();
    }

    @Override
    public NodeStatus status() {
        return replica.published().status();
    }

    @Override
    public ClusterView cluster() {
        return replica.cluster();
    }

    @Override
    public Access access() {
        return replica.access();
    }

    @Override
    public long clusterId() {
        return 1;
    }

    @Override
    public HostPort etcdAddress(int memberId) {
        return new HostPort("node" + memberId, 2379);
    }

    @Override
    public boolean isInSync() {
        return process.withoutPause(replica.gateway()::isInSync);
    }

    @Override
    public void set(Caller caller, ByteString key, ByteString value, int timeoutMillis, Consumer<Result> then) {
        replica.gateway().portRequests().onWrite();
        List<WriteId> ids = writeIdsOf(caller);
        forward(
                caller,
                timeoutMillis,
                then,
                deadline -> forwarder.logic().write(world.now(), key, value, deadline, ids::add));
    }

    @Override
    public void transact(Caller caller, TransactionRequest transaction, int timeoutMillis, Consumer<Result> then) {
        replica.gateway().portRequests().onWrite();
        List<WriteId> ids = writeIdsOf(caller);
        Consumer<Result> noting = result -> {
            if (result instanceof Result.Evaluated evaluated) {
                world.checker().answers().successes().add(transaction, evaluated.reply());
            }
            then.accept(result);
        };
        forward(
                caller,
                timeoutMillis,
                noting,
                deadline -> forwarder.logic().transact(world.now(), transaction, null, deadline, ids::add));
    }

    /** The port writes hidden keys in its own name, so the call of a compaction is not known. */
    private List<WriteId> writeIdsOf(Caller caller) {
        SimEtcdCall call = calls.getOrDefault(caller, served);
        return call == null ? new ArrayList<>() : call.writeIds();
    }

    @Override
    public void retry(
            Caller caller, TransactionRequest transaction, WriteId id, int timeoutMillis, Consumer<Result> then) {
        Consumer<Result> noting = result -> {
            // A retry reports only on its own attempts, but its first one had an unknown outcome.
            hasLostOutcome |= isForgotten(result);
            then.accept(result);
        };
        forward(
                caller,
                timeoutMillis,
                noting,
                deadline -> forwarder.logic().transact(world.now(), transaction, id, deadline, null));
    }

    @Override
    public void renew(Caller caller, TransactionRequest renewal, int timeoutMillis, Consumer<Result> then) {
        forward(caller, timeoutMillis, then, deadline -> forwarder.logic().renew(world.now(), renewal, deadline, null));
    }

    @Override
    public void readSpan(Caller caller, ClientRequest request, int timeoutMillis, Consumer<Result> then) {
        if (request.hasScan()) {
            replica.gateway().portRequests().onRead();
        }
        forward(caller, timeoutMillis, then, deadline -> forwarder.logic().readSpan(world.now(), request, deadline));
    }

    @Override
    public Runnable readOldChanges(List<OldChanges.Wanted> wanted, Consumer<OldChanges.Page> then) {
        return replica.history().oldChanges().read(wanted, page -> afterPass(() -> then.accept(page)));
    }

    private void forward(Caller caller, int timeoutMillis, Consumer<Result> then, LongUnaryOperator start) {
        forwarder.send(caller, timeoutMillis, start, result -> {
            hasLostOutcome |= isForgotten(result) && ((Result.Failed) result).writeId() != null;
            afterPass(() -> then.accept(result));
        });
    }

    private static boolean isForgotten(Result result) {
        return result instanceof Result.Failed failed
                && (failed.refusal() == Outcome.SESSION_EXPIRED || failed.refusal() == Outcome.NUMBER_TOO_OLD);
    }

    @Override
    public void whenApplied(long index, Runnable task) {
        awaitedIndex = index;
        appliedTask = task;
        wakeIfApplied();
    }

    private void wakeIfApplied() {
        if (store().appliedIndex() >= awaitedIndex) {
            afterPass(() -> {
                if (store().appliedIndex() >= awaitedIndex) {
                    awaitedIndex = NO_INDEX;
                    appliedTask.run();
                }
            });
        }
    }

    @Override
    public void afterPass(Runnable task) {
        tasks.add(task);
        if (!isPassDue) {
            isPassDue = true;
            // While the loop stalls, the applier goes on, and a small ring loses what a waiting call needs.
            boolean stalls = world.isInFaultPhase() && random.nextInt(200) == 0;
            world.timeline().in(random.nextLong(stalls ? 80 * MILLI : MILLI / 10), this::pass);
        }
    }

    private void pass() {
        if (process.isRunnable()) {
            isPassDue = false;
            for (int left = tasks.size(); left > 0; left--) {
                tasks.remove().run();
            }
        } else if (process.isAlive()) {
            world.timeline().at(process.pausedUntil() + 1, this::pass);
        }
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {
        world.timeline().in(delayMillis * MILLI, () -> afterPass(task));
    }

    @Override
    public long nanoTime() {
        return node().clock.nanoTime();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }
}
