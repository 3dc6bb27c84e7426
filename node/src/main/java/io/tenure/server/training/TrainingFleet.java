package io.tenure.server.training;

import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import io.tenure.protocol.tls.Tokens;
import io.tenure.server.certs.CertificateDirectory;
import io.tenure.server.certs.CertsRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives three secured nodes the work that a node meets right after a restart: many clients log in with TLS, renew their
 * keys, read and write, and the leader changes. The JVM saves the resulting method profiles in its AOT cache, so that a
 * new node compiles that code at once.
 */
public final class TrainingFleet {
    private static final int NODES = 3;
    private static final int CLIENTS_AT_ONCE = 32;
    private static final long TRAINING_NANOS_MAX = TimeUnit.MINUTES.toNanos(3);
    private static final long RETRIES_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    @FunctionalInterface
    private interface Attempt {
        void run(TrainingClient client) throws IOException;
    }

    private final TrainingCluster cluster;
    private final int clients;
    private final String token = Tokens.generate();
    private final Dialer administrator;
    private final List<Dialer> logins;
    private final AtomicInteger nextClient = new AtomicInteger();
    private final long startNanos = System.nanoTime();

    private TrainingFleet(TrainingCluster cluster, TlsKeys root, int clients) throws TlsFileException {
        this.cluster = cluster;
        this.clients = clients;
        TlsKeys anonymous = new TlsKeys(root.authorities(), List.of(), null);
        administrator = Dialer.of(root.clientContext(), "");
        Dialer user = Dialer.of(anonymous.clientContext(), token);
        // A node serves the SDK with BoringSSL. The last login does not ask for that, like Redis and HTTP clients.
        logins = List.of(user, user, user, administrator, Dialer.of(anonymous.peerContext(), token));
    }

    /**
     * Blocks until this many clients have been served, or for about three minutes on a slow machine. It leaves the
     * certificates and the nodes' data in the working directory.
     *
     * @throws IOException if a client is not served for a minute
     */
    public static void run(int clients) throws IOException, TlsFileException, InterruptedException {
        run(Path.of("fleet"), clients);
    }

    static void run(Path directory, int clients) throws IOException, TlsFileException, InterruptedException {
        CertificateDirectory certificates = new CertificateDirectory(directory.resolve("certs"));
        certificates.update(CertsRequest.forNodes(TrainingCluster.ID, List.of(TrainingCluster.HOST), List.of()));
        TlsFiles files = certificates.node(TrainingCluster.HOST);
        try (TrainingCluster cluster = new TrainingCluster()) {
            // The long timeouts keep a busy machine from causing one election after another.
            String settings = """
                    leaseMillis: 1500
                    electionTimeoutMillis: {min: 1700, max: 2500}
                    security: {ca: %s, certificate: %s, key: %s}
                    """.formatted(
                            TrainingCluster.quoted(files.ca()),
                            TrainingCluster.quoted(files.certificate()),
                            TrainingCluster.quoted(files.key()));
            cluster.start(NODES, directory, settings);
            new TrainingFleet(cluster, certificates.root().load(), clients).runClients();
        }
    }

    private void runClients() throws IOException, InterruptedException {
        repeatUntilServed(0, administrator, client -> client.addUser(token));
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS_AT_ONCE);
        try {
            Callable<Void> work = this::runOneAfterAnother;
            for (Future<Void> each : threads.invokeAll(Collections.nCopies(CLIENTS_AT_ONCE, work))) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    "a client of the training has failed: " + e.getCause().getMessage(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private Void runOneAfterAnother() throws IOException {
        int number;
        while ((number = nextClient.getAndIncrement()) < clients
                && System.nanoTime() - startNanos < TRAINING_NANOS_MAX) {
            boolean changesLeader = number == clients / 2;
            repeatUntilServed(number, logins.get(number % logins.size()), client -> {
                client.useKeys();
                if (changesLeader) {
                    cluster.transferLeadership(client.leader());
                }
            });
        }
        return null;
    }

    /** An attempt fails during an election, and at a node that does not know the new user yet. */
    private void repeatUntilServed(int number, Dialer login, Attempt attempt) throws IOException {
        long sinceNanos = System.nanoTime();
        while (true) {
            try (TrainingClient client = new TrainingClient(number, login)) {
                client.findLeader(cluster.addresses());
                attempt.run(client);
                return;
            } catch (IOException e) {
                if (System.nanoTime() - sinceNanos > RETRIES_NANOS_MAX
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }
}
