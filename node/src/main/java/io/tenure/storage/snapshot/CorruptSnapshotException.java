package io.tenure.storage.snapshot;

/** A snapshot file is incomplete or corrupt. */
public final class CorruptSnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long line;
    private final String problem;

    public CorruptSnapshotException(String file, long line, String problem) {
        super(file + (line > 0 ? ", line " + line : "") + ": " + problem);
        this.file = file;
        this.line = line;
        this.problem = problem;
    }

    public String file() {
        return file;
    }

    /** Returns the line number, counted from 1, or 0 if the whole file is affected. */
    public long line() {
        return line;
    }

    public String problem() {
        return problem;
    }
}
