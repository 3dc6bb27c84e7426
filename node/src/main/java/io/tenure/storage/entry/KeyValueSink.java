package io.tenure.storage.entry;

/** Receives keys and values as slices of the caller's array, without a copy. */
public interface KeyValueSink {
    /**
     * A key and its value, both unescaped, in {@code bytes}, which is the caller's again afterwards.
     *
     * @param keyHash {@link KeyHash} of the key
     */
    void set(long keyHash, byte[] bytes, int keyStart, int keyEnd, int valueStart, int valueEnd, long deadlineMillis);
}
