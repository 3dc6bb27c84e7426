package io.tenure.gateway;

/** Is notified of each valid SET and GET that reaches a node while it leads, for {@code dump.txt}. */
@FunctionalInterface
public interface RequestListener {
    /** A longer value is truncated before it is decoded. This is a little more than a statement of {@code dump.txt} shows. */
    int VALUE_BYTES_MAX = 8200;

    /** Asks the rate limit for one statement. Format the request and call {@link #received} only if this returns true. */
    default boolean takesNext() {
        return true;
    }

    /** Counts the keys of a large request that get no statement. */
    default void leaveOut(int count) {}

    /** Must not block, because it runs on the network thread. {@code value} is null if the operation has none. */
    void received(String operation, String key, String value);
}
