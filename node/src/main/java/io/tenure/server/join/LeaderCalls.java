package io.tenure.server.join;

import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.tls.Dialer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Sends requests about members to the leader, which it finds through a list of client addresses. Not thread-safe. */
final class LeaderCalls implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration SURVEY_TIMEOUT = Duration.ofMillis(1500);

    private final String clusterId;
    private final List<HostPort> given;
    private final Set<HostPort> addresses;
    private final Dialer dialer;

    /** What went wrong with each address in the last call. */
    private final Map<HostPort, String> problems = new LinkedHashMap<>();

    /** The nodes with the right cluster name that have responded. */
    private final Map<String, ClusterIdentity> namesakes = new LinkedHashMap<>();

    /** The nodes that have said in the last call that they have never joined. */
    private final Set<HostPort> neverJoined = new LinkedHashSet<>();

    private BlockingLink link;
    private HostPort linked;

    LeaderCalls(String clusterId, List<HostPort> addresses, Dialer dialer) {
        this.dialer = dialer;
        this.clusterId = clusterId;
        this.given = addresses;
        this.addresses = new LinkedHashSet<>(addresses);
    }

    /**
     * Tries each address once, and the leaders that they name. Empty if none of them leads.
     *
     * @throws JoinException if the leader refuses, or a node belongs to another cluster
     */
    Optional<MembersReply> call(MembersRequest request) {
        problems.clear();
        neverJoined.clear();
        Deque<HostPort> left = new ArrayDeque<>(addresses);
        if (linked != null) {
            left.addFirst(linked);
        }
        while (!left.isEmpty()) {
            HostPort address = left.remove();
            ClientReply reply = problems.containsKey(address) ? null : ask(address, request);
            if (reply != null && reply.getOutcome() == Outcome.DONE) {
                // Remember all members' addresses, because those on the command line may belong to members being
                // replaced.
                reply.getMembers()
                        .getMembersList()
                        .forEach(member -> addresses.add(HostPort.parse(member.getClientAddress())));
                return Optional.of(reply.getMembers());
            }
            if (reply != null && !reply.getLeaderAddress().isEmpty()) {
                left.addFirst(HostPort.parse(reply.getLeaderAddress()));
            }
        }
        return Optional.empty();
    }

    /**
     * Greets all addresses that have not been tried, in parallel, so that a node does not join whichever of two
     * clusters comes first.
     *
     * @throws JoinException if they lead to different clusters with the same name
     */
    void survey() {
        Map<HostPort, CompletableFuture<Optional<ClusterIdentity>>> greetings = new LinkedHashMap<>();
        for (HostPort address : given) {
            if (!problems.containsKey(address) && !namesakes.containsKey(address.toString())) {
                greetings.put(
                        address,
                        CompletableFuture.supplyAsync(
                                () -> greet(address), task -> new Thread(task, "tenure-join-survey").start()));
            }
        }
        greetings.forEach((address, greeting) -> greeting.join()
                .filter(identity -> identity.name().equals(clusterId))
                .ifPresent(identity -> namesakes.put(address.toString(), identity)));
        requireOneCluster();
    }

    /** Empty if the node is down, or has not joined yet. */
    private Optional<ClusterIdentity> greet(HostPort address) {
        try (BlockingLink other = new BlockingLink(SURVEY_TIMEOUT, dialer)) {
            return Optional.of(ClusterIdentity.of(other.connect(address)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void requireOneCluster() {
        Map<String, List<String>> clusters = ClusterIdentity.group(namesakes);
        if (clusters.size() > 1) {
            throw new JoinException(
                    ClusterIdentity.describeConflict(clusters)
                            + ". Stop the nodes of the wrong cluster, or remove their addresses from --cluster",
                    false);
        }
    }

    private static String problemIn(ClientReply reply) {
        return reply.getOutcome() == Outcome.NOT_LEADER && reply.getLeaderId() < 0
                ? "it knows no leader; if this lasts, \"kv status\" says which members are down, or that the cluster has not been founded"
                : reply.getReason();
    }

    /** Null if the node does not respond. */
    private ClientReply ask(HostPort address, MembersRequest request) {
        try {
            connect(address);
            ClientReply reply = link.call(ClientRequest.newBuilder().setMembers(request));
            if (reply.getOutcome() == Outcome.DENIED || reply.getOutcome() == Outcome.INVALID) {
                throw new JoinException(reply.getReason(), false);
            }
            problems.put(address, problemIn(reply));
            return reply;
        } catch (IOException e) {
            problems.put(address, String.valueOf(e.getMessage()));
            if (FixedReasons.isNeverJoined(problems.get(address), clusterId)) {
                link.refusal().ifPresent(refusal -> countAsNeverJoined(address, refusal));
            }
            close();
            return null;
        }
    }

    /** A stale DNS record can lead to another node, whose response says nothing about the node that was meant. */
    private void countAsNeverJoined(HostPort address, HelloReply refusal) {
        String stated = refusal.getUnjoinedClientAddress();
        if (stated.equals(address.toString())) {
            neverJoined.add(address);
        } else {
            problems.put(
                    address,
                    "it leads to the node with --client " + OneLine.of(stated, Limits.REASON_CHARS_MAX)
                            + "; if this lasts, correct the DNS record or --cluster");
        }
    }

    private void connect(HostPort address) throws IOException {
        if (address.equals(linked)) {
            return;
        }
        close();
        link = new BlockingLink(TIMEOUT, dialer);
        ClusterIdentity identity = ClusterIdentity.of(link.connect(address));
        String theirs = identity.name();
        if (!theirs.equals(clusterId)) {
            throw new JoinException(
                    "the node at " + address + " belongs to cluster \"" + theirs
                            + "\", but the settings have clusterId \"" + clusterId + '"',
                    false);
        }
        namesakes.put(address.toString(), identity);
        requireOneCluster();
        linked = address;
    }

    /** Whether the node of each address has said itself, in the last call, that it has never found a cluster. */
    boolean allHaveNeverJoined() {
        return neverJoined.containsAll(addresses);
    }

    /**
     * Why the last call has found no leader. The text does not depend on the order in which the addresses were tried.
     */
    String problems() {
        return problems.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .sorted()
                .collect(Collectors.joining("; "));
    }

    @Override
    public void close() {
        if (link != null) {
            link.close();
        }
        link = null;
        linked = null;
    }
}
