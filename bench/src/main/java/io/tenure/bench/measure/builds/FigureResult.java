package io.tenure.bench.measure.builds;

import io.tenure.bench.harness.load.Median;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * All rounds of one figure. The verdict rests on the ratio within each round, because the speed of a machine drifts far
 * more during a run than between two neighbouring measurements.
 */
record FigureResult(String label, boolean isHigherBetter, List<Round> rounds) {
    private static final String COLUMNS = "%-32s %-30s %-30s %-20s %s";

    static final String HEADING =
            String.format(COLUMNS, "Median (quartiles)", "Baseline", "Current", "Ratio", "Verdict");

    /** Ratios that are no further than this from 1 count as equal. */
    private static final int TOLERANCE_PERCENT = 5;

    FigureResult(Figure figure, List<Round> rounds) {
        this(figure.label(), figure.isHigherBetter(), rounds);
    }

    /** One measurement of each build, taken one after the other. */
    record Round(double baseline, double current) {
        double ratio() {
            return current / baseline;
        }
    }

    /** How the current build compares with the baseline. */
    enum Verdict {
        BETTER,
        EQUAL,
        WORSE
    }

    /** Classifies the median ratio, rounded to whole percent as it is printed. */
    Verdict verdict() {
        long changePercent = Math.round(100 * median(sorted(Round::ratio))) - 100;
        if (Math.abs(changePercent) <= TOLERANCE_PERCENT) {
            return Verdict.EQUAL;
        }
        return (changePercent > 0) == isHigherBetter ? Verdict.BETTER : Verdict.WORSE;
    }

    /** Returns this result's table row under the {@link #HEADING}. */
    String toLine() {
        return String.format(
                COLUMNS,
                label,
                cell("%,.0f (%,.0f to %,.0f)", Round::baseline),
                cell("%,.0f (%,.0f to %,.0f)", Round::current),
                cell("%.2f (%.2f to %.2f)", Round::ratio),
                verdict().name().toLowerCase(Locale.ROOT));
    }

    /**
     * The quartiles are the medians of the lower and the upper half, which share the middle value if the count is odd.
     */
    private String cell(String format, ToDoubleFunction<Round> value) {
        double[] all = sorted(value);
        double[] lower = Arrays.copyOfRange(all, 0, (all.length + 1) / 2);
        double[] upper = Arrays.copyOfRange(all, all.length / 2, all.length);
        return String.format(Locale.ROOT, format, median(all), median(lower), median(upper));
    }

    private double[] sorted(ToDoubleFunction<Round> value) {
        return rounds.stream().mapToDouble(value).sorted().toArray();
    }

    private static double median(double[] values) {
        return Median.of(values).orElseThrow();
    }
}
