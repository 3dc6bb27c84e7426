package io.tenure.bench.harness.load;

import java.util.Arrays;

/**
 * A Zipf distribution, in which n has a weight of 1 / (n + 1)^exponent. It is immutable, and uses 8 bytes per number.
 */
final class Zipf {
    /** YCSB uses the same exponent. */
    static final double EXPONENT = 0.99;

    private final double[] cumulated;

    Zipf(int count, double exponent) {
        cumulated = new double[count];
        double sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Math.pow(i + 1.0, -exponent);
            cumulated[i] = sum;
        }
        for (int i = 0; i < count; i++) {
            cumulated[i] /= sum;
        }
    }

    /** Maps a uniform random number in [0, 1) to a number of this distribution. */
    int pick(double uniform) {
        int at = Arrays.binarySearch(cumulated, uniform);
        // A value exactly on a boundary belongs to the higher number.
        return Math.min(cumulated.length - 1, at >= 0 ? at + 1 : -at - 1);
    }
}
