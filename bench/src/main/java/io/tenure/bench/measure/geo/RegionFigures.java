package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.LoadReport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import org.HdrHistogram.Histogram;

/**
 * The results of one load in one region.
 *
 * @param line the name of the load
 * @param errors operations that failed without effect, including the warm-up
 * @param unknown operations with an unknown outcome, including the warm-up
 * @param firstError empty if nothing failed
 * @param histogram the latencies in nanoseconds, as a compressed HdrHistogram in Base64
 */
record RegionFigures(
        String region,
        String line,
        long operations,
        double opsPerSecond,
        double p50Millis,
        double p99Millis,
        double maxMillis,
        long errors,
        long unknown,
        String firstError,
        String histogram) {
    static RegionFigures of(String region, GeoLoadSpec spec, LoadReport report, Throwable firstError) {
        Histogram latencies = report.latencies();
        return new RegionFigures(
                region,
                spec.name(),
                latencies.getTotalCount(),
                Math.round(report.opsPerSecond() * 10) / 10.0,
                millis(latencies.getValueAtPercentile(50)),
                millis(latencies.getValueAtPercentile(99)),
                millis(latencies.getMaxValue()),
                report.errors(),
                report.unknown(),
                firstError == null ? "" : String.valueOf(firstError.getMessage()),
                encode(latencies));
    }

    /** Runs all loads at the same time, and returns their results in order. */
    static List<RegionFigures> measureAll(List<Callable<RegionFigures>> loads) throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<RegionFigures> figures = new ArrayList<>();
            for (Future<RegionFigures> each : threads.invokeAll(loads)) {
                figures.add(each.get());
            }
            return figures;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static double millis(long nanos) {
        return Math.round(nanos / 1e3) / 1e3;
    }

    private static String encode(Histogram latencies) {
        ByteBuffer bytes = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
        int length = latencies.encodeIntoCompressedByteBuffer(bytes, Deflater.BEST_COMPRESSION);
        return Base64.getEncoder().encodeToString(java.util.Arrays.copyOf(bytes.array(), length));
    }

    Histogram latencies() {
        try {
            return Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(histogram)), 0);
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("not a histogram: " + region + ", " + line, e);
        }
    }
}
