package io.tenure.api.etcd;

import com.google.protobuf.ByteString;
import io.netty.channel.EventLoop;
import io.tenure.api.etcd.service.EtcdService;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.forward.Forwarder;
import io.tenure.api.forward.GatewayLink;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.ClientGateway;
import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ReportRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.transport.Mailbox;
import io.tenure.transport.Network;
import io.tenure.transport.RateLimitedLog;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * The real node behind the service. The requests of one pass of the port's loop cross to the network thread together,
 * and so do the results on their way back. Confined to the port's loop, except for {@link #close}.
 */
public final class NodeBridge implements LocalNode {
    /**
     * The parts of the node.
     *
     * @param network the network thread, on which the forwarder runs
     * @param etcdAddresses returns the address that a member has announced, or null; any thread may call it
     */
    public record Parts(
            Network network,
            Forwarder forwarder,
            ClientGateway gateway,
            StateMachine store,
            OldChanges oldChanges,
            Supplier<NodeStatus> status,
            IntFunction<HostPort> etcdAddresses) {}

    private static final long NO_INDEX = Long.MAX_VALUE;

    private final Parts node;
    private final EventLoop loop;
    private final Executor toNetwork;
    private final Executor toPort;
    private final RateLimitedLog log;
    private final RateLimitedLog ringLog;
    private final EtcdMeter meter = new EtcdMeter();
    private final long nameHash;

    /** Nodes that start together must not choose the same lease IDs, so the clock is not a good seed. */
    private final SplittableRandom random =
            new SplittableRandom(UUID.randomUUID().getLeastSignificantBits());

    /** The thread that resets it to {@link #NO_INDEX} wakes the loop. */
    private final AtomicLong awaitedIndex = new AtomicLong(NO_INDEX);

    private long taskIndex = NO_INDEX;
    private Runnable appliedTask;
    private long restoredAt;
    private volatile boolean isClosed;

    /** {@code onFailure} receives what the forwarder throws, on the network thread. */
    public NodeBridge(EventLoop loop, Parts node, Consumer<Throwable> onFailure) {
        this.loop = loop;
        this.node = node;
        log = new RateLimitedLog(
                LoggerFactory.getLogger(NodeBridge.class), node.network().clock());
        ringLog = new RateLimitedLog(
                LoggerFactory.getLogger(NodeBridge.class), node.network().clock());
        toNetwork = new Mailbox(node.network().loop(), onFailure).from(loop);
        toPort = new Mailbox(loop, this::logFailure).from(node.network().loop());
        nameHash = UUID.nameUUIDFromBytes(cluster().clusterId().getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
        node.store().onApplied(this::wakeIfApplied);
    }

    @Override
    public StateMachine store() {
        return node.store();
    }

    @Override
    public NodeStatus status() {
        return node.status().get();
    }

    @Override
    public ClusterView cluster() {
        return node.forwarder().cluster();
    }

    @Override
    public Access access() {
        return node.gateway().access();
    }

    /**
     * A restore changes it, because Patroni otherwise avoids all nodes whose term is lower than one that it has seen.
     */
    @Override
    public long clusterId() {
        // The store does not know the index while it loads a snapshot.
        restoredAt = Math.max(restoredAt, store().restoredAt());
        return (nameHash + 2 * restoredAt) | 1;
    }

    @Override
    public HostPort etcdAddress(int memberId) {
        return node.etcdAddresses().apply(memberId);
    }

    @Override
    public boolean isFull() {
        return node.gateway().reports().isFull();
    }

    @Override
    public int writeBytesMax() {
        return Math.max(Limits.VALUE_BYTES_MAX_DEFAULT, node.forwarder().valueBytesMax());
    }

    @Override
    public boolean isInSync() {
        return node.gateway().isInSync();
    }

    @Override
    public void set(Caller caller, ByteString key, ByteString value, int timeoutMillis, Consumer<Result> then) {
        forward(() -> {
            Forwarder.Proxy proxy = node.forwarder().onBehalfOf(caller);
            if (!proxy.trySet(key, value, timeoutMillis, result -> toPort.execute(() -> then.accept(result)))) {
                report(proxy.set(key, value, timeoutMillis), then);
            }
        });
    }

    @Override
    public void transact(Caller caller, TransactionRequest transaction, int timeoutMillis, Consumer<Result> then) {
        forward(() -> report(node.forwarder().onBehalfOf(caller).transact(transaction, timeoutMillis), then));
    }

    @Override
    public void retry(
            Caller caller, TransactionRequest transaction, WriteId id, int timeoutMillis, Consumer<Result> then) {
        forward(() -> report(node.forwarder().onBehalfOf(caller).transact(transaction, id, timeoutMillis), then));
    }

    @Override
    public void renew(Caller caller, TransactionRequest renewal, int timeoutMillis, Consumer<Result> then) {
        forward(() -> report(node.forwarder().onBehalfOf(caller).renew(renewal, timeoutMillis), then));
    }

    @Override
    public void readSpan(Caller caller, ClientRequest request, int timeoutMillis, Consumer<Result> then) {
        forward(() -> report(node.forwarder().onBehalfOf(caller).readSpan(request, timeoutMillis), then));
    }

    @Override
    public void transfer(Caller caller, int memberId, Consumer<Result> then) {
        forward(() -> report(node.forwarder().onBehalfOf(caller).transfer(memberId, TIMEOUT_MILLIS), then));
    }

    @Override
    public void check(Caller caller, CheckRequest request, Consumer<Result> then) {
        forward(() -> report(node.forwarder().onBehalfOf(caller).check(request, TIMEOUT_MILLIS), then));
    }

    @Override
    public void askIfFull(int memberId, int timeoutMillis, Consumer<Boolean> then) {
        StatusRequest request = StatusRequest.newBuilder()
                .setReport(ReportRequest.getDefaultInstance())
                .build();
        forward(() -> report(
                node.forwarder().onBehalfOf(Barriers.PORT).status(memberId, request, timeoutMillis),
                result -> then.accept(result instanceof Result.Status reply
                        && reply.status().getReport().getIsFull())));
    }

    @Override
    public Download openBackup(Caller caller, Consumer<ClientReply> replies) {
        return new GatewayDownload(caller, replies);
    }

    /** It keeps one link, so that the gateway checks the caller for each part, but audits the backup only once. */
    private final class GatewayDownload implements Download {
        private final BackupHeader header = new BackupHeader(cluster().clusterId(), Instant.now())
                .withFoundingId(cluster().foundingId());

        /** Confined to the network thread. */
        private GatewayLink link;

        GatewayDownload(Caller caller, Consumer<ClientReply> replies) {
            toNetwork.execute(() -> link =
                    new GatewayLink(node.gateway(), caller, reply -> toPort.execute(() -> replies.accept(reply))));
        }

        @Override
        public BackupHeader header() {
            return header;
        }

        @Override
        public void request(BackupRequest request) {
            if (!isClosed) {
                toNetwork.execute(() -> {
                    link.send(ClientRequest.newBuilder().setBackup(request).build());
                    link.flush();
                });
            }
        }

        @Override
        public void close() {
            toNetwork.execute(() -> link.close());
        }
    }

    @Override
    public Runnable readOldChanges(List<OldChanges.Wanted> wanted, Consumer<OldChanges.Page> then) {
        return node.oldChanges().read(wanted, page -> afterPass(() -> then.accept(page)));
    }

    /** On the network thread, the request shares the time slice of all clients, so heartbeats stay on time. */
    private void forward(Runnable request) {
        if (!isClosed) {
            toNetwork.execute(() -> node.network().turns().run(request));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The forwarder reports a failure as a result.
    private void report(CompletableFuture<Result> request, Consumer<Result> then) {
        request.thenAccept(result -> toPort.execute(() -> then.accept(result)));
    }

    @Override
    public void whenApplied(long index, Runnable task) {
        taskIndex = index;
        appliedTask = task;
        awaitedIndex.set(index);
        wakeIfApplied();
    }

    /** The applier calls it too, and pays for a wake-up only if the service waits. */
    private void wakeIfApplied() {
        long index = awaitedIndex.get();
        if (store().appliedIndex() >= index && !isClosed && awaitedIndex.compareAndSet(index, NO_INDEX)) {
            loop.execute(this::runAppliedTask);
        }
    }

    private void runAppliedTask() {
        Runnable task = appliedTask;
        if (store().appliedIndex() >= taskIndex) {
            taskIndex = NO_INDEX;
            appliedTask = null;
            awaitedIndex.set(NO_INDEX);
            run(task);
        } else {
            // The task was replaced, or a snapshot has begun to load.
            whenApplied(taskIndex, task);
        }
    }

    @Override
    public void afterPass(Runnable task) {
        if (!isClosed) {
            loop.execute(() -> run(task));
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // A failure is logged.
    public void schedule(long delayMillis, Runnable task) {
        if (!isClosed) {
            loop.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void run(Runnable task) {
        try {
            if (!isClosed) {
                task.run();
            }
        } catch (RuntimeException | Error e) {
            logFailure(e);
        }
    }

    public EtcdMeter meter() {
        return meter;
    }

    /** Updates the meter now, and then once a second. */
    public void measure(EtcdService service) {
        schedule(1_000, () -> measure(service));
        meter.sample(nanoTime(), store().appliedIndex(), store().versions().base(), service.watchCount());
    }

    @Override
    public void onRingTooSmall() {
        meter.onRingMiss();
        ringLog.warn(
                "an etcd client was told \"compacted\", because this node's memory for past revisions holds only the"
                        + " last {} s; raise etcd.versionBytesMax",
                meter.ringSeconds());
    }

    @Override
    public void onBug(RuntimeException bug) {
        logFailure(bug);
    }

    private void logFailure(Throwable cause) {
        log.warn("a task of the etcd port has failed", cause);
    }

    @Override
    public long nanoTime() {
        return node.network().clock().nanoTime();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    /** Ends the service's timers and requests, so that the replica can be closed. Any thread may call it. */
    public void close() {
        isClosed = true;
    }
}
