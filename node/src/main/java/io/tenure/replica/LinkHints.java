package io.tenure.replica;

import io.tenure.cluster.LinkListener;
import io.tenure.raft.Input;
import io.tenure.stage.Inbox;

/** Reports link changes to the core. A hint may be dropped, because the core learns the same from messages a little later. */
record LinkHints(Inbox<Input> events) implements LinkListener {
    @Override
    public void up(int peer) {
        RaftQueues.offerOptional(events, new Input.LinkUp(peer));
    }

    @Override
    public void gone(int peer) {
        RaftQueues.offerOptional(events, new Input.PeerGone(peer));
    }

    @Override
    public void lost(int peer) {
        RaftQueues.offerOptional(events, new Input.LinkLost(peer));
    }
}
