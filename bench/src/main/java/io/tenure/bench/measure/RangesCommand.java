package io.tenure.bench.measure;

import io.tenure.bench.load.KeyDistribution;
import io.tenure.bench.load.KeyGenerator;
import io.tenure.bench.load.LoadPlan;
import io.tenure.bench.load.Workload;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterOptions;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.Footprint;
import io.tenure.bench.process.JvmOptions;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.ProcessOptions;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar ranges}. */
@Command(
        name = "ranges",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures scans, watches and key expiry, and their effect on writes.",
            "Starts and fills a cluster, then alternates between writes with and without each activity."
        })
public final class RangesCommand implements Callable<Integer> {
    /** With millions of keys, a single step can exceed the usual timeout. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String PREFIX = "key-";
    private static final int KEY_BYTES = 16;
    private static final int VALUE_BYTES = 100;
    private static final int OUTSTANDING = 10_000;
    private static final int HEAP_BYTES_PER_KEY = 440;
    private static final int PAGE_KEYS = 100;
    private static final int CALM_RATE = 2000;
    /** Each watcher's prefix omits the last two digits of a key, so it covers this many keys. */
    private static final int WATCHED_KEYS = 100;
    /** A conservative write rate, used to choose a TTL that outlasts the writing of all keys. */
    private static final int KEYS_PER_MILLI = 100;

    private enum Part {
        PAGES,
        SCANS,
        WATCHERS,
        EXPIRY
    }

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--keys", paramLabel = "N", description = "number of keys (${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(names = "--watchers", paramLabel = "N", description = "watchers, each on its own prefix (${DEFAULT-VALUE})")
    private int watchers = 1000;

    @Option(names = "--rate", paramLabel = "R", description = "SET/s on the watched keys (${DEFAULT-VALUE})")
    private int rate = 20_000;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds per measurement (${DEFAULT-VALUE})")
    private double seconds = 5;

    @Option(names = "--rounds", paramLabel = "N", description = "measured rounds (${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--warmup", paramLabel = "N", description = "warm-up rounds (${DEFAULT-VALUE})")
    private int warmupRounds = 4;

    @Option(
            names = "--parts",
            paramLabel = "A,B,...",
            split = ",",
            description = "any of ${COMPLETION-CANDIDATES} (all)")
    private List<Part> parts = List.of(Part.values());

    private final Map<String, List<Double>> figures = new LinkedHashMap<>();
    private final Recorder setNanos = new Recorder(2);
    /**
     * Key names are created in advance, because allocating them per write causes GC pauses of 100 ms here, which would
     * look like write latency.
     */
    private KeyGenerator names;

    private TenureClient writer;
    private TenureClient reader;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (watchers < 1
                || rate < 1
                || rounds < 1
                || warmupRounds < 0
                || !(seconds > 0)
                || keys / WATCHED_KEYS < watchers) {
            throw cluster.usageError(
                    "--watchers, --rate, --seconds and --rounds must be greater than 0, and --keys at least "
                            + WATCHED_KEYS + " for each watcher");
        }
        long heapMib = 192 + (((long) keys * HEAP_BYTES_PER_KEY) >> 20);
        List<String> options = new ArrayList<>(JvmOptions.deployed(1));
        options.addAll(List.of("-Xms" + heapMib + "m", "-Xmx" + heapMib + "m"));
        ClusterPlan plan = cluster.plan("ranges", List.of(), options);
        ProcessOptions.warnIfInMemory(plan);
        try (ProcessCluster processes = new ProcessCluster(plan);
                TenureClient writing = TenureClient.connect(processes.addresses());
                TenureClient reading = TenureClient.connect(processes.addresses())) {
            writer = writing;
            reader = reading;
            processes.startAll();
            processes.awaitLeader(TIMEOUT);
            names = new KeyGenerator(plan());
            String value = "v".repeat(VALUE_BYTES);
            setAll(keys, i -> Step.set(names.name(i), value));
            for (int round = -warmupRounds; round < rounds; round++) {
                if (round == 0) {
                    figures.clear();
                }
                for (Part part : parts) {
                    switch (part) {
                        case PAGES -> measurePages();
                        case SCANS ->
                            measureFullScans(
                                    processes.pid(processes.awaitLeader(TIMEOUT).id()));
                        case WATCHERS -> measureWatchers();
                        case EXPIRY -> measureExpiry();
                    }
                }
            }
        }
        figures.forEach((name, all) -> System.out.printf(
                Locale.ROOT,
                "%-48s median %10.2f of %s%n",
                name,
                all.stream().sorted().toList().get(all.size() / 2),
                all));
        cluster.deleteIfTemporary(plan.folder());
        return 0;
    }

    private void setAll(int count, IntFunction<Step> step) {
        for (int from = 0; from < count; from += Limits.KEYS_A_REQUEST_MAX) {
            writer.execute(Transaction.of(IntStream.range(from, Math.min(count, from + Limits.KEYS_A_REQUEST_MAX))
                    .mapToObj(step)
                    .toList()));
        }
    }

    private LoadPlan plan() {
        return new LoadPlan(
                Workload.SET, OUTSTANDING, 0, keys, KeyDistribution.UNIFORM, PREFIX, KEY_BYTES, VALUE_BYTES, false);
    }

    private void record(String name, double figure) {
        figures.computeIfAbsent(name, unused -> new ArrayList<>()).add(Math.round(figure * 100) / 100.0);
    }

    private static double p99Millis(Recorder nanos) {
        return nanos.getIntervalHistogram().getValueAtPercentile(99) / 1e6;
    }

    private void measurePages() {
        Histogram nanos = new Histogram(2);
        for (int i = 0; i < 200 * seconds; i++) {
            long begin = System.nanoTime();
            reader.scan(Scan.of(KeyRange.from(names.name(names.pick()))).withLimit(PAGE_KEYS));
            nanos.recordValue(System.nanoTime() - begin);
        }
        record("scan of 100 keys at the client, p50 ms", nanos.getValueAtPercentile(50) / 1e6);
    }

    /** Writes at a fixed rate until {@code end} completes. Each value starts with the time at which it was due. */
    private void write(String name, int among, int opsPerSecond, CompletableFuture<?> end) throws InterruptedException {
        String rest = " ".repeat(VALUE_BYTES - Long.toString(System.nanoTime()).length());
        long begin = System.nanoTime();
        Semaphore permits = new Semaphore(OUTSTANDING);
        LongAdder done = new LongAdder();
        setNanos.reset();
        for (long sent = 0; !end.isDone(); sent++) {
            long due = begin + sent * TimeUnit.SECONDS.toNanos(1) / opsPerSecond;
            if (due - System.nanoTime() > 0) {
                Await.pause(Duration.ofNanos(Math.max(due - System.nanoTime(), 500_000)));
            }
            permits.acquire();
            var unused = writer.setAsync(names.name(ThreadLocalRandom.current().nextInt(among)), due + rest)
                    .whenComplete((result, failure) -> {
                        setNanos.recordValue(System.nanoTime() - due);
                        done.add(failure == null ? 1 : 0);
                        permits.release();
                    });
        }
        permits.acquire(OUTSTANDING);
        end.join();
        record(name + ", SET/s", done.sum() * 1e9 / (System.nanoTime() - begin));
        record(name + ", SET p99 ms", p99Millis(setNanos));
    }

    private CompletableFuture<Void> timeUp() {
        return new CompletableFuture<Void>().completeOnTimeout(null, (long) (seconds * 1000), TimeUnit.MILLISECONDS);
    }

    private void measureFullScans(long leaderPid) throws IOException, InterruptedException {
        write("no scan", keys, CALM_RATE, timeUp());
        // As a control, measure how a busy thread that sends no requests affects the writes.
        CompletableFuture<Void> spun = timeUp();
        write("a thread that spins", keys, CALM_RATE, CompletableFuture.runAsync(() -> {
            while (!spun.isDone()) {
                Thread.onSpinWait();
            }
        }));
        long resident = Footprint.residentBytes(leaderPid);
        long begin = System.nanoTime();
        CompletableFuture<Long> scanned = CompletableFuture.supplyAsync(
                () -> reader.scanAll(Scan.of(KeyRange.all())).count());
        write("scan of all", keys, CALM_RATE, scanned);
        if (scanned.join() != keys) {
            throw new IllegalStateException("a scan finds " + scanned.join() + " of " + keys + " keys");
        }
        record("scan of all, s", (System.nanoTime() - begin) / 1e9);
        record("scan of all, MiB more resident", (Footprint.residentBytes(leaderPid) - resident) / (double) (1 << 20));
    }

    private void measureWatchers() throws InterruptedException {
        write("no watchers", watchers * WATCHED_KEYS, rate, timeUp());
        WatchPosition start = reader.watch(KeyRange.all()).position();
        Recorder eventNanos = new Recorder(2);
        CompletableFuture<WatchPosition> last = new CompletableFuture<>();
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (int i = 0; i < watchers; i++) {
            ends.add(new CompletableFuture<>());
            follow(
                    reader.watch(KeyRange.prefix(names.name(i * WATCHED_KEYS).substring(0, KEY_BYTES - 2)), start),
                    eventNanos,
                    last,
                    ends.get(i));
        }
        write("watchers", watchers * WATCHED_KEYS, rate, timeUp());
        last.complete(reader.watch(KeyRange.all()).position());
        ends.forEach(CompletableFuture::join);
        record("watchers, event p99 ms", p99Millis(eventNanos));
    }

    private static void follow(
            Watch watch, Recorder nanos, CompletableFuture<WatchPosition> last, CompletableFuture<Void> end) {
        var unused = watch.nextAsync()
                .thenAccept(changes -> {
                    changes.entries()
                            .forEach(entry -> nanos.recordValue(System.nanoTime()
                                    - Long.parseLong(entry.value().strip())));
                    if (last.isDone() && changes.position().hasReached(last.join())) {
                        end.complete(null);
                    } else {
                        follow(watch, nanos, last, end);
                    }
                })
                .exceptionally(failure -> {
                    end.completeExceptionally(failure);
                    return null;
                });
    }

    private void measureExpiry() throws InterruptedException {
        int count = keys / 10;
        long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1000L + count / KEYS_PER_MILLI);
        setAll(
                count,
                i -> Step.set("brief-" + i, "v").expiringIn(Duration.ofNanos(Math.max(1, due - System.nanoTime()))));
        record("expiry, keys with a TTL", (double) reader.count(KeyRange.prefix("brief-")));
        Await.pause(Duration.ofNanos(due - System.nanoTime()));
        write("expiry", keys, CALM_RATE, CompletableFuture.runAsync(this::awaitExpired));
        record("expiry, s until all are gone", (System.nanoTime() - due) / 1e9);
    }

    private void awaitExpired() {
        try {
            Await.await(
                    TIMEOUT,
                    () -> reader.count(KeyRange.prefix("brief-")) == 0 ? Boolean.TRUE : null,
                    () -> "the expiry of all keys");
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }
}
