package io.tenure.explore;

import io.tenure.raft.Entry;
import io.tenure.raft.Persist;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.lease.LeaderLease;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.invariants.Violation;
import java.util.Arrays;

/** The properties of one node state that the search and the invariants use. */
final class Facts {
    final MemberChange change;
    /** Whether the invariants about real time apply. */
    final boolean hasGoodClock;

    final int node;
    final long term;
    final long durableTerm;
    final Role role;
    /** The term that the node leads, or -1. */
    final long leads;
    /** Whether a leader waits for an old lease. */
    final boolean waiting;
    /** Whether a leader has something to do. */
    final boolean due;

    final boolean idle;
    final NodeRun.Phase phase;
    final long log;
    final long durableLog;
    final int commit;

    /** If early commit is explored, the last write that a watcher of this follower may have seen; otherwise 0. */
    final int watched;

    final int writes;
    final long timeMillis;
    /** Which of the disk writes in flight have both entries and a hard state, as bits. */
    final int tearable;
    /** Term of the lease that readers may use at this moment, or -1. */
    final long leaseTerm;
    /** Whether readers may use a read lease at this moment. */
    final boolean holdsReadLease;
    /** The value that a read under a leader lease or read lease would return now, or -1 if no such read is allowed. */
    final int readable;
    /** Term of the longest lease ever published, if that has not run out; or -1. */
    final long claimTerm;

    /** The remaining real time of the published lease, or 0. */
    final double leaseRealNanos;
    /** By holder: the remaining real time of this node's lease promise. */
    final double[] owedRealNanos = new double[Scope.NODES];

    /** Whether a leader pipelines entries to a follower that has not answered it yet. */
    final boolean hasSkippedProbe;

    /** Whether a leader has committed in its term, although the read-lease holder has acknowledged nothing. */
    final boolean hasCommittedWithoutHolder;

    final boolean reading;
    /** The applier's next step, or null. */
    final Event.Step apply;

    Facts(NodeRun run) {
        RaftView raft = run.raft;
        change = run.scope.change;
        node = run.id;
        hasGoodClock = !run.scope.clockFaults;
        term = raft.currentTerm();
        durableTerm = run.hardState.term();
        role = raft.role();
        leads = role == Role.LEADER ? term : -1;
        waiting = role == Role.LEADER && CanonicalForm.isWaiting(run);
        due = role == Role.LEADER && run.now - raft.wakeAtNanos() >= 0;
        phase = run.phase;
        idle = phase == NodeRun.Phase.IDLE;
        log = Entries.pack(raft.log());
        durableLog = Entries.pack(run.durableLog);
        commit = (int) raft.commitIndex();
        watched = run.scope.offers && role != Role.LEADER ? lastCommittedWrite(raft) : 0;
        writes = run.writes.size();
        timeMillis = raft.timeMillis();
        tearable = tearable(run);
        Lease lease = run.published;
        boolean leased = lease != null && lease.endNanos() - run.now > 0;
        leaseTerm = leased ? lease.term() : -1;
        holdsReadLease = run.holdsReadLease();
        boolean readableNow = (leased && covers(lease, run)) || (holdsReadLease && covers(run.publishedReadLease, run));
        readable = readableNow ? run.value : -1;
        claimTerm = run.isClaimed() ? run.claimTerm : -1;
        LeaseTimes owed = run.leaseTimes();
        leaseRealNanos = owed.leaseRealNanos();
        for (int holder = 0; holder < Scope.NODES; holder++) {
            owedRealNanos[holder] = owed.realNanos(holder);
        }
        hasSkippedProbe = role == Role.LEADER && hasSkippedProbe(run.core);
        hasCommittedWithoutHolder = run.scope.holder
                && role == Role.LEADER
                && raft.log().term(commit) == term
                && raft.successors().stream().anyMatch(each -> each.node() == Scope.HOLDER && each.matchIndex() == 0);
        reading = run.read != null;
        apply = run.batches.isEmpty()
                ? null
                : run.entriesSet < run.batches.peek().entries().size()
                        ? Event.Step.APPLY_ENTRY
                        : Event.Step.ADVANCE_AND_ANSWER;
        checkLimbo(run);
    }

    private static boolean hasSkippedProbe(Raft leader) {
        Object followers = CanonicalForm.get(CanonicalForm.get(leader, "role"), "followers");
        return Arrays.stream((Object[]) CanonicalForm.get(followers, "all"))
                .anyMatch(each -> CanonicalForm.get(each, "probing").equals(false)
                        && CanonicalForm.get(each, "reportedNanos").equals(LeaderLease.NEVER));
    }

    private static boolean covers(Lease lease, NodeRun run) {
        return run.applied >= Math.max(lease.readIndexFloor(), lease.offered().indexOf(NodeRun.KEY_HASH))
                && !lease.limbo().contains(NodeRun.KEY_HASH);
    }

    private static int lastCommittedWrite(RaftView raft) {
        int index = (int) raft.commitIndex();
        while (index > 0 && !Entries.isWrite(raft.log().entry(index))) {
            index--;
        }
        return index;
    }

    private static int tearable(NodeRun run) {
        int bits = 0;
        int bit = 1;
        for (Persist write : run.writes) {
            boolean log = !write.entries().isEmpty() || write.truncateFrom() > 0;
            bits |= log && write.hardState() != null ? bit : 0;
            bit <<= 1;
        }
        return bits;
    }

    /**
     * Until a leader has committed an entry of its term, its lease covers no key written by an inherited entry that may
     * be committed. Later lease reads see all inherited entries.
     */
    private void checkLimbo(NodeRun run) {
        if (leaseTerm < 0 || leads != leaseTerm || Entries.termAt(log, commit) == term) {
            return;
        }
        for (int index = commit + 1; index <= Entries.length(log); index++) {
            Entry entry = run.raft.log().entry(index);
            boolean old = entry.term() < term && entry.kind() == Entry.Kind.WRITE;
            if (old && !run.published.limbo().contains(entry.keyHash())) {
                throw new Violation(
                        "LimboGuard",
                        "node " + node + " leads term " + term
                                + " without an own commit, and its lease covers the key of entry " + index);
            }
        }
    }

    @Override
    public String toString() {
        return role + " in term " + term + ", log " + Entries.toText(log) + " committed to " + commit + ", disk term "
                + durableTerm + " " + Entries.toText(durableLog) + (writes > 0 ? " and " + writes + " in flight" : "")
                + (leaseTerm >= 0 ? ", leased" : "") + (holdsReadLease ? ", read lease" : "")
                + (readable >= 0 ? ", reads " + readable : "")
                + (idle ? "" : ", " + phase);
    }
}
