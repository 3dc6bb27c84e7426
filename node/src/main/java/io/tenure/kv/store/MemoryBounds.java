package io.tenure.kv.store;

/**
 * What keys and values may take of a node's memory.
 *
 * @param dataBytesMax up to here they may grow
 * @param heldBytesMax more can't be held at all, not even by a node that takes no writes
 * @param regionBytes what the collector gives a large array whole multiples of; 0 if it does not
 */
public record MemoryBounds(long dataBytesMax, long heldBytesMax, int regionBytes) {
    /** For a node whose memory is not looked at. */
    public static final MemoryBounds NONE = new MemoryBounds(Long.MAX_VALUE, Long.MAX_VALUE, 0);
}
