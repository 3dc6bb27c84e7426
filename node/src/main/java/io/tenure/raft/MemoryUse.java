package io.tenure.raft;

/**
 * The memory that keys and values use, and its limit.
 *
 * @param dataBytesMax {@link Long#MAX_VALUE} if no member has reported a limit
 * @param node the member that sets the limit
 */
public record MemoryUse(long dataBytes, long dataBytesMax, int node) {
    public static final MemoryUse UNKNOWN = new MemoryUse(0, Long.MAX_VALUE, -1);

    /** Memory counts as full when less than 1/16 is free, because large values no longer fit. */
    private static final int SCANT_SHARE = 16;

    private static final long MIB = 1 << 20;

    public boolean isNearlyFull() {
        return dataBytes > dataBytesMax - dataBytesMax / SCANT_SHARE;
    }

    /** Returns the message that users see when the memory is full. */
    @Override
    public String toString() {
        return "the memory of node " + node + " is full: keys and values use " + dataBytes / MIB
                + " MiB, and its limit is " + Math.max(0, dataBytesMax) / MIB
                + " MiB. Writes that add data are refused. Delete keys, or give each such node a larger heap (-Xmx)";
    }
}
