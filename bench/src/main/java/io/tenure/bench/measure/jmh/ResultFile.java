package io.tenure.bench.measure.jmh;

import io.tenure.command.InputFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.StringJoiner;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a run of {@code benchmarks.jar} wrote with {@code -rf json}.
 *
 * @param figures in the order of the file
 */
record ResultFile(Map<Subject, Figure> figures) {
    private static final int BYTES_MAX = 64 << 20;

    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();
    private static final String PACKAGE = "io.tenure.bench.measure.jmh.";

    /** Maps JMH's names of percentiles to the labels in the table. */
    private static final Map<String, String> PERCENTILES = Map.of("50.0", "p50", "99.0", "p99");

    /**
     * Identifies a measurement.
     *
     * @param benchmark the class and method, without the package
     * @param figure p50, p99, or empty for the main score
     * @param mode JMH's abbreviation of the benchmark mode
     * @param params the parameters, such as {@code batch=64 valueBytes=100}
     */
    record Subject(String benchmark, String figure, String mode, int threads, String params) {}

    /**
     * The result of a measurement.
     *
     * @param error half the width of the confidence interval, if there were enough iterations
     * @param allocatedBytes per operation, if the GC profiler was on
     */
    record Figure(double score, OptionalDouble error, String unit, OptionalDouble allocatedBytes) {}

    /**
     * Reads a result file.
     *
     * @throws IOException with a message for the user, if the file is unreadable or holds no JMH results
     */
    static ResultFile read(Path file) throws IOException {
        if (!Files.exists(file) || Files.isDirectory(file)) {
            throw new IOException("there is no file " + file);
        }
        JsonNode root;
        try {
            root = JSON.readTree(InputFile.read(file, BYTES_MAX));
        } catch (JacksonException e) {
            throw new IOException(file + " is not JSON: " + e.getOriginalMessage(), e);
        }
        if (!root.isArray() || root.isEmpty()) {
            throw new IOException(file + " holds no results of benchmarks.jar: it should be an array of them");
        }
        Map<Subject, Figure> figures = new LinkedHashMap<>();
        for (int i = 0; i < root.size(); i++) {
            add(figures, root.get(i), file + ": result " + (i + 1));
        }
        return new ResultFile(figures);
    }

    private static void add(Map<Subject, Figure> figures, JsonNode result, String what) throws IOException {
        JsonNode metric = result.path("primaryMetric");
        String benchmark = text(result, "benchmark", what);
        String unit = text(metric, "scoreUnit", what);
        OptionalDouble score = number(metric.path("score"));
        if (score.isEmpty()) {
            throw new IOException(what + " has no score");
        }
        Subject subject = new Subject(
                benchmark.startsWith(PACKAGE) ? benchmark.substring(PACKAGE.length()) : benchmark,
                "",
                text(result, "mode", what),
                result.path("threads").asInt(1),
                params(result.path("params")));
        OptionalDouble allocated = allocated(result.path("secondaryMetrics"));
        Figure figure = new Figure(score.getAsDouble(), number(metric.path("scoreError")), unit, allocated);
        if (figures.put(subject, figure) != null) {
            throw new IOException(what + " is about " + benchmark + " with the same parameters as one before");
        }
        if (subject.mode().equals("sample")) {
            for (String percentile : new String[] {"50.0", "99.0"}) {
                OptionalDouble value = number(metric.path("scorePercentiles").path(percentile));
                if (value.isPresent()) {
                    figures.put(
                            new Subject(
                                    subject.benchmark(),
                                    PERCENTILES.get(percentile),
                                    subject.mode(),
                                    subject.threads(),
                                    subject.params()),
                            new Figure(value.getAsDouble(), OptionalDouble.empty(), unit, OptionalDouble.empty()));
                }
            }
        }
    }

    /** Returns the bytes allocated per operation. Older versions of JMH put a dot before the metric's name. */
    private static OptionalDouble allocated(JsonNode metrics) {
        OptionalDouble now = number(metrics.path("gc.alloc.rate.norm").path("score"));
        return now.isPresent()
                ? now
                : number(metrics.path("\u00b7gc.alloc.rate.norm").path("score"));
    }

    private static String params(JsonNode params) {
        StringJoiner all = new StringJoiner(" ");
        params.properties()
                .forEach(each -> all.add(each.getKey() + "=" + each.getValue().asString("")));
        return all.toString();
    }

    private static String text(JsonNode node, String name, String what) throws IOException {
        if (!node.path(name).isString()) {
            throw new IOException(what + " has no " + name);
        }
        return node.path(name).asString();
    }

    /** JMH writes an unknown value as the string "NaN". */
    private static OptionalDouble number(JsonNode node) {
        return node.isNumber() ? OptionalDouble.of(node.asDouble()) : OptionalDouble.empty();
    }
}
