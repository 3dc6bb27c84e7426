package io.tenure.replica.write;

import io.tenure.security.SessionIds;

/** Issues session IDs that are unique within the leader's term. Confined to the Raft agent's thread. */
final class SessionIssuer {
    /** Returned if no ID is left in this term. */
    static final long NONE = 0;

    private long term = -1;
    private long issued;
    private long issuedToUsers;

    /** Returns a new ID for this owner, or {@link #NONE}. */
    long next(int owner, long currentTerm) {
        if (term != currentTerm) {
            term = currentTerm;
            issued = 0;
            issuedToUsers = 0;
        }
        if (owner == SessionIds.NO_USER) {
            return issued == SessionIds.COUNTER_MAX ? NONE : SessionIds.of(owner, term, ++issued);
        }
        return isExhausted(term) || term > SessionIds.USER_TERM_MAX
                ? NONE
                : SessionIds.of(owner, term, ++issuedToUsers);
    }

    /** Whether this term's session IDs of either kind are used up, so that the leader must start a new term. */
    boolean isExhausted(long currentTerm) {
        return term == currentTerm
                && (issuedToUsers == SessionIds.USER_COUNTER_MAX || issued == SessionIds.COUNTER_MAX);
    }
}
