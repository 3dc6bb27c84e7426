package io.tenure.kv.watch;

import io.tenure.protocol.proto.WatchReply;

/** The client of one poll for changes. It gets exactly one response. */
public interface Watcher {
    /** Whether it has read what it was sent before; else its changes wait in the log. */
    boolean hasRoom();

    /** That is all up to {@code index}. */
    void onChanges(long index, WatchReply reply);

    /** This node is cut off, or has not come so far. */
    void onNotCurrent();
}
