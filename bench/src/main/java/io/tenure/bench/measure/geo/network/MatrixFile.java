package io.tenure.bench.measure.geo.network;

import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.measure.geo.network.Matrix.Route;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Parses a matrix file. The comment at the top of each built-in matrix describes the format. */
final class MatrixFile {
    static final int BYTES_MAX = 1 << 20;

    private static final List<String> OPTIONS = List.of("rtt", "delay", "jitter", "mbit", "life");
    private static final double BYTES_PER_MBIT = 125_000;
    private static final double NUMBER_MAX = 1e6;

    private final String file;
    private final Set<String> regions = new LinkedHashSet<>();
    private final Map<Route, LinkConditions> routes = new LinkedHashMap<>();
    private final Set<Route> cuts = new LinkedHashSet<>();
    private int line;

    private MatrixFile(String file) {
        this.file = file;
    }

    /** Decodes a UTF-8 or UTF-16 file, with or without Windows line endings. Comments may be in any encoding. */
    static List<String> lines(byte[] file) {
        int mark = file.length < 2 ? 0 : (file[0] & 0xff) << 8 | (file[1] & 0xff);
        boolean isUtf16 = mark == 0xfeff || mark == 0xfffe;
        String text = new String(file, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        return text.replace("\ufeff", "").replace('\u00a0', ' ').lines().toList();
    }

    /**
     * Parses the lines of a matrix.
     *
     * @param file the file name for error messages
     * @throws IllegalArgumentException with the file, the line number and the mistake
     */
    static Matrix parse(String name, String file, List<String> lines) {
        MatrixFile matrix = new MatrixFile(file);
        for (String text : lines) {
            matrix.line++;
            String rule = text.replaceFirst("#.*", "").strip();
            if (!rule.isEmpty()) {
                matrix.take(new ArrayList<>(Arrays.asList(rule.split("\\s+"))));
            }
        }
        matrix.checkComplete();
        return new Matrix(name, new ArrayList<>(matrix.regions), matrix.routes, matrix.cuts);
    }

    private void take(List<String> words) {
        boolean isOneWay = words.remove(">");
        if (words.size() < 3) {
            throw wrong("a line takes: FROM TO rtt=MS, or: FROM > TO delay=MS, or: FROM > TO cut");
        }
        String from = words.get(0);
        String to = words.get(1);
        regions.add(from);
        regions.add(to);
        if (isOneWay && words.subList(2, words.size()).equals(List.of("cut"))) {
            cuts.add(new Route(from, to));
            return;
        }
        Map<String, Double> options = options(words.subList(2, words.size()));
        String time = isOneWay ? "delay" : "rtt";
        if (!options.containsKey(time) || options.containsKey(isOneWay ? "rtt" : "delay")) {
            throw wrong(isOneWay ? "a one-way route takes delay=MS" : "a round trip takes rtt=MS");
        }
        LinkConditions conditions = new LinkConditions(
                millis(isOneWay ? options.get("delay") : options.get("rtt") / 2),
                millis(options.getOrDefault("jitter", 0.0)),
                Math.round(options.getOrDefault("mbit", 0.0) * BYTES_PER_MBIT),
                millis(options.getOrDefault("life", 0.0) * 1e3),
                Cut.NONE);
        routes.put(new Route(from, to), conditions);
        if (!isOneWay) {
            routes.put(new Route(to, from), conditions);
        }
    }

    private Map<String, Double> options(List<String> words) {
        Map<String, Double> options = new TreeMap<>();
        for (String word : words) {
            String[] parts = word.split("=", 2);
            if (parts.length < 2 || !OPTIONS.contains(parts[0])) {
                throw wrong("'" + word + "' is none of " + String.join("=, ", OPTIONS) + "=");
            }
            options.put(parts[0], number(word, parts[1]));
        }
        return options;
    }

    private double number(String word, String digits) {
        try {
            double number = Double.parseDouble(digits);
            if (number >= 0 && number <= NUMBER_MAX) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw wrong("'" + word + "' has no number");
        }
        throw wrong("'" + word + "' is not in 0.." + (long) NUMBER_MAX);
    }

    private static Duration millis(double millis) {
        return Duration.ofNanos(Math.round(millis * 1e6));
    }

    private void checkComplete() {
        if (regions.isEmpty()) {
            throw new IllegalArgumentException(file + " names no regions");
        }
        for (String from : regions) {
            for (String to : regions) {
                if (!routes.containsKey(new Route(from, to))) {
                    throw new IllegalArgumentException(file + " has no route from " + from + " to " + to);
                }
            }
        }
    }

    private IllegalArgumentException wrong(String what) {
        return new IllegalArgumentException(file + ":" + line + ": " + what);
    }
}
