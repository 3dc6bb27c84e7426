package io.tenure.bench.harness.load;

import java.util.Arrays;
import java.util.OptionalDouble;

public final class Median {
    private Median() {}

    /** Returns the median, or empty if there are no values. */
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
