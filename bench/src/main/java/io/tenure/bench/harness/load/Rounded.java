package io.tenure.bench.harness.load;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Locale;

/** Formats figures for publication. They have two significant digits, because a third digit is not reproducible. */
public final class Rounded {
    private static final int DIGITS = 2;

    private Rounded() {}

    public static String of(double value) {
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(DIGITS));
        int decimals = Math.max(0, rounded.scale() + DIGITS - rounded.precision());
        return String.format(Locale.ROOT, "%,." + decimals + "f", rounded);
    }

    /** Returns the median and the range, such as {@code 5,800 (5,100 to 6,000)}, or a dash if there is no value. */
    public static String withRange(double... values) {
        if (values.length <= 1) {
            return values.length == 0 ? "-" : of(values[0]);
        }
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return of(Median.of(values).orElseThrow()) + " (" + of(sorted[0]) + " to " + of(sorted[sorted.length - 1])
                + ")";
    }
}
