package io.tenure.bench.fault.chaos;

import java.io.IOException;

/** A node's disk, which can be filled while the node runs. */
interface NodeDisk {
    long BLOCK_BYTES = 4096;

    /** Fills the disk until at most {@code blocksLeft} blocks are free. */
    void fill(int blocksLeft) throws IOException;

    /** Undoes {@link #fill}. */
    void free() throws IOException;
}
