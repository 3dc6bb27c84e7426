package io.tenure.api.forward;

import com.google.protobuf.ByteString;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.tenure.client.logic.Action;
import io.tenure.client.logic.RequestLogic;
import io.tenure.client.logic.Result;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.ClientLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.transport.Network;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Takes requests to whoever can answer them: to this node's gateway by a call, to the others by their client ports. All that is asked
 * in one round of the event loop leaves in one turn. Each future completes with a {@link Result} within its time-out, in a turn of
 * this stage. Connects when it is first used. Confined to the network thread.
 */
public final class Forwarder implements Stage {
    /** Leaves time for a second node within what a Redis client waits. */
    private static final int ATTEMPT_MILLIS = 750;

    private static final int NO_CONNECTION = -1;

    /** What a request, and each key of it, uses of memory apart from its bytes. */
    private static final int REQUEST_BYTES = 512;

    private static final int KEY_BYTES = 64;

    /** Retries pile up on the connection to a node that does not read. Beyond this the connection is closed. */
    private static final long UNSENT_BYTES_MAX = 4 * Admission.IN_FLIGHT_BYTES_MAX;

    private record Caller(CompletableFuture<Result> result, long bytes) {}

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
    private final Bootstrap bootstrap;
    private final RequestLogic logic;
    private final long startNanos;
    private final Long2ObjectHashMap<Caller> callers = new Long2ObjectHashMap<>();
    private final Map<Integer, ClientLink> links = new HashMap<>();
    private final ClientLink.Listener news = new News();
    private GatewayLink own;
    private int ownConnection = NO_CONNECTION;
    private int ended;
    private boolean isClosed;

    /** Makes it; {@code bell} asks for its turns. */
    public Forwarder(
            Network network,
            ClusterView cluster,
            ClientGateway gateway,
            int valueBytesMax,
            RandomGenerator random,
            Wakeable wakeup) {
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
        bootstrap = new Bootstrap()
                .group(network.loop())
                .channel(network.transport().channel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, ATTEMPT_MILLIS);
        logic = new RequestLogic(
                TimeUnit.MILLISECONDS.toNanos(ATTEMPT_MILLIS),
                cluster.clientAddresses().values().stream()
                        .map(HostPort::toString)
                        .toList(),
                random);
        logic.expectCluster(cluster.clusterId());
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
        Caller caller = new Caller(new CompletableFuture<>(), REQUEST_BYTES + bytes);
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

    private void start(Caller caller, Start request, long deadline) {
        callers.put(request.start(now(), deadline), caller);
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
        List<Action> actions = logic.takeActions();
        for (int i = 0; i < actions.size(); i++) {
            carryOut(actions.get(i));
        }
        links.values().forEach(Forwarder::flush);
        if (own != null) {
            own.endTurn();
        }
        return 0;
    }

    private static void flush(ClientLink link) {
        link.flush();
        if (link.unsentBytes() > UNSENT_BYTES_MAX) {
            link.failed("the node is not reading its requests");
        }
    }

    private void carryOut(Action action) {
        if (action instanceof Action.Send send) {
            if (send.connection() == ownConnection) {
                own.ask(send.request());
            } else if (links.containsKey(send.connection())) {
                links.get(send.connection()).send(send.request());
            }
        } else if (action instanceof Action.Complete complete) {
            Caller caller = callers.remove(complete.operation());
            ended++;
            admission.onEnded(caller.bytes());
            caller.result().complete(complete.result());
        } else if (action instanceof Action.Connect connect) {
            connect(connect.connection(), HostPort.parse(connect.address()));
        } else if (action instanceof Action.Close close) {
            close(close.connection());
        }
    }

    private void connect(int connection, HostPort address) {
        if (address.equals(cluster.clientAddresses().get(cluster.nodeId()))) {
            ownConnection = connection;
            own = new GatewayLink(gateway, reply -> news.received(connection, reply));
            news.connected(connection, ownHello);
            return;
        }
        ClientLink link = new ClientLink(connection, news);
        links.put(connection, link);
        network.resolver().execute(() -> {
            InetSocketAddress resolved = address.resolve(connection);
            network.loop().execute(() -> {
                if (resolved.isUnresolved()) {
                    link.failed("unknown host");
                } else {
                    link.open(bootstrap, List.of(resolved));
                }
            });
        });
    }

    private void close(int connection) {
        ClientLink link = links.remove(connection);
        if (link != null) {
            link.close();
        } else if (connection == ownConnection) {
            own.close();
            own = null;
            ownConnection = NO_CONNECTION;
        }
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

    private final class News implements ClientLink.Listener {
        @Override
        public void connected(int connection, HelloReply hello) {
            logic.connected(now(), connection, hello);
            wakeup.wake();
        }

        @Override
        public void disconnected(int connection, String reason) {
            // Not at once: a write may fail while the links are gone through.
            network.loop().execute(() -> {
                links.remove(connection);
                logic.disconnected(now(), connection, reason);
                wakeup.wake();
            });
        }

        @Override
        public void received(int connection, ClientReply reply) {
            logic.reply(now(), connection, reply);
            wakeup.wake();
        }

        @Override
        public void readComplete() {}
    }
}
