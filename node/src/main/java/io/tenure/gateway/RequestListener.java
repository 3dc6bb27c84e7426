package io.tenure.gateway;

/** Is notified of each valid SET and GET that reaches a node while it leads, for {@code dump.txt}. */
@FunctionalInterface
public interface RequestListener {
    /** A longer value is truncated before it is decoded. This is a little more than a statement of {@code dump.txt} shows. */
    int VALUE_BYTES_MAX = 8200;

    /**
     * Takes a place for the request at hand, if there is one: only then {@link #received} is to be told of it. Nothing is made
     * of a request that would be left out.
     */
    default boolean takesNext() {
        return true;
    }

    /** So many keys of a large request are left out without being offered. */
    default void leaveOut(int count) {}

    /**
     * A request came in; on the network thread, so do not wait.
     *
     * @param value null if the operation has none
     */
    void received(String operation, String key, String value);
}
