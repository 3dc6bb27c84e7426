package io.tenure.sim;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What must be on the platter before anything that depends on it leaves. */
final class DurabilityInvariants {
    private DurabilityInvariants() {}

    /**
     * No term is spoken of and no vote is given before both are durable; one vote a term, over crashes too. A vote that a node
     * gave to itself alone, and then forgot, is none any more: the life that stood is over.
     */
    static final class VoteIsDurable extends Invariant {
        private record Ballot(int voter, long term) {}

        private final DurableState durable;
        private final Map<Ballot, Integer> votes = new HashMap<>();
        private final Set<Integer> forgetful = new HashSet<>();
        /** Given to oneself by a node that does not know it any more. */
        private final Set<Ballot> forgotten = new HashSet<>();

        VoteIsDurable(DurableState durable) {
            this.durable = durable;
        }

        @Override
        void onSend(SimNode from, int to, Message message) {
            if (message instanceof Message.RequestVote request) {
                if (!request.preVote()) {
                    vote(from, request.term(), from.id);
                }
            } else if (message instanceof Message.RequestVoteReply reply && !reply.preVote() && reply.granted()) {
                vote(from, reply.term(), to);
            } else {
                HardState state = durable.atLeastTerm(from, message.term());
                if (state.term() < message.term()) {
                    throw broken(from + " speaks of term " + message.term() + "; durable is " + state);
                }
            }
        }

        /** The node may have lost its votes. */
        void forgot(SimNode node) {
            forgetful.add(node.id);
        }

        @Override
        void onStart(SimNode node) {
            if (forgetful.remove(node.id)) {
                votes.forEach((ballot, candidate) -> {
                    boolean isLost = ballot.voter == node.id
                            && durable.atLeastTerm(node, ballot.term).term() < ballot.term;
                    if (isLost && candidate == node.id) {
                        forgotten.add(ballot);
                    }
                });
            }
        }

        private boolean isMoot(Ballot ballot) {
            return forgotten.contains(ballot)
                    && votes.entrySet().stream()
                            .noneMatch(vote -> vote.getKey().term == ballot.term
                                    && vote.getKey().voter != ballot.voter
                                    && vote.getValue() == ballot.voter);
        }

        private void vote(SimNode voter, long term, int candidate) {
            HardState state = durable.withVote(voter, term, candidate);
            boolean isDurable = state.term() > term || (state.term() == term && state.votedFor() == candidate);
            require(isDurable, "{} votes for {} in term {}; durable is {}", voter, candidate, term, state);
            Ballot ballot = new Ballot(voter.id, term);
            Integer other = votes.get(ballot);
            require(
                    other == null || other == candidate || isMoot(ballot),
                    "{} votes for {} in term {}, after a vote for {}",
                    voter,
                    candidate,
                    term,
                    other);
            votes.put(ballot, candidate);
            forgotten.remove(ballot);
        }
    }

    /** What is left of any promise is no longer than what a restart would assume. */
    static final class PromiseIsRemembered extends Invariant {
        private static final double NANOS_PER_MILLI = 1e6;

        private final Timeline timeline;
        /** What each node noted last in this life, in milliseconds. */
        private final long[] noted;

        private final DurableState durable;
        private final KnownPromises promises;

        PromiseIsRemembered(Timeline timeline, DurableState durable, KnownPromises promises) {
            this.timeline = timeline;
            this.noted = new long[promises.nodes()];
            this.durable = durable;
            this.promises = promises;
        }

        @Override
        void onStart(SimNode node) {
            noted[node.id] = node.raft.leasePromisedMillisMax();
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            long before = noted[node.id];
            noted[node.id] = node.raft.leasePromisedMillisMax();
            for (int holder = 0; noted[node.id] < before && holder < promises.nodes(); holder++) {
                double left = promises.untilReal(node.id, holder) - timeline.now();
                require(
                        left <= noted[node.id] * NANOS_PER_MILLI,
                        "{} notes that it promised {} ms at most; for another {} it is bound to node {}",
                        node,
                        noted[node.id],
                        words(() -> millis(left)),
                        holder);
            }
        }

        @Override
        void onSend(SimNode from, int to, Message message) {
            LeaseTalk.Answer reply = LeaseTalk.answerIn(message);
            if (reply != null && reply.granted()) {
                long millis = promises.leftOfAskedMillis(from.id, to, reply, timeline.now());
                HardState state = durable.withPromise(from, millis);
                require(
                        state.leasePromisedMillisMax() >= millis,
                        "{} promises node {} a lease of {} ms; durable is {}",
                        from,
                        to,
                        millis,
                        state);
            }
        }
    }

    /** What any node calls committed is on the platters of a majority, whether their processes run or not. */
    static final class CommittedIsDurable extends Invariant {
        private final List<SimNode> nodes;
        private final StoredIsDurable stored;
        private final Committed committed;
        private long checked;

        CommittedIsDurable(List<SimNode> nodes, StoredIsDurable stored, Committed committed) {
            this.committed = committed;
            this.nodes = nodes;
            this.stored = stored;
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            long commitIndex = node.raft.commitIndex();
            if (commitIndex <= checked) {
                return;
            }
            checked = commitIndex;
            // A leader commits before it appends the final configuration in the same turn.
            Roster voters = node.raft.role() == Role.LEADER ? node.rosterBeforeTurn : committed.roster();
            require(
                    voters.isQuorum(id -> holds(nodes.get(id), commitIndex, node.log.term(commitIndex))),
                    "{} calls entry {} committed, which is not on the disks of a majority of {}",
                    node,
                    commitIndex,
                    voters);
        }

        private boolean holds(SimNode node, long index, long term) {
            boolean same = node.log.lastIndex() >= index && node.log.term(index) == term;
            boolean had = node.lostLog != null && node.lostStored >= index && node.lostLog.term(index) == term;
            return had || (same && stored.isStored(node, index));
        }
    }

    /**
     * What a node counts as stored, for itself or in an acknowledgement, is on its platter, and there again after a crash.
     */
    static final class StoredIsDurable extends Invariant {
        private final long[] stored;
        private final long[] verified;
        /** By node and term: the first index that changed while it was in that term. */
        private final List<TreeMap<Long, Long>> changed = new ArrayList<>();

        private final Map<Integer, Long> rolledBytes = new TreeMap<>();

        StoredIsDurable(int nodes) {
            stored = new long[nodes];
            verified = new long[nodes];
            for (int id = 0; id < nodes; id++) {
                changed.add(new TreeMap<>());
            }
        }

        @Override
        void onStart(SimNode node) {
            rolledBytes.remove(node.id);
            changed.get(node.id).clear();
            // What the recovered log lacks or has otherwise shows as a change below what was stored.
            long kept = node.recoveredSame;
            if (node.raft.log().base().index() > kept || node.wasCut) {
                // A leader's snapshot, or a peer's entries, which are committed, have taken the place of what
                // contradicted them.
                stored[node.id] = Math.min(stored[node.id], kept);
            }
            require(
                    kept >= stored[node.id],
                    "{} acknowledged entry {}, and recovered only up to {} of that log",
                    node,
                    stored[node.id],
                    kept);
            verified[node.id] = Math.min(verified[node.id], kept);
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            require(
                    node.raft.durableIndex() <= node.raft.log().lastIndex(),
                    "{} counts entry {} as stored, and its log ends at {}",
                    node,
                    node.raft.durableIndex(),
                    node.raft.log().lastIndex());
            changed.get(node.id).merge(node.raft.currentTerm(), firstChanged, Math::min);
            if (firstChanged <= stored[node.id] || firstChanged <= verified[node.id]) {
                stored[node.id] = Math.min(stored[node.id], firstChanged - 1);
                verified[node.id] = Math.min(verified[node.id], firstChanged - 1);
            }
            if (node.raft.role() == Role.LEADER) {
                count(node, node.raft.durableIndex());
            }
        }

        @Override
        void onSend(SimNode from, int to, Message message) {
            if (message instanceof Message.AppendEntryReply reply && reply.success()) {
                // One of an earlier term waited for the term to be durable, while what it speaks of was replaced
                // perhaps.
                long known = from.log.lastIndex();
                for (long replaced :
                        changed.get(from.id).tailMap(reply.term(), false).values()) {
                    known = Math.min(known, replaced - 1);
                }
                count(from, Math.min(reply.matchIndex(), known));
            }
        }

        /** The node's folder is lost: from now on it is another one. Up to where its log was stored. */
        long forget(SimNode node) {
            long had = stored[node.id];
            stored[node.id] = 0;
            verified[node.id] = 0;
            rolledBytes.remove(node.id);
            return had;
        }

        /** A bit is about to turn on the node's disk: what is on it now has been stored. */
        void beforeRot(SimNode node) {
            isStored(node, node.log.lastIndex());
        }

        private void count(SimNode node, long index) {
            require(
                    isStored(node, index),
                    "{} counts entry {} as stored; {} is the last",
                    node,
                    index,
                    verified[node.id]);
            stored[node.id] = Math.max(stored[node.id], index);
        }

        /** Whether the node's log up to there, as its core has or had it, is on its platter. */
        boolean isStored(SimNode node, long index) {
            while (verified[node.id] < index && isOnPlatter(node, verified[node.id] + 1)) {
                verified[node.id]++;
            }
            return verified[node.id] >= index;
        }

        private boolean isOnPlatter(SimNode node, long index) {
            Entry entry = node.log.entry(index);
            long begin = node.log.begin(index);
            if (entry == null || begin < 0 || isDurable(node, index, begin, entry)) {
                return true;
            }
            // The text may have been rolled meanwhile; then the current file begins later.
            rolledBytes.put(node.id, node.bytesBeforeCurrent());
            return isDurable(node, index, begin, entry);
        }

        private boolean isDurable(SimNode node, long index, long begin, Entry entry) {
            long position = begin - rolledBytes.getOrDefault(node.id, 0L);
            String file = "logs.txt";
            if (position < 0) {
                long firstIndex = node.firstIndexOfRolled(index);
                long fileBegin = firstIndex == 0 ? -1 : node.log.begin(firstIndex);
                if (fileBegin < 0) {
                    // Compacted.
                    return true;
                }
                file = "logs-" + firstIndex + ".txt";
                position = begin - fileBegin;
            }
            return node.disk.isDurable(
                    node.folder + '/' + file, position, entry.bytes(), entry.offset(), entry.length());
        }
    }
}
