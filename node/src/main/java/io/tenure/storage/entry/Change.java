package io.tenure.storage.entry;

/** The immutable change that a log entry makes to one key. */
public final class Change {
    private final Operation operation;
    private final byte[] keyValue;

    /** Makes one of an operation that has a key, and a {@link KeyValue} with what that needs: key, value, deadline. */
    public Change(Operation operation, byte[] keyValue) {
        this.operation = operation;
        this.keyValue = keyValue;
    }

    public Operation operation() {
        return operation;
    }

    public byte[] keyValue() {
        return keyValue;
    }
}
