package io.tenure.client;

/**
 * Which node serves a read, and how fresh the data is. {@link #LEASE}, {@link #QUORUM} and {@link #FOLLOWER} are
 * linearizable.
 */
public enum ReadMode {
    /**
     * The leader serves the read from memory while its lease is valid, without contacting other nodes. Without a lease,
     * it behaves like {@link #QUORUM}. This mode relies on a bound on clock rates, and is the fastest for clients near
     * the leader.
     */
    LEASE,
    /**
     * The leader serves the read after a majority has confirmed its leadership. This mode does not depend on clocks.
     */
    QUORUM,
    /**
     * The nearest node serves the read after it has fetched the commit index from the leader. This spreads the load,
     * and costs one round trip to the leader.
     */
    FOLLOWER,
    /**
     * The nearest node serves the read once it has everything that this client has written or read. The client reads
     * its own writes, and its reads never go back in time. Writes of other clients may be missing.
     */
    SESSION,
    /**
     * The nearest node serves the read if its data is no older than {@link ReadOptions#maxStaleness}. Otherwise, it
     * contacts the leader first.
     */
    BOUNDED
}
