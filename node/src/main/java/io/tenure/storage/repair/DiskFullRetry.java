package io.tenure.storage.repair;

import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.wal.JournalFailure;
import java.io.IOException;

/** Remembers a step that failed on a full disk, to retry it when there is space. Confined to one thread. */
final class DiskFullRetry {
    /** Something that can be done again from its beginning. */
    interface Step {
        /** Whether anything came of it. */
        boolean run() throws IOException;
    }

    private final String folder;

    /** What is to be done again; null if nothing waits. */
    private Step waiting;

    DiskFullRetry(String folder) {
        this.folder = folder;
    }

    /** Whether something waits for room. */
    boolean isWaiting() {
        return waiting != null;
    }

    /** Puts a step off until there is room. */
    void waitToDo(Step step) {
        waiting = step;
    }

    /** Runs a step. If the disk is full it is put off, which counts as progress. */
    boolean attempt(String what, Step step) {
        try {
            return step.run();
        } catch (DiskFullException e) {
            waiting = step;
            return true;
        } catch (IOException e) {
            throw JournalFailure.of(what, folder, e);
        }
    }

    /** Runs the step that was put off; whether there was room. */
    boolean goOn() {
        Step step = waiting;
        waiting = null;
        attempt("repair", step);
        return waiting == null;
    }
}
