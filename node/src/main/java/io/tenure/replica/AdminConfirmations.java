package io.tenure.replica;

import io.tenure.gateway.AdminCall;
import io.tenure.model.request.TicketBits;
import io.tenure.raft.Entry;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.replica.members.MemberRequests;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * With {@code quorumReads}, without a lease, or if no second clock vouches for the lease, holds each administrative
 * request back until a majority has confirmed the leader. A deposed leader would otherwise report outdated users or
 * members. The request is served only afterwards, so a refusal still means that nothing was changed. Confined to the
 * Raft agent's thread.
 */
final class AdminConfirmations {
    private final RaftView raft;
    private final boolean quorumReads;
    private final Map<Long, AdminCall> unconfirmed = new HashMap<>();
    private final Queue<AdminCall> ready = new ArrayDeque<>();

    AdminConfirmations(RaftView raft, boolean quorumReads) {
        this.raft = raft;
        this.quorumReads = quorumReads;
    }

    /** Returns how many more requests may be added. */
    int capacityLeft() {
        return RaftQueues.MEMBER_CALLS_MAX - unconfirmed.size() - ready.size();
    }

    /** Adds a request; {@code step} passes an input to the core. Serve the ready requests in the same turn. */
    void add(AdminCall call, Consumer<Input> step) {
        // Until its first commit, a leader answers a change of members only with what it waits for, such as a full
        // disk.
        boolean hasCommitted = raft.log().term(raft.commitIndex()) == raft.currentTerm();
        boolean onlyWaits =
                !hasCommitted && MemberRequests.isChange(call.request().getMembers());
        boolean hasLostLease = hasCommitted && raft.role() == Role.LEADER && raft.lease() == null;
        // The members that a follower or a new leader reports do not rest on a lease.
        boolean usesLease =
                raft.role() == Role.LEADER && (hasCommitted || call.request().hasUsers());
        boolean needsMajority = quorumReads || hasLostLease || (usesLease && TicketBits.needsMajority(call.ticket()));
        if (needsMajority && !onlyWaits && !call.request().getMembers().getInit()) {
            unconfirmed.put(call.ticket(), call);
            step.accept(new Input.Read(call.ticket(), Entry.NO_KEY));
        } else {
            ready.add(call);
        }
    }

    /** Takes this class's confirmations out of a turn's output. Refusals stay, and are sent like those of reads. */
    void takeFrom(Output output) {
        if (!unconfirmed.isEmpty()) {
            output.ready().removeIf(this::onConfirmed);
            output.refused().forEach(refused -> unconfirmed.remove(refused.ticket()));
        }
    }

    private boolean onConfirmed(Output.Ready confirmed) {
        AdminCall call = unconfirmed.remove(confirmed.ticket());
        return call != null && ready.add(call);
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    AdminCall takeReady() {
        return ready.remove();
    }
}
