package io.tenure.raft;

/**
 * An event to record in {@code dump.txt} or in the server log.
 *
 * @param node the peer concerned, or this node
 * @param term the term concerned, if the message names one
 */
public record Event(Kind kind, int node, long term) {
    /**
     * The kinds of events. Those marked as statements go to {@code dump.txt}, and the others only to the server log.
     */
    public enum Kind {
        HEARTBEAT(true),
        LEASE_RENEWAL_FAILED(true),
        WAITING_FOR_OLD_LEASE(true),
        ELECTION_TIMEOUT(true),
        BECAME_LEADER(true),
        APPEND_ACCEPTED(true),
        APPEND_REJECTED(true),
        VOTE_GRANTED(true),
        VOTE_DENIED(true),
        STEPPING_DOWN(true),
        /** A follower no longer holds what it acknowledged to this leader in this term. */
        FOLLOWER_LOST_ENTRIES(false),
        /** This node has caught up, and votes again from the next term on. */
        REJOINED(false),
        /** The leader steps down because it cannot commit the pending writes. */
        COMMITS_NOTHING(false),
        /** The leader steps down because a write to its disk has missed its deadline. */
        DISK_STALLED(false),
        /** The leader steps down because its disk is full, and the others can commit without it. */
        DISK_FULL(false),
        /**
         * This empty or rejoining node cannot campaign until more members respond. See {@link RaftView#awaitedMembers}.
         */
        AWAITS_MEMBERS(false),
        /** A follower with a read lease has delayed a commit for too long, and gets no new read lease for a while. */
        HOLDER_SUSPENDED(false);

        private final boolean isStatement;

        Kind(boolean isStatement) {
            this.isStatement = isStatement;
        }

        /** Whether the event is written to {@code dump.txt}. */
        public boolean isStatement() {
            return isStatement;
        }
    }
}
