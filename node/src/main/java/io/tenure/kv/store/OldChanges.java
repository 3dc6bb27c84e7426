package io.tenure.kv.store;

import io.tenure.model.request.KeyInterval;
import java.util.List;
import java.util.function.Consumer;

/** Reads the changes that have left the ring from the node's files, for all watches that need them at once. */
public interface OldChanges {
    /** The changes of a range above a revision. That must not precede a restore, or the entry that began versions. */
    record Wanted(KeyInterval keys, long afterRevision, boolean needsOldValues) {}

    /**
     * The result of one read. It may have other changes too.
     *
     * @param changes has all wanted changes up to {@code lastRevision}, unless its base has risen because of a purge
     * @param gapEnd the files lack this entry, so no range can be followed from a lower revision; 0 for no gap
     * @param isStalled whether the read has given up, because the disk does not respond
     */
    record Page(Versions changes, long lastRevision, long gapEnd, boolean isStalled) {}

    /**
     * Begins a read, and passes its page to {@code then}, on any thread. The caller must run the returned task before
     * it begins another read. That frees the page, or abandons the read.
     */
    Runnable read(List<Wanted> wanted, Consumer<Page> then);
}
