package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.LogArchive;
import io.tenure.bench.harness.process.LogLine;
import io.tenure.bench.harness.process.LogText;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.TenureClient;
import io.tenure.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs several loads concurrently on separate keys: a counter, two locks, two keys that change together, deletes and
 * compare-and-set, and watchers of all these keys. One thread controls it.
 */
public final class MixedLoad implements AutoCloseable {
    private static final String PREFIX = "tx-";
    private static final int CLIENTS = 4;
    private static final int ADDERS = 16;
    private static final int READERS = 8;
    private static final int LEASE_READERS = 2;
    private static final int REGISTERS = 3;
    /** The timeout is short, so that a reader resumes soon after its node has restarted. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration AFTER_REFUSAL = Duration.ofMillis(10);

    private final ProcessCluster cluster;
    private final Duration pause;
    private final Duration timeout;
    private final Violations violations = new Violations();
    private final CounterLoad counter = new CounterLoad(PREFIX + "counter", violations);
    private final Register lock = new Register(PREFIX + "lock", violations);
    private final List<Register> registers = new ArrayList<>();
    private final PairedCounters pair;
    private final FencedLockLoad fencing = new FencedLockLoad(PREFIX, violations);
    private final List<TenureClient> writers = new ArrayList<>();
    private final Map<Integer, TenureClient> readers = new ConcurrentHashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong followerChecks = new AtomicLong();
    private volatile boolean stopping;
    /** Null before the start. */
    private WatchLoad watches;

    private interface Turn {
        void take() throws InterruptedException;
    }

    /**
     * Creates the loads without starting them.
     *
     * @param pause the mean pause of each thread between two operations
     * @param timeout the timeout of each wait for the cluster
     */
    public MixedLoad(ProcessCluster cluster, Duration pause, Duration timeout) {
        this.cluster = cluster;
        this.pause = pause;
        this.timeout = timeout;
        pair = new PairedCounters(PREFIX, violations);
        for (int i = 0; i < REGISTERS; i++) {
            registers.add(new Register(PREFIX + "key" + i, violations));
        }
    }

    /**
     * Starts the loads. All nodes must be running.
     *
     * @param writing supplies the options of each new client that writes
     */
    public void start(Supplier<ClientOptions> writing) throws InterruptedException {
        for (int i = 0; i < CLIENTS; i++) {
            TenureClient client = TenureClient.connect(writing.get(), cluster.credentials());
            writers.add(client);
            // A client that knows the IDs of all nodes ignores the addresses in redirects, which would bypass the
            // relays.
            await(
                    "a response from every node",
                    () -> client.status().nodes().stream()
                            .allMatch(node -> node.report().isPresent()));
        }
        await("the first transaction", this::acceptsTransactions);
        watches = new WatchLoad(PREFIX, cluster, writers.get(0), violations);
        for (int i = 0; i < ADDERS; i++) {
            TenureClient client = writers.get(i % CLIENTS);
            repeat("adder", () -> counter.add(client, List.of()));
        }
        LockLoad locking = new LockLoad(lock, violations);
        for (int i = 0; i < CLIENTS; i++) {
            int owner = i;
            TenureClient client = writers.get(i);
            repeat("locker", () -> locking.tryOnce(client, owner));
            repeat("raiser", () -> pair.increment(client));
            repeat(
                    "changer",
                    () -> registers
                            .get(ThreadLocalRandom.current().nextInt(REGISTERS))
                            .sendRandom(client));
        }
        startReaders();
        for (TenureClient client : writers.subList(0, 2)) {
            repeat("owner", () -> fencing.own(writing.get(), cluster.credentials(), client));
        }
        repeat("watcher", () -> watches.watch(this::readerAt));
        repeat("viewer", watches::compareView);
    }

    private boolean acceptsTransactions() {
        try {
            return writers.get(0).add(PREFIX + "begun", 1).held();
        } catch (NotDoneException | OutcomeUnknownException e) {
            return false; // The cluster has no leader yet.
        }
    }

    private void startReaders() {
        for (TenureClient client : writers.subList(0, LEASE_READERS)) {
            repeat("reader", () -> pair.readAndCheck(client, ReadOptions.of(ReadMode.LEASE)));
        }
        for (int i = 0; i < Math.max(READERS - LEASE_READERS, cluster.ids().size()); i++) {
            int reader = i;
            repeat("reader", () -> {
                List<Integer> ids = cluster.ids();
                pair.readAndCheck(readerAt(ids.get(reader % ids.size())), ReadOptions.of(ReadMode.FOLLOWER));
                followerChecks.incrementAndGet();
            });
        }
    }

    private TenureClient readerAt(int node) {
        return readers.computeIfAbsent(node, this::connectTo);
    }

    private TenureClient connectTo(int node) {
        return TenureClient.connect(
                ClientOptions.of(cluster.address(node)).withTimeout(READ_TIMEOUT), cluster.credentials());
    }

    private void repeat(String name, Turn turn) {
        Thread thread = new Thread(() -> takeTurns(turn), name + "-" + threads.size());
        thread.setUncaughtExceptionHandler((ended, error) -> violations.add(ended.getName() + " ended with " + error));
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void takeTurns(Turn turn) {
        try {
            while (!stopping) {
                try {
                    turn.take();
                } catch (NotDoneException e) {
                    Await.pause(AFTER_REFUSAL); // A read was refused. Writes record their own failures.
                }
                Await.pause(Duration.ofNanos(ThreadLocalRandom.current().nextLong(2 * pause.toNanos() + 1)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits until each load has had another write acknowledged, and all nodes have answered a read: idle loads prove
     * nothing.
     */
    void awaitProgress() throws InterruptedException {
        long added = counter.done();
        long locked = lock.changes();
        long raised = pair.counter().done();
        long changed = changes();
        long checked = followerChecks.get();
        await("an addition", () -> counter.done() > added);
        await("a change of the lock", () -> lock.changes() > locked);
        await("a transaction", () -> pair.counter().done() > raised);
        await("a conditional write", () -> changes() > changed);
        await("a follower read of both counters", () -> followerChecks.get() > checked);
        await("a read at every node", () -> cluster.ids().stream().allMatch(this::servesRead));
    }

    /** The readers move to whichever node seems nearest. Only a new client sends its first read to the given node. */
    private boolean servesRead(int node) {
        if (!pair.wasReadAt(node)) {
            try (TenureClient client = connectTo(node)) {
                pair.readLeft(client, ReadOptions.of(ReadMode.FOLLOWER));
            } catch (NotDoneException e) {
                return false; // The caller tries again until its deadline.
            }
        }
        return pair.wasReadAt(node);
    }

    private long changes() {
        return registers.stream().mapToLong(Register::changes).sum();
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        Await.until(timeout, () -> isViolated() || condition.getAsBoolean(), () -> what + ". " + cluster.describe());
    }

    CounterLoad counter() {
        return counter;
    }

    boolean isViolated() {
        return !violations.list().isEmpty();
    }

    /** Checks that all loads still make progress, stops them, and reads the counters. */
    public void stop() throws InterruptedException {
        try {
            awaitProgress();
        } catch (IllegalStateException e) {
            violations.add(e.getMessage());
        }
        stopping = true;
        for (Thread thread : threads) {
            thread.join(); // This cannot hang, because every SDK call has a timeout.
        }
        try {
            counter.readTotal(writers.get(0));
            pair.counter().readTotal(writers.get(0));
            await("the expiry of the lock", () -> fencing.isFree(writers.get(0)));
            watches.finish();
        } catch (NotDoneException | IllegalStateException e) {
            violations.add("the last state can't be read: " + e.getMessage());
        }
    }

    /**
     * Returns the violations of these loads and of the {@link ClusterCheck}. Call this after {@link #stop}.
     *
     * @param history the operations of all other clients
     */
    public List<String> problems(LogArchive archive, History history) throws IOException, InterruptedException {
        return problems(archive, history, key -> false, log -> List.of());
    }

    /** Also leaves {@code otherKeys} to {@code otherCheck}, which gets the whole log and returns the violations. */
    public List<String> problems(
            LogArchive archive,
            History history,
            Predicate<String> otherKeys,
            Function<LogText, List<String>> otherCheck)
            throws IOException, InterruptedException {
        Predicate<String> isOwnKey = key -> key.startsWith(PREFIX) || key.startsWith(FencedLockLoad.QUEUE_PREFIX);
        return ClusterCheck.problems(
                cluster,
                archive,
                history,
                timeout,
                isOwnKey.or(otherKeys),
                log -> Stream.concat(verify(log).stream(), otherCheck.apply(log).stream())
                        .toList());
    }

    private List<String> verify(LogText log) {
        Map<String, List<Version>> versions = new HashMap<>();
        long index = log.firstIndex();
        for (String line : log.lines()) {
            for (LogLine.Effect effect : LogLine.effectsOf(line)) {
                if (effect.key().startsWith(PREFIX)) {
                    versions.computeIfAbsent(effect.key(), key -> new ArrayList<>())
                            .add(new Version(index, effect.text()));
                }
            }
            index++;
        }
        counter.verify(versions);
        lock.verify(versions);
        pair.verify(versions);
        fencing.verify(versions);
        if (watches != null) {
            watches.verify(versions);
        }
        registers.forEach(register -> register.verify(versions));
        return violations.list();
    }

    /** Returns a line of statistics for each key. Call this after {@link #stop}. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>(
                List.of(counter.summary(), lock.summary(), pair.summary(), fencing.summary(), watches.summary()));
        registers.forEach(register -> lines.add(register.summary()));
        return lines;
    }

    @Override
    public void close() {
        stopping = true;
        if (watches != null) {
            watches.close();
        }
        writers.forEach(TenureClient::close);
        readers.values().forEach(TenureClient::close);
    }
}
