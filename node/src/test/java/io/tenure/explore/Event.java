package io.tenure.explore;

import io.tenure.raft.Message;

/** An input to one node. Its effect depends only on the node's state. */
sealed interface Event {
    /**
     * The node starts for the first time. {@code rate}: -1 if its clock is as slow as the bound allows, 1 if as fast, 0
     * if right.
     */
    record Boot(int node, int rate) implements Event {}

    /** A message arrives. */
    record Deliver(int from, Message message) implements Event {}

    /** The election timer fires, which is possible at any time. */
    record Timeout() implements Event {}

    /** A leader's timer fires for a heartbeat, the end of a wait, or stepping down. */
    record Beat() implements Event {}

    /** A client's write arrives; its number is its value. */
    record Propose(int number) implements Event {}

    /** An operator asks a leader for the scope's change of members. */
    record Change() implements Event {}

    /** A client's read arrives, to be confirmed by a quorum (ReadIndex). */
    record AskQuorum() implements Event {}

    /** The disk completes its oldest write. */
    record DiskDone() implements Event {}

    /**
     * The process crashes and restarts in one step, since downtime is indistinguishable from slowness.
     *
     * @param writes how many of the pending writes reached the disk
     * @param torn whether the next write persisted its entries but not its hard state
     * @param noted whether the commit index was persisted
     */
    record Crash(int writes, boolean torn, boolean noted) implements Event {}

    /** Real time passes; the node's clock counts it at its own rate. */
    record Pass(long millis) implements Event {}

    /** Steps of a turn of the Raft agent and of the applier, where these are explored one by one. */
    enum Step implements Event {
        /** The turn's lease is published. */
        PUBLISH,
        /** The turn's messages are sent, and its committed entries go to the applier. */
        HAND_OVER,
        /** The applier writes the next entry into the map. */
        APPLY_ENTRY,
        /** The applier publishes the applied index, and responds to the client. */
        ADVANCE_AND_ANSWER,
        /** A client asks for the value: a lease read begins. */
        READ_START,
        /** The lease read takes a step. */
        READ_STEP
    }
}
