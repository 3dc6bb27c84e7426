package io.tenure.server.cli;

import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Majority;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.raft.Configuration;
import io.tenure.server.NodeSecurity;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.JournalCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Asks the other members whether the cluster can spare a stopped node's data directory. */
final class RejoinSafety {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Settings settings;
    private final Disk disk;
    private final Configuration members;
    private final Map<Integer, NodeStatus> statuses = new ConcurrentSkipListMap<>();
    private final Map<Integer, String> problems = new ConcurrentSkipListMap<>();

    RejoinSafety(Settings settings, Disk disk, Configuration members) {
        this.settings = settings;
        this.disk = disk;
        this.members = members;
    }

    /**
     * Returns warnings about the other members.
     *
     * @throws StorageException if they show that the directory is intact, and that they have no majority without it
     */
    List<String> check() {
        try (NodeSecurity security = NodeSecurity.forDialing(settings)) {
            List<Integer> others = members.idsOf(member -> member.id() != settings.nodeId());
            askAll(others, security.dialer());
            if (statuses.size() < others.size()) {
                // Ask again, because during the timeout the responding members may have noticed that the silent one
                // hangs.
                askAll(List.copyOf(statuses.keySet()), security.dialer());
            }
        } catch (SettingsException e) {
            return List.of("the other members could not be asked: " + e.getMessage());
        }
        if (statuses.values().stream().anyMatch(this::showsNoMajority) && isIntact()) {
            throw new StorageException(settings.nodeFolder()
                    + " is intact, and the cluster has no majority without it: "
                    + String.join("; ", problems.values())
                    + ". Nothing was changed. Check that this is the right host, and start node "
                    + settings.nodeId() + " again. If this directory is an old copy, do not start it: add --force");
        }
        List<String> warnings = new ArrayList<>(problems.values());
        if (statuses.isEmpty()) {
            warnings.add(
                    "no member could confirm that the cluster can spare this directory. If this is the wrong host, do not start the node, and see docs/failures.md");
        }
        return List.copyOf(warnings);
    }

    private static boolean isRefused(NodeStatus status) {
        return NamedNumbers.voting(NamedNumbers.of(status)) == NamedNumbers.Voting.REFUSED;
    }

    private void askAll(List<Integer> ids, Dialer dialer) {
        ids.stream()
                .map(id -> CompletableFuture.runAsync(
                        () -> ask(id, dialer), task -> new Thread(task, "tenure-ask").start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void ask(int id, Dialer dialer) {
        statuses.remove(id);
        Stream<HostPort> inLog = Stream.of(members.member(id).clientAddress())
                .filter(text -> !text.isEmpty())
                .map(HostPort::parse);
        Stream<HostPort> listed =
                Stream.ofNullable(settings.addresses(Settings.Member::client).get(id));
        for (HostPort address : Stream.concat(listed, inLog).distinct().toList()) {
            try (BlockingLink link = new BlockingLink(TIMEOUT, dialer)) {
                HelloReply hello = link.connect(address);
                if (!hello.getClusterId().equals(settings.clusterId()) || hello.getNodeId() != id) {
                    throw new IOException("that is node " + hello.getNodeId() + " of cluster " + hello.getClusterId());
                }
                onStatus(
                        id,
                        link.call(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                                .getStatus());
                return;
            } catch (IOException e) {
                problems.put(id, "node " + id + " does not respond at " + address + " (" + e.getMessage() + ")");
            }
        }
    }

    private void onStatus(int id, NodeStatus status) {
        statuses.put(id, status);
        if (!Majority.canVote(status)) {
            problems.put(id, "node " + id + (isRefused(status) ? " is refused" : " is rejoining"));
        } else {
            problems.remove(id);
        }
    }

    /**
     * Returns whether there is no majority without this node. It uses the peer's member list, which may be newer than
     * this node's.
     */
    private boolean showsNoMajority(NodeStatus peer) {
        boolean isVoter = peer.getMembersList().stream()
                .anyMatch(member -> member.getNodeId() == settings.nodeId() && member.getRole() != MemberRole.LEARNER);
        return isVoter && !Majority.isQuorum(peer, id -> id != settings.nodeId() && canVote(id));
    }

    /** Returns whether a member can vote. If this command cannot reach it, the other members' reports decide. */
    private boolean canVote(int id) {
        return statuses.containsKey(id)
                ? Majority.canVote(statuses.get(id))
                : statuses.values().stream()
                        .filter(status -> status.getLeaderId() >= 0 && status.getLeaderId() != settings.nodeId())
                        .flatMap(status -> status.getPeersList().stream())
                        .anyMatch(peer -> peer.getNodeId() == id && peer.getResponds());
    }

    private boolean isIntact() {
        String folder = settings.nodeFolder();
        try {
            Metadata metadata = disk.exists(folder) ? new MetadataFiles(disk, folder).readIfValid() : null;
            if (metadata == null
                    || metadata.hardState().rejoining()
                    || isOutdated(metadata)
                    || new RefusalFile(disk, folder).read().isPresent()) {
                return false;
            }
            disk.lock(folder).close(); // Locking fails if the node is running.
            return !JournalCheck.check(disk, folder).isCorrupt();
        } catch (IOException e) {
            throw StorageException.unusable(folder, e);
        }
    }

    /**
     * Returns whether a peer has seen a newer data directory of this node. Peers that the cluster refuses are ignored,
     * as their records may be stale.
     */
    private boolean isOutdated(Metadata metadata) {
        return statuses.values().stream()
                .filter(status -> !isRefused(status))
                .flatMap(status -> status.getPeersList().stream())
                .filter(peer -> peer.getNodeId() == settings.nodeId())
                .anyMatch(peer ->
                        peer.getIncarnation() != metadata.incarnation() || peer.getBootCount() > metadata.bootCount());
    }
}
