package io.tenure.transport.peer;

import io.tenure.cluster.Ping;
import io.tenure.cluster.Pong;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;

/** The two connections to a peer. Messages keep their order within a lane, but not between the lanes. */
public enum Lane {
    /** Carries the log, and everything that must stay in order with it. */
    MAIN,

    /** Carries small messages that must not wait behind entries. While it is down, they use {@link #MAIN}. */
    CONTROL;

    public static Lane of(PeerMessage message) {
        boolean overtakes = message instanceof Message.Pulse
                || message instanceof Message.PulseReply
                || message instanceof Message.RequestVote
                || (message instanceof Message.RequestVoteReply reply && !isRefusedPreVote(reply))
                || message instanceof Message.ReadIndex
                || message instanceof Message.ReadIndexReply
                || message instanceof Ping
                || message instanceof Pong
                || (message instanceof Message.LeaseRelease release && release.isUrgent());
        return overtakes ? CONTROL : MAIN;
    }

    /**
     * Whether the reply refuses a pre-vote, and so must stay in order with the log. A rejoining node starts to follow
     * once its pre-votes are refused. It must not get an older AppendEntry afterwards, because the leader may have sent
     * that before it counted the acknowledgements that this node has lost.
     */
    private static boolean isRefusedPreVote(Message.RequestVoteReply reply) {
        return reply.preVote() && !reply.granted();
    }
}
