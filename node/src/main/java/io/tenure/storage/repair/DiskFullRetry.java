package io.tenure.storage.repair;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.history.HistoryDirectory;
import io.tenure.storage.wal.JournalFailure;
import java.io.IOException;

/** Remembers a step that failed on a full disk, to retry it when there is space. Confined to one thread. */
final class DiskFullRetry {
    /** An operation that is safe to repeat from the start. */
    interface Step {
        /** Returns whether it made progress. */
        boolean run() throws IOException;
    }

    private final Disk disk;
    private final String directory;

    /** The step to retry, or null. */
    private Step waiting;

    DiskFullRetry(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
    }

    boolean isWaiting() {
        return waiting != null;
    }

    void defer(Step step) {
        waiting = step;
    }

    /**
     * Runs a step and returns whether it made progress. On a full disk, it saves the step for a retry and returns true.
     */
    boolean attempt(String what, Step step) {
        try {
            return step.run();
        } catch (DiskFullException e) {
            waiting = step;
            return true;
        } catch (IOException e) {
            throw JournalFailure.of(what, directory, e);
        }
    }

    /** Deletes the history, and retries the saved step. Returns false if the disk is still full. */
    boolean retry() {
        HistoryDirectory.deleteAll(disk, directory);
        Step step = waiting;
        waiting = null;
        attempt("repair", step);
        return waiting == null;
    }
}
