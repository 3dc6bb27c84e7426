package io.tenure.bench.fault.clients;

import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.load.ClosedLoop;
import io.tenure.bench.harness.process.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Many {@link EtcdInstance}s. They end with their cluster. One thread controls them. */
final class EtcdFleet {
    private static final int IN_FLIGHT = 64;

    private final EtcdCluster cluster;
    private final List<EtcdInstance> instances;

    /** Registers the instances. {@code nodes} gives each the nodes that it uses. */
    EtcdFleet(EtcdCluster cluster, int count, IntFunction<List<Integer>> nodes) throws InterruptedException {
        this.cluster = cluster;
        instances = IntStream.range(0, count)
                .mapToObj(number -> new EtcdInstance(cluster, number, nodes.apply(number)))
                .toList();
        connect();
        forEach(instances, EtcdInstance::register);
    }

    /** Opens the connections that are missing, a few at a time. All nodes must be running. */
    void connect() throws InterruptedException {
        forEach(instances, EtcdInstance::connect);
    }

    private void forEach(List<EtcdInstance> some, Function<EtcdInstance, CompletableFuture<?>> operation)
            throws InterruptedException {
        ClosedLoop.forEach(some.size(), IN_FLIGHT, cluster.loop(), index -> operation.apply(some.get(index)));
    }

    /** Starts the watches, and waits until all are created. */
    void watch() throws InterruptedException {
        cluster.loop().execute(() -> instances.forEach(EtcdInstance::watch));
        Await.until(() -> onLoop(() -> instances.stream().allMatch(EtcdInstance::isWatching)), () -> "the watches");
    }

    /** Also counts the fsyncs, with a file in the directory. */
    IdleCosts measureAtRest(Duration window, Path directory) throws IOException, InterruptedException {
        int leader = cluster.leader();
        return IdleCosts.measure(
                cluster.pids(),
                cluster.node(leader).pid(),
                () -> cluster.status(leader).getRaftIndex(),
                window,
                directory);
    }

    /** Returns how many instances have lost their key or given up their lease, and registers them again. */
    int replaceLostLeases() throws InterruptedException {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(Requests.key(EtcdInstance.GROUP, 0))
                .setRangeEnd(Requests.key(EtcdInstance.GROUP, instances.size()))
                .build();
        Set<Integer> present = cluster.ask(0, Rpc.RANGE, all).getKvsList().stream()
                .map(kv -> Requests.numberOf(kv.getKey()))
                .collect(Collectors.toSet());
        List<EtcdInstance> lost = onLoop(() -> IntStream.range(0, instances.size())
                .filter(number ->
                        !present.contains(number) || instances.get(number).hasGivenUp())
                .mapToObj(instances::get)
                .toList());
        forEach(lost, EtcdInstance::register);
        return lost.size();
    }

    /** Writes the watched key, and returns how many watches have not reported that within a TTL. */
    long silentWatches() throws InterruptedException {
        long revision = cluster.ask(0, Rpc.PUT, Requests.put(EtcdInstance.WATCHED, Requests.letters()))
                .getHeader()
                .getRevision();
        long deadline = System.nanoTime() + EtcdInstance.TIME_TO_LIVE.toNanos();
        Supplier<Long> silent =
                () -> instances.stream().filter(each -> !each.hasSeen(revision)).count();
        Await.until(() -> onLoop(silent) == 0 || System.nanoTime() - deadline > 0, () -> "the watches");
        return onLoop(silent);
    }

    /** Returns how often a node has canceled a watch so far, which it does if it lacks the revision. */
    int canceledWatches() {
        return onLoop(
                () -> instances.stream().mapToInt(EtcdInstance::canceledWatches).sum());
    }

    private <T> T onLoop(Supplier<T> query) {
        return CompletableFuture.supplyAsync(query, cluster.loop()).join();
    }
}
