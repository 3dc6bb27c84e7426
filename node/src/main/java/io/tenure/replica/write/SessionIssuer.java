package io.tenure.replica.write;

import io.tenure.security.SessionIds;
import java.util.random.RandomGenerator;

/**
 * Issues session IDs that are unique within the leader's term. Each term's counters start at random, because a cluster
 * that was recreated empty repeats the terms of its predecessor, whose clients may still be running. Confined to the
 * Raft agent's thread.
 */
public final class SessionIssuer {
    /** Returned if no ID is left in this term. */
    static final long NONE = 0;

    private final RandomGenerator random;
    private long term = -1;
    private long issued;
    private long issuedToUsers;

    public SessionIssuer(RandomGenerator random) {
        this.random = random;
    }

    /** Returns a new ID for this owner, or {@link #NONE}. */
    long next(int owner, long currentTerm) {
        if (term != currentTerm) {
            term = currentTerm;
            issued = random.nextInt(SessionIds.COUNTER_MAX / 2);
            issuedToUsers = random.nextInt(SessionIds.USER_COUNTER_MAX / 2);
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
