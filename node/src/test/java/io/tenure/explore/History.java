package io.tenure.explore;

import io.tenure.sim.invariants.Violation;

/**
 * The past events that the invariants need, and counters for the bounds of the scope. It is part of the state, because
 * whether a step is correct depends on the past.
 *
 * @param leaders each term's leader ID plus 1, or 0, with one byte per term
 * @param committed all committed entries, as a packed log
 * @param inTerms the term in which each entry was first committed, plus 1, with one byte per entry
 * @param seen the index of the newest write that any client may have seen
 * @param quorumFloor {@code seen} at the start of the pending quorum read, or -1
 * @param steppedFloor {@code seen} at the start of the pending lease read, or -1
 * @param timeMillisMax the cluster time of the first write plus the time since then, or -1 before that write
 */
record History(
        long leaders,
        long committed,
        long inTerms,
        int seen,
        int commands,
        int elections,
        int crashes,
        int duplicates,
        int ticks,
        int quorumReads,
        int quorumFloor,
        int steppedReads,
        int steppedFloor,
        long timeMillisMax) {
    static final History BEGIN = new History(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, 0, -1, -1);

    /** Returns the history with permuted node IDs. */
    History renamed(int[] names) {
        long renamed = 0;
        for (int shift = 0; shift < 64; shift += 8) {
            int leader = (int) (leaders >>> shift) & 255;
            renamed |= (leader == 0 ? 0L : names[leader - 1] + 1L) << shift;
        }
        return new History(
                renamed,
                committed,
                inTerms,
                seen,
                commands,
                elections,
                crashes,
                duplicates,
                ticks,
                quorumReads,
                quorumFloor,
                steppedReads,
                steppedFloor,
                timeMillisMax);
    }

    /** Resets the counters, except those of commands and reads, which affect later steps. */
    History withoutCounters() {
        return withCounters(commands, 0, 0, 0, 0, timeMillisMax);
    }

    /** Returns whether none of this history's counters exceeds the other's. */
    boolean leavesAsMuchAs(History other) {
        return elections <= other.elections
                && crashes <= other.crashes
                && duplicates <= other.duplicates
                && ticks <= other.ticks;
    }

    History withCommand() {
        return withCounters(commands + 1, elections, crashes, duplicates, ticks, timeMillisMax);
    }

    History withElection() {
        return withCounters(commands, elections + 1, crashes, duplicates, ticks, timeMillisMax);
    }

    History withCrash() {
        return withCounters(commands, elections, crashes + 1, duplicates, ticks, timeMillisMax);
    }

    History withDuplicate() {
        return withCounters(commands, elections, crashes, duplicates + 1, ticks, timeMillisMax);
    }

    History withTick(long millis) {
        return withCounters(
                commands,
                elections,
                crashes,
                duplicates,
                ticks + 1,
                timeMillisMax < 0 ? timeMillisMax : timeMillisMax + millis);
    }

    History withDeadline(long fromMillis) {
        return withCounters(commands, elections, crashes, duplicates, ticks, fromMillis);
    }

    private History withCounters(
            int commands, int elections, int crashes, int duplicates, int ticks, long timeMillisMax) {
        return new History(
                leaders,
                committed,
                inTerms,
                seen,
                commands,
                elections,
                crashes,
                duplicates,
                ticks,
                quorumReads,
                quorumFloor,
                steppedReads,
                steppedFloor,
                timeMillisMax);
    }

    History withQuorumRead() {
        return new History(
                leaders,
                committed,
                inTerms,
                seen,
                commands,
                elections,
                crashes,
                duplicates,
                ticks,
                quorumReads + 1,
                seen,
                steppedReads,
                steppedFloor,
                timeMillisMax);
    }

    History withSteppedRead() {
        return new History(
                leaders,
                committed,
                inTerms,
                seen,
                commands,
                elections,
                crashes,
                duplicates,
                ticks,
                quorumReads,
                quorumFloor,
                steppedReads + 1,
                seen,
                timeMillisMax);
    }

    /** Checks a step of {@code node}, and returns the history after it. */
    History after(Facts before, LocalStates.Outcome outcome, Facts[] all, int node) {
        Facts after = all[node];
        long newLeaders = leaders;
        if (after.leads >= 0 && after.leads != before.leads) {
            newLeaders = checkElection(after);
        }
        long log = committed;
        long terms = inTerms;
        int length = Entries.length(committed);
        for (int index = 1; index <= after.commit; index++) {
            int code = Entries.at(after.log, index);
            if (index <= length) {
                require(
                        Entries.at(log, index) == code,
                        "StateMachineSafety",
                        after,
                        "commits another entry " + index + " than in " + Entries.toText(log));
            } else {
                log = Entries.with(log, index - 1, code);
                terms |= (after.term + 1) << (8 * (index - 1));
            }
        }
        if (log != committed) {
            checkCommit(before, after, all);
        }
        int newSeen = Math.max(seen, after.watched);
        int newQuorumFloor = quorumFloor;
        int newSteppedFloor = steppedFloor;
        if (outcome.effects != null) {
            for (long index : outcome.effects.acknowledged) {
                require(index <= Entries.length(log), "StateMachineSafety", after, "acknowledges entry " + index);
                newSeen = Math.max(newSeen, (int) index);
            }
            for (int value : outcome.effects.quorumAnswers) {
                newSeen = Math.max(newSeen, checkRead(after, log, value, quorumFloor));
                newQuorumFloor = -1;
            }
            newQuorumFloor = outcome.effects.quorumRefusals > 0 ? -1 : newQuorumFloor;
            if (outcome.effects.leaseAnswer >= 0) {
                newSeen = Math.max(newSeen, checkRead(after, log, outcome.effects.leaseAnswer, steppedFloor));
            }
            newSteppedFloor = outcome.effects.readOver ? -1 : newSteppedFloor;
        }
        for (Facts each : all) {
            if (each.readable >= 0) {
                newSeen = Math.max(newSeen, checkRead(each, log, each.readable, newSeen));
            }
        }
        for (Facts each : all) {
            if (each.readable >= 0) {
                checkRead(each, log, each.readable, newSeen);
            }
        }
        return new History(
                newLeaders,
                log,
                terms,
                newSeen,
                commands,
                elections,
                crashes,
                duplicates,
                ticks,
                quorumReads,
                newQuorumFloor,
                steppedReads,
                newSteppedFloor,
                timeMillisMax);
    }

    private long checkElection(Facts leader) {
        int shift = (int) (8 * leader.leads);
        int known = (int) (leaders >>> shift) & 255;
        require(
                known == 0 || known == leader.node + 1,
                "ElectionSafety",
                leader,
                "leads, as node " + (known - 1) + " did");
        for (int index = 1; index <= Entries.length(committed); index++) {
            boolean earlier = ((inTerms >>> (8 * (index - 1))) & 255) - 1 < leader.leads;
            require(
                    !earlier || Entries.at(leader.log, index) == Entries.at(committed, index),
                    "LeaderCompleteness",
                    leader,
                    "leads without entry " + index + " of " + Entries.toText(committed));
        }
        return leaders | (leader.node + 1L) << shift;
    }

    /** Checks an entry that is committed for the first time. */
    private static void checkCommit(Facts before, Facts node, Facts[] all) {
        if (node.leads < 0 && node.watched == 0) {
            return;
        }
        int stored = 0;
        for (Facts each : all) {
            boolean has = Entries.prefix(each.durableLog, node.commit) == Entries.prefix(node.log, node.commit);
            stored |= has ? 1 << each.node : 0;
            boolean stopped = each.term >= node.term;
            require(
                    !each.hasGoodClock || stopped || each.claimTerm < 0 || each.claimTerm >= node.term,
                    "WaitCovers",
                    node,
                    "commits while the lease of node " + each.node + " in term " + each.claimTerm + " has not run out");
        }
        // In one event, a leader can commit by the configuration that it had, append the next one, and commit that too.
        boolean isDurable = node.change.isQuorum(stored, before.log)
                || node.change.isQuorum(stored, Entries.prefix(node.log, node.commit));
        require(isDurable, "CommittedIsDurable", node, "commits what " + Integer.bitCount(stored) + " disks hold");
    }

    private static int checkRead(Facts node, long log, int value, int floor) {
        int version = 0;
        for (int index = 1; index <= Entries.length(log) && value > 0; index++) {
            version = Entries.numberAt(log, index) == value ? index : version;
        }
        require(value == 0 || version > 0, "ReadsAreFresh", node, "reads value " + value + ", which is not committed");
        require(
                version >= floor,
                "ReadsAreFresh",
                node,
                "reads version " + version + ", though version " + floor + " was known before");
        return version;
    }

    private static void require(boolean holds, String invariant, Facts node, String what) {
        if (!holds) {
            throw new Violation(invariant, "node " + node.node + " (" + node + ") " + what);
        }
    }

    /** Checks the invariants that apply to a state rather than to a step. */
    void checkState(Facts[] all) {
        int last = Entries.termAt(committed, Entries.length(committed));
        for (Facts each : all) {
            if (!each.hasGoodClock) {
                continue;
            }
            checkBacking(each, all);
            checkTime(each);
            checkHolder(each);
            require(
                    each.leaseTerm < 0 || each.leaseTerm >= last,
                    "LeaseDisjointFromCommit",
                    each,
                    "has a lease of term " + each.leaseTerm + " though an entry of term " + last + " is committed");
        }
        for (int i = 0; i < all.length; i++) {
            for (int j = 0; j < i; j++) {
                if (all[i].log != all[j].log) {
                    checkMatching(all[i], all[j].log);
                }
            }
        }
    }

    private void checkHolder(Facts node) {
        if (node.holdsReadLease) {
            require(
                    Entries.prefix(node.log, Entries.length(committed)) == committed,
                    "HolderHasAllCommitted",
                    node,
                    "holds a read lease without all of " + Entries.toText(committed));
        }
    }

    private void checkTime(Facts node) {
        for (int index = 1; index <= Entries.length(node.log) && timeMillisMax >= 0; index++) {
            require(
                    Entries.numberAt(node.log, index) != 1 || node.timeMillis <= timeMillisMax,
                    "NothingExpiresEarly",
                    node,
                    "has cluster time " + node.timeMillis + ", where its deadline allows " + timeMillisMax);
        }
    }

    /** Checks that a majority has promised at least the remaining time of a lease. */
    private static void checkBacking(Facts holder, Facts[] all) {
        if (holder.leaseTerm < 0) {
            return;
        }
        int backing = 1 << holder.node;
        for (Facts voter : all) {
            boolean owes = voter.owedRealNanos[holder.node] >= holder.leaseRealNanos;
            backing |= owes ? 1 << voter.node : 0;
        }
        require(
                holder.change.isQuorum(
                        backing, holder.phase == NodeRun.Phase.TO_PUBLISH ? holder.durableLog : holder.log),
                "PromiseBacksClaim",
                holder,
                "has a lease for another " + holder.leaseRealNanos / 1e6 + " ms, which no quorum has promised");
    }

    private static void checkMatching(Facts node, long other) {
        long differ = node.log ^ other;
        int same = Long.numberOfTrailingZeros(differ) / 8;
        for (int index = same + 2; index <= Entries.LOG_MAX; index++) {
            int code = Entries.at(node.log, index);
            require(
                    code == 0 || code != Entries.at(other, index),
                    "LogMatching",
                    node,
                    "agrees with " + Entries.toText(other) + " at " + index + ", not before");
        }
        boolean sameTerm = Entries.termAt(node.log, same + 1) == Entries.termAt(other, same + 1);
        require(
                !sameTerm || Entries.at(node.log, same + 1) == 0 || Entries.at(other, same + 1) == 0,
                "LogMatching",
                node,
                "holds another entry of the same id than " + Entries.toText(other));
    }
}
