package io.tenure.bench.fault.chaos;

import io.tenure.bench.process.Await;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.ReadLeases;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Replaces a member over slow links, or switches its read lease, and breaks nodes while that is in progress. */
final class MemberFaults {
    private final Arena arena;
    private final ProcessCluster cluster;
    private final ProcessFaults processes;
    private final LinkFaults links;

    MemberFaults(Arena arena, ProcessFaults processes, LinkFaults links) {
        this.arena = arena;
        this.cluster = arena.cluster();
        this.processes = processes;
        this.links = links;
    }

    String replaceLeader() throws IOException, InterruptedException {
        useRelays();
        return replace(arena.leader().id());
    }

    String replaceFollower() throws IOException, InterruptedException {
        useRelays();
        return replace(voterOtherThan(arena.leader().id()));
    }

    String replaceDead() throws IOException, InterruptedException {
        useRelays();
        int dead = voterOtherThan(-1);
        cluster.kill(dead);
        return replace(dead);
    }

    private int voterOtherThan(int id) {
        return arena.others(id).stream()
                .filter(other -> !arena.machines().learners().contains(other))
                .findFirst()
                .orElseThrow();
    }

    /** Call {@link #useRelays} first. */
    void addLearner() throws IOException, InterruptedException {
        int added = arena.machines().addLearner();
        cluster.start(added);
        cluster.awaitMembers(cluster.ids(), arena.machines().learners(), Arena.PATIENCE);
        cluster.awaitCaughtUp(added, Arena.PATIENCE);
        moveBehindRelay(added);
    }

    /** The holder first gets prefixes that are written all the time, and then some that are written seldom. */
    String changePrefixes() throws IOException, InterruptedException {
        int holder = arena.otherThan(arena.leader().id());
        List<String> steps = new ArrayList<>();
        for (List<List<String>> choices : List.of(Holders.BUSY_PREFIXES, Holders.QUIET_PREFIXES)) {
            List<String> prefixes = choices.get(arena.random().nextInt(choices.size()));
            String state = changeLease(holder, () -> ReadLeases.setPrefixes(cluster, List.of(holder), prefixes));
            steps.add((prefixes.isEmpty() ? "all keys" : prefixes) + " while " + state);
            arena.last();
        }
        return "node " + holder + ": " + String.join(", ", steps);
    }

    String switchReadLease() throws IOException, InterruptedException {
        int holder = arena.otherThan(arena.leader().id());
        String off = changeLease(holder, () -> ReadLeases.set(cluster, List.of(holder), false));
        arena.last();
        String on = changeLease(holder, () -> Holders.switchOn(arena, holder));
        return "node " + holder + ": off while " + off + ", on while " + on;
    }

    /** A holder that is isolated or stopped does not hear of the change, and the writes after it must not pass its lease. */
    private String changeLease(int id, Runnable change) throws IOException, InterruptedException {
        int way = arena.random().nextInt(3);
        if (way == 0) {
            change.run();
            return "healthy";
        }
        if (way == 1) {
            links.isolate(id);
            change.run();
            arena.last();
            arena.net().heal();
            return "isolated";
        }
        cluster.pause(id);
        try {
            change.run();
            arena.last();
        } finally {
            cluster.resume(id);
        }
        return "stopped";
    }

    /** Call {@link #useRelays} first, or the join would write the leader's real port into the log. */
    private String replace(int old) throws IOException, InterruptedException {
        int added = arena.machines().addReplacementOf(old);
        links.slowDown();
        cluster.start(added);
        Await.await(
                Arena.PATIENCE,
                () -> cluster.report(added)
                        .filter(status -> status.getMembersCount() > 0)
                        .orElse(null),
                () -> "node " + added + " to join. " + cluster.describe());
        Await.pause(Duration.ofNanos(arena.random().nextLong(2 * arena.lease().toNanos())));
        String broken = breakSome(arena.others(old));
        arena.net().heal();
        cluster.awaitMembers(
                cluster.ids().stream().filter(id -> id != old).toList(),
                arena.machines().learners(),
                Arena.PATIENCE);
        cluster.retire(old);
        moveBehindRelay(added);
        return "node " + old + " by node " + added + "; " + broken;
    }

    /** Peers remember the port that a node joined with, and would dial it when the relay is cut. So it gets one that only its relay knows. */
    private void moveBehindRelay(int added) throws IOException, InterruptedException {
        cluster.changePeerPort(added);
        useRelays();
        processes.restarted(added);
        arena.machines().onRestartedBehindRelay(added);
    }

    /** {@code ids} are in random order. */
    private String breakSome(List<Integer> ids) throws IOException, InterruptedException {
        return switch (arena.random().nextInt(4)) {
            case 0 -> "killed " + processes.killed(ids.subList(0, 1));
            case 1 -> "killed " + processes.killed(ids);
            case 2 -> "paused " + processes.paused(ids.subList(0, 1));
            default -> "isolated " + links.isolated(ids.get(0));
        };
    }

    /** Enters the relay address of each member into the log, because a member's real address would lead past every later cut. */
    void useRelays() throws IOException {
        try (TenureClient client =
                TenureClient.connect(ClientOptions.of(cluster.addresses()).withTimeout(Arena.PATIENCE))) {
            for (Member member : client.members()) {
                client.changeMembers(MemberChange.update(member.id())
                        .withPeerAddress(arena.machines().relayAddress(member.id()))
                        .withClientAddress(arena.machines().advertisedAddress(member.id())));
            }
        } catch (TenureException e) {
            throw new IllegalStateException(e.getMessage() + ". " + cluster.describe(), e);
        }
    }
}
