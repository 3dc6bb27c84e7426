package io.tenure.model.status;

import io.tenure.raft.MemoryUse;
import java.util.concurrent.TimeUnit;

/**
 * Measures for how long disk space or memory has been so short that writes may be refused. The Raft agent updates it,
 * and any thread may read it.
 */
public final class Shortage {
    /** A leader with a full disk has handed over by then if it can, and etcdctl still waits for two more seconds. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** In a small heap, a large write is refused before the memory counts as nearly full. */
    private static final long LARGE_WRITE_BYTES = 4 << 20;

    private boolean isShort;
    private long sinceNanos;
    private long dataBytesMax;
    private volatile boolean hasLasted;

    public void update(long nowNanos, boolean areDisksFull, MemoryUse memory) {
        // The limit moves during a snapshot, whose end will free memory.
        sinceNanos = isShort && (areDisksFull || memory.dataBytesMax() == dataBytesMax) ? sinceNanos : nowNanos;
        dataBytesMax = memory.dataBytesMax();
        isShort =
                areDisksFull || memory.isNearlyFull() || memory.dataBytes() > memory.dataBytesMax() - LARGE_WRITE_BYTES;
        boolean isLasting = isShort && nowNanos - sinceNanos >= LASTING_NANOS;
        if (isLasting != hasLasted) {
            hasLasted = isLasting;
        }
    }

    /** Whether it is pointless to retry a refused write for a few more seconds. */
    public boolean hasLasted() {
        return hasLasted;
    }
}
