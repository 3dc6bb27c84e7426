package io.tenure.config;

/** Reads the setting {@code ioThreads}, whose default depends on the machine. */
public final class SettingsIoThreads {
    private static final String VARIABLE = "TENURE_IO_THREADS";
    private static final int COUNT_MAX = 64;
    /** With fewer cores, I/O threads would only compete with the network thread and the log writer. */
    private static final int CORES_MIN = 4;
    /** The network thread cannot keep more threads busy. */
    private static final int DEFAULT_MAX = 8;

    private SettingsIoThreads() {}

    static int read(SettingsSection top) {
        return top.has("ioThreads") ? top.whole("ioThreads", 0, COUNT_MAX) : defaultCount();
    }

    /**
     * Returns the count for a file that sets none.
     *
     * @throws SettingsException if the environment variable {@code TENURE_IO_THREADS} has an invalid value
     */
    public static int defaultCount() {
        return defaultCount(
                System.getenv().getOrDefault(VARIABLE, ""), Runtime.getRuntime().availableProcessors());
    }

    static int defaultCount(String variable, int cores) {
        if (variable.isEmpty()) {
            return cores < CORES_MIN ? 0 : Math.min(cores / 2, DEFAULT_MAX);
        }
        if (!variable.matches("[0-9]{1,2}") || Integer.parseInt(variable) > COUNT_MAX) {
            throw new SettingsException(
                    VARIABLE + " must be a number from 0 to " + COUNT_MAX + ", not '" + variable + "'");
        }
        return Integer.parseInt(variable);
    }
}
