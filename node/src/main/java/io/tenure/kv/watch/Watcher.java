package io.tenure.kv.watch;

import io.tenure.protocol.proto.WatchReply;

/** The client of one poll for changes. It gets exactly one response. */
public interface Watcher {
    /**
     * Whether the client reads fast enough to be sent another response. Otherwise its poll waits, and no response is
     * built.
     */
    boolean hasRoom();

    /** Delivers all matching changes up to {@code index}, or a reply that says that they have been compacted. */
    void onChanges(long index, WatchReply reply);

    /** Reports that this node is partitioned from the leader, or has not reached the requested index. */
    void onNotCurrent();
}
