package io.tenure.cluster;

import io.tenure.raft.FoundingClaim;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a node knows of its cluster's founding ID (docs/internals/membership.md): one committed claim, or a claim for
 * each first entry that may still be committed.
 */
public record FoundingClaims(List<FoundingClaim> all) {
    public static final FoundingClaims NONE = new FoundingClaims(List.of());

    /** Each takes a failed first leader. Forgetting one can leave a cluster without an ID, but never with two. */
    private static final int CLAIMS_MAX = 32;

    /** Returns the founding ID, or 0 if none is known to be committed. */
    public long id() {
        return ofTerm(FoundingClaim.COMMITTED).id();
    }

    /** Returns the claim with this term, or {@link FoundingClaim#NONE}. */
    public FoundingClaim ofTerm(long term) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).term() == term) {
                return all.get(i);
            }
        }
        return FoundingClaim.NONE;
    }

    /** Adds a claim, unless its term has one already. A committed claim is final, and replaces all others. */
    public FoundingClaims with(FoundingClaim claim) {
        if (claim.id() == 0 || id() != 0 || ofTerm(claim.term()).id() != 0) {
            return this;
        }
        Stream<FoundingClaim> kept =
                claim.isCommitted() ? Stream.empty() : all.stream().limit(CLAIMS_MAX - 1);
        return new FoundingClaims(Stream.concat(Stream.of(claim), kept).toList());
    }
}
