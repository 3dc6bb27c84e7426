package io.tenure.server.metrics;

import io.tenure.stage.LatencyHistogram;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Formats one scrape in the Prometheus text format 0.0.4. Prometheus' own library is not used: scrapes are too rare for
 * the JIT, and when interpreted it takes longer than the rest of a scrape. Labels are passed as name-value pairs.
 */
final class MetricText {
    private static final List<String> BOUNDS = IntStream.range(0, LatencyHistogram.BUCKETS)
            .mapToObj(bucket -> number(LatencyHistogram.boundSeconds(bucket)))
            .toList();

    /** The lines by metric name, because the format requires each metric's lines to be adjacent. */
    private final Map<String, StringBuilder> families = new LinkedHashMap<>();

    void gauge(String name, String help, Number value, String... labels) {
        line(family(name, "gauge", help), name, pairs(labels), number(value.doubleValue()));
    }

    /** Adds a counter, and appends {@code _total} to its name. */
    void counter(String name, String help, Number value, String... labels) {
        String total = name + "_total";
        line(family(total, "counter", help), total, pairs(labels), number(value.doubleValue()));
    }

    void histogram(String name, String help, LatencyHistogram durations, String... labels) {
        StringBuilder family = family(name, "histogram", help);
        String pairs = pairs(labels);
        String beforeBound = name + "_bucket{" + pairs + (pairs.isEmpty() ? "le=\"" : ",le=\"");
        long[] counts = durations.counts();
        long count = 0;
        for (int bucket = 0; bucket < counts.length; bucket++) {
            count += counts[bucket];
            family.append(beforeBound)
                    .append(BOUNDS.get(bucket))
                    .append("\"} ")
                    .append(count)
                    .append('\n');
        }
        line(family, name + "_count", pairs, Long.toString(count));
        line(family, name + "_sum", pairs, number(durations.sumSeconds()));
    }

    /** Repeats a metric under another name, if it has been added. */
    void copy(String name, String otherName) {
        StringBuilder family = families.get(name);
        if (family != null) {
            families.put(otherName, new StringBuilder(family.toString().replace(name, otherName)));
        }
    }

    private StringBuilder family(String name, String type, String help) {
        return families.computeIfAbsent(
                name, key -> new StringBuilder("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n"));
    }

    private static void line(StringBuilder family, String name, String pairs, String value) {
        family.append(name);
        if (!pairs.isEmpty()) {
            family.append('{').append(pairs).append('}');
        }
        family.append(' ').append(value).append('\n');
    }

    private static String pairs(String... labels) {
        StringBuilder pairs = new StringBuilder();
        for (int i = 0; i < labels.length; i += 2) {
            String value =
                    labels[i + 1].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
            pairs.append(i == 0 ? "" : ",")
                    .append(labels[i])
                    .append("=\"")
                    .append(value)
                    .append('"');
        }
        return pairs.toString();
    }

    private static String number(double value) {
        if (value == Double.POSITIVE_INFINITY) {
            return "+Inf";
        }
        long whole = (long) value;
        return (double) whole == value ? Long.toString(whole) : Double.toString(value);
    }

    String build() {
        return String.join("", families.values());
    }
}
