package io.tenure.cli.terminal;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A line on a terminal that counts keys or bytes, and that {@link #close} erases. One thread uses it. */
public final class Progress implements AutoCloseable {
    /** The total to pass to {@link #show} if the real total is unknown. */
    public static final long TOTAL_UNKNOWN = -1;

    private static final long INTERVAL_NANOS = 250_000_000;

    private final PrintWriter err;
    private final BooleanSupplier terminalCheck;
    private final LongSupplier clockNanos;
    private long shownNanos;
    /**
     * Whether the output is a terminal. It is null until the first line is due, so that a short command does not pay
     * for the check.
     */
    private Boolean isTerminal;

    private int width;

    Progress(PrintWriter err, BooleanSupplier terminalCheck, LongSupplier clockNanos) {
        this.err = err;
        this.terminalCheck = terminalCheck;
        this.clockNanos = clockNanos;
        shownNanos = clockNanos.getAsLong();
    }

    /** Prints to {@code err} if standard error is a terminal. */
    public static Progress onStandardError(PrintWriter err) {
        return new Progress(err, () -> succeeds("test -t 2"), System::nanoTime);
    }

    /** Prints to {@code err} if standard error is a terminal, unless the keys go to a terminal too. */
    public static Progress ofExport(PrintWriter err) {
        return new Progress(err, () -> succeeds("test -t 2 && ! test -t 1"), System::nanoTime);
    }

    /** Returns whether standard output is a terminal. */
    public static boolean isOutputTerminal() {
        return succeeds("test -t 1");
    }

    /**
     * Runs a shell test for a terminal. Java can only report whether standard input and output are both terminals, so a
     * shell is asked.
     */
    private static boolean succeeds(String test) {
        try {
            return new ProcessBuilder("/bin/sh", "-c", test)
                            .redirectOutput(Redirect.INHERIT)
                            .redirectError(Redirect.INHERIT)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noShell) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Shows how much of a file has arrived. */
    public void showBytes(String verb, long bytes, long total) {
        show(verb, bytes >> 10, total >> 10, "KiB");
    }

    /** Shows how much of its files a node has read to rebuild a past state. */
    public void showReplay(int percent) {
        show("the node has read", percent, TOTAL_UNKNOWN, "percent of the history");
    }

    /** Shows a number of keys. */
    public void show(String verb, long keys, long total) {
        show(verb, keys, total, "keys");
    }

    private void show(String verb, long count, long total, String unit) {
        long nowNanos = clockNanos.getAsLong();
        if (nowNanos - shownNanos < INTERVAL_NANOS) {
            return;
        }
        shownNanos = nowNanos;
        if (isTerminal == null) {
            isTerminal = terminalCheck.getAsBoolean();
        }
        if (isTerminal) {
            String line = total <= 0
                    ? String.format(Locale.ROOT, "%s %,d %s", verb, count, unit)
                    : String.format(
                            Locale.ROOT, "%s %,d of %,d %s (%d%%)", verb, count, total, unit, 100 * count / total);
            width = Math.max(width, line.length());
            err.print('\r' + line + " ".repeat(width - line.length()));
            err.flush();
        }
    }

    @Override
    public void close() {
        erase();
    }

    /** Makes way for other output. The next call of {@link #show} may print the line again. */
    public void erase() {
        if (width > 0) {
            err.print('\r' + " ".repeat(width) + '\r');
            width = 0;
            err.flush();
        }
    }
}
