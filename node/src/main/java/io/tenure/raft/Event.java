package io.tenure.raft;

/**
 * An event to record in {@code dump.txt} or in the server log.
 *
 * @param node the peer concerned, or this node
 * @param term the term concerned, if the message names one
 */
public record Event(Kind kind, int node, long term) {
    /** The kinds before {@link #FOLLOWER_LOST_ENTRIES} go to {@code dump.txt}, and the others only to the server log. */
    public enum Kind {
        HEARTBEAT,
        LEASE_RENEWAL_FAILED,
        WAITING_FOR_OLD_LEASE,
        ELECTION_TIMEOUT,
        BECAME_LEADER,
        APPEND_ACCEPTED,
        APPEND_REJECTED,
        VOTE_GRANTED,
        VOTE_DENIED,
        STEPPING_DOWN,
        /** A follower no longer holds what it acknowledged to this leader in this term. */
        FOLLOWER_LOST_ENTRIES,
        /** This node has caught up, and votes again from the next term on. */
        REJOINED,
        /** The leader steps down because it cannot commit the pending writes. */
        COMMITS_NOTHING,
        /** This empty or rejoining node cannot campaign until more members respond. See {@link Raft#awaitedMembers}. */
        AWAITS_MEMBERS,
        /** A follower with a read lease has delayed a commit for too long, and gets no new read lease for a while. */
        HOLDER_SUSPENDED;

        /** Whether the event is written to {@code dump.txt}. */
        public boolean isStatement() {
            return compareTo(FOLLOWER_LOST_ENTRIES) < 0;
        }
    }
}
