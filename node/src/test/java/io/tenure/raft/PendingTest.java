package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.LineEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** {@link LeaderReads} and {@link PendingWrites} answer every request exactly once. */
final class PendingTest {
    private final NodeState node = new NodeState(
            Tuning.of(3).parametersOf(0),
            new Recovered(HardState.INITIAL, 0, new RaftLog(), TimeReading.ZERO, null, null),
            LineEncoder.FOR_CORE,
            new SplittableRandom(1),
            0);
    private final Output output = node.output;

    @Test
    void writesAreAnsweredInOrderUpToTheCommitIndex() {
        PendingWrites writes = new PendingWrites();
        writes.propose(new long[] {1}, 1, 10);
        writes.propose(new long[] {2}, 1, 11);
        writes.await(3, 10);
        writes.await(4, 12);
        assertThat(writes.size()).isEqualTo(4);
        writes.onCommit(10, output);
        assertThat(output.ready()).containsExactly(new Output.Ready(1, 10), new Output.Ready(3, 10));
        writes.onCommit(10, output);
        assertThat(output.ready()).as("once").hasSize(2);
        assertThat(writes.size()).isEqualTo(2);
    }

    /** An appended write has an unknown outcome after a loss of leadership, because it may still commit. */
    @Test
    void pendingWritesHaveAnUnknownOutcomeWhenLeadershipIsLost() {
        PendingWrites writes = new PendingWrites();
        writes.propose(new long[] {1}, 1, 10);
        writes.await(2, 9);
        writes.onLeadershipLost(output);
        writes.onLeadershipLost(output);
        assertThat(output.refused())
                .containsExactly(new Output.Refused(1, Outcome.UNKNOWN), new Output.Refused(2, Outcome.UNKNOWN));
        assertThat(writes.size()).isZero();
    }

    @Test
    void readsThatArriveTogetherShareOneReadIndexRound() {
        LeaderReads reads = readsOf(node);
        reads.add(1, false);
        reads.add(2, false);
        assertThat(reads.needsRound(false, true)).isTrue();
        reads.startRound(7, 100, true);
        assertThat(reads.needsRound(false, true)).isFalse();
        reads.add(3, false);
        reads.startRound(8, 101, true);
        reads.onQuorum(6);
        assertThat(output.ready()).isEmpty();
        reads.onQuorum(7);
        assertThat(output.ready()).containsExactly(new Output.Ready(1, 100), new Output.Ready(2, 100));
        reads.onQuorum(8);
        assertThat(output.ready()).last().isEqualTo(new Output.Ready(3, 101));
        assertThat(reads.size()).isZero();
    }

    @Test
    void pendingReadsAreRefusedWhenLeadershipIsLost() {
        LeaderReads reads = readsOf(node);
        reads.add(1, false);
        reads.startRound(7, 100, true);
        reads.add(2, false);
        reads.onLeadershipLost();
        reads.onLeadershipLost();
        assertThat(output.refused())
                .containsExactly(new Output.Refused(1, Outcome.NOT_LEADER), new Output.Refused(2, Outcome.NOT_LEADER));
        assertThat(reads.size()).isZero();
    }

    /** A write that is refused as BUSY is never appended. */
    @Test
    void tooManyUncommittedBytesAreRefusedAsBusy() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).uncommittedBytesMax(30)), 1);
        long first = leader.propose("a", "1");
        long second = leader.propose("b", "2");
        long third = leader.propose("c", "3");
        assertThat(leader.lines()).containsExactly("NO-OP 0", "SET a 1 0", "SET b 2 0");
        assertThat(leader.outcomeOf(third)).isEqualTo("BUSY");
        Peers.ackLast(leader, 1);
        Peers.ackLast(leader, 1);
        assertThat(leader.outcomeOf(first)).isEqualTo("READY");
        assertThat(leader.outcomeOf(second)).isEqualTo("READY");
        assertThat(leader.outcomeOf(leader.propose("d", "4")))
                .as("space is free again")
                .isEqualTo("WAITING");
    }

    /**
     * The limit applies to all entries that are not known to be committed, including those of earlier terms, and stays
     * accurate after a truncation.
     */
    @Test
    void uncommittedBytesAreCountedThroughTruncationAndRestart() {
        TestNode node = TestNode.of(0, Tuning.of(3).uncommittedBytesMax(30));
        node.with(new HardState(1, -1, 0), 0, Lines.noOp(1), Lines.set("a", "1", 1));
        node.receive(1, Peers.append(2, new EntryId(1, 1), 0, Lines.set("bb", "2", 2)));
        Peers.elect(node, 1);
        assertThat(node.outcomeOf(node.propose("c", "3")))
                .as("8 + 11 + 8 bytes wait")
                .isEqualTo("BUSY");
        Peers.ackLast(node, 1);
        assertThat(node.raft().commitIndex()).isEqualTo(3);
        assertThat(node.outcomeOf(node.propose("c", "x".repeat(21))))
                .as("exactly 30")
                .isEqualTo("WAITING");
        assertThat(node.outcomeOf(node.propose("d", "4"))).isEqualTo("BUSY");
    }

    @Test
    void tooManyPendingRequestsAreRefusedAsBusy() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        List<Input> reads = new ArrayList<>();
        for (int i = 0; i < 65_537; i++) {
            reads.add(new Input.Read(100 + i, Entry.NO_KEY));
        }
        leader.turn(reads.toArray(Input[]::new));
        assertThat(leader.refused).containsExactly(new Output.Refused(100 + 65_536, Outcome.BUSY));
        assertThat(leader.outcomeOf(leader.propose("a", "1"))).isEqualTo("BUSY");
        assertThat(leader.outcomeOf(leader.await(1)))
                .as("a repeat may have been done")
                .isEqualTo("UNKNOWN");
    }

    @Test
    void aFollowerRefusesReadsAndWritesAtOnce() {
        TestNode follower = TestNode.of(0, Tuning.of(3));
        assertThat(follower.outcomeOf(follower.propose("a", "1"))).isEqualTo("NOT_LEADER");
        assertThat(follower.outcomeOf(follower.read())).isEqualTo("NOT_LEADER");
        assertThat(follower.outcomeOf(follower.await(1))).isEqualTo("UNKNOWN");
    }

    @Test
    void aRetryOfACommittedWriteSucceedsAtOnce() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        long write = leader.propose("a", "1");
        long repeat = leader.await(2);
        Peers.ackLast(leader, 1);
        Peers.ackLast(leader, 1);
        assertThat(leader.outcomeOf(write)).isEqualTo("READY");
        assertThat(leader.outcomeOf(repeat)).isEqualTo("READY");
        assertThat(leader.outcomeOf(leader.await(2))).isEqualTo("READY");
        assertThat(leader.lines()).hasSize(2);
    }

    /**
     * Under random partitions, every request gets exactly one response. Successful writes are in the log, and refused
     * ones are not.
     */
    @Property(tries = 60)
    void everyRequestIsAnsweredExactlyOnce(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Cluster cluster = new Cluster(random.nextBoolean() ? Tuning.of(3).strict() : Tuning.of(3), random.split());
        List<Runnable> checks = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            TestNode node = cluster.node(random.nextInt(3));
            String key = "k" + i;
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> {
                    long ticket = node.propose(key, "v");
                    checks.add(() -> checkWrite(cluster, node, ticket, key));
                }
                case 3, 4 -> {
                    long ticket = node.read();
                    checks.add(() -> assertThat(node.outcomeOf(ticket)).isIn("READY", "NOT_LEADER", "NO_LEASE"));
                }
                case 5 -> {
                    long ticket = node.await(node.raft().log().lastIndex());
                    checks.add(() -> assertThat(node.outcomeOf(ticket)).isIn("READY", "UNKNOWN"));
                }
                case 6 -> cluster.isolate(node.id);
                default -> cluster.healAll();
            }
            cluster.advanceMillis(random.nextInt(120));
        }
        cluster.healAll();
        cluster.advanceMillis(5_000);
        checks.forEach(Runnable::run);
    }

    private static void checkWrite(Cluster cluster, TestNode node, long ticket, String key) {
        boolean done = cluster.leader().appliedLines().stream().anyMatch(line -> line.startsWith("SET " + key + " "));
        switch (node.outcomeOf(ticket)) {
            case "READY" -> assertThat(done).as("done: %s", key).isTrue();
            case "NOT_LEADER", "NO_LEASE", "BUSY" ->
                assertThat(done).as("certainly not done: %s", key).isFalse();
            default -> assertThat(node.outcomeOf(ticket)).isEqualTo("UNKNOWN");
        }
    }

    private static LeaderReads readsOf(NodeState leader) {
        Followers followers = new Followers(leader);
        return new LeaderReads(leader, new Offers(leader, followers, new ReadHolders(leader, followers)));
    }
}
