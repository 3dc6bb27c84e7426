package io.tenure.raft;

/**
 * How much memory keys and values take, and may take.
 *
 * @param dataBytes what they take
 * @param dataBytesMax what they may come to; {@link Long#MAX_VALUE} if no member has told
 * @param node the member that has room for no more
 */
public record MemoryUse(long dataBytes, long dataBytesMax, int node) {
    /** Before anything is known. */
    public static final MemoryUse UNKNOWN = new MemoryUse(0, Long.MAX_VALUE, -1);

    /** What is left counts as nothing if it is less than this part: large values find no room there. */
    private static final int SCANT_SHARE = 16;

    private static final long MIB = 1 << 20;

    /** Whether there is hardly room for more. */
    public boolean isScant() {
        return dataBytes > dataBytesMax - dataBytesMax / SCANT_SHARE;
    }

    /** For a person. */
    @Override
    public String toString() {
        return "the memory of node " + node + " is full: keys and values use " + dataBytes / MIB
                + " MiB, and its limit is " + Math.max(0, dataBytesMax) / MIB
                + " MiB. Writes that add data are refused. Delete keys, or give each such node a larger heap (-Xmx)";
    }
}
