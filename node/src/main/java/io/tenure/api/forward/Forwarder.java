package io.tenure.api.forward;

import com.google.protobuf.ByteString;
import io.tenure.client.driver.RequestDriver;
import io.tenure.client.logic.RequestLogic;
import io.tenure.client.logic.Result;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.Caller;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Link;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.transport.Network;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Sends requests to the node that can serve them: to this node's gateway by a method call, and to others through their client ports.
 * Each future completes within its timeout, in a turn of this stage. It connects on first use. Confined to the network thread.
 */
public final class Forwarder implements Stage {
    /** Leaves time for a second node within what a Redis client waits. */
    private static final int ATTEMPT_MILLIS = 750;

    /** What a request, and each key of it, uses of memory apart from its bytes. */
    private static final int REQUEST_BYTES = 512;

    private static final int KEY_BYTES = 64;

    /** Retries pile up on the connection to a node that does not read. Beyond this the connection is closed. */
    private static final long UNSENT_BYTES_MAX = 4 * Admission.IN_FLIGHT_BYTES_MAX;

    private record Pending(CompletableFuture<Result> result, long bytes) {}

    /** Hands a request to the logic, and returns the number of its operation. */
    private interface Start {
        long start(long nowNanos, long deadlineNanos);
    }

    private final Admission admission;
    private final Network network;
    private final ClusterView cluster;
    private final ClientGateway gateway;
    private final Wakeable wakeup;
    private final HelloReply ownHello;
    private final RequestLogic logic;
    private final long startNanos;
    private final Long2ObjectHashMap<Pending> pending = new Long2ObjectHashMap<>();
    private final RequestDriver driver;
    private int ended;
    private boolean isClosed;

    /** Creates the stage; {@code wakeup} asks for its turns. */
    public Forwarder(Network network, ClusterView cluster, ClientGateway gateway, int valueBytesMax, Wakeable wakeup) {
        this.network = network;
        this.cluster = cluster;
        this.gateway = gateway;
        this.wakeup = wakeup;
        admission = new Admission(network.memory().bytesMax() / 2);
        startNanos = network.clock().nanoTime();
        ownHello = HelloReply.newBuilder()
                .setAccepted(true)
                .setClusterId(cluster.clusterId())
                .setNodeId(cluster.nodeId())
                .setKeyBytesMax(Limits.KEY_BYTES_MAX)
                .setValueBytesMax(valueBytesMax)
                .build();
        logic = new RequestLogic(
                TimeUnit.MILLISECONDS.toNanos(ATTEMPT_MILLIS),
                cluster.clientAddresses().values().stream()
                        .map(HostPort::toString)
                        .toList(),
                new SplittableRandom());
        logic.expectCluster(cluster.clusterId());
        driver = new RequestDriver(logic, new Events(), network.channels(), ATTEMPT_MILLIS, network.resolver());
    }

    /** A plain SET of UTF-8, which needs no switch of formats; {@link Result.Written} if it is done. */
    public CompletableFuture<Result> set(ByteString key, ByteString value, int timeoutMillis) {
        return submit(
                key.size() + value.size(),
                timeoutMillis,
                (now, deadline) -> logic.write(now, ClientRequest.OperationCase.SET, key, value, deadline, null));
    }

    /** A transaction without a name; {@link Result.Judged} if it is over. */
    public CompletableFuture<Result> transact(TransactionRequest transaction, int timeoutMillis) {
        long bytes = transaction.getSerializedSize() + (long) KEY_BYTES * transaction.getStepsCount();
        return submit(bytes, timeoutMillis, (now, deadline) -> logic.transact(now, transaction, null, deadline, null));
    }

    /** A linearizable read, here if this node can; {@link Result.FoundMany} if it is done. */
    public CompletableFuture<Result> read(List<ByteString> keys, int timeoutMillis) {
        long bytes = 0;
        for (ByteString key : keys) {
            bytes += KEY_BYTES + key.size();
        }
        return submit(bytes, timeoutMillis, (now, deadline) -> logic.getMany(now, keys, ReadMode.FOLLOWER, deadline));
    }

    /** A scan, or the next changes of a watch; {@link Result.Spanned} if it is done. */
    public CompletableFuture<Result> readSpan(ClientRequest request, int timeoutMillis) {
        return submit(
                request.getSerializedSize(), timeoutMillis, (now, deadline) -> logic.readSpan(now, request, deadline));
    }

    /** Asks one member, once; {@link Result.Status} if it answers. */
    public CompletableFuture<Result> status(int member, int timeoutMillis) {
        String address = cluster.clientAddresses().get(member).toString();
        return submit(0, timeoutMillis, (now, deadline) -> logic.status(now, address, deadline));
    }

    private CompletableFuture<Result> submit(long bytes, int timeoutMillis, Start request) {
        Pending caller = new Pending(new CompletableFuture<>(), REQUEST_BYTES + bytes);
        long deadline = after(now(), timeoutMillis);
        if (!admission.offer(caller.bytes(), () -> start(caller, request, deadline))) {
            String reason =
                    "node " + cluster.nodeId() + " is busy: the requests in flight have reached their memory limit";
            caller.result()
                    .complete(new Result.Failed(
                            Result.Failure.NOT_DONE, cluster.nodeId(), -1, reason, null, Outcome.BUSY));
        }
        if (isClosed) {
            finishAll();
        }
        return caller.result();
    }

    private void start(Pending caller, Start request, long deadline) {
        pending.put(request.start(now(), deadline), caller);
        wakeup.wake();
    }

    /** No turn comes any more. The logic refuses each request, and that lets the next one start. */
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

    private static long after(long now, int millis) {
        return now + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public int doWork() {
        logic.tick(now());
        driver.carryOutActions();
        driver.flush(UNSENT_BYTES_MAX);
        return 0;
    }

    @Override
    public long wakeAtNanos() {
        long at = logic.wakeAt();
        return at == RequestLogic.NEVER ? NEVER : startNanos + at;
    }

    /** Ends what is under way, each with what is known of it. */
    @Override
    public void onClose() {
        isClosed = true;
        logic.close(now(), "node " + cluster.nodeId() + " has stopped serving requests");
        finishAll();
    }

    @Override
    public String roleName() {
        return "forwarder";
    }

    private final class Events implements RequestDriver.Owner {
        @Override
        public long now() {
            return Forwarder.this.now();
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
            admission.onEnded(request.bytes());
            request.result().complete(result);
        }

        @Override
        public Link connectLocally(int connection, HostPort address) {
            if (!address.equals(cluster.clientAddresses().get(cluster.nodeId()))) {
                return null;
            }
            driver.connected(connection, ownHello);
            return new GatewayLink(gateway, new Caller(Caller.Port.FORWARDER, address.toString()), reply -> {
                logic.reply(now(), connection, reply);
                wakeup.wake();
            });
        }
    }
}
