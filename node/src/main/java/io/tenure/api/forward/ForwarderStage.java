package io.tenure.api.forward;

import com.google.protobuf.ByteString;
import io.tenure.client.driver.RequestDriver;
import io.tenure.client.logic.RequestLogic;
import io.tenure.client.logic.request.WriteClass;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Link;
import io.tenure.protocol.PublishParts;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.ForwardedCaller;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.security.Caller;
import io.tenure.security.ForwardedCallers;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.security.Refusal;
import io.tenure.stage.HeapBytes;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.transport.Network;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Sends requests to the node that can serve them: to this node's gateway by a method call, and to others through their
 * client ports. Each future completes within its timeout, in a turn of this stage. It connects on first use. Confined
 * to the network thread.
 */
public final class ForwarderStage implements Forwarder, Stage {
    /** The timeout of one attempt. It leaves time to try a second node before a Redis client gives up. */
    private static final int ATTEMPT_MILLIS = 750;

    /** The memory overhead of a request, and of each of its keys. */
    private static final int REQUEST_BYTES = Admission.EMPTY_REQUEST_BYTES;

    private static final int KEY_BYTES = 64;

    /** Retries pile up on the connection to a node that does not read. Beyond this the connection is closed. */
    private static final long UNSENT_BYTES_MAX = 4 * Admission.IN_FLIGHT_BYTES_MAX;

    private record Pending(Consumer<Result> onResult, long bytes, boolean isBulk) {}

    /** Hands a request to the logic, and returns the number of its operation. */
    private interface Start {
        long start(long nowNanos, long deadlineNanos);
    }

    private final Admission admission;
    private final WriteBurst burst;
    private final Network network;
    private final ClusterView cluster;
    private final ClientGateway gateway;
    private final Wakeable wakeup;
    private final HelloReply ownHello;
    private final RequestLogic logic;
    private final long startNanos;
    private final boolean dialsTls;
    private final Long2ObjectHashMap<Pending> pending = new Long2ObjectHashMap<>();
    private final RequestDriver driver;
    /** The client addresses that the logic was last given. The cluster view returns a new map after each change. */
    private Map<Integer, HostPort> members;

    /**
     * Carries the renewals on connections of their own, where they wait behind no large write, and outlast the closing
     * of a connection that uses too much memory. It is null until the first one, and shares this stage's turns.
     */
    private ForwarderStage renewals;

    private int ended;
    private boolean isClosed;

    /** Creates the stage; {@code wakeup} asks for its turns. */
    public ForwarderStage(
            Network network, ClusterView cluster, ClientGateway gateway, int valueBytesMax, Wakeable wakeup) {
        this.network = network;
        this.cluster = cluster;
        this.gateway = gateway;
        this.wakeup = wakeup;
        burst = new WriteBurst(network.loop(), wakeup);
        admission = new Admission(network.memory().bytesMax() / 2);
        dialsTls = !network.channels().dialer().equals(Dialer.PLAINTEXT);
        startNanos = network.clock().nanoTime();
        ownHello = gateway.writeCapabilities().toBuilder()
                .setAccepted(true)
                .setClusterId(cluster.clusterId())
                .setNodeId(cluster.nodeId())
                .setKeyBytesMax(Limits.KEY_BYTES_MAX)
                .setValueBytesMax(valueBytesMax)
                .build();
        members = cluster.clientAddresses();
        logic = new RequestLogic(
                0,
                ConnectionPolicy.FORWARDER,
                TimeUnit.MILLISECONDS.toNanos(ATTEMPT_MILLIS),
                members.values().stream().map(HostPort::toString).toList(),
                new SplittableRandom());
        logic.confirmAt(cluster.nodeId());
        logic.relayRetries();
        logic.sendTimeOf(gateway::timeMillis);

        useMembers();
        driver = new RequestDriver(logic, new Events(), network.channels(), ATTEMPT_MILLIS, network.resolver());
    }

    @Override
    public ClusterView cluster() {
        return cluster;
    }

    @Override
    public int valueBytesMax() {
        return ownHello.getValueBytesMax();
    }

    @Override
    public Proxy onBehalfOf(Caller caller) {
        return new CheckedProxy(caller);
    }

    private final class CheckedProxy implements Proxy {
        private final Caller caller;

        /**
         * The original caller as sent to other nodes. It is null while this node connects without TLS, because the
         * field is only accepted with a node certificate.
         */
        private final ForwardedCaller forwarded;

        private CheckedProxy(Caller caller) {
            this.caller = caller;
            forwarded = dialsTls ? ForwardedCallers.encode(caller) : null;
        }

        @Override
        public Caller caller() {
            return caller;
        }

        @Override
        public CompletableFuture<Result> set(ByteString key, ByteString value, WriteId id, int timeoutMillis) {
            gateway.portRequests().onWrite();
            return submit(
                    "SET",
                    visitor -> visitor.writes(key),
                    key.size() + value.size(),
                    isBulk(null, false, key.size() + value.size()),
                    timeoutMillis,
                    (now, deadline) -> id == null
                            ? logic.write(now, key, value, deadline, null)
                            : logic.ask(now, id, key, value, deadline));
        }

        @Override
        public boolean trySet(ByteString key, ByteString value, int timeoutMillis, Consumer<Result> onResult) {
            int bytes = key.size() + value.size();
            if (isClosed
                    || isBulk(null, false, bytes)
                    || !key.isValidUtf8()
                    || !value.isValidUtf8()
                    || gateway.access().refusal(caller.identity(), visitor -> visitor.writes(key)) != null
                    || !admission.tryHold(REQUEST_BYTES + bytes)) {
                return false;
            }
            prepareFor(this);
            burst.onWrite();
            gateway.portRequests().onWrite();
            long now = now();
            long deadline = now + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            pending.put(
                    logic.write(now, key, value, deadline, null), new Pending(onResult, REQUEST_BYTES + bytes, false));
            wakeup.wake();
            return true;
        }

        @Override
        public CompletableFuture<Result> transact(TransactionRequest transaction, WriteId id, int timeoutMillis) {
            return submit(
                    transaction,
                    timeoutMillis,
                    (now, deadline) -> logic.transact(now, transaction, id, deadline, null));
        }

        @Override
        public CompletableFuture<Result> renew(TransactionRequest renewal, int timeoutMillis) {
            ForwarderStage own = renewals();
            return own.new CheckedProxy(caller)
                    .submit(renewal, timeoutMillis, (now, deadline) -> own.logic.renew(now, renewal, deadline, null));
        }

        private CompletableFuture<Result> submit(TransactionRequest transaction, int timeoutMillis, Start start) {
            gateway.portRequests().onWrite();
            long bytes = transaction.getSerializedSize() + (long) KEY_BYTES * transaction.getStepsCount();
            return submit(
                    "TRANSACTION",
                    Needs.of(transaction),
                    bytes,
                    isBulk(transaction, false, transaction.getSerializedSize()),
                    timeoutMillis,
                    start);
        }

        @Override
        public CompletableFuture<Result> openSession(int timeoutMillis) {
            return submit("OPEN_SESSION", Needs.of(Privilege.IDENTITY), 0, timeoutMillis, logic::openSession);
        }

        @Override
        public CompletableFuture<Result> read(List<ByteString> keys, int timeoutMillis) {
            gateway.portRequests().onRead();
            long bytes = keys.stream().mapToLong(key -> KEY_BYTES + key.size()).sum();
            return submit(
                    "GET",
                    Needs.toRead(keys),
                    bytes,
                    timeoutMillis,
                    (now, deadline) -> logic.getMany(now, keys, ReadMode.FOLLOWER, deadline));
        }

        @Override
        public CompletableFuture<Result> readSpan(ClientRequest request, int timeoutMillis) {
            if (request.hasScan() && request.getScan().getMode() != ReadMode.SESSION) {
                gateway.portRequests().onRead();
            }
            return submit(
                    request.getOperationCase().name(),
                    Needs.of(request),
                    request.getSerializedSize(),
                    timeoutMillis,
                    (now, deadline) -> logic.readSpan(now, request, deadline));
        }

        @Override
        public CompletableFuture<Result> publish(PublishRequest request, int timeoutMillis) {
            gateway.portRequests().onWrite();
            TransactionRequest transaction = request.getTransaction();
            return submit(
                    "PUBLISH",
                    Needs.of(transaction),
                    PublishParts.bytesOf(request.getMessagesList())
                            + transaction.getSerializedSize()
                            + (long) KEY_BYTES * transaction.getStepsCount(),
                    isBulk(transaction, true, request.getSerializedSize()),
                    timeoutMillis,
                    (now, deadline) -> logic.publish(now, request, deadline));
        }

        @Override
        public CompletableFuture<Result> handOver(ScriptRequest script, int timeoutMillis) {
            gateway.portRequests().onWrite();
            return submit(
                    "SCRIPT",
                    Needs.of(Privilege.SCRIPTS),
                    script.getSerializedSize(),
                    isBulk(null, false, script.getSerializedSize()),
                    timeoutMillis,
                    (now, deadline) -> logic.script(now, script, deadline));
        }

        @Override
        public CompletableFuture<Result> status(int member, StatusRequest request, int timeoutMillis) {
            HostPort address = cluster.clientAddresses().get(member);
            if (address == null) {
                return refused(
                        Result.Failure.NOT_DONE, Outcome.OUTCOME_UNSPECIFIED, "node " + member + " is not a member");
            }
            return submit(
                    "STATUS",
                    Needs.of(ClientRequest.newBuilder().setStatus(request).build()),
                    0,
                    timeoutMillis,
                    (now, deadline) -> logic.status(now, address.toString(), request, deadline));
        }

        @Override
        public CompletableFuture<Result> members(int timeoutMillis) {
            MembersRequest list = MembersRequest.newBuilder().setBasedOn(-1).build();
            return submit(
                    "MEMBERS",
                    Needs.of(Privilege.MONITOR),
                    0,
                    timeoutMillis,
                    (now, deadline) ->
                            logic.administer(now, ClientRequest.newBuilder().setMembers(list), 0, deadline));
        }

        @Override
        public CompletableFuture<Result> check(CheckRequest request, int timeoutMillis) {
            return submit(
                    "CHECK",
                    Needs.of(Privilege.ADMIN),
                    0,
                    timeoutMillis,
                    (now, deadline) ->
                            logic.administer(now, ClientRequest.newBuilder().setCheck(request), 0, deadline));
        }

        @Override
        public CompletableFuture<Result> transfer(int target, int timeoutMillis) {
            return submit(
                    "TRANSFER",
                    Needs.of(Privilege.ADMIN),
                    0,
                    timeoutMillis,
                    (now, deadline) -> logic.transfer(now, target, deadline));
        }

        private CompletableFuture<Result> submit(
                String action, Needs needs, long bytes, int timeoutMillis, Start start) {
            return submit(action, needs, bytes, false, timeoutMillis, start);
        }

        private CompletableFuture<Result> submit(
                String action, Needs needs, long bytes, boolean isBulk, int timeoutMillis, Start start) {
            Refusal refusal = gateway.admit(caller, action, needs);
            if (refusal != null) {
                return refused(Result.Failure.INVALID, Outcome.DENIED, refusal.reason());
            }
            CompletableFuture<Result> result = new CompletableFuture<>();
            Pending request = new Pending(result::complete, REQUEST_BYTES + HeapBytes.ofArray(bytes), isBulk);
            long arrival = now();
            long deadline = arrival + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            if (!admission.offer(request.bytes(), isBulk, () -> start(request, this, start, arrival, deadline))) {
                gateway.reports().onFailed(1);
                return refused(
                        Result.Failure.NOT_DONE,
                        Outcome.BUSY,
                        "node " + cluster.nodeId()
                                + " is busy: the requests in flight have reached their memory limit");
            }
            if (isClosed) {
                finishAll();
            }
            return result;
        }
    }

    /**
     * Returns whether a write is large enough to queue behind other large writes. TTL renewals and commits of scripts
     * with reserved keys never queue.
     */
    private static boolean isBulk(TransactionRequest transaction, boolean publishes, int payloadBytes) {
        return WriteClass.of(transaction, publishes, payloadBytes) == WriteClass.LARGE;
    }

    private ForwarderStage renewals() {
        if (renewals == null && !isClosed) {
            renewals = new ForwarderStage(network, cluster, gateway, ownHello.getValueBytesMax(), wakeup);
        }
        return isClosed ? this : renewals;
    }

    private CompletableFuture<Result> refused(Result.Failure failure, Outcome outcome, String reason) {
        return CompletableFuture.completedFuture(
                new Result.Failed(failure, cluster.nodeId(), -1, reason, null, outcome));
    }

    @SuppressWarnings("ReferenceEquality") // Comparing references is cheap, and a needless update is safe.
    private void followMembers() {
        Map<Integer, HostPort> current = cluster.clientAddresses();
        if (current != members) {
            members = current;
            useMembers();
        }
    }

    private void useMembers() {
        Map<Integer, String> addresses = new HashMap<>();
        members.forEach((id, address) -> addresses.put(id, address.toString()));
        logic.expectCluster(now(), gateway.clusterIdentity());
        logic.useMembers(now(), addresses);
    }

    private void start(Pending request, CheckedProxy sender, Start start, long arrival, long deadline) {
        prepareFor(sender);
        // The wait for admission counts when the logic decides whether a write is too late.
        pending.put(start.start(arrival, deadline), request);
        logic.tick(now());
        wakeup.wake();
    }

    private void prepareFor(CheckedProxy sender) {
        followMembers();
        logic.forwardFor(sender.forwarded);
    }

    /** Ends all requests at shutdown. It loops because each refused request lets a waiting one start. */
    private void finishAll() {
        int before;
        do {
            before = ended;
            doWork();
        } while (ended != before);
    }

    private long now() {
        return network.clock().nanoTime() - startNanos;
    }

    @Override
    public int doWork() {
        if (renewals != null) {
            renewals.doWork();
        }
        if (!isClosed && burst.postponesTurn()) {
            return 0;
        }
        followMembers();
        logic.renewSession(gateway.commitIndex());
        logic.tick(now());
        driver.carryOutActions();
        gateway.reports().onFailed(logic.takeFailureCount());
        gateway.meter().onEarlyConfirmations(logic.takeEarlyConfirmationCount());
        driver.flush(UNSENT_BYTES_MAX);
        return 0;
    }

    @Override
    public long wakeAtNanos() {
        long at = burst.isPolling() ? RequestLogic.NEVER : logic.wakeAt();
        long ownNanos = at == RequestLogic.NEVER ? NEVER : startNanos + at;
        return renewals == null ? ownNanos : Math.min(ownNanos, renewals.wakeAtNanos());
    }

    /** Completes each request in flight as not done or as unknown. */
    @Override
    public void onClose() {
        isClosed = true;
        if (renewals != null) {
            renewals.onClose();
        }
        logic.close(now(), "node " + cluster.nodeId() + " has stopped serving requests");
        finishAll();
    }

    @Override
    public String roleName() {
        return "forwarder";
    }

    private final class Events implements RequestDriver.Owner {
        @Override
        public ConnectionPurpose purposeAt(String address) {
            return ConnectionPurpose.FORWARDING;
        }

        @Override
        public long now() {
            return ForwarderStage.this.now();
        }

        @Override
        public void runLater(Runnable step) {
            network.loop().execute(step);
        }

        @Override
        public void onInput() {
            wakeup.wake();
        }

        @Override
        public void onComplete(long operation, Result result) {
            Pending request = pending.remove(operation);
            ended++;
            admission.onEnded(request.bytes(), request.isBulk());
            request.onResult().accept(result);
        }

        @Override
        public Link connectLocally(int connection, HostPort address) {
            if (!address.equals(cluster.clientAddresses().get(cluster.nodeId()))) {
                return null;
            }
            driver.connected(connection, ownHello);
            Caller self = new Caller(
                    Caller.Port.FORWARDER, address.toString(), dialsTls ? Identity.NODE : Identity.UNSECURED);
            return new GatewayLink(gateway, self, reply -> {
                logic.reply(now(), connection, reply);
                wakeup.wake();
            });
        }
    }
}
