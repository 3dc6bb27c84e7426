package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Watch;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.client.security.Credentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that register themselves, and clients that watch the registry. Each has its own connections, sessions and TLS
 * context, like a separate process. They share event loops, also with their background clients.
 */
final class Fleet implements AutoCloseable {
    static final String PREFIX = "services/";

    /** The keys of the steady calls, which nobody watches. */
    static final String DATA_PREFIX = "data/";

    private static final String INSTANCE = "instance-";
    private static final int SHARED_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);
    private static final int PROGRESS_CLIENTS = 500;
    private static final int PRINTED_FAILURES_MAX = 5;
    private static final long CALL_PERIOD_MILLIS = 50;
    private static final long RETRY_MILLIS = 200;

    private final ClientOptions options;
    private final Credentials user;
    private final int lockHolders;
    private final Duration lockTimeToLive;
    private final List<TenureClient> threadOwners;
    private final TenureClient observer;
    private final Queue<TenureClient> instances = new ConcurrentLinkedQueue<>();
    private final Queue<TenureClient> watchers = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> revisions = new ConcurrentHashMap<>();
    private final Map<FencedLock, HeldKey> locks = new ConcurrentHashMap<>();
    /** Completes when a watcher has seen the key {@link #marker}. */
    private final Map<Watch, CompletableFuture<Void>> sightings = new ConcurrentHashMap<>();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong failedCalls = new AtomicLong();
    private final AtomicLong forgottenWrites = new AtomicLong();
    private final AtomicLong slowestReadNanos = new AtomicLong();
    private volatile String marker = "";
    private int markers;

    /** The first {@code lockHolders} instances each hold a lock of their own. */
    Fleet(String addresses, Credentials user, int lockHolders, Duration lockTimeToLive) {
        this.user = user;
        this.lockHolders = lockHolders;
        this.lockTimeToLive = lockTimeToLive;
        // The observer waits for an overloaded cluster. The measured clients have the default options.
        options = ClientOptions.of(addresses);
        threadOwners = Stream.generate(() -> TenureClient.connect(options.withTimeout(Await.TIMEOUT), user))
                .limit(SHARED_THREADS)
                .toList();
        observer = threadOwners.get(0);
    }

    private TenureClient connect(int number) {
        return threadOwners.get(number % SHARED_THREADS).connectAnother(options, user);
    }

    /** Starts the instances, of which {@code atOnce} connect and register at a time. */
    void register(int count, int atOnce, Duration timeToLive) {
        ExecutorService starters = Executors.newFixedThreadPool(
                atOnce,
                work -> new Thread(() -> {
                    CpuPriorities.lowerOwnThread();
                    work.run();
                }));
        try {
            // The first clients make the nodes load their classes, so they start one at a time.
            int first = Math.min(count, atOnce);
            IntStream.range(0, first).forEach(number -> register(number, timeToLive));
            IntStream.range(first, count)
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
        Retries.age(ClientInternals.backgroundClient(client));
        claimKeys(client, number, timeToLive, Runnable::run);
    }

    /** Makes the first calls of an instance, each through {@code caller}. */
    private void claimKeys(TenureClient client, int number, Duration timeToLive, Consumer<Runnable> caller) {
        String name = INSTANCE + number;
        if (number < lockHolders) {
            FencedLock lock =
                    new FencedLock(new KeepAlive(client, lockTimeToLive), DATA_PREFIX + "lock-" + number, name);
            caller.accept(() -> acquire(lock));
        }
        // The registration ends with its client.
        Registry registry = new Registry(new KeepAlive(client, timeToLive), PREFIX);
        caller.accept(() -> registry.register(name, "an address"));
        caller.accept(() -> revisions.put(
                PREFIX + name, client.getAll(List.of(PREFIX + name)).get(0).revision()));
    }

    /**
     * Creates all instances and watchers at the same instant, and returns how long it took until all were registered or
     * watching. They repeat calls that fail. Their sessions are not aged, because that would multiply the first calls.
     */
    Duration startTogether(int count, int watcherCount, Duration timeToLive) throws InterruptedException {
        Stream<Runnable> registrations = IntStream.range(0, count).mapToObj(number -> () -> {
            TenureClient client = connect(number);
            instances.add(client);
            claimKeys(client, number, timeToLive, this::repeatUntilServed);
        });
        Stream<Runnable> watches =
                IntStream.range(0, watcherCount).mapToObj(number -> () -> watch(number, this::repeatUntilServed));
        return SimultaneousStart.run(Stream.concat(registrations, watches).toList());
    }

    private void repeatUntilServed(Runnable call) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                call.run();
                return;
            } catch (TenureException e) {
                countIfFailed(e);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
        }
    }

    private void acquire(FencedLock lock) {
        locks.put(lock, lock.acquire(Await.TIMEOUT).orElseThrow(() -> new IllegalStateException("a lock stays taken")));
    }

    /** Returns how many locks were lost since the last call, and acquires them again. */
    int takeLostLocks() {
        List<FencedLock> lost = locks.keySet().stream()
                .filter(lock -> !locks.get(lock).isHeld())
                .toList();
        // The old keys are not closed, so that this waits as another client would.
        lost.forEach(this::acquire);
        return lost.size();
    }

    void watch(int count) {
        IntStream.range(0, count).forEach(number -> watch(number, Runnable::run));
    }

    private void watch(int number, Consumer<Runnable> caller) {
        KeyRange range = KeyRange.prefix(PREFIX);
        TenureClient client = connect(number);
        watchers.add(client);
        caller.accept(() -> {
            Watch watch =
                    client.watch(range, client.scan(Scan.of(range).withLimit(0)).position());
            sightings.put(watch, new CompletableFuture<>());
            follow(watch);
        });
    }

    private void follow(Watch watch) {
        var _ = untilServed(watch::nextAsync).thenAccept(changes -> {
            if (changes.entries().stream().map(KeyEntry::key).anyMatch(marker::equals)) {
                sightings.get(watch).complete(null);
            }
            follow(watch);
        });
    }

    /**
     * From now on, one instance after the other writes a key and reads it, so that calls are in flight at any fault.
     */
    void keepCalling() {
        List<TenureClient> callers = List.copyOf(instances);
        AtomicInteger turns = new AtomicInteger();
        Runnable call = () -> {
            int number = turns.getAndIncrement() % callers.size();
            TenureClient client = callers.get(number);
            var _ = client.setAsync(DATA_PREFIX + number, "")
                    .thenCompose(written -> timeRead(() -> client.getAsync(DATA_PREFIX + number)))
                    .whenComplete((value, failure) -> countIfFailed(failure));
        };
        var _ = timer.scheduleWithFixedDelay(call, 0, CALL_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private <T> CompletableFuture<T> untilServed(Supplier<CompletableFuture<T>> call) {
        return call.get().exceptionallyCompose(failure -> {
            countIfFailed(failure);
            CompletableFuture<Void> pause = new CompletableFuture<>();
            var _ = timer.schedule(() -> pause.complete(null), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return pause.thenCompose(over -> untilServed(call));
        });
    }

    private <T> CompletableFuture<T> timeRead(Supplier<CompletableFuture<T>> read) {
        long startNanos = System.nanoTime();
        return read.get()
                .whenComplete((value, failure) ->
                        slowestReadNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max));
    }

    /** Returns the duration of the slowest read that has ended since the last call, including its repetitions. */
    Duration takeSlowestRead() {
        return Duration.ofNanos(slowestReadNanos.getAndSet(0));
    }

    private void countIfFailed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof OutcomeUnknownException unknown && unknown.isRequestIdForgotten()) {
            forgottenWrites.incrementAndGet();
        }
        if (failure != null && !timer.isShutdown() && failedCalls.incrementAndGet() <= PRINTED_FAILURES_MAX) {
            System.out.println("  a call failed: " + failure.getMessage());
        }
    }

    /** Returns how many calls have failed since the last {@link #takeFailedCalls}. */
    long failedCalls() {
        return failedCalls.get();
    }

    /** Returns how many calls have failed since the last call of this method. */
    long takeFailedCalls() {
        return failedCalls.getAndSet(0);
    }

    /** Returns how many writes have failed since the last call because the cluster had forgotten their IDs. */
    long takeForgottenWrites() {
        return forgottenWrites.getAndSet(0);
    }

    /** Has all instances read at once. It returns when they are served, and every watcher has seen a new key. */
    void awaitService() {
        String key = PREFIX + "marker-" + ++markers;
        marker = key;
        sightings.replaceAll((watch, last) -> new CompletableFuture<>());
        List<CompletableFuture<?>> calls = new ArrayList<>(sightings.values());
        calls.add(untilServed(() -> observer.setAsync(key, "")));
        instances.forEach(client -> calls.add(timeRead(() -> untilServed(() -> client.getAsync(key)))));
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        long unserved = calls.stream().filter(call -> !call.isDone()).count();
        if (unserved > 0) {
            throw new IllegalStateException(
                    unserved + " clients were not served within " + Await.TIMEOUT.toSeconds() + " s");
        }
    }

    /** Returns how many registrations have expired since the last call. One that was made again has a new revision. */
    long takeExpired() {
        Map<String, Long> found = observer.scanAll(Scan.of(KeyRange.prefix(PREFIX + INSTANCE)))
                .collect(Collectors.toMap(KeyEntry::key, KeyEntry::revision));
        long expired = revisions.entrySet().stream()
                .filter(known -> !known.getValue().equals(found.get(known.getKey())))
                .count();
        revisions.clear();
        revisions.putAll(found);
        return expired;
    }

    /** Returns how many instances were not registered at the last {@link #takeExpired}. */
    int missing() {
        return instances.size() - revisions.size();
    }

    int instanceCount() {
        return instances.size();
    }

    /** The instances and the watchers. */
    int clientCount() {
        return instances.size() + watchers.size();
    }

    int size() {
        return clientCount() + threadOwners.size();
    }

    /** Each client needs a connection to each node, and each KeepAlive one more to the leader. */
    long neededConnections(int nodes) {
        return (long) size() * nodes + instances.size();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        Stream.of(instances, watchers, threadOwners).forEach(clients -> clients.forEach(TenureClient::close));
    }
}
