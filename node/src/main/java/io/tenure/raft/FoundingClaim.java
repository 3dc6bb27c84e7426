package io.tenure.raft;

/**
 * The founding ID that belongs to a leader's first log entry. It travels with the entries, and the core never reads it.
 *
 * @param id the random ID, or 0 if the leader knows none
 * @param term the term of that entry, or {@link #COMMITTED} once no other entry can replace it
 */
public record FoundingClaim(long id, long term) {
    public static final long COMMITTED = -1;

    public static final FoundingClaim NONE = new FoundingClaim(0, COMMITTED);

    public boolean isCommitted() {
        return term == COMMITTED;
    }
}
