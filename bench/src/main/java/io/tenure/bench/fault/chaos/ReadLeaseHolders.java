package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.failover.PinnedReader;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ReadLeases;
import io.tenure.protocol.proto.ReadMode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Makes every member the holder of a read lease, and keeps reading hot keys at each of them. The SDK would turn to
 * another node, so it would hardly ever ask a holder that is stopped or cut off. One thread controls it.
 */
final class ReadLeaseHolders implements AutoCloseable {
    /** These keys are rarely written, so read leases on them do not prevent early commit of most writes. */
    static final String CONFIG_KEY_PREFIX = "config/";

    static final int CONFIG_KEYS = 4;

    /** Sets of rarely written prefixes. Some cover only a part of the keys that are read at each holder. */
    static final List<List<String>> QUIET_PREFIXES =
            List.of(List.of("config/"), List.of("config/0", "config/1"), List.of("config/1", "config/2", "unused/"));

    static final List<List<String>> BUSY_PREFIXES = List.of(List.of(), List.of("hot"), List.of("hot0", "tx-"));

    private static final Duration READ_PAUSE = Duration.ofMillis(2);

    /** The pause between reads in a multi-region run, where a stale value would be visible for tens of milliseconds. */
    private static final Duration READ_PAUSE_WITH_REGIONS = Duration.ofMillis(15);

    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(50);
    private static final String METRIC = "tenure_read_lease_reads_total";
    private static final Pattern SERVED = Pattern.compile("^" + METRIC + " (\\S+)$", Pattern.MULTILINE);

    private final ChaosEnvironment context;
    private final ProcessCluster cluster;
    private final Map<Reading, Thread> readers = new HashMap<>();
    private final Set<Integer> switchedOn = new HashSet<>();
    /** The reads served under a read lease, by process ID, because a restart resets a node's counter. */
    private final Map<Long, Long> servedByPid = new HashMap<>();

    private record Reading(int node, String keyPrefix, int keys) {}

    ReadLeaseHolders(ChaosEnvironment context) {
        this.context = context;
        this.cluster = context.cluster();
    }

    /** Gives new members read leases and waits until they are granted, so that the next fault affects lease holders. */
    void restore() throws InterruptedException {
        for (int id : cluster.ids()) {
            if (switchedOn.add(id)) {
                switchOn(context, id);
            }
        }
        ReadLeases.awaitGranted(cluster);
    }

    static void switchOn(ChaosEnvironment context, int id) {
        if (context.machines().setup().prefixLeases()) {
            ReadLeases.setPrefixes(context.cluster(), List.of(id), QUIET_PREFIXES.get(id % QUIET_PREFIXES.size()));
        } else {
            ReadLeases.set(context.cluster(), List.of(id), true);
        }
    }

    /**
     * Starts readers at each member. They bypass the network delays, so they can catch a stale read right after an
     * early commit.
     */
    void readAtEachMember() {
        for (int id : cluster.ids()) {
            readers.computeIfAbsent(new Reading(id, context.hotKeyPrefix(), context.hotKeys()), this::startReader);
            if (context.machines().setup().prefixLeases()) {
                readers.computeIfAbsent(new Reading(id, CONFIG_KEY_PREFIX, CONFIG_KEYS), this::startReader);
            }
        }
    }

    private Thread startReader(Reading reading) {
        Thread reader = new Thread(() -> keepReading(reading), "holder-reader-" + reading.node());
        reader.setDaemon(true);
        reader.start();
        return reader;
    }

    private void keepReading(Reading reading) {
        try {
            while (cluster.ids().contains(reading.node())) {
                readWhileConnected(reading);
                Await.pause(RECONNECT_PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readWhileConnected(Reading reading) throws InterruptedException {
        try (PinnedReader reader = new PinnedReader(
                "holder" + reading.node(),
                cluster,
                reading.node(),
                reading.keyPrefix(),
                reading.keys(),
                ReadMode.FOLLOWER,
                context.machines().setup().regions().isPresent() ? READ_PAUSE_WITH_REGIONS : READ_PAUSE,
                context.recorder()::addUncounted)) {
            reader.awaitDisconnection();
        } catch (IOException e) {
            return; // A fault has ended the node. The caller tries again.
        }
    }

    /** Reads the counters of all nodes, which must be running. */
    void count() throws InterruptedException {
        for (int id : cluster.ids()) {
            long served = Await.await(
                    ChaosEnvironment.RECOVERY_TIME_MAX,
                    () -> servedBy(id),
                    () -> METRIC + " of node " + id + ". " + cluster.describe());
            servedByPid.put(cluster.pid(id), served);
        }
    }

    private Long servedBy(int id) {
        try {
            String scheme = context.machines().setup().tls() ? "https" : "http";
            URLConnection connection = URI.create(
                            scheme + "://127.0.0.1:" + context.machines().httpPort(id) + "/metrics")
                    .toURL()
                    .openConnection();
            if (connection instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory((SSLSocketFactory) cluster.sockets());
            }
            connection.setReadTimeout((int) ChaosEnvironment.RECOVERY_TIME_MAX.toMillis());
            try (InputStream body = connection.getInputStream()) {
                Matcher served = SERVED.matcher(new String(body.readAllBytes(), StandardCharsets.UTF_8));
                return served.find() ? (long) Double.parseDouble(served.group(1)) : null;
            }
        } catch (IOException e) {
            return null; // A node that has just started may not listen yet.
        }
    }

    /**
     * Returns the number of reads served under a read lease. It misses those that a node served after its last poll and
     * before it exited.
     */
    long served() {
        return servedByPid.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void close() {
        readers.values().forEach(Thread::interrupt);
    }
}
