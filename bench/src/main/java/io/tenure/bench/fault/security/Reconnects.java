package io.tenure.bench.fault.security;

import io.tenure.bench.fault.members.LoadedCluster;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Has many SDK clients with TLS and a token connect to the leader at once, which must not cause an election. */
final class Reconnects {
    private static final double WRITES_PER_SECOND = 200;
    private static final double SETTLE_SECONDS = 2;

    private Reconnects() {}

    /** Returns the violations. */
    static List<String> run(ClusterPlan plan, int clients, int rounds, Consumer<String> progress)
            throws IOException, InterruptedException {
        ClusterCertificates certificates = new ClusterCertificates(plan);
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            certificates.secure(cluster);
            try (LoadedCluster loaded = new LoadedCluster(cluster, WRITES_PER_SECOND, certificates.root())) {
                Credentials user = certificates.addUser(loaded.operator(), LoadedCluster.KEY_PREFIX);
                loaded.awaitWrites(SETTLE_SECONDS);
                List<String> problems = new ArrayList<>();
                for (int round = 1; round <= rounds; round++) {
                    ProcessCluster.Leader before = cluster.awaitLeader(Await.TIMEOUT);
                    loaded.takeLongestWait();
                    Duration took = connectAtOnce(cluster.address(before.id()), user, clients, problems);
                    loaded.awaitWrites(SETTLE_SECONDS);
                    long term = cluster.awaitLeader(Await.TIMEOUT).term();
                    progress.accept("round " + round + ": " + clients + " clients took " + took.toMillis()
                            + " ms, term " + term + ", the longest wait of a write was "
                            + loaded.takeLongestWait().toMillis() + " ms");
                    if (term != before.term()) {
                        problems.add("the term changed from " + before.term() + " to " + term + " in round " + round);
                    }
                }
                problems.addAll(loaded.finish(false, progress));
                return problems;
            }
        }
    }

    /** Returns how long it took until each client had read a key. */
    private static Duration connectAtOnce(String address, Credentials user, int count, List<String> problems) {
        List<TenureClient> clients = new ArrayList<>();
        try (TenureClient first = TenureClient.connect(ClientOptions.of(address).withTimeout(Await.TIMEOUT), user)) {
            // A client connects as soon as its thread is free. All are created in a callback on that thread, so they
            // begin together.
            long startNanos = first.getAsync(LoadedCluster.KEY_PREFIX)
                    .thenApply(value -> {
                        while (clients.size() < count) {
                            // Each loads the credentials itself, so none can shorten its handshake by resuming
                            // another's TLS session.
                            clients.add(first.connectAnother(first.options(), user));
                        }
                        return System.nanoTime();
                    })
                    .join();
            List<CompletableFuture<Throwable>> reads = clients.stream()
                    .map(client -> client.getAsync(LoadedCluster.KEY_PREFIX).handle((value, error) -> error))
                    .toList();
            List<Throwable> errors = reads.stream()
                    .map(CompletableFuture::join)
                    .filter(Objects::nonNull)
                    .toList();
            if (!errors.isEmpty()) {
                problems.add(errors.size() + " clients could not read, the first with " + errors.get(0));
            }
            return Duration.ofNanos(System.nanoTime() - startNanos);
        } finally {
            clients.forEach(TenureClient::close);
        }
    }
}
