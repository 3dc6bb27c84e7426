package io.tenure.kv.watch;

import io.tenure.protocol.proto.WatchReply;

/** The client of one poll for changes. It gets exactly one response. */
public interface Watcher {
    /** Whether the client has read its earlier responses. Until it has, its changes stay in the log. */
    boolean hasRoom();

    /** Delivers all matching changes up to {@code index}. */
    void onChanges(long index, WatchReply reply);

    /** Reports that this node is partitioned from the leader, or has not reached the requested index. */
    void onNotCurrent();
}
