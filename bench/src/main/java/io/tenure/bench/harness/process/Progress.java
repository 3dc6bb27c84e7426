package io.tenure.bench.harness.process;

import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;

/** Prints the progress of a long benchmark to standard error, with the time of day. */
public final class Progress {
    private Progress() {}

    public static void print(String message) {
        System.err.printf(Locale.ROOT, "%tT %s%n", LocalTime.now(ZoneId.systemDefault()), message);
    }
}
