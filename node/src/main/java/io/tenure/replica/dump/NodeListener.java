package io.tenure.replica.dump;

import io.tenure.gateway.RequestListener;
import io.tenure.kv.store.Applier;
import io.tenure.raft.Event;

/** Receives the events for {@code dump.txt}. Each method may be called on a different thread; none may block. */
public interface NodeListener extends Applier.AppliedListener, RequestListener {
    /** Reports an event of the Raft core, on the Raft agent's thread. */
    void event(Event event);

    /** Reports that a request to a peer could not be sent, on the Raft agent's thread. */
    void rpcFailed(int peer);
}
