package io.tenure.bench.fault.chaos;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.NodeOutput;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ReadLeases;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Replaces a member over slow links, or switches its read lease, and breaks nodes while that is in progress. */
final class MemberFaults {
    private static final String CONNECTED = "connected to node ";

    private final ChaosEnvironment context;
    private final ProcessCluster cluster;
    private final ProcessFaults processes;
    private final LinkFaults links;

    /**
     * The output of each added node since it was moved behind its relay. A node can join only with its real port, so
     * its earlier connections were direct.
     */
    private final Map<Integer, NodeOutput> outputsBehindRelay = new TreeMap<>();

    MemberFaults(ChaosEnvironment context, ProcessFaults processes, LinkFaults links) {
        this.context = context;
        this.cluster = context.cluster();
        this.processes = processes;
        this.links = links;
    }

    String replaceLeader() throws IOException, InterruptedException {
        useRelays();
        return replace(context.leader().id());
    }

    String replaceFollower() throws IOException, InterruptedException {
        useRelays();
        return replace(voterOtherThan(context.leader().id()));
    }

    String replaceDead() throws IOException, InterruptedException {
        useRelays();
        int dead = voterOtherThan(-1);
        cluster.kill(dead);
        return replace(dead);
    }

    private int voterOtherThan(int id) {
        return context.others(id).stream()
                .filter(other -> !context.machines().learners().contains(other))
                .findFirst()
                .orElseThrow();
    }

    /** Adds a learner to the cluster. Call {@link #useRelays} first. */
    void addLearner() throws IOException, InterruptedException {
        int added = context.machines().addLearner();
        cluster.start(added);
        cluster.awaitMembers(cluster.ids(), context.machines().learners(), ChaosEnvironment.RECOVERY_TIME_MAX);
        cluster.awaitCaughtUp(added, ChaosEnvironment.RECOVERY_TIME_MAX);
        moveBehindRelay(added);
    }

    /**
     * Changes the prefixes of a follower's read lease twice: to frequently written keys, and then to rarely written
     * ones.
     */
    String changePrefixes() throws IOException, InterruptedException {
        int holder = context.otherThan(context.leader().id());
        List<String> steps = new ArrayList<>();
        for (List<List<String>> choices : List.of(ReadLeaseHolders.BUSY_PREFIXES, ReadLeaseHolders.QUIET_PREFIXES)) {
            List<String> prefixes = choices.get(context.random().nextInt(choices.size()));
            String state = changeLease(holder, () -> ReadLeases.setPrefixes(cluster, List.of(holder), prefixes));
            steps.add((prefixes.isEmpty() ? "all keys" : prefixes) + " while " + state);
            context.waitFaultDuration();
        }
        return "node " + holder + ": " + String.join(", ", steps);
    }

    String switchReadLease() throws IOException, InterruptedException {
        int holder = context.otherThan(context.leader().id());
        String off = changeLease(holder, () -> ReadLeases.set(cluster, List.of(holder), false));
        context.waitFaultDuration();
        String on = changeLease(holder, () -> ReadLeaseHolders.switchOn(context, holder));
        return "node " + holder + ": off while " + off + ", on while " + on;
    }

    /**
     * Changes a read lease, possibly while its holder is isolated or paused. The holder then misses the change, so
     * later writes must still wait for its old lease.
     */
    private String changeLease(int id, Runnable change) throws IOException, InterruptedException {
        int way = context.random().nextInt(3);
        if (way == 0) {
            change.run();
            return "healthy";
        }
        if (way == 1) {
            links.isolate(id);
            change.run();
            context.waitFaultDuration();
            context.net().heal();
            return "isolated";
        }
        cluster.pause(id);
        try {
            change.run();
            context.waitFaultDuration();
        } finally {
            cluster.resume(id);
        }
        return "stopped";
    }

    /**
     * Replaces a member with a new node. Call {@link #useRelays} first, or the join would write the leader's real port
     * into the log.
     */
    private String replace(int old) throws IOException, InterruptedException {
        int added = context.machines().addReplacementOf(old);
        links.slowDown();
        cluster.start(added);
        Await.await(
                ChaosEnvironment.RECOVERY_TIME_MAX,
                () -> cluster.report(added)
                        .filter(status -> status.getMembersCount() > 0)
                        .orElse(null),
                () -> "node " + added + " to join. " + cluster.describe());
        Await.pause(
                Duration.ofNanos(context.random().nextLong(2 * context.lease().toNanos())));
        String broken = breakSome(context.others(old));
        context.net().heal();
        cluster.awaitMembers(
                cluster.ids().stream().filter(id -> id != old).toList(),
                context.machines().learners(),
                ChaosEnvironment.RECOVERY_TIME_MAX);
        cluster.retire(old);
        moveBehindRelay(added);
        return "node " + old + " by node " + added + "; " + broken;
    }

    /**
     * Restarts a new node on a peer port that only its relay knows. Peers remember the port that it joined with, and
     * would use that port to bypass a partition.
     */
    private void moveBehindRelay(int added) throws IOException, InterruptedException {
        cluster.changePeerPort(added);
        useRelays();
        processes.restarted(added);
        outputsBehindRelay.put(added, NodeOutput.fromNow(cluster, added));
    }

    /** Kills, pauses or isolates the first node, or kills all of them. {@code ids} are in random order. */
    private String breakSome(List<Integer> ids) throws IOException, InterruptedException {
        return switch (context.random().nextInt(4)) {
            case 0 -> "killed " + processes.killed(ids.subList(0, 1));
            case 1 -> "killed " + processes.killed(ids);
            case 2 -> "paused " + processes.paused(ids.subList(0, 1));
            default -> "isolated " + links.isolated(ids.get(0));
        };
    }

    /**
     * Writes each member's relay address into the member list, because its real address would bypass later partitions.
     */
    void useRelays() throws IOException {
        try (TenureClient client = TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withTimeout(ChaosEnvironment.RECOVERY_TIME_MAX),
                cluster.credentials())) {
            for (Member member : client.members()) {
                client.changeMembers(MemberChange.update(member.id())
                        .withPeerAddress(context.machines().relayAddress(member.id()))
                        .withClientAddress(context.machines().advertisedAddress(member.id())));
            }
        } catch (TenureException e) {
            throw new IllegalStateException(e.getMessage() + ". " + cluster.describe(), e);
        }
    }

    /**
     * Describes each node that has reached a current member without its relay. No cut or delay applies to such a
     * connection.
     */
    List<String> relayBypasses() {
        List<String> bypassed = new ArrayList<>();
        for (int from : cluster.ids()) {
            NodeOutput output = outputsBehindRelay.getOrDefault(from, NodeOutput.fromStart(cluster, from));
            if (!NodeOutput.fromStart(cluster, from).hasLine(CONNECTED)) {
                bypassed.add("node " + from + " has never logged \"" + CONNECTED.strip()
                        + "\", so its connections cannot be checked");
            }
            for (int to : cluster.ids()) {
                String direct = CONNECTED + to + " at 127.0.0.1:" + cluster.peerPort(to);
                if (output.lines().stream().anyMatch(line -> line.endsWith(direct))) {
                    bypassed.add("node " + from + " " + direct
                            + " and not through the relay, so network faults may have missed it");
                }
            }
        }
        return bypassed;
    }
}
