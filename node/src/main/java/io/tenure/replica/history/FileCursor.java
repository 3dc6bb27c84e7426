package io.tenure.replica.history;

import io.tenure.storage.history.HistoryFile;
import io.tenure.storage.history.OpenedFile;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The one file that a reader has open, or is waiting for. If that file is gone or unreadable, the cursor is broken for
 * good.
 */
final class FileCursor {
    /** How much a reader reads at a time, unless a single line is longer. */
    static final int STEP_BYTES = 256 << 10;

    /** One step of reading. */
    interface Step {
        void read(OpenedFile file) throws IOException;
    }

    private final ReadableFiles files;
    private HistoryFile.Id id;
    private CompletableFuture<OpenedFile> opening;
    private long orderedNanos;
    private boolean isBroken;

    FileCursor(ReadableFiles files) {
        this.files = files;
    }

    boolean isBroken() {
        return isBroken;
    }

    /** How long this cursor has been waiting for the log stage to open a file. */
    long waitedNanos(long now) {
        return opening == null || opening.isDone() ? 0 : now - orderedNanos;
    }

    /** Runs a step on the segment with this entry. Returns false while it waits for the log stage. */
    boolean readSegment(long index, Step step) {
        HistoryFile listed = files.catalog().segmentWith(index);
        isBroken |= listed == null;
        return isBroken
                || read(listed.id(), file -> {
                    // A snapshot from the leader may have replaced the end of the log since it was listed.
                    isBroken = index > file.lastIndex();
                    if (!isBroken) {
                        step.read(file);
                    }
                });
    }

    /**
     * Like {@link #readSegment}. A snapshot that is open already is read to its end, even if a newer one has replaced
     * it.
     */
    boolean readSnapshot(long index, Step step) {
        return read(new HistoryFile.Id(true, index), step);
    }

    private boolean read(HistoryFile.Id wanted, Step step) {
        if (!wanted.equals(id)) {
            close();
            id = wanted;
            orderedNanos = files.clock.nanoTime();
            opening = files.shared.open(wanted);
        }
        if (!opening.isDone()) {
            return false;
        }
        try {
            OpenedFile file = opening.join();
            isBroken |= file == null;
            if (!isBroken) {
                step.read(file);
            }
        } catch (IOException | RuntimeException e) {
            // Treat any error as a gap in the history, because a bad history file must not stop the node.
            isBroken = true;
            files.onFailure(id, e instanceof CompletionException ? e.getCause() : e);
        }
        return true;
    }

    /**
     * Closes the open file if it is being discarded, because a deleted file keeps its disk space until it is closed.
     */
    void onDiscarded(HistoryFile.Id discarded) {
        if (discarded.equals(id)) {
            isBroken = true;
            close();
        }
    }

    void close() {
        try {
            if (opening != null
                    && !opening.cancel(false)
                    && !opening.isCompletedExceptionally()
                    && opening.join() != null) {
                opening.join().close();
            }
        } catch (IOException e) {
            files.onFailure(id, e);
        }
        opening = null;
        id = null;
    }
}
