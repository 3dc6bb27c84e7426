package io.tenure.gateway;

/**
 * Is notified of the valid writes and key reads, but not the scans, that reach a node while it leads, for
 * {@code dump.txt}.
 */
@FunctionalInterface
public interface RequestListener {
    /**
     * A longer value is truncated before it is decoded. This is a little more than a line of {@code dump.txt} shows.
     */
    int VALUE_BYTES_MAX = 8200;

    /**
     * Only a limited number of values above this size are shown in full each second, and the others are truncated to
     * this length.
     */
    int SHORT_BYTES_MAX = 512;

    /**
     * Whether the rate limit of {@code dump.txt} grants one more line. Call {@link #received} only if this returns
     * true.
     */
    default boolean takesNext() {
        return true;
    }

    /** Whether the line that was just granted may show a long value. */
    default boolean takesLong() {
        return true;
    }

    /** Counts the keys of a large request that are left out of {@code dump.txt}. */
    default void leaveOut(int count) {}

    /** Must not block, because it runs on the network thread. {@code value} is null if the operation has none. */
    void received(String operation, String key, String value);
}
