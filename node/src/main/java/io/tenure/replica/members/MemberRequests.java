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
import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.FoundingMark;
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
 * Serves the requests that list and change members, or upgrade their format. Each request takes at most one step and is
 * answered at once, and the client repeats it. So no state is kept for a change, and any later leader can continue it.
 * Confined to the Raft agent's thread.
 */
public final class MemberRequests {
    private static final Logger LOGGER = LoggerFactory.getLogger(MemberRequests.class);

    private final Raft raft;
    private final FormatUpgrade upgrade;
    private final PlacementState placement;
    private final RandomGenerator random;

    private final boolean strictLease;
    private final boolean quorumReads;
    private final int formatInSettings;
    private final FoundingMark founding;
    private final List<Settings.Member> listed;
    private final IntFunction<String> statedAddress;

    /** The members to which the settings give a read lease. It is cleared if those leases are refused. */
    private Map<Integer, KeyPrefixes> holdersInSettings;

    private boolean hasWarnedOfFormat;

    /** The first term in which this process has seen this node's vote recorded. */
    private long firstVoteTerm = Long.MAX_VALUE;

    /**
     * Only with a confirmed {@code founding} may the settings upgrade the format. {@code random} draws the cluster UID.
     * {@code statedAddress} returns the peer address in a member's handshake, or the empty string.
     */
    public MemberRequests(
            Raft raft,
            FormatUpgrade upgrade,
            Settings settings,
            FoundingMark founding,
            PlacementState placement,
            RandomGenerator random,
            IntFunction<String> statedAddress) {
        this.statedAddress = statedAddress;
        listed = settings.members();
        this.placement = placement;
        strictLease = settings.strictLease();
        quorumReads = settings.quorumReads();
        formatInSettings = settings.dataFormat();
        this.founding = founding;
        holdersInSettings = settings.members().stream()
                .filter(Settings.Member::readLease)
                .collect(Collectors.toMap(Settings.Member::id, Settings.Member::readLeasePrefixes));
        this.raft = raft;
        this.upgrade = upgrade;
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

    /** Whether the request changes the members, instead of listing them or upgrading the format. */
    public static boolean isChange(MembersRequest request) {
        return ChangePlan.isChange(request);
    }

    private Optional<String> takeStep(MembersRequest request, Consumer<Input> step) throws ChangePlan.RefusedException {
        if (request.getUpgradeFormat() != 0) {
            return upgradeFormat(request, step);
        }
        return ChangePlan.isChange(request) ? proceed(request, step) : Optional.empty();
    }

    /** Returns what the upgrade waits for; empty if it is complete. */
    private Optional<String> upgradeFormat(MembersRequest request, Consumer<Input> step)
            throws ChangePlan.RefusedException {
        if (ChangePlan.isChange(request)) {
            throw new ChangePlan.RefusedException("a request can upgrade the format or change members, but not both");
        }
        int format = request.getUpgradeFormat();
        if (format < Format.FOURTH || format > Format.LATEST) {
            throw new ChangePlan.RefusedException("the leader can upgrade only to the storage formats " + Format.FOURTH
                    + " to " + Format.LATEST + ", not to " + format);
        }
        if (upgrade.appliedFormat() >= format) {
            return Optional.empty();
        }
        Obstacle obstacle = obstacleToUpgrade();
        if (obstacle != null) {
            return Optional.of(describe(obstacle));
        }
        List<Integer> behind = upgrade.membersBehind(format);
        if (!behind.isEmpty() && upgrade.formatForNewMembers() < format) {
            throw new ChangePlan.RefusedException(
                    nodes(behind) + " did not allow storage format " + format
                            + " when last connected, so nothing was changed. Run this version without formatMax on every member, or remove a member that is gone for good");
        }
        String refusal = upgrade.refusalByData(format);
        if (refusal != null) {
            throw new ChangePlan.RefusedException(refusal);
        }
        if (request.getBasedOn() == raft.configuration().position().index()) {
            upgrade.beginUpTo(format, step, "an operator's request");
        }
        return Optional.of("the storage format is being upgraded to " + format);
    }

    private Obstacle obstacleToUpgrade() {
        if (!upgrade.hasAppliedOwnEntry() || raft.lease() == null) {
            return new Obstacle(Obstacle.Kind.NEW_LEADER, List.of());
        }
        return raft.configuration().position().index() > raft.commitIndex()
                ? new Obstacle(Obstacle.Kind.CHANGE_IN_PROGRESS, List.of())
                : null;
    }

    /** On the leader, takes the next step toward the format and the read leases that its settings ask for. */
    public void applySettings(Consumer<Input> step) {
        if (upgrade.appliedFormat() < formatInSettings && !founding.isConfirmed()) {
            confirmFounding();
        }
        if (upgrade.appliedFormat() < formatInSettings && raft.role() == Role.LEADER && obstacleToUpgrade() == null) {
            if (!founding.isConfirmed()) {
                warnOfIgnoredFormat();
            } else if (upgrade.membersBehind(formatInSettings).isEmpty()) {
                upgrade.beginUpTo(formatInSettings, step, "the settings");
            }
        }
        applyReadLeases(step);
    }

    /** Confirms that this node founded the cluster if it voted no later than the term of the first log entry. */
    private void confirmFounding() {
        if (raft.votedFor() >= 0) {
            firstVoteTerm = Math.min(firstVoteTerm, raft.currentTerm());
        }
        if (raft.log().base().index() == 0
                && raft.log().lastIndex() > 0
                && firstVoteTerm <= raft.log().term(1)) {
            founding.confirm();
        }
    }

    private void warnOfIgnoredFormat() {
        if (!hasWarnedOfFormat) {
            hasWarnedOfFormat = true;
            LOGGER.warn(
                    "the cluster keeps storage format {}, because dataFormat and readLeasePrefixes upgrade only a new cluster."
                            + " Run \"kv upgrade-format --to {} --yes\" once you no longer need a rollback to a version without that format",
                    upgrade.appliedFormat(),
                    formatInSettings);
        }
    }

    /**
     * Appends the read leases from the leader's settings to the log, as long as the log has no configuration yet. Read
     * leases are granted only according to the log, because the settings of two nodes may differ.
     */
    private void applyReadLeases(Consumer<Input> step) {
        Configuration current = raft.configuration();
        if (holdersInSettings.isEmpty() || !current.isFounding() || raft.role() != Role.LEADER) {
            return;
        }
        if (!upgrade.hasAppliedOwnEntry()
                || (upgrade.needsThird() && !upgrade.membersBehind(Format.THIRD).isEmpty())) {
            return;
        }
        try {
            Configuration next = ChangePlan.withHolders(current, holdersInSettings);
            if (!lacksFourthFor(next) && raft.obstacleTo(next) == null) {
                append(current, next, step, "the read leases in the settings");
            }
        } catch (ChangePlan.RefusedException e) {
            LOGGER.warn("the read leases in the settings cannot be switched on: {}", e.getMessage());
            holdersInSettings = Map.of();
        }
    }

    private boolean lacksFourthFor(Configuration next) {
        return upgrade.appliedFormat() < Format.FOURTH && ConfigurationText.formatOf(next) >= Format.FOURTH;
    }

    private void append(Configuration current, Configuration next, Consumer<Input> step, String cause) {
        if (upgrade.needsThird()) {
            upgrade.beginThird(step, cause);
        } else {
            step.accept(new Input.Reconfigure(
                    current.isFounding() ? next.withClusterUid(random.nextLong(1, Long.MAX_VALUE)) : next));
        }
    }

    /** Takes the next step if it can, and returns what the change waits for; empty if it is complete. */
    private Optional<String> proceed(MembersRequest request, Consumer<Input> step) throws ChangePlan.RefusedException {
        if (request.getUpdate().getReadLease() || request.getUpdate().getReadLeasePrefixesCount() > 0) {
            requireReadLeasesAllowed();
        }
        Configuration current = raft.configuration();
        if (!upgrade.hasAppliedOwnEntry() || raft.lease() == null) {
            return Optional.of(describe(new Obstacle(Obstacle.Kind.NEW_LEADER, List.of())));
        }
        if (current.isJoint() || current.position().index() > raft.commitIndex()) {
            return Optional.of(describeCommit(request, current));
        }
        Configuration wanted = ChangePlan.next(current, request, this::hasLeft).orElse(null);
        if (wanted == null) {
            return Optional.empty();
        }
        if (lacksFourthFor(wanted)) {
            throw new ChangePlan.RefusedException("a read lease for prefixes or on a learner needs storage format "
                    + Format.FOURTH + ", but the cluster has format " + upgrade.appliedFormat()
                    + ". Run \"kv upgrade-format --to 4\" first");
        }
        Configuration next = ChangePlan.stepToward(current, wanted);
        if (request.hasJoin() && request.getJoin().getFormatAllowed() < upgrade.formatForNewMembers()) {
            throw new ChangePlan.RefusedException("the cluster has storage format " + upgrade.formatForNewMembers()
                    + ", but the new node allows only format "
                    + request.getJoin().getFormatAllowed()
                    + ". Start it with the cluster's version, and without formatMax");
        }
        boolean needsUpgrade = upgrade.needsThird();
        if (needsUpgrade) {
            requireUpgradedMembers(request);
        }
        Obstacle obstacle = raft.obstacleTo(next);
        obstacle = obstacle == null && needsUpgrade ? upgrade.obstacle() : obstacle;
        if (obstacle != null) {
            return Optional.of(describe(obstacle));
        }
        if (request.getBasedOn() == current.position().index()) {
            append(current, next, step, "a change of members");
        }
        return Optional.of(
                needsUpgrade
                        ? "the storage format is being upgraded to " + Format.THIRD
                        : describeCommit(request, next));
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
     * Refuses the change if a member does not allow format 3. Members being removed are exempt, so that a dead one can
     * be replaced.
     */
    private void requireUpgradedMembers(MembersRequest request) throws ChangePlan.RefusedException {
        List<Integer> behind = upgrade.membersBehind(Format.THIRD);
        boolean mayBeLeftBehind = request.getRemoveList().containsAll(behind) && upgrade.isAllowedByQuorum();
        if (!behind.isEmpty() && !mayBeLeftBehind) {
            throw new ChangePlan.RefusedException(
                    "changing members needs storage format " + Format.THIRD + ", which " + nodes(behind)
                            + " did not allow when last connected. Upgrade to this release and start without formatMax."
                            + " A node that is gone for good can be removed, or replaced with \"tenure join --replaces\", if the others are a majority");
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
                .setFormat(upgrade.appliedFormat())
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
