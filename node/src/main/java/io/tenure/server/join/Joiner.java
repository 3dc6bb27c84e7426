package io.tenure.server.join;

import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.MemberJoin;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.server.NodeSecurity;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.PendingJoin;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Rejoin;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node a member (docs/members.md). Each step is safe to repeat, so the same command continues after a crash.
 */
public final class Joiner {
    private static final Logger LOGGER = LoggerFactory.getLogger(Joiner.class);

    private static final String NODE_FOLDER = "logs_node_(0|[1-9]\\d{0,3})";

    /** Without {@code --auto}, the command gives up if the node is not registered within this time. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration PAUSE_MIN = Duration.ofMillis(25);
    private static final Duration PAUSE_MAX = Duration.ofMillis(500);

    /**
     * What the command line asks for.
     *
     * @param cluster client addresses of members; with {@code isAuto}, of all nodes, and the first may found the
     *     cluster
     * @param replaces the members to remove when this node becomes a voter
     * @param isAuto whether the node waits for ever, becomes a voter, and replaces the member that has its address
     */
    public record Options(List<HostPort> cluster, List<Integer> replaces, boolean isAuto) {}

    private final Disk disk;
    private final NewNodeSettings file;
    private final Settings provisional;
    private final Options options;
    private final PendingJoin pending;

    /** Whether this run has registered the node, or has found it a learner. */
    private boolean isNew;

    private String waitingFor = "";
    private Duration pause = PAUSE_MIN;

    public Joiner(Disk disk, NewNodeSettings file, Options options) {
        this.disk = disk;
        this.file = file;
        this.options = options;
        provisional = file.provisional();
        pending = new PendingJoin(disk, provisional.dataDir(), file.namedId());
    }

    /**
     * Registers the node as a learner and creates its data directory, unless it has one. Returns the settings to start
     * it with.
     *
     * @throws JoinException if the cluster refuses, or is not available
     * @throws StorageException if the disk fails
     */
    public Settings register() throws InterruptedException {
        try {
            OptionalInt existing = existingId(disk, file);
            if (existing.isPresent()) {
                return restart(file.as(existing.getAsInt()));
            }
            try (NodeSecurity security = new NodeSecurity(provisional);
                    UnjoinedPort port = new UnjoinedPort(provisional, security, pending.hasBegun());
                    LeaderCalls calls = new LeaderCalls(provisional.clusterId(), otherAddresses(), security.dialer())) {
                return register(port, calls);
            }
        } catch (IOException e) {
            throw StorageException.unusable(provisional.dataDir(), e);
        }
    }

    private Settings restart(Settings settings) throws IOException {
        if (options.replaces.contains(settings.nodeId())) {
            throw new JoinException(
                    settings.nodeFolder() + " has the data of node " + settings.nodeId()
                            + ", which this node is to replace. A new node needs an"
                            + " empty dataDir and a new nodeId, or none, so move that directory away",
                    false);
        }
        pending.end();
        LOGGER.info(
                "{} has the data of node {}, so this starts that node and adds no new one",
                settings.nodeFolder(),
                settings.nodeId());
        return settings;
    }

    /** The ID of the node whose data directory these settings describe; empty if there is none. */
    public static OptionalInt existingId(Disk disk, NewNodeSettings file) throws IOException {
        String dataDir = file.provisional().dataDir();
        List<Integer> ids = idsOfDirectories(disk, file, "");
        if (ids.isEmpty()) {
            ids = idsOfDirectories(disk, file, Rejoin.NEW); // The node's start finishes that rejoin.
        }
        if (ids.size() > 1) {
            Collections.sort(ids);
            throw new JoinException(
                    dataDir + " has the data directories of nodes " + ids
                            + ". Set nodeId, or give this node its own dataDir",
                    false);
        }
        return ids.stream().mapToInt(Integer::intValue).findAny();
    }

    private static List<Integer> idsOfDirectories(Disk disk, NewNodeSettings file, String suffix) throws IOException {
        String dataDir = file.provisional().dataDir();
        Pattern pattern = Pattern.compile(NODE_FOLDER + Pattern.quote(suffix));
        List<Integer> ids = new ArrayList<>();
        for (String name : disk.exists(dataDir) ? disk.list(dataDir) : List.<String>of()) {
            Matcher folder = pattern.matcher(name);
            if (folder.matches() && PendingJoin.isOfMember(disk, dataDir + '/' + name)) {
                ids.add(Integer.valueOf(folder.group(1)));
            }
        }
        file.namedId().ifPresent(named -> ids.retainAll(List.of(named)));
        return ids;
    }

    private List<HostPort> otherAddresses() {
        List<HostPort> others = options.cluster.stream()
                .filter(address -> !address.equals(provisional.self().client()))
                .toList();
        if (others.isEmpty() && !options.isAuto) {
            throw new JoinException(
                    "--cluster names only this node; it needs the client address of a running member", false);
        }
        if (options.isAuto && provisional.members().size() > 1) {
            throw new JoinException(
                    "with --auto, the settings must not list other nodes in members, because the first node founds a cluster of one",
                    false);
        }
        return others;
    }

    private Settings register(UnjoinedPort port, LeaderCalls calls) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        boolean isFirst = options.isAuto
                && options.cluster.get(0).equals(provisional.self().client());
        while (options.isAuto || System.nanoTime() - deadlineNanos < 0) {
            MembersReply members =
                    calls.call(MembersRequest.getDefaultInstance()).orElse(null);
            if (members == null && isFirst && !pending.hasBegun() && calls.allHaveNeverJoined()) {
                LOGGER.info(
                        "no other node has ever joined cluster {}, so this node starts as its first member",
                        provisional.clusterId());
                return file.as(file.namedId().orElse(0));
            }
            if (members != null) {
                port.onClusterFound();
                if (!pending.hasBegun()) {
                    calls.survey();
                }
                members = calls.call(joinRequest(members, pending.begin(new SecureRandom())))
                        .orElse(null);
            }
            if (members != null && members.getDone()) {
                return createDirectory(members);
            }
            await(members, calls);
        }
        throw new JoinException(
                "this node could not join within " + PATIENCE.toSeconds() + " s: " + waitingFor
                        + ". It is safe to try again",
                true);
    }

    private MembersRequest joinRequest(MembersReply members, long incarnation) {
        io.tenure.raft.Member self = provisional.self().asVoter();
        MemberJoin.Builder join = MemberJoin.newBuilder()
                .setIncarnation(incarnation)
                .setPeerAddress(self.peerAddress())
                .setClientAddress(self.clientAddress())
                .setRegion(self.region())
                .setPriority(self.priority())
                .setFormatAllowed(Format.LATEST);
        file.namedId().ifPresent(join::setNodeId);
        return MembersRequest.newBuilder()
                .setBasedOn(members.getConfigurationIndex())
                .setJoin(join)
                .addAllRemove(replaced(members, provisional))
                .build();
    }

    private Settings createDirectory(MembersReply joined) throws IOException {
        Settings settings = file.as(joined.getJoinedId());
        pending.complete(
                settings.nodeFolder(),
                new DirectoryIdentity(settings.clusterId(), settings.nodeId()),
                ConfigurationText.parseWithPosition(joined.getConfiguration()));
        LOGGER.info(
                "joined cluster {} as node {}, a learner{}",
                settings.clusterId(),
                settings.nodeId(),
                becomesVoter() ? "" : ". To make it a voter, run \"kv members add " + settings.nodeId() + '"');
        isNew = true;
        for (int old : replaced(joined, settings)) {
            LOGGER.warn(
                    "this node does not get the history of node {}, which it replaces."
                            + " \"kv status\" shows how far back the history reaches",
                    old);
        }
        return settings;
    }

    /**
     * Returns the members that this node replaces. With {@code --auto}, they include older members with its address,
     * but not newer ones, which replace this node.
     */
    private List<Integer> replaced(MembersReply members, Settings own) {
        Stream<Integer> withOwnAddress = members.getMembersList().stream()
                .filter(member -> options.isAuto
                        && member.getPeerAddress().equals(own.self().peer().toString()))
                .map(io.tenure.protocol.proto.Member::getNodeId)
                .filter(id -> id < own.nodeId());
        return Stream.concat(options.replaces.stream(), withOwnAddress)
                .distinct()
                .toList();
    }

    /** Whether {@link #promote} has anything to do. */
    public boolean becomesVoter() {
        return options.isAuto || !options.replaces.isEmpty();
    }

    /**
     * Makes the running node a voter, and removes those that it replaces. It returns when that is committed, or was
     * refused.
     */
    public void promote(Settings settings) throws InterruptedException {
        List<HostPort> addresses = Stream.concat(
                        options.cluster.stream(), Stream.of(settings.self().client()))
                .toList();
        try (NodeSecurity security = new NodeSecurity(settings);
                LeaderCalls calls = new LeaderCalls(settings.clusterId(), addresses, security.dialer())) {
            change(calls, list -> promotion(list, settings));
            if (isNew) {
                disownPlacement(calls, settings.nodeId());
            }
            LOGGER.info(
                    "node {} is a voter{}",
                    settings.nodeId(),
                    options.replaces.isEmpty() ? "" : ", and has replaced " + options.replaces);
        } catch (JoinException | SettingsException e) {
            LOGGER.error(
                    "node {} keeps running, but the cluster has refused to change its voters: {}",
                    settings.nodeId(),
                    e.getMessage());
        }
    }

    /** Repeats a request, based on the current members, until the change is done. */
    private void change(LeaderCalls calls, Function<MembersReply, MembersRequest.Builder> request)
            throws InterruptedException {
        MembersReply members = null;
        while (members == null || !members.getDone()) {
            members = calls.call(MembersRequest.getDefaultInstance())
                    .flatMap(list -> calls.call(request.apply(list)
                            .setBasedOn(list.getConfigurationIndex())
                            .build()))
                    .orElse(null);
            if (members == null || !members.getDone()) {
                await(members, calls);
            }
        }
    }

    private MembersRequest.Builder promotion(MembersReply members, Settings settings) {
        isNew |= members.getMembersList().stream()
                .anyMatch(member -> member.getNodeId() == settings.nodeId() && member.getRole() == MemberRole.LEARNER);
        return MembersRequest.newBuilder().addAdd(settings.nodeId()).addAllRemove(replaced(members, settings));
    }

    /**
     * Undoes an inheritance that {@code --priority 0} or an empty {@code --region} has declined. The list of members
     * does not tell those from options that were left out.
     */
    private void disownPlacement(LeaderCalls calls, int id) throws InterruptedException {
        MemberUpdate.Builder update = MemberUpdate.newBuilder().setNodeId(id);
        if ("".equals(file.flags().region())) {
            update.setRegion("");
        }
        if (Integer.valueOf(0).equals(file.flags().priority())) {
            update.setPriority(0);
        }
        if (update.hasRegion() || update.hasPriority()) {
            change(calls, _ -> MembersRequest.newBuilder().setUpdate(update));
        }
    }

    /** Logs what the node waits for when that changes, and pauses. {@code reply} is null if no leader was found. */
    private void await(MembersReply reply, LeaderCalls calls) throws InterruptedException {
        String reason = reply == null ? "no leader was found (" + calls.problems() + ")" : reply.getWaitingFor();
        if (!reason.equals(waitingFor)) {
            LOGGER.info("waiting: {}", reason);
            waitingFor = reason;
            pause = PAUSE_MIN;
        }
        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        pause = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
    }
}
