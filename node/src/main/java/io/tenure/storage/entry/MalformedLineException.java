package io.tenure.storage.entry;

/** A line is not valid in the log format. The message says what is wrong and in which column. */
public final class MalformedLineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int column;

    public MalformedLineException(int column, String problem) {
        super("column " + column + ": " + problem);
        this.column = column;
    }

    /** Returns the position of the first invalid byte, counted from 1. */
    public int column() {
        return column;
    }
}
