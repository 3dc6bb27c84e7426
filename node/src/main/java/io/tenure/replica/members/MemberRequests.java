package io.tenure.replica.members;

import io.tenure.cluster.MemberCodec;
import io.tenure.cluster.MemberFormats;
import io.tenure.gateway.MembersCall;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.Reply;
import io.tenure.model.Response;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.Member;
import io.tenure.raft.MemberHealth;
import io.tenure.raft.Obstacle;
import io.tenure.raft.Outcome;
import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Serves the requests that list and change members. Each request takes at most one step and is answered at once, and the client repeats
 * it. So no state is kept for a change, and any later leader can continue it. Confined to the Raft agent's thread.
 */
public final class MemberRequests {
    private final int self;
    private final Raft raft;
    private final StateMachine store;
    private final SessionTable sessions;
    private final MemberFormats formats;
    private final RandomGenerator random;

    /** The term in which this node has appended {@code FORMAT 3}. */
    private long upgradeTerm = -1;

    /** {@code random} draws the cluster UID. */
    public MemberRequests(
            int self,
            Raft raft,
            StateMachine store,
            SessionTable sessions,
            MemberFormats formats,
            RandomGenerator random) {
        this.self = self;
        this.raft = raft;
        this.store = store;
        this.sessions = sessions;
        this.formats = formats;
        this.random = random;
    }

    /** Returns the response; {@code step} passes an input to the core. */
    public Response serve(MembersCall call, Consumer<Input> step) {
        if (raft.role() != Role.LEADER) {
            return new Reply(call.ticket(), Outcome.NOT_LEADER, raft.currentTerm(), raft.leader(), 0, 0, null);
        }
        try {
            Optional<String> waitingFor =
                    ChangePlan.isChange(call.request()) ? proceed(call.request(), step) : Optional.empty();
            return new Response.Members(
                    call.ticket(),
                    raft.currentTerm(),
                    reply(call.request(), waitingFor).toByteArray());
        } catch (ChangePlan.RefusedException e) {
            return new Response.Invalid(call.ticket(), OneLine.of(e.getMessage(), Limits.REASON_CHARS_MAX));
        }
    }

    /** Takes the next step if it can, and returns what the change waits for; empty if it is complete. */
    private Optional<String> proceed(MembersRequest request, Consumer<Input> step) throws ChangePlan.RefusedException {
        Configuration current = raft.configuration();
        if (!hasAppliedOwnEntry() || raft.lease() == null) {
            return Optional.of(describe(new Obstacle(Obstacle.Kind.NEW_LEADER, List.of())));
        }
        if (current.isJoint() || current.position().index() > raft.commitIndex()) {
            return Optional.of(describeCommit(request, current));
        }
        Configuration next = ChangePlan.next(current, request).orElse(null);
        if (next == null) {
            return Optional.empty();
        }
        boolean needsUpgrade = store.format() < Format.THIRD;
        if (needsUpgrade) {
            requireUpgradedMembers(request);
        }
        Obstacle obstacle = raft.obstacleTo(next);
        obstacle = obstacle == null && needsUpgrade ? obstacleToUpgrade() : obstacle;
        if (obstacle != null) {
            return Optional.of(describe(obstacle));
        }
        boolean isCurrent = request.getBasedOn() == current.position().index();
        if (isCurrent && needsUpgrade) {
            upgrade(step);
        } else if (isCurrent) {
            step.accept(new Input.Reconfigure(
                    current.isFounding() ? next.withClusterUid(random.nextLong(1, Long.MAX_VALUE)) : next));
        }
        return Optional.of(
                needsUpgrade
                        ? "the storage format is being upgraded to " + Format.THIRD
                        : describeCommit(request, next));
    }

    /** Only then does the store know all format upgrades of earlier terms. */
    private boolean hasAppliedOwnEntry() {
        long applied = store.appliedIndex();
        return applied >= raft.log().base().index() && raft.log().term(applied) == raft.currentTerm();
    }

    /** A member that the request removes is not waited for, or a machine that died before the upgrade could never be replaced. */
    private void requireUpgradedMembers(MembersRequest request) throws ChangePlan.RefusedException {
        Configuration current = raft.configuration();
        List<Integer> behind = current.idsOf(member -> !allowsUpgrade(member.id()));
        boolean mayBeLeftBehind = request.getRemoveList().containsAll(behind)
                && allowsUpgrade(self)
                && current.isQuorum(this::allowsUpgrade);
        if (!behind.isEmpty() && !mayBeLeftBehind) {
            throw new ChangePlan.RefusedException(
                    "changing members needs storage format " + Format.THIRD + ", which " + nodes(behind)
                            + " did not allow when last connected. Upgrade to this release and start without formatMax."
                            + " A node that is gone for good can be removed, or replaced with \"tenure join --replaces\", if the others are a majority");
        }
    }

    private boolean allowsUpgrade(int member) {
        return (member == self ? formats.own() : formats.ofPeers().getOrDefault(member, Format.FIRST)) >= Format.THIRD;
    }

    /** An older node responds, but is sent nothing after the upgrade. If the commit needed it, all writes would wait. */
    private Obstacle obstacleToUpgrade() {
        Configuration current = raft.configuration();
        return current.isQuorum(id -> allowsUpgrade(id) && !isSilent(id))
                ? null
                : new Obstacle(Obstacle.Kind.NO_QUORUM, current.idsOf(member -> isSilent(member.id())));
    }

    private boolean isSilent(int member) {
        return member != self && raft.healthOf(member).promiseLeftNanos() == MemberHealth.NONE;
    }

    private void upgrade(Consumer<Input> step) {
        if (!sessions.hasSwitch()) {
            step.accept(new Input.Administer(LineEncoder.formatUpgrade(Format.SECOND, raft.currentTerm())));
        }
        if (upgradeTerm != raft.currentTerm()) {
            upgradeTerm = raft.currentTerm();
            step.accept(new Input.Administer(LineEncoder.formatUpgrade(Format.THIRD, raft.currentTerm())));
        }
    }

    private static String describeCommit(MembersRequest request, Configuration configuration) {
        if (request.hasUpdate() && !configuration.isJoint()) {
            return "the update is being committed";
        }
        return "the change to " + (configuration.isJoint() ? configuration.leaveJoint() : configuration)
                + " is being committed";
    }

    private static String describe(Obstacle obstacle) {
        String who = nodes(obstacle.nodes());
        return switch (obstacle.kind()) {
            case TRANSFER -> "leadership is being transferred";
            case NEW_LEADER -> "the leader is waiting for a majority to confirm it";
            case CHANGE_IN_PROGRESS -> "an earlier change is being committed";
            case LEARNER_SILENT ->
                who + " does not respond to the leader; check that it runs and that its peer port is reachable";
            case LEARNER_FULL -> who + " has too little disk space or memory for the data";
            case LEARNER_BEHIND -> who + " is catching up";
            case NO_QUORUM ->
                "there would be no majority without " + who + ", which the leader finds down or far behind";
        };
    }

    private static String nodes(List<Integer> ids) {
        return (ids.size() == 1 ? "node " : "nodes ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private MembersReply reply(MembersRequest request, Optional<String> waitingFor) {
        Configuration current = raft.configuration();
        MembersReply.Builder reply = MembersReply.newBuilder()
                .setDone(waitingFor.isEmpty())
                .setWaitingFor(waitingFor.orElse(""))
                .setConfigurationIndex(current.position().index());
        for (Member member : current.members()) {
            reply.addMembers(MemberCodec.encode(member).setHealth(MemberCodec.encode(raft.healthOf(member.id()))));
        }
        if (waitingFor.isEmpty() && request.hasJoin()) {
            reply.setJoinedId(ChangePlan.joined(current, request.getJoin())
                            .orElseThrow()
                            .id())
                    .setConfiguration(ConfigurationText.withPosition(current));
        }
        return reply.build();
    }
}
