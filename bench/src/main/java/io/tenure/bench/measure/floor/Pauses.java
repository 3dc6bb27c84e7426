package io.tenure.bench.measure.floor;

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
 * How long the cores of this machine stand still though there is work for each. Shared hosts give a virtual machine so much time
 * in every tenth of a second, and none after that until the next; nothing that runs on it has a shorter tail. The host's work
 * for the disk may count, too.
 *
 * @param perSecond pauses of a core, of a millisecond or longer
 * @param p50Millis of them
 * @param share of the time that was lost in them, 0 to 1
 */
public record Pauses(double perSecond, double p50Millis, double share) {
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** Keeps every core busy for so long, and measures. */
    public static Pauses measure(double seconds) throws InterruptedException {
        return measure(seconds, Runtime.getRuntime().availableProcessors());
    }

    /** Keeps all cores but one busy, and the disk with three that append and force; the last core is theirs. */
    public static Pauses measureBesideForces(Path folder, double seconds) throws IOException, InterruptedException {
        ExecutorService disk = Executors.newSingleThreadExecutor();
        try {
            Future<Forces> forces = disk.submit(() -> Forces.measure(folder, 3, seconds));
            Pauses pauses = measure(seconds, Math.max(1, Runtime.getRuntime().availableProcessors() - 1));
            forces.get();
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

    /** For a reader of figures. */
    public String inWords() {
        return String.format(
                Locale.ROOT,
                "with work for it, a core is paused %.1f times a second for %.1f ms (p50), %.1f %% of the time",
                perSecond,
                p50Millis,
                share * 100);
    }
}
