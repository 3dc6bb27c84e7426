package io.tenure.peers.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Spreads operations over several instances of jetcd, etcd's Java client. */
final class EtcdClient implements ComparedClient {
    static final int CLIENTS = 4;

    /**
     * A follower holds a write that it has forwarded to a dead leader for seven seconds. If all writers waited that
     * long, none would notice the new leader.
     */
    static final int FAILOVER_TIMEOUT_MILLIS = 250;

    private static final int STATUS_SECONDS = 2;
    private static final int TIMEOUT_SECONDS = 10;

    private final ClusterLayout layout;
    private final List<String> nodes;
    private final List<Client> clients = new ArrayList<>();
    private final List<KV> atLeader = new ArrayList<>();
    private final KV atAnyNode;
    private final int firstLeader;
    private final AtomicInteger turn = new AtomicInteger();
    private volatile boolean expectsFailover;

    /** With a {@code knownLeader} of -1, it waits until the cluster has elected one. */
    EtcdClient(ClusterLayout layout, int clientCount, int knownLeader) {
        this.layout = layout;
        nodes = IntStream.range(0, ClusterLayout.NODES)
                .mapToObj(id -> "http://" + layout.address(id, 0))
                .toList();
        atAnyNode = connect(nodes);
        firstLeader = knownLeader >= 0 ? knownLeader : awaitLeader();
        for (int i = 0; i < clientCount; i++) {
            atLeader.add(connect(List.of(nodes.get(firstLeader))));
        }
    }

    private KV connect(List<String> endpoints) {
        Client client =
                Client.builder().endpoints(endpoints.toArray(new String[0])).build();
        clients.add(client);
        return client.getKVClient();
    }

    private int awaitLeader() {
        try {
            return Await.await(
                    Duration.ofMinutes(1),
                    () -> {
                        int leader = askForLeader();
                        return leader < 0 ? null : Integer.valueOf(leader);
                    },
                    () -> "a leader of etcd");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a leader of etcd", e);
        }
    }

    /** Uses the leader directly to save a hop, except during a failover, when the client needs all nodes. */
    private KV store() {
        return expectsFailover ? atAnyNode : atLeader.get(Math.floorMod(turn.getAndIncrement(), atLeader.size()));
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Override
    public ComparedClient connectAnother() {
        return new EtcdClient(layout, 1, firstLeader);
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        long timeoutMillis = expectsFailover ? FAILOVER_TIMEOUT_MILLIS : TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS);
        return store().put(bytes(key), bytes(value)).orTimeout(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return store().get(bytes(key))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(found -> found.getKvs().isEmpty()
                        ? null
                        : found.getKvs().get(0).getValue().toString(StandardCharsets.UTF_8));
    }

    @Override
    public CompletableFuture<ConditionalResult> compareAndSet(String key, long revision, String value) {
        ByteSequence name = bytes(key);
        return store().txn()
                .If(new Cmp(name, Cmp.Op.EQUAL, CmpTarget.modRevision(revision)))
                .Then(Op.put(name, bytes(value), PutOption.DEFAULT))
                .Else(Op.get(name, GetOption.DEFAULT))
                .commit()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(response -> {
                    if (response.isSucceeded()) {
                        return new ConditionalResult(true, response.getHeader().getRevision());
                    }
                    var found = response.getGetResponses().get(0).getKvs();
                    return new ConditionalResult(
                            false, found.isEmpty() ? 0 : found.get(0).getModRevision());
                });
    }

    @Override
    public int leader() {
        expectsFailover = true; // The leader is asked for only in order to kill it.
        return askForLeader();
    }

    private int askForLeader() {
        return IntStream.range(0, nodes.size()).filter(this::leads).findFirst().orElse(-1);
    }

    private boolean leads(int id) {
        try {
            StatusResponse status = clients.get(0)
                    .getMaintenanceClient()
                    .statusMember(nodes.get(id))
                    .get(STATUS_SECONDS, TimeUnit.SECONDS);
            return status.getLeader() == status.getHeader().getMemberId();
        } catch (ExecutionException | TimeoutException e) {
            return false; // The node is down.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public Failure failure(Throwable error) {
        return Failure.UNKNOWN;
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
    }
}
