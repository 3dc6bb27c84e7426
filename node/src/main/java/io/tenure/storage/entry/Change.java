package io.tenure.storage.entry;

/** The immutable change that a log entry makes to one key. */
public final class Change {
    private final Operation operation;
    private final byte[] keyValue;

    /**
     * The operation must have a key. {@code keyValue} is a {@link KeyValue} with the fields that the operation uses.
     */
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
