package io.tenure.bench.harness.load;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Locale;

/** Formats figures for publication. They have two significant digits, because a third digit is not reproducible. */
public final class Rounded {
    private static final int DIGITS = 2;

    private Rounded() {}

    public static BigDecimal number(double value) {
        return BigDecimal.valueOf(value).round(new MathContext(DIGITS));
    }

    public static String of(double value) {
        BigDecimal rounded = number(value);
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

    /** Returns how many requests a second would saturate a thread that spends the median of these times on each. */
    public static String ceiling(double... micros) {
        return micros.length == 0 ? "-" : of(1e6 / Median.of(micros).orElseThrow());
    }
}
