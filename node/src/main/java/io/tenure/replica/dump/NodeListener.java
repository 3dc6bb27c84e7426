package io.tenure.replica.dump;

import io.tenure.gateway.RequestListener;
import io.tenure.kv.store.Applier;
import io.tenure.raft.Event;

/** What {@code dump.txt} is told of. Each method may come on a thread of its own; none may wait. */
public interface NodeListener extends Applier.AppliedListener, RequestListener {
    /** Something the core did; on the raft agent's thread. */
    void event(Event event);

    /** A request to a peer could not be sent; on the raft agent's thread. */
    void rpcFailed(int peer);
}
