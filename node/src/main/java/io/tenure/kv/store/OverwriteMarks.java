package io.tenure.kv.store;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Lets a reader notice that a record was overwritten while it was being copied (a sequence lock). A mark is raised
 * before and after each overwrite, so it is odd during an overwrite. Keys share the marks by their hashes. One thread
 * writes and never waits; any thread may read.
 */
final class OverwriteMarks {
    private static final int MARKS = 256;

    private final AtomicLongArray marks = new AtomicLongArray(MARKS);

    void beginOverwrite(long hash) {
        raise(hash);
        VarHandle.storeStoreFence();
    }

    void endOverwrite(long hash) {
        raise(hash);
    }

    /** Returns the mark to pass to {@link #isIntact}. */
    long beginRead(long hash) {
        return marks.getAcquire(indexOf(hash));
    }

    /** Whether no overwrite has overlapped the reads since {@link #beginRead}. */
    boolean isIntact(long hash, long mark) {
        VarHandle.acquireFence();
        return mark % 2 == 0 && marks.getAcquire(indexOf(hash)) == mark;
    }

    private void raise(long hash) {
        marks.setRelease(indexOf(hash), marks.getPlain(indexOf(hash)) + 1);
    }

    private static int indexOf(long hash) {
        return (int) hash & (MARKS - 1);
    }
}
