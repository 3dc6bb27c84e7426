package io.tenure.replica.history;

import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.history.Catalog;
import io.tenure.storage.history.HistoryFile;
import io.tenure.storage.history.SharedFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's files without those that a reader has failed to read. Such a file is a gap, and never stops the node. */
final class ReadableFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReadableFiles.class);

    /**
     * How long a file is avoided after an error other than corruption. Such an error may be temporary, like a lack of
     * file descriptors.
     */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    final SharedFiles shared;
    final Clock clock;
    private final Map<HistoryFile.Id, Long> retryAtNanos = new HashMap<>();
    private Catalog all;
    private Catalog readable;

    ReadableFiles(SharedFiles shared, Clock clock) {
        this.shared = shared;
        this.clock = clock;
    }

    Catalog catalog() {
        if (!shared.catalog().equals(all)) {
            all = shared.catalog();
            retryAtNanos.keySet().removeIf(id -> all.find(id) == null);
            readable = all.without(retryAtNanos.keySet());
        }
        return readable;
    }

    void onFailure(HistoryFile.Id id, Throwable cause) {
        HistoryFile file = shared.catalog().find(id);
        LOGGER.warn(
                "the history has a gap, because {} cannot be read: {}",
                file == null ? "a deleted file" : file.path(),
                cause instanceof CorruptionException corruption
                        ? "corrupt data in " + corruption.location()
                        : cause.toString());
        retryAtNanos.put(id, cause instanceof IOException ? clock.nanoTime() + RETRY_NANOS : Stage.NEVER);
        all = null;
    }

    void retryFailed(long now) {
        if (retryAtNanos.values().removeIf(dueNanos -> dueNanos <= now)) {
            all = null;
        }
    }
}
