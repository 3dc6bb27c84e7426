package io.tenure.raft;

/**
 * Something that {@code dump.txt} tells, or that only the log of the node should.
 *
 * @param node the other node it concerns, or this one
 * @param term the term it concerns, where the statement names one
 */
public record Event(Kind kind, int node, long term) {
    /** First the statements; then, from {@link #FOLLOWER_WENT_BACK} on, what is none of them. */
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
        FOLLOWER_WENT_BACK,
        /** This node has caught up, and votes again from the next term on. */
        REJOINED,
        /** This leader commits nothing though writes wait, and leaves it to others. */
        COMMITS_NOTHING,
        /** This node holds nothing and knows of no leader, or it rejoins, and not all members have been heard of ({@link Raft#awaitedMembers}). */
        AWAITS_MEMBERS,
        /** The holder of a read lease has delayed a commit for too long, and gets no grants for a while. */
        HOLDER_SUSPENDED;

        /** Whether {@code dump.txt} has words for it. */
        public boolean isStatement() {
            return compareTo(FOLLOWER_WENT_BACK) < 0;
        }
    }
}
