package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The rules for changing members (docs/internals/membership.md). */
public final class MemberInvariants {
    private MemberInvariants() {}

    /** Whether the node leads, and has appended its newest configuration in this turn. */
    public static boolean hasAppendedChange(SimNode node) {
        Roster newest = node.roster();
        return node.raft.role() == Role.LEADER
                && newest.index() > node.rosterBeforeTurn.index()
                && node.log.term(newest.index()) == node.raft.currentTerm();
    }

    /** A node uses the newest configuration of its log, also after a truncation, a snapshot or a restart (rule 1). */
    static final class UsesNewestConfiguration extends Invariant {
        @Override
        void onStart(SimNode node) {
            onTurn(node, 1);
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            Configuration used = node.raft.configuration();
            if (used.position().index() != node.roster().index()) {
                throw broken(node + " uses " + used + " of " + used.position() + ", but its log has " + node.roster());
            }
        }
    }

    /** A leader is a voter, and a majority of both the old and the new voters has voted for it (rule 1). */
    static final class ElectedByQuorum extends Invariant {
        private record Candidacy(int node, long term) {}

        private final Map<Candidacy, Set<Integer>> votes = new HashMap<>();
        private final Set<Candidacy> won = new HashSet<>();

        @Override
        void onArrival(int from, SimNode to, Message message) {
            if (message instanceof Message.RequestVoteReply reply && !reply.preVote() && reply.granted()) {
                votes.computeIfAbsent(new Candidacy(to.id, reply.term()), _ -> new TreeSet<>())
                        .add(from);
            }
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            Candidacy candidacy = new Candidacy(node.id, node.raft.currentTerm());
            if (node.raft.role() == Role.LEADER && won.add(candidacy)) {
                Set<Integer> voters = votes.getOrDefault(candidacy, Set.of());
                Roster roster = node.rosterBeforeTurn;
                require(
                        roster.votes(node.id) && roster.isQuorum(id -> id == node.id || voters.contains(id)),
                        "{} leads term {} with the votes of {}, and its log has {}",
                        node,
                        candidacy.term,
                        voters,
                        roster);
            }
        }
    }

    /**
     * A leader changes the members by one joint step, once its own entry and the previous change are committed (rule
     * 2).
     */
    static final class OneChangeAtATime extends Invariant {
        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (!hasAppendedChange(node)) {
                return;
            }
            Roster next = node.roster();
            Roster before = node.rosters.at(next.index() - 1);
            long commitIndex = node.raft.commitIndex();
            require(
                    node.log.term(commitIndex) == node.raft.currentTerm(),
                    "{} appends {} before it has committed an entry of its term",
                    node,
                    next);
            require(commitIndex >= before.index(), "{} appends {} before {} is committed", node, next, before);
            boolean isOneStep = next.oldHalf() == before.newHalf() && !(before.isJoint() && next.isJoint());
            require(
                    isOneStep && Roster.ids(next.members()).stream().noneMatch(before::hasRemoved),
                    "{} appends {} after {}",
                    node,
                    next,
                    before);
            require(next.votes(node.id), "{} appends {}, in which it does not vote", node, next);
        }
    }

    /** A learner is promoted only if it has recently granted the leader's lease (rule 4). */
    static final class PromotionIsFresh extends Invariant {
        /** By leader and member: when the last promise arrived, on the leader's clock. */
        private final Long[][] promisedNanos;

        PromotionIsFresh(int nodes) {
            promisedNanos = new Long[nodes][nodes];
        }

        @Override
        void onArrival(int from, SimNode to, Message message) {
            PeerMessages.LeaseReply answer = PeerMessages.leaseReplyIn(message);
            if (answer != null && answer.granted()) {
                promisedNanos[to.id][from] = to.clock.nanoTime();
            }
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (!hasAppendedChange(node) || node.pausedInTurn) {
                return;
            }
            long since = node.clock.nanoTime() - node.raft.timing().electionTimeoutMaxNanos();
            for (int learner :
                    Roster.ids(node.roster().newHalf() & ~node.roster().oldHalf())) {
                Long promised = promisedNanos[node.id][learner];
                require(
                        promised != null && promised - since >= 0,
                        "{} promotes node {}, which has promised nothing for an election timeout",
                        node,
                        learner);
            }
        }
    }

    /** A member gets neither the entry that removes it, nor leadership while it is leaving. */
    static final class LeavingMemberGetsNothing extends Invariant {
        @Override
        void onSend(SimNode from, int to, Message message) {
            if (from.raft.role() != Role.LEADER || message.term() != from.raft.currentTerm()) {
                return;
            }
            if (PeerMessages.hasEntries(message)) {
                Roster roster = from.rosters.at(PeerMessages.lastIndexIn(message));
                require(!roster.hasRemoved(to), "{} sends {} to node {}, which it removes", from, roster, to);
            } else if (message instanceof Message.TimeoutNow) {
                require(from.roster().isInNewHalf(to), "{} hands over to node {} in {}", from, to, from.roster());
            }
        }
    }

    /** A node believes that it was removed only if that is committed. */
    static final class RemovalIsCommitted extends Invariant {
        private final CommittedLog committed;

        RemovalIsCommitted(CommittedLog committed) {
            this.committed = committed;
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (node.members.get().isRemoved() && !committed.roster().hasRemoved(node.id)) {
                throw broken(node + " believes that it was removed from " + committed.roster());
            }
        }
    }

    /**
     * Every change of members matches a request that was based on the previous configuration, and is committed before
     * it is reported as done.
     */
    public static final class ChangesAreAskedFor extends Invariant {
        private final CommittedLog committed;
        private final Map<Long, Set<MembersRequest>> byBasis = new HashMap<>();

        ChangesAreAskedFor(CommittedLog committed) {
            this.committed = committed;
        }

        public void onRequest(MembersRequest request) {
            byBasis.computeIfAbsent(request.getBasedOn(), _ -> new HashSet<>()).add(request);
        }

        public void onDone(MembersRequest request, long index) {
            Roster roster = committed.rosters().at(index);
            boolean isCommitted = roster.index() == index && !roster.isJoint();
            require(
                    isCommitted
                            && (index == 0
                                    || fits(
                                            request,
                                            committed.get(index).entry().configuration())),
                    "{} is reported as done at entry {}, where {} is committed",
                    request,
                    index,
                    roster);
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (hasAppendedChange(node) && !node.rosterBeforeTurn.isJoint()) {
                Configuration next = node.log.entry(node.roster().index()).configuration();
                require(
                        byBasis.getOrDefault(node.rosterBeforeTurn.index(), Set.of()).stream()
                                .anyMatch(request -> fits(request, next) || isFirstStep(request, next)),
                        "{} appends {}, which nobody asked for after {}",
                        node,
                        node.roster(),
                        node.rosterBeforeTurn);
            }
        }

        /** Changing the prefixes of a read lease first switches the lease off. */
        private boolean isFirstStep(MembersRequest request, Configuration next) {
            if (!request.hasUpdate() || request.getBasedOn() <= 0) {
                return false;
            }
            MemberUpdate update = request.getUpdate();
            Configuration before = committed.get(request.getBasedOn()).entry().configuration();
            return (update.getReadLease() || update.getReadLeasePrefixesCount() > 0)
                    && before.isHolder(update.getNodeId())
                    && !fits(request, before)
                    && next.has(update.getNodeId())
                    && !next.member(update.getNodeId()).holdsReadLease();
        }

        private static boolean fits(MembersRequest request, Configuration configuration) {
            if (request.hasJoin()) {
                return configuration.members().stream()
                        .anyMatch(member ->
                                member.incarnation() == request.getJoin().getIncarnation());
            }
            if (request.hasUpdate()) {
                Member member = configuration.member(request.getUpdate().getNodeId());
                Set<ByteString> prefixes = Set.copyOf(request.getUpdate().getReadLeasePrefixesList());
                if (member != null && (request.getUpdate().hasReadLease() || !prefixes.isEmpty())) {
                    return member.holdsReadLease() == (request.getUpdate().getReadLease() || !prefixes.isEmpty())
                            && prefixes.equals(member.readLeasePrefixes().list().stream()
                                    .map(ByteString::copyFrom)
                                    .collect(Collectors.toSet()));
                }
                return member != null
                        && member.region().equals(request.getUpdate().getRegion())
                        && member.priority() == request.getUpdate().getPriority();
            }
            List<Integer> staying = configuration.idsOf(member -> member.role() != Member.Role.OUTGOING);
            return configuration.idsOf(Member::isInNewHalf).containsAll(request.getAddList())
                    && Collections.disjoint(staying, request.getRemoveList());
        }
    }
}
