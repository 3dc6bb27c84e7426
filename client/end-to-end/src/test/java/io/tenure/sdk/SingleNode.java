package io.tenure.sdk;

import io.tenure.client.ClientOptions;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of the recipe tests: a real one-node cluster. Stopping it is an outage, during which cluster time pauses.
 */
@Timeout(300)
abstract class SingleNode {
    /** No key with this time to live expires during a test, so a key that is gone was deleted. */
    static final Duration LONG = Duration.ofHours(1);

    static final KeyRange QUEUES = KeyRange.prefix("__tenure/lock-queue/");

    /** The client with which tests inspect the keys of recipes. It has a long timeout. */
    TenureClient client;

    @TempDir
    private Path directory;

    private final Deque<Runnable> toClose = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private ClusterWithPorts cluster;

    @BeforeEach
    void startNodeAndClient() throws IOException {
        cluster = new ClusterWithPorts("recipes", directory, 1);
        startNode();
        client = connect(options());
        client.delete("upgrades the format");
    }

    @AfterEach
    void closeAll() {
        Thread.interrupted();
        threads.shutdownNow();
        toClose.forEach(Runnable::run);
        cluster.close();
    }

    void startNode() {
        cluster.startAll();
    }

    void stopNode() {
        cluster.stopAll();
    }

    void restartNodeWith(String settings) {
        stopNode();
        cluster.setSettings(settings);
        startNode();
    }

    ClientOptions options() {
        return ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT);
    }

    TenureClient connect(ClientOptions options) {
        TenureClient connected = TenureClient.connect(options);
        toClose.push(connected::close);
        return connected;
    }

    KeepAlive keepAlive(TenureClient of, Duration timeToLive) {
        KeepAlive keepAlive = new KeepAlive(of, timeToLive);
        toClose.push(keepAlive::close);
        return keepAlive;
    }

    <T> Future<T> inThread(Callable<T> task) {
        return threads.submit(task);
    }

    List<String> keys(KeyRange range) {
        return client.scanAll(Scan.of(range)).map(KeyEntry::key).toList();
    }

    long revision(String key) {
        return client.getAll(List.of(key)).get(0).revision();
    }

    void awaitWaiters(int count) throws Exception {
        Await.until(count + " queue keys", () -> client.count(QUEUES) == count);
    }

    /** How many requests the node has served. */
    long requests() throws IOException {
        return cluster.httpGet(0, "/metrics")
                .lines()
                .filter(line -> line.startsWith("tenure_requests_total"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
