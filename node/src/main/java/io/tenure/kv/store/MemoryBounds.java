package io.tenure.kv.store;

/**
 * The memory limits for keys and values on a node.
 *
 * @param dataBytesMax the size up to which the data may grow
 * @param heldBytesMax the hard limit, which applies even to a node that accepts no writes
 * @param regionBytes the GC's region size, to which large arrays are rounded up; 0 if they are not
 * @param requestIdsMax how many request IDs the session table may hold
 * @param versionBytesMax the memory for {@link Versions}; 0 on a node without the etcd port
 */
public record MemoryBounds(
        long dataBytesMax, long heldBytesMax, int regionBytes, long requestIdsMax, long versionBytesMax) {
    public static final MemoryBounds NONE = new MemoryBounds(Long.MAX_VALUE, Long.MAX_VALUE, 0);

    public MemoryBounds(long dataBytesMax, long heldBytesMax, int regionBytes) {
        this(dataBytesMax, heldBytesMax, regionBytes, Long.MAX_VALUE);
    }

    public MemoryBounds(long dataBytesMax, long heldBytesMax, int regionBytes, long requestIdsMax) {
        this(dataBytesMax, heldBytesMax, regionBytes, requestIdsMax, 0);
    }

    public MemoryBounds withVersionBytesMax(long bytes) {
        return new MemoryBounds(dataBytesMax, heldBytesMax, regionBytes, requestIdsMax, bytes);
    }

    /** The memory for a leader's notes of renewals. A leader receives no snapshot, so it has that much to spare. */
    public long noteBytesMax() {
        return requestIdsMax == Long.MAX_VALUE ? Long.MAX_VALUE : requestIdsMax * Long.BYTES / 2;
    }
}
