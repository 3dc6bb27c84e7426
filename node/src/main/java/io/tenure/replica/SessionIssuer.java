package io.tenure.replica;

import io.tenure.security.SessionIds;

/** Counts the sessions that a leader has issued in its term. Confined to the Raft agent's thread. */
final class SessionIssuer {
    /** No ID is left in this term. */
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
            return SessionIds.of(owner, term, ++issued);
        }
        return isExhausted(term) || term > SessionIds.USER_TERM_MAX
                ? NONE
                : SessionIds.of(owner, term, ++issuedToUsers);
    }

    /** Whether users can only get sessions again in a new term. */
    boolean isExhausted(long currentTerm) {
        return term == currentTerm && issuedToUsers == SessionIds.USER_COUNTER_MAX;
    }
}
