package io.tenure.sim.invariants;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** State must be on disk before a node sends anything that depends on it. */
final class DurabilityInvariants {
    private DurabilityInvariants() {}

    /**
     * A node persists a term or vote before it sends it, and votes once per term, even across crashes. The exception is
     * a candidate that got only its own vote and then lost its state, because that campaign cannot succeed.
     */
    static final class VoteIsDurable extends Invariant {
        private record Ballot(int voter, long term) {}

        private final DurableState durable;
        private final Map<Ballot, Integer> votes = new HashMap<>();
        private final Set<Integer> nodesWithLostVotes = new HashSet<>();
        /** Votes that candidates gave themselves and then lost with their state. */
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
                    throw broken(from + " sends a message of term " + message.term() + ", but its disk has " + state);
                }
            }
        }

        /** The node may have lost its votes. */
        void onStateLost(SimNode node) {
            nodesWithLostVotes.add(node.id);
        }

        @Override
        void onStart(SimNode node) {
            if (nodesWithLostVotes.remove(node.id)) {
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
            require(isDurable, "{} votes for {} in term {}, but its disk has {}", voter, candidate, term, state);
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

    /**
     * No outstanding lease promise is longer than the persisted length, which the node would assume after a restart.
     */
    static final class PromiseIsRemembered extends Invariant {
        private static final double NANOS_PER_MILLI = 1e6;

        private final Timeline timeline;
        /** The promise length that each node has most recently recorded, in milliseconds. */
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
                        "{} records promises of at most {} ms, but has {} left on a promise to node {}",
                        node,
                        noted[node.id],
                        lazily(() -> millis(left)),
                        holder);
            }
        }

        @Override
        void onSend(SimNode from, int to, Message message) {
            PeerMessages.LeaseReply reply = PeerMessages.leaseReplyIn(message);
            if (reply != null && reply.granted()) {
                long millis = promises.leftOfAskedMillis(from.id, to, reply, timeline.now());
                HardState state = durable.withPromise(from, millis);
                require(
                        state.leasePromisedMillisMax() >= millis,
                        "{} promises node {} a lease of {} ms, but its disk has {}",
                        from,
                        to,
                        millis,
                        state);
            }
        }
    }

    /** Every committed entry is on the disks of a majority, whether their processes are running or not. */
    static final class CommittedIsDurable extends Invariant {
        private final List<SimNode> nodes;
        private final StoredIsDurable stored;
        private final CommittedLog committed;
        private long checked;

        CommittedIsDurable(List<SimNode> nodes, StoredIsDurable stored, CommittedLog committed) {
            this.committed = committed;
            this.nodes = nodes;
            this.stored = stored;
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            long commitIndex = node.raft.commitIndex();
            if (commitIndex <= Math.max(checked, committed.oldLastIndex())) {
                return;
            }
            checked = commitIndex;
            // Use the leader's earlier configuration, because it may have appended a new one after this commit.
            Roster voters = node.raft.role() == Role.LEADER ? node.rosterBeforeTurn : committed.roster();
            require(
                    voters.isQuorum(id -> holds(nodes.get(id), commitIndex, node.log.term(commitIndex))),
                    "{} commits entry {}, which is not on the disks of a majority of {}",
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

    /** An entry that a node acknowledges or counts as synced is on its disk, and survives a crash. */
    static final class StoredIsDurable extends Invariant {
        private final long[] stored;
        private final long[] verified;
        /** By node and term: the first index that changed while the node was in that term. */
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
            // Recovery has lost or changed acknowledged entries if this index is below the stored index.
            long kept = node.recoveredSame;
            if (node.raft.log().base().index() > kept || node.wasCut) {
                // A snapshot or a repair has replaced entries that conflicted with committed ones.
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
                // A reply from an earlier term may have waited for an fsync while the entries that it acknowledges were
                // replaced.
                long known = from.log.lastIndex();
                for (long replaced :
                        changed.get(from.id).tailMap(reply.term(), false).values()) {
                    known = Math.min(known, replaced - 1);
                }
                count(from, Math.min(reply.matchIndex(), known));
            }
        }

        /** Resets a node that has lost its data directory. Returns the last index that it had stored. */
        long forget(SimNode node) {
            long had = stored[node.id];
            stored[node.id] = 0;
            verified[node.id] = 0;
            rolledBytes.remove(node.id);
            return had;
        }

        /** Records what is on the node's disk before a fault corrupts it. */
        void beforeCorruption(SimNode node) {
            isStored(node, node.log.lastIndex());
        }

        private void count(SimNode node, long index) {
            require(
                    isStored(node, index),
                    "{} counts entry {} as stored, but its disk ends at {}",
                    node,
                    index,
                    verified[node.id]);
            stored[node.id] = Math.max(stored[node.id], index);
        }

        /** Returns whether the node's in-memory log is on its disk up to {@code index}. */
        boolean isStored(SimNode node, long index) {
            while (verified[node.id] < index && isOnDisk(node, verified[node.id] + 1)) {
                verified[node.id]++;
            }
            return verified[node.id] >= index;
        }

        private boolean isOnDisk(SimNode node, long index) {
            Entry entry = node.log.entry(index);
            long begin = node.log.begin(index);
            if (entry == null || begin < 0 || isDurable(node, index, begin, entry)) {
                return true;
            }
            // The segment may have been rolled since the last check, which moves the start of the current file.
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
                    // The entry has been compacted.
                    return true;
                }
                file = "logs-" + firstIndex + ".txt";
                position = begin - fileBegin;
            }
            return node.disk.isDurable(
                    node.directory + '/' + file, position, entry.bytes(), entry.offset(), entry.length());
        }
    }
}
