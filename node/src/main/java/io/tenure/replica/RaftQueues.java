package io.tenure.replica;

import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.SettingsLimits;
import io.tenure.gateway.ClientQueues;
import io.tenure.model.ApplyBatch;
import io.tenure.raft.Input;
import io.tenure.stage.Inbox;

/**
 * What connects the Raft agent to the other stages. Clients and each peer have their own queue, so that neither client
 * load nor a flood from one member can cause an election.
 *
 * @param events what this node reports to its core: finished disk tasks, link changes and leadership transfers
 */
record RaftQueues(
        PeerInbox peers,
        PeerSender sender,
        Inbox<Input> events,
        ClientQueues clients,
        LogQueues log,
        Inbox<ApplyBatch> applier) {
    /**
     * The queue length for each peer: twice the number of messages with entries that a leader may have in flight to one
     * follower.
     */
    static final int PEER_MESSAGES_MAX = 512;

    static final int EVENTS_MAX = 256;
    static final int MEMBER_CALLS_MAX = 16;

    /** The capacity of the applier's queue. The Raft agent adds at most one batch in each turn. */
    static final int APPLY_BATCHES_MAX = 1024;

    /**
     * The capacity of the response queue: four times the highest limit on requests in flight. The Raft agent takes no
     * requests while this queue is more than half full. So every response fits, even if leadership ends and all
     * requests are refused at once.
     */
    static final int RESPONSES_MAX = 4 * SettingsLimits.OUTSTANDING_REQUESTS_HIGHEST;
}
