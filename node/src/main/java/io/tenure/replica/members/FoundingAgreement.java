package io.tenure.replica.members;

import io.tenure.cluster.FoundingClaims;
import io.tenure.raft.FoundingClaim;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.stage.Wakeable;
import java.util.SplittableRandom;

/**
 * Ties the cluster's founding ID to its first log entry, so that Raft's agreement on that entry decides the ID too
 * (docs/internals/membership.md). Confined to the Raft agent's thread, except where noted.
 */
public final class FoundingAgreement {
    private final long seed;
    private final Wakeable recorder;
    private volatile FoundingClaims claims;

    /**
     * Continues with what the data directory has recorded.
     *
     * @param seed a random number, from which this node derives the IDs that it draws
     * @param recorder must persist {@link #claims} before any entry that it is given afterwards
     */
    public FoundingAgreement(FoundingClaims stored, long seed, Wakeable recorder) {
        this.seed = seed;
        this.claims = stored;
        this.recorder = recorder;
    }

    /** Any thread may call it. */
    public FoundingClaims claims() {
        return claims;
    }

    /** Returns the founding ID, or 0 if this node knows none. Any thread may call it. */
    public long id() {
        return claims.id();
    }

    /** Must follow every step of the core. */
    public void follow(RaftView raft) {
        if (id() != 0 || !hasFirstEntry(raft)) {
            return;
        }
        long term = raft.log().term(1);
        // A leader has an entry of its own term only if it has appended that entry.
        if (raft.role() == Role.LEADER
                && raft.currentTerm() == term
                && claims.ofTerm(term).id() == 0) {
            add(new FoundingClaim(new SplittableRandom(seed + term).nextLong(1, Long.MAX_VALUE), term));
        }
        if (raft.commitIndex() > 0 && claims.ofTerm(term).id() != 0) {
            add(new FoundingClaim(claims.ofTerm(term).id(), FoundingClaim.COMMITTED));
        }
    }

    /** Returns the claim that this node sends with its entries. */
    public FoundingClaim toSend(RaftView raft) {
        return claims.ofTerm(id() == 0 && hasFirstEntry(raft) ? raft.log().term(1) : FoundingClaim.COMMITTED);
    }

    /** Takes a leader's claim, and returns false if its entries belong to another founding. */
    public boolean accepts(FoundingClaim claim) {
        add(claim);
        return id() == 0 || claim.id() == 0 || claim.id() == id();
    }

    private static boolean hasFirstEntry(RaftView raft) {
        return raft.log().base().index() <= 1 && raft.log().lastIndex() > 0;
    }

    private void add(FoundingClaim claim) {
        FoundingClaims next = claims.with(claim);
        if (!next.equals(claims)) {
            claims = next;
            recorder.wake();
        }
    }
}
