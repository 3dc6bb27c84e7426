package io.tenure.bench.measure.baseline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The pauses that busy threads suffer on this machine. A shared host suspends a virtual machine that has used up its
 * CPU quota, which may include disk work. These pauses are a lower bound for tail latency.
 *
 * @param perSecond the rate of pauses of at least 1 ms, per core
 * @param p50Millis the median length of a pause
 * @param share the fraction of time lost to pauses
 */
public record Pauses(double perSecond, double p50Millis, double share) {
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** Measures pauses while every core is busy. */
    public static Pauses measure(double seconds) throws InterruptedException {
        return measure(seconds, Runtime.getRuntime().availableProcessors());
    }

    /** Measures pauses on all cores but one, which is left to three threads that append and fsync. */
    public static Pauses measureDuringFsyncs(Path directory, double seconds) throws IOException, InterruptedException {
        ExecutorService disk = Executors.newSingleThreadExecutor();
        try {
            Future<FsyncBaseline> fsyncs = disk.submit(() -> FsyncBaseline.measure(directory, 3, seconds));
            Pauses pauses = measure(seconds, Math.max(1, Runtime.getRuntime().availableProcessors() - 1));
            fsyncs.get();
            return pauses;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } finally {
            disk.shutdownNow();
        }
    }

    private static Pauses measure(double seconds, int cores) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(cores);
        Histogram all = new Histogram(PAUSE_NANOS_MAX, 3);
        double lostNanos = 0;
        try {
            long end = System.nanoTime() + (long) (seconds * 1e9);
            List<Future<Histogram>> parts = new ArrayList<>();
            for (int i = 0; i < cores; i++) {
                parts.add(threads.submit(() -> watch(end)));
            }
            for (Future<Histogram> part : parts) {
                all.add(part.get());
            }
            lostNanos = all.getMean() * all.getTotalCount();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
        double coreSeconds = seconds * cores;
        boolean some = all.getTotalCount() > 0;
        return new Pauses(
                all.getTotalCount() / coreSeconds,
                some ? all.getValueAtPercentile(50) / 1e6 : 0,
                some ? lostNanos / 1e9 / coreSeconds : 0);
    }

    private static Histogram watch(long end) {
        Histogram pauses = new Histogram(PAUSE_NANOS_MAX, 3);
        long last = System.nanoTime();
        while (last - end < 0) {
            long now = System.nanoTime();
            if (now - last >= PAUSE_NANOS_MIN) {
                pauses.recordValue(Math.min(now - last, PAUSE_NANOS_MAX));
            }
            last = now;
        }
        return pauses;
    }

    public String describe() {
        return String.format(
                Locale.ROOT,
                "a busy core is paused %.1f times a second for %.1f ms (p50), %.1f %% of the time",
                perSecond,
                p50Millis,
                share * 100);
    }
}
