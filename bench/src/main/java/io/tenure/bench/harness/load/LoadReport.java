package io.tenure.bench.harness.load;

import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The results of a load run.
 *
 * @param seconds the length of the measured window
 * @param latencies in nanoseconds
 * @param intervalsOpsPerSecond the throughput in each second of the window
 * @param errors operations that failed without effect, including the warm-up
 * @param unknown operations with an unknown outcome, including the warm-up
 */
public record LoadReport(
        LoadPlan plan,
        double seconds,
        Histogram latencies,
        double opsPerSecond,
        List<Double> intervalsOpsPerSecond,
        long errors,
        long unknown) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public LoadReport {
        intervalsOpsPerSecond = List.copyOf(intervalsOpsPerSecond);
    }

    /** Returns the report as one line of JSON. */
    public String toJson() {
        ObjectNode line = JSON.createObjectNode()
                .put("workload", plan.workload().name().toLowerCase(Locale.ROOT))
                .put("outstanding", plan.outstanding())
                .put("seconds", round(seconds, 3))
                .put("ops", latencies.getTotalCount())
                .put("ops_s", round(opsPerSecond, 1));
        line.put("p50_us", micros(50))
                .put("p90_us", micros(90))
                .put("p99_us", micros(99))
                .put("p999_us", micros(99.9))
                .put("max_us", round(latencies.getMaxValue() / 1e3, 1))
                .put("errors", errors)
                .put("unknown", unknown);
        ArrayNode intervals = line.putArray("intervals_ops_s");
        intervalsOpsPerSecond.forEach(each -> intervals.add(round(each, 1)));
        return line.toString();
    }

    /** Returns the report as one human-readable line. */
    public String toText() {
        return String.format(
                Locale.ROOT,
                "%s, %s: %,d operations in %.1f s, %,.0f/s; latency in us: p50 %,.0f  p90 %,.0f  p99 %,.0f  p99.9 %,.0f"
                        + "  max %,.0f; %d errors, %d unknown",
                plan.workload().name().toLowerCase(Locale.ROOT),
                plan.isOpenLoop()
                        ? String.format(Locale.ROOT, "open loop of %,.0f/s", plan.opsPerSecond())
                        : plan.outstanding() + " outstanding",
                latencies.getTotalCount(),
                seconds,
                opsPerSecond,
                micros(50),
                micros(90),
                micros(99),
                micros(99.9),
                latencies.getMaxValue() / 1e3,
                errors,
                unknown);
    }

    private double micros(double percentile) {
        return round(latencies.getValueAtPercentile(percentile) / 1e3, 1);
    }

    private static double round(double value, int digits) {
        double scale = Math.pow(10, digits);
        return Math.round(value * scale) / scale;
    }
}
