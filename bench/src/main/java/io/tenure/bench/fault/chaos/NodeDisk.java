package io.tenure.bench.fault.chaos;

import java.io.IOException;

/** What a node writes to, and can be filled under its eyes. */
interface NodeDisk {
    /** Size of a block. */
    long BLOCK_BYTES = 4096;

    /** Leaves room for so many more blocks at most. */
    void fill(int blocksLeft) throws IOException;

    /** Makes room again. */
    void free() throws IOException;
}
