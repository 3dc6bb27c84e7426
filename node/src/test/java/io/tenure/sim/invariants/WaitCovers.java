package io.tenure.sim.invariants;

import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A leader commits only when every earlier lease has expired or been released, or its holder has stepped down. A member
 * proves that by replying to this leader. A removed node must have replied to an earlier leader that then committed.
 */
final class WaitCovers extends Invariant {
    private final Timeline timeline;
    private final int nodes;
    private final KnownReleases releases;
    /** By holder: the published leases that may still be valid. Each has its own end, because lease lengths vary. */
    private final List<List<Claim>> claims = new ArrayList<>();

    private final long[] commitIndex;
    /** By leader: the term of the replies that {@link #heard} records. */
    private final long[] heardTerm;

    private final boolean[][] heard;

    /** By holder: the latest term in which it has responded to a leader that then committed. */
    private final long[] stoppedInTerm;

    WaitCovers(Timeline timeline, int nodes, KnownReleases releases) {
        this.releases = releases;
        this.timeline = timeline;
        this.nodes = nodes;
        this.commitIndex = new long[nodes];
        this.heardTerm = new long[nodes];
        this.heard = new boolean[nodes][nodes];
        this.stoppedInTerm = new long[nodes];
        Arrays.fill(heardTerm, -1);
        for (int holder = 0; holder < nodes; holder++) {
            claims.add(new ArrayList<>());
        }
    }

    private record Claim(long term, long epoch, double endReal) {}

    @Override
    void onStart(SimNode node) {
        commitIndex[node.id] = node.raft.commitIndex();
    }

    @Override
    void onArrival(int from, SimNode to, Message message) {
        boolean answers = PeerMessages.leaseReplyIn(message) != null
                || (message instanceof Message.RequestVoteReply reply && !reply.preVote());
        if (answers && message.term() >= heardTerm[to.id]) {
            if (message.term() > heardTerm[to.id]) {
                heardTerm[to.id] = message.term();
                Arrays.fill(heard[to.id], false);
            }
            heard[to.id][from] = true;
        }
    }

    @Override
    void onTurn(SimNode node, long firstChanged) {
        if (node.raft.commitIndex() > commitIndex[node.id]) {
            commitIndex[node.id] = node.raft.commitIndex();
            if (node.raft.role() == Role.LEADER) {
                check(node);
            }
        }
        Lease lease = node.validLease();
        if (lease != null) {
            claim(claims.get(node.id), lease, LeaseInvariants.endReal(node, lease, timeline.now()));
        }
    }

    private void claim(List<Claim> held, Lease lease, double endReal) {
        held.removeIf(claim -> claim.endReal <= timeline.now());
        double latest = endReal;
        for (Claim claim : held) {
            if (claim.term == lease.term() && claim.epoch == lease.epoch()) {
                latest = Math.max(latest, claim.endReal);
            }
        }
        held.removeIf(claim -> claim.term == lease.term() && claim.epoch == lease.epoch());
        held.add(new Claim(lease.term(), lease.epoch(), latest));
    }

    private void check(SimNode leader) {
        long term = leader.raft.currentTerm();
        for (int holder = 0; holder < nodes; holder++) {
            boolean stopped = holder == leader.id || (heardTerm[leader.id] == term && heard[leader.id][holder]);
            if (stopped) {
                stoppedInTerm[holder] = Math.max(stoppedInTerm[holder], term);
                continue;
            }
            long firstOpenTerm = leader.roster().hasRemoved(holder) ? stoppedInTerm[holder] : 0;
            for (Claim claim : claims.get(holder)) {
                boolean mayLast = claim.term < term
                        && claim.term >= firstOpenTerm
                        && claim.endReal > timeline.now()
                        && !releases.covers(holder, claim.term, claim.epoch);
                if (mayLast) {
                    throw broken(leader + " commits in term " + term + ", but the lease of node " + holder + " in term "
                            + claim.term + " may last another " + millis(claim.endReal - timeline.now()));
                }
            }
        }
    }
}
