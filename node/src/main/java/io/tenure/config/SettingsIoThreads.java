package io.tenure.config;

import java.util.regex.Pattern;

/** Reads the setting {@code ioThreads}, whose default depends on the machine. */
public final class SettingsIoThreads {
    private static final String VARIABLE = "TENURE_IO_THREADS";
    private static final Pattern VALUE = Pattern.compile("(?i)auto|[1-5]?[0-9]|6[0-4]");
    private static final String ALLOWED = "auto, 0..64";
    /** With fewer cores, I/O threads would only compete with the network thread and the log writer. */
    private static final int CORES_MIN = 4;
    /** The most I/O threads by default. The single network thread cannot keep more of them busy. */
    private static final int DEFAULT_MAX = 8;

    private SettingsIoThreads() {}

    static int read(SettingsSection top) {
        String value = top.matching("ioThreads", false, VALUE, ALLOWED);
        return value == null || value.equalsIgnoreCase("auto") ? defaultCount() : Integer.parseInt(value);
    }

    /**
     * Returns the count that {@code auto} stands for.
     *
     * @throws SettingsException if the environment variable {@code TENURE_IO_THREADS} has an invalid value
     */
    public static int defaultCount() {
        return defaultCount(
                System.getenv().getOrDefault(VARIABLE, ""), Runtime.getRuntime().availableProcessors());
    }

    static int defaultCount(String variable, int cores) {
        if (variable.isEmpty() || variable.equalsIgnoreCase("auto")) {
            return cores < CORES_MIN ? 0 : Math.min(cores / 2, DEFAULT_MAX);
        }
        if (!VALUE.matcher(variable).matches()) {
            throw new SettingsException(VARIABLE + ": " + variable + " is not allowed; allowed: " + ALLOWED);
        }
        return Integer.parseInt(variable);
    }
}
