package io.tenure.storage.entry;

/** Receives keys and values as slices of the caller's array, without a copy. */
public interface KeyValueSink {
    /**
     * Receives an unescaped key and value, and the key's {@link KeyHash}. {@code bytes} is valid only during the call.
     */
    void set(
            long keyHash,
            byte[] bytes,
            int keyStart,
            int keyEnd,
            int valueStart,
            int valueEnd,
            long deadlineMillis,
            long lease);
}
