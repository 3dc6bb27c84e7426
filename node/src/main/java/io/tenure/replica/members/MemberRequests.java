package io.tenure.replica.members;

import io.tenure.cluster.MemberCodec;
import io.tenure.config.Settings;
import io.tenure.model.request.Response;
import io.tenure.model.status.PlacementState;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.MemberHealth;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.ReadLeaseEffect;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.Member;
import io.tenure.raft.Obstacle;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.storage.entry.ConfigurationText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests that list and change members, or wait for the conversion of an old cluster. Each request takes at
 * most one step and is answered at once, and the client repeats it. So no state is kept for a change, and any later
 * leader can continue it. Confined to the Raft agent's thread.
 */
public final class MemberRequests {
    private static final Logger LOGGER = LoggerFactory.getLogger(MemberRequests.class);

    private final RaftView raft;
    private final FormatConversion conversion;
    private final PlacementState placement;
    private final RandomGenerator random;

    private final boolean strictLease;
    private final boolean quorumReads;
    private final List<Settings.Member> listed;
    private final IntFunction<String> statedAddress;

    /** The members to which the settings give a read lease. It is cleared if those leases are refused. */
    private Map<Integer, KeyPrefixes> holdersInSettings;

    /**
     * {@code random} draws the cluster UID. {@code statedAddress} returns the peer address in a member's handshake, or
     * the empty string.
     */
    public MemberRequests(
            RaftView raft,
            FormatConversion conversion,
            Settings settings,
            PlacementState placement,
            RandomGenerator random,
            IntFunction<String> statedAddress) {
        this.statedAddress = statedAddress;
        listed = settings.members();
        this.placement = placement;
        strictLease = settings.strictLease();
        quorumReads = settings.quorumReads();
        holdersInSettings = settings.members().stream()
                .filter(Settings.Member::readLease)
                .collect(Collectors.toMap(Settings.Member::id, Settings.Member::readLeasePrefixes));
        this.raft = raft;
        this.conversion = conversion;
        this.random = random;
    }

    /** Returns the leader's response; {@code step} passes an input to the core. */
    public Response serve(long ticket, MembersRequest request, Consumer<Input> step) {
        try {
            Optional<String> waitingFor = takeStep(request, step).map(this::withFullVoters);
            return new Response.Administered(
                    ticket,
                    raft.currentTerm(),
                    ClientReply.newBuilder()
                            .setMembers(reply(request, waitingFor))
                            .build()
                            .toByteArray());
        } catch (ChangePlan.RefusedException e) {
            return new Response.Invalid(ticket, OneLine.of(e.getMessage(), Limits.REASON_CHARS_MAX));
        }
    }

    /** Whether the request changes the members, instead of listing them. */
    public static boolean isChange(MembersRequest request) {
        return ChangePlan.isChange(request);
    }

    private Optional<String> takeStep(MembersRequest request, Consumer<Input> step) throws ChangePlan.RefusedException {
        return ChangePlan.isChange(request) ? proceed(request, step) : Optional.empty();
    }

    /**
     * Appends the read leases from the leader's settings to the log, as long as the log has no configuration yet. Read
     * leases are granted only according to the log, because the settings of two nodes may differ.
     */
    public void applySettings(Consumer<Input> step) {
        Configuration current = raft.configuration();
        if (holdersInSettings.isEmpty() || !current.isFounding() || raft.role() != Role.LEADER) {
            return;
        }
        if (!conversion.isStoreCurrent()) {
            return;
        }
        try {
            Configuration next = ChangePlan.withHolders(current, holdersInSettings);
            if (raft.obstacleTo(next) == null) {
                append(current, next, step);
            }
        } catch (ChangePlan.RefusedException e) {
            LOGGER.warn("the read leases in the settings cannot be switched on: {}", e.getMessage());
            holdersInSettings = Map.of();
        }
    }

    private void append(Configuration current, Configuration next, Consumer<Input> step) {
        step.accept(new Input.Reconfigure(
                current.isFounding() ? next.withClusterUid(random.nextLong(1, Long.MAX_VALUE)) : next));
    }

    /** Takes the next step if it can, and returns what the change waits for; empty if it is complete. */
    private Optional<String> proceed(MembersRequest request, Consumer<Input> step) throws ChangePlan.RefusedException {
        if (request.getUpdate().getReadLease() || request.getUpdate().getReadLeasePrefixesCount() > 0) {
            requireReadLeasesAllowed();
        }
        Configuration current = raft.configuration();
        if (!conversion.isStoreCurrent() || raft.lease() == null) {
            return Optional.of(describe(new Obstacle(Obstacle.Kind.NEW_LEADER, List.of())));
        }
        if (current.isJoint() || current.position().index() > raft.commitIndex()) {
            return Optional.of(describeCommit(request, current));
        }
        Configuration wanted = ChangePlan.next(current, request, this::hasLeft).orElse(null);
        if (wanted == null) {
            return Optional.empty();
        }
        Configuration next = ChangePlan.stepToward(current, wanted);
        Obstacle obstacle = raft.obstacleTo(next);
        if (obstacle != null) {
            return Optional.of(describe(obstacle));
        }
        if (request.getBasedOn() == current.position().index()) {
            append(current, next, step);
        }
        return Optional.of(describeCommit(request, next));
    }

    private void requireReadLeasesAllowed() throws ChangePlan.RefusedException {
        if (strictLease) {
            throw new ChangePlan.RefusedException(
                    "read leases cannot be used with strictLease, which lets only the leader serve; remove that setting first");
        }
        if (quorumReads) {
            throw new ChangePlan.RefusedException(
                    "read leases cannot be used with quorumReads, because they rely on clocks; remove that setting first");
        }
    }

    /**
     * Whether a member no longer uses an address that the log records for it, according to its handshake or to this
     * node's settings.
     */
    private boolean hasLeft(Member member, String address) {
        String stated = statedAddress.apply(member.id());
        if (address.equals(stated)) {
            return false; // The handshake overrides this node's settings, which may be outdated.
        }
        return (!stated.isEmpty() && address.equals(member.peerAddress()))
                || listed.stream()
                        .filter(each -> each.id() == member.id())
                        .map(Settings.Member::asVoter)
                        .anyMatch(each -> !address.equals(each.peerAddress()) && !address.equals(each.clientAddress()));
    }

    private String withFullVoters(String waitingFor) {
        List<Integer> full = raft.awaitedFullVoters();
        return full.isEmpty()
                ? waitingFor
                : waitingFor + ": " + describe(new Obstacle(Obstacle.Kind.VOTERS_FULL, full));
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
            case VOTERS_FULL ->
                "the disk or memory of " + who + " is full, and there is no majority otherwise; free some space there";
        };
    }

    private static String nodes(List<Integer> ids) {
        return (ids.size() == 1 ? "node " : "nodes ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private Optional<ReadLeaseEffect> effectOfReadLease(int member) {
        return Stream.ofNullable(placement.placement().get())
                .flatMap(forecast -> forecast.outlooks().stream())
                .filter(outlook -> outlook.node() == member && outlook.readLease() != null)
                .map(outlook -> ReadLeaseEffect.newBuilder()
                        .setReadGainMicros(TimeUnit.NANOSECONDS.toMicros(
                                outlook.readLease().readGainNanos()))
                        .setWriteCostMicros(TimeUnit.NANOSECONDS.toMicros(
                                outlook.readLease().writeCostNanos()))
                        .build())
                .findAny();
    }

    private MembersReply reply(MembersRequest request, Optional<String> waitingFor) {
        Configuration current = raft.configuration();
        MembersReply.Builder reply = MembersReply.newBuilder()
                .setDone(waitingFor.isEmpty())
                .setFormat(conversion.appliedFormat())
                .setWaitingFor(waitingFor.orElse(""))
                .setConfigurationIndex(current.position().index());
        for (Member member : current.members()) {
            MemberHealth.Builder health = MemberCodec.encode(raft.healthOf(member.id())).toBuilder();
            effectOfReadLease(member.id()).ifPresent(health::setReadLeaseEffect);
            reply.addMembers(MemberCodec.encode(member).setHealth(health));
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
