package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.measure.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Repeats a measured window that other processes disturbed. The rule has no options and never looks at a result, so it
 * cannot favour a system. Not thread-safe.
 */
final class RepeatRule {
    private static final int CORE_PERCENT_MAX = 5;
    private static final int ATTEMPTS_MAX = 3;

    private final Supplier<OptionalDouble> otherCpuSeconds;
    private final LongSupplier nanoClock;
    private final List<Attempt> attempts = new ArrayList<>();

    /** One attempt at a window, and the percentage of one core that other processes used during it. */
    record Attempt(String window, double corePercent, boolean counts) {
        private String describe() {
            String outcome = counts ? "**counts although it was disturbed**" : "repeated";
            return String.format(Locale.ROOT, "%s: %.1f%% of a core, %s", window, corePercent, outcome);
        }
    }

    /** Measures one window, which it must open and close. */
    interface Measurement<R> {
        R run(Window window) throws IOException, InterruptedException;
    }

    /** The measured part of an attempt, without its warm-up. */
    final class Window {
        private final boolean isRepeat;
        private long openedNanos;
        private OptionalDouble secondsBefore = OptionalDouble.empty();
        private OptionalDouble corePercent = OptionalDouble.empty();

        private Window(boolean isRepeat) {
            this.isRepeat = isRepeat;
        }

        boolean isRepeat() {
            return isRepeat;
        }

        void open() {
            openedNanos = nanoClock.getAsLong();
            secondsBefore = otherCpuSeconds.get();
        }

        void close() {
            if (secondsBefore.isPresent()) {
                double used = otherCpuSeconds.get().orElseThrow() - secondsBefore.getAsDouble();
                double seconds = (nanoClock.getAsLong() - openedNanos) / 1e9;
                corePercent = OptionalDouble.of(100 * Math.max(0, used) / seconds);
            }
        }

        /** Follows the events that a {@link Driver} prints during a load. */
        void onEvent(String event) {
            if (event.equals("open")) {
                open();
            } else {
                close();
            }
        }
    }

    RepeatRule() {
        this(OtherProcesses.onThisMachine()::cpuSeconds, System::nanoTime);
    }

    RepeatRule(Supplier<OptionalDouble> otherCpuSeconds, LongSupplier nanoClock) {
        this.otherCpuSeconds = otherCpuSeconds;
        this.nanoClock = nanoClock;
    }

    /** Returns the result of the first undisturbed attempt, or else that of the last. */
    <R> R measure(String name, Measurement<R> measurement) throws IOException, InterruptedException {
        return attempt(name, ATTEMPTS_MAX, measurement);
    }

    /** Only records a disturbance, because a second attempt would find the cluster warm. */
    <R> R measureCold(String name, Measurement<R> measurement) throws IOException, InterruptedException {
        return attempt(name, 1, measurement);
    }

    private <R> R attempt(String name, int attemptsMax, Measurement<R> measurement)
            throws IOException, InterruptedException {
        for (int number = 1; ; number++) {
            Window window = new Window(number > 1);
            R result = measurement.run(window);
            if (window.corePercent.isEmpty()) {
                return result;
            }
            double percent = window.corePercent.getAsDouble();
            Attempt attempt = new Attempt(name, percent, !isDisturbed(percent) || number == attemptsMax);
            attempts.add(attempt);
            if (isDisturbed(percent)) {
                Progress.print("other processes disturbed " + attempt.describe());
            }
            if (attempt.counts()) {
                return result;
            }
        }
    }

    private static boolean isDisturbed(double corePercent) {
        return corePercent > CORE_PERCENT_MAX;
    }

    List<Attempt> attempts() {
        return List.copyOf(attempts);
    }

    /** Adds a section with the rule and every disturbed attempt. */
    void describe(ReportPage page) {
        page.heading(2, "Other processes");
        if (attempts.isEmpty()) {
            page.paragraph("The CPU time of other processes was not measured. That needs Linux.");
            return;
        }
        page.paragraph("A window is repeated if other processes use more than " + CORE_PERCENT_MAX
                + "% of one core during it, whatever its system or result. The first undisturbed attempt counts, or"
                + " else the last of " + ATTEMPTS_MAX + ". A cold start is never repeated. The rule does not cover"
                + " kernel threads, other containers, or the host of a virtual machine.");
        var counted = attempts.stream()
                .filter(Attempt::counts)
                .mapToDouble(Attempt::corePercent)
                .summaryStatistics();
        List<String> facts = new ArrayList<>();
        facts.add(String.format(
                Locale.ROOT,
                "windows that count: %d, in which other processes used at most %.1f%% of a core",
                counted.getCount(),
                Math.max(0, counted.getMax())));
        facts.add("repeats: " + (attempts.size() - counted.getCount()));
        attempts.stream()
                .filter(attempt -> isDisturbed(attempt.corePercent()))
                .forEach(attempt -> facts.add(attempt.describe()));
        page.items(facts);
    }
}
