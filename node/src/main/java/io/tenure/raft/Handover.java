package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Leadership on its way from this node to another one, at a request or because this node stops (thesis, 3.10; docs/internals/lease.md, 6.2). The
 * leader takes no more writes, brings its successor up to date, gives up the lease, and only then has the successor stand. Clients wait
 * meanwhile, for two election timeouts at most: either this node leads on, or the next leader is known, and they are sent there.
 */
final class Handover {
    /** One request, until the next leader is known or it was given up. */
    private static final class Transfer {
        private final long ticket;
        private final int target;
        private long deadlineNanos;
        /** Whether the lease is given up, and the target asked to stand. */
        private boolean isTold;

        private Transfer(long ticket, int target, long deadlineNanos) {
            this.ticket = ticket;
            this.target = target;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final NodeState node;
    private Transfer transfer;
    private boolean stopping;

    /** An outgoing leader does not try again before this time. Clients wait during each attempt, and must get their turn in between. */
    private long retryAtNanos;

    Handover(NodeState node) {
        this.node = node;
        retryAtNanos = node.now;
    }

    /** Whether the node is about to stop, and must not lead again. */
    boolean isStopping() {
        return stopping;
    }

    boolean isUnderWay() {
        return transfer != null;
    }

    /** When it is given up. */
    long wakeAtNanos() {
        return transfer == null ? Long.MAX_VALUE : transfer.deadlineNanos;
    }

    /** Somebody wants another leader; {@code leader} is null if this node is none. */
    void onTransfer(Input.Transfer request, Leader leader) {
        if (leader == null) {
            refuse(request.ticket(), Outcome.NOT_LEADER);
        } else if (request.target() == node.self()) {
            ready(request.ticket());
        } else if (request.target() != Input.Transfer.ANY
                && !node.configuration().has(request.target())) {
            refuse(request.ticket(), Outcome.TARGET_UNKNOWN);
        } else {
            Outcome objection = begin(request, leader);
            if (objection != null) {
                refuse(request.ticket(), objection);
            }
        }
    }

    /** The node is about to stop. Whether its leadership has to end at once, as nobody can take over. */
    boolean onStop(Input.Stop stop, Leader leader) {
        stopping = true;
        Input.Transfer away = new Input.Transfer(Input.NO_TICKET, Input.Transfer.ANY, stop.patienceNanos());
        return leader != null && transfer == null && begin(away, leader) != null;
    }

    /** The leader is being removed, so a member of the new half has to complete the change. Called in each turn until one does. */
    void onOutgoing(Leader leader) {
        if (node.now - retryAtNanos < 0) {
            return;
        }
        if (begin(new Input.Transfer(Input.NO_TICKET, Input.Transfer.ANY, Long.MAX_VALUE), leader) == null) {
            retryAtNanos = transfer.deadlineNanos + node.timing().electionTimeoutMinNanos();
        }
    }

    /** Gives up what has taken too long; whether a leadership that is to end has to end now. */
    boolean onTick(Leader leader) {
        return transfer != null && node.now - transfer.deadlineNanos >= 0 && giveUp(leader);
    }

    /** The successor may be gone; whether a leadership that is to end has to end now. */
    boolean onLinkLost(int peer, Leader leader) {
        return transfer != null && transfer.target == peer && giveUp(leader);
    }

    /** This leadership is over: the next leader has as long to make itself known. */
    void onStepDown() {
        if (transfer != null) {
            transfer.deadlineNanos = node.now + node.timing().electionTimeoutMinNanos();
        }
    }

    /** The next leader is known, or {@link Raft#NO_LEADER} if it is not in time. */
    void onNextLeader(int leader) {
        Transfer ended = transfer;
        transfer = null;
        if (ended != null && ended.target == leader) {
            ready(ended.ticket);
        } else if (ended != null) {
            refuse(ended.ticket, Outcome.TRANSFER_ASTRAY);
        }
    }

    /** Goes on, once a turn: nothing happens before the successor has everything, and all of it is committed. */
    void proceed(Leader leader) {
        if (transfer == null || transfer.isTold || node.commitIndex() < node.log.lastIndex()) {
            return;
        }
        Progress successor = leader.progressOf(transfer.target);
        if (successor.matchIndex() == node.log.lastIndex()) {
            transfer.isTold = true;
            leader.handOverTo(successor);
        }
    }

    /** The followers as those who could take over. */
    List<Successor> successors(Leader leader) {
        List<Successor> successors = new ArrayList<>();
        for (Progress each : leader.followers()) {
            if (mayLead(each)) {
                successors.add(new Successor(each.peer, isFit(each, leader), each.matchIndex()));
            }
        }
        return successors;
    }

    /** Begins; null, or why not. */
    private Outcome begin(Input.Transfer request, Leader leader) {
        if (transfer != null) {
            return Outcome.TRANSFER_UNDER_WAY;
        }
        boolean any = request.target() == Input.Transfer.ANY;
        Progress successor = any ? bestOf(leader) : leader.progressOf(request.target());
        Outcome objection = objectionTo(successor, leader);
        if (objection == null) {
            long patienceNanos = Math.min(request.patienceNanos(), node.timing().electionTimeoutMinNanos());
            transfer = new Transfer(request.ticket(), successor.peer, node.now + patienceNanos);
        }
        return objection;
    }

    private boolean giveUp(Leader leader) {
        if (leader == null) {
            onNextLeader(NodeState.NO_LEADER);
            return false;
        }
        refuse(transfer.ticket, Outcome.TRANSFER_ABORTED);
        leader.leadOn();
        transfer = null;
        return stopping;
    }

    /** Of all that could take over, or else of those that answer, the one that has most; null without followers. */
    private Progress bestOf(Leader leader) {
        Progress best = null;
        for (Progress each : leader.followers()) {
            if (mayLead(each) && (best == null || isBetter(each, best, leader))) {
                best = each;
            }
        }
        return best;
    }

    private boolean isBetter(Progress one, Progress other, Leader leader) {
        if (isFit(one, leader) != isFit(other, leader)) {
            return isFit(one, leader);
        }
        boolean answers = leader.isAnsweredBy(one);
        return answers == leader.isAnsweredBy(other) ? one.matchIndex() > other.matchIndex() : answers;
    }

    private boolean mayLead(Progress follower) {
        return node.configuration().member(follower.peer).isInNewHalf();
    }

    /** Whether it could take over at once. */
    private boolean isFit(Progress follower, Leader leader) {
        return objectionTo(follower, leader) == null;
    }

    /** Why it can't take over at once, or null. */
    private Outcome objectionTo(Progress follower, Leader leader) {
        if (follower != null && !mayLead(follower)) {
            return Outcome.TARGET_NOT_VOTER;
        }
        if (follower == null || !leader.isAnsweredBy(follower)) {
            return Outcome.TARGET_SILENT;
        }
        boolean isNear = follower.sending() == null && follower.nextIndex() >= node.log.firstInWindow();
        if (!isNear || follower.isLagging()) {
            return Outcome.TARGET_BEHIND;
        }
        // A leader that is being removed must go even so. Its successor completes the change from the disk reserve.
        boolean stays = node.configuration().member(node.self()).isInNewHalf();
        return follower.isDiskFull() && stays ? Outcome.TARGET_FULL : null;
    }

    private void ready(long ticket) {
        if (ticket != Input.NO_TICKET) {
            node.output.ready.add(new Output.Ready(ticket, node.commitIndex()));
        }
    }

    private void refuse(long ticket, Outcome reason) {
        if (ticket != Input.NO_TICKET) {
            node.refuse(ticket, reason);
        }
    }
}
