package io.tenure.cli.common;

/** The exit codes, which {@code kv --help} explains. */
public final class ExitCode {
    public static final int DONE = 0;
    public static final int REFUSED = 1;
    public static final int NOT_DONE = 2;
    public static final int UNKNOWN = 3;
    public static final int CONDITION_FAILED = 4;
    public static final int DENIED = 5;
    public static final int DIFFERENT = 6;

    private ExitCode() {}
}
