package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.failover.StubbornReader;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.ReadLeases;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ReadMode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes every member the holder of a read lease, and keeps reading hot keys at each of them. The SDK would turn to another node, so
 * it would hardly ever ask a holder that is stopped or cut off. One thread controls it.
 */
final class Holders implements AutoCloseable {
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(50);
    private static final String METRIC = "tenure_read_lease_reads_total";
    private static final Pattern SERVED = Pattern.compile("^" + METRIC + " (\\S+)$", Pattern.MULTILINE);

    private final Arena arena;
    private final ProcessCluster cluster;
    private final Map<Integer, Thread> readers = new HashMap<>();
    /** The counter starts at zero in each process. */
    private final Map<Long, Long> servedByPid = new HashMap<>();

    Holders(Arena arena) {
        this.arena = arena;
        this.cluster = arena.cluster();
    }

    /** Switches on the members that are off, such as new ones, and waits for their leases, so that the next fault hits holders. */
    void restore() throws InterruptedException {
        ReadLeases.set(cluster, cluster.ids(), true);
        ReadLeases.awaitGranted(cluster);
        for (int id : cluster.ids()) {
            readers.computeIfAbsent(id, this::startReader);
        }
    }

    private Thread startReader(int id) {
        Thread reader = new Thread(() -> keepReading(id), "holder-reader-" + id);
        reader.setDaemon(true);
        reader.start();
        return reader;
    }

    private void keepReading(int id) {
        try {
            while (cluster.ids().contains(id)) {
                readWhileConnected(id);
                Await.pause(RECONNECT_PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readWhileConnected(int id) throws InterruptedException {
        try (StubbornReader reader = new StubbornReader(
                "holder" + id,
                HostPort.parse(cluster.address(id)),
                arena.hotKeyPrefix(),
                arena.hotKeys(),
                ReadMode.FOLLOWER,
                arena.tally()::addUncounted)) {
            reader.awaitDisconnection();
        } catch (IOException e) {
            return; // A fault has ended the node. The caller tries again.
        }
    }

    /** Reads the counters of all nodes, which must be running. */
    void count() throws InterruptedException {
        for (int id : cluster.ids()) {
            long served = Await.await(
                    Arena.PATIENCE, () -> servedBy(id), () -> METRIC + " of node " + id + ". " + cluster.describe());
            servedByPid.put(cluster.pid(id), served);
        }
    }

    private Long servedBy(int id) {
        try {
            URLConnection connection = URI.create(
                            "http://127.0.0.1:" + arena.machines().httpPort(id) + "/metrics")
                    .toURL()
                    .openConnection();
            connection.setReadTimeout((int) Arena.PATIENCE.toMillis());
            try (InputStream body = connection.getInputStream()) {
                Matcher served = SERVED.matcher(new String(body.readAllBytes(), StandardCharsets.UTF_8));
                return served.find() ? (long) Double.parseDouble(served.group(1)) : null;
            }
        } catch (IOException e) {
            return null; // A node that has just started may not listen yet.
        }
    }

    /** The reads served under a read lease. It lacks those that a process served between the last count and its end. */
    long served() {
        return servedByPid.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void close() {
        readers.values().forEach(Thread::interrupt);
    }
}
