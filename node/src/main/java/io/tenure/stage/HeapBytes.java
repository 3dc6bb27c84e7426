package io.tenure.stage;

/**
 * What an array really takes of the heap. Every budget that can hold a large value counts it this way, because G1 gives
 * a large array whole regions, and so up to twice its length.
 */
public final class HeapBytes {
    /** The launcher sets this size. G1 itself chooses a larger one only for heaps with gigabytes to spare. */
    private static final int REGION_BYTES = 2 << 20;

    private static final int HEADER_BYTES = 16;

    private HeapBytes() {}

    /** Returns the memory of an array of this length, without the header of a small one. */
    public static long ofArray(long length) {
        long bytes = length + HEADER_BYTES;
        if (bytes <= REGION_BYTES / 3) {
            return length;
        }
        // No array crosses the end of a region, so only two of these share one.
        return bytes <= REGION_BYTES / 2 ? REGION_BYTES / 2 : (bytes + REGION_BYTES - 1) & -REGION_BYTES;
    }

    /**
     * Returns the next length of a buffer that grows by half, but stays in one region while that is enough. Several
     * regions must be adjacent, and a heap that is far from full may lack those.
     */
    public static int grownLength(int length, int neededLength) {
        long wanted = Math.max(neededLength, length + length / 2L);
        int oneRegion = REGION_BYTES - HEADER_BYTES;
        return (int) Math.min(wanted, neededLength <= oneRegion ? oneRegion : Integer.MAX_VALUE - HEADER_BYTES);
    }
}
