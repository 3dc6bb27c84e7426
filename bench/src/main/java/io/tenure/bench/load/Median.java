package io.tenure.bench.load;

import java.util.Arrays;
import java.util.OptionalDouble;

/** What a figure is when it was measured several times. */
public final class Median {
    private Median() {}

    /** The middle one, or the mean of the two in the middle; empty if there is none. */
    public static OptionalDouble of(double... values) {
        if (values.length == 0) {
            return OptionalDouble.empty();
        }
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return OptionalDouble.of(sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2);
    }
}
