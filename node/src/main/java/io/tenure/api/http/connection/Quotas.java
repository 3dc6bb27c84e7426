package io.tenure.api.http.connection;

import io.tenure.protocol.Limits;
import io.tenure.transport.Network;

/**
 * The back-pressure of the HTTP port. The memory budget for clients is enforced by closing connections. That does not
 * free what is on its way between threads, and it would drop well-behaved clients in a burst. So each step has a quota,
 * sized from that budget. Small requests and results have quotas of their own, so that they never wait behind large
 * ones.
 */
public final class Quotas {
    /** A body or result above this size is large. */
    public static final int SMALL_BYTES_MAX = Limits.ORDINARY_BYTES_MAX;

    private static final int LARGE_SHARE = 8;
    private static final int SMALL_SHARE = 16;

    private final Quota uploads;
    private final Quota smallWrites;
    private final Quota largeWrites;
    private final Quota reads;
    private final Quota listings;
    private final Quota smallResults;
    private final Quota largeResults;
    private final Quota downloads;

    public Quotas(Network network) {
        long budgetBytes = network.memory().bytesMax();
        uploads = new Quota(network, budgetBytes / LARGE_SHARE);
        smallWrites = new Quota(network, budgetBytes / SMALL_SHARE);
        largeWrites = new Quota(network, budgetBytes / LARGE_SHARE);
        reads = new Quota(network, budgetBytes);
        listings = new Quota(network, budgetBytes);
        smallResults = new Quota(network, budgetBytes / SMALL_SHARE);
        largeResults = new Quota(network, budgetBytes / LARGE_SHARE);
        downloads = new Quota(network, budgetBytes / LARGE_SHARE, true);
    }

    /** Returns the quota for large request bodies, from before they are read until they are answered. */
    public Quota uploads() {
        return uploads;
    }

    /** Returns the quota for writes that have been handed to the network thread. */
    public Quota writes(long bytes) {
        return bytes > SMALL_BYTES_MAX ? largeWrites : smallWrites;
    }

    /**
     * Returns the quota for reads in flight, by a guess at their size. It reserves no real memory, but keeps a burst
     * from timing out in the node.
     */
    public Quota reads() {
        return reads;
    }

    /** Like {@link #reads}, for pages of keys. */
    public Quota listings() {
        return listings;
    }

    /** Returns the quota for results that have left the network thread and are not encoded yet. */
    public Quota results(long bytes) {
        return bytes > SMALL_BYTES_MAX ? largeResults : smallResults;
    }

    /** Returns the quota for large responses, from before they are encoded until they are sent. */
    public Quota downloads() {
        return downloads;
    }
}
