package io.tenure.bench.fault.clients;

import io.tenure.bench.process.Await;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.client.security.Credentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that register themselves, and clients that watch the registry. Each has its own connections, sessions and TLS
 * context, like a separate process. They share some threads, so that one process has enough file descriptors.
 */
final class Fleet implements AutoCloseable {
    static final String PREFIX = "services/";

    private static final int SHARED_THREADS = 8;
    private static final int PROGRESS_CLIENTS = 250;

    private final Credentials user;
    private final List<TenureClient> threadOwners;
    private final TenureClient observer;
    private final Queue<TenureClient> instances = new ConcurrentLinkedQueue<>();
    private final List<TenureClient> watchers = new ArrayList<>();
    private final Map<String, Long> revisions = new ConcurrentHashMap<>();
    /** Completes when a watcher has seen the key {@link #marker}, or has failed. */
    private final Map<Watch, CompletableFuture<Void>> sightings = new ConcurrentHashMap<>();

    private volatile String marker = "";

    Fleet(String addresses, Credentials user) {
        this.user = user;
        // A call that takes too long is measured instead of failing. The timeout of each attempt is the default.
        ClientOptions options = ClientOptions.of(addresses).withTimeout(Await.TIMEOUT);
        // Each of these threads works for hundreds of clients, so it needs a higher priority than a KeepAlive's own.
        threadOwners = Stream.generate(() -> TenureClient.connect(options, user))
                .limit(SHARED_THREADS)
                .toList();
        observer = threadOwners.get(0);
    }

    private TenureClient connect(int number) {
        return threadOwners.get(number % SHARED_THREADS).connectAnother(observer.options(), user);
    }

    /** Starts the instances, of which {@code atOnce} connect and register at a time. */
    void register(int count, int atOnce, Duration timeToLive) {
        ExecutorService starters = Executors.newFixedThreadPool(atOnce, LowPriority::newThread);
        try {
            IntStream.range(0, count)
                    .mapToObj(number -> CompletableFuture.runAsync(() -> register(number, timeToLive), starters))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            starters.shutdownNow();
        }
    }

    private void register(int number, Duration timeToLive) {
        TenureClient client = connect(number);
        instances.add(client);
        if ((number + 1) % PROGRESS_CLIENTS == 0) {
            System.out.println("starting client " + (number + 1));
        }
        String name = "instance-" + number;
        // The registration ends with its client.
        new Registry(new KeepAlive(client, timeToLive), PREFIX).register(name, "an address");
        revisions.put(
                PREFIX + name, client.getAll(List.of(PREFIX + name)).get(0).revision());
    }

    void watch(int count) {
        KeyRange range = KeyRange.prefix(PREFIX);
        for (int number = 0; number < count; number++) {
            TenureClient client = connect(number);
            watchers.add(client);
            Watch watch =
                    client.watch(range, client.scan(Scan.of(range).withLimit(0)).position());
            sightings.put(watch, new CompletableFuture<>());
            follow(watch);
        }
    }

    private void follow(Watch watch) {
        var unused = watch.nextAsync().whenComplete((changes, failure) -> {
            if (failure != null) {
                sightings.get(watch).obtrudeException(failure);
                return;
            }
            if (changes.entries().stream().map(KeyEntry::key).anyMatch(marker::equals)) {
                sightings.get(watch).complete(null);
            }
            follow(watch);
        });
    }

    /** Has all instances read at once. It returns when they are served, and every watcher has seen a new key. */
    void awaitService(String name) {
        marker = PREFIX + name;
        sightings.replaceAll((watch, last) -> last.isCompletedExceptionally() ? last : new CompletableFuture<>());
        List<CompletableFuture<?>> calls = new ArrayList<>(sightings.values());
        calls.add(observer.setAsync(marker, ""));
        instances.forEach(client -> calls.add(client.getAsync(marker)));
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .orTimeout(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Returns how many registrations have ever expired. One that was made again has a new revision. */
    long expired() {
        return revisions.size()
                - observer.scanAll(Scan.of(KeyRange.prefix(PREFIX)))
                        .filter(entry -> entry.revision() == revisions.getOrDefault(entry.key(), -1L))
                        .count();
    }

    @Override
    public void close() {
        Stream.of(instances, watchers, threadOwners).forEach(clients -> clients.forEach(TenureClient::close));
    }
}
