package io.tenure.bench.measure.geo;

import java.util.Locale;

/**
 * One goal of a run, with its verdict.
 *
 * @param region where the clients were, or {@code all}
 * @param measured in the unit that the name states; null if it could not be measured, which misses the goal
 * @param limit the largest value that meets the goal
 */
record Goal(String name, String region, Double measured, double limit, boolean met) {
    static Goal of(String name, String region, Double measured, double limit) {
        return new Goal(name, region, measured, limit, measured != null && measured <= limit);
    }

    String describe() {
        return (met ? "met     " : "MISSED  ") + name + " (" + region + "): "
                + (measured == null ? "not measured" : text(measured)) + ", at most " + limitText();
    }

    String limitText() {
        return text(limit);
    }

    private static String text(double value) {
        return String.format(Locale.ROOT, value == Math.rint(value) ? "%,.0f" : "%,.2f", value);
    }
}
