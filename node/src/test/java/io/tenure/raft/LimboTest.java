package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.OldLease;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.TaggedLines;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/**
 * Which reads a lease allows (docs/internals/lease.md, 5.2 and 8.1). A key is in limbo, and cannot be read, while a new
 * leader does not know whether a write to it is committed.
 */
final class LimboTest {
    private static final OldLease LEASE_OF_2 = new OldLease(2, 1, 0, 300);

    @Test
    void aNewLeaderBlocksLeaseReadsOfTheKeysOfAllUncommittedEntries() {
        TestNode leader = ledWithOldEntries(Tuning.of(3));
        Lease lease = leader.usableLease();
        assertThat(lease.limbo().contains(Lines.hash("committed"))).isFalse();
        assertThat(lease.limbo().contains(Lines.hash("first"))).isTrue();
        assertThat(lease.limbo().contains(Lines.hash("last"))).isTrue();
        assertThat(lease.limbo().contains(Lines.hash("other"))).isFalse();
        assertThat(lease.limbo().contains(0)).as("a NO-OP's hash").isFalse();
    }

    /** Above the limit, tracking single keys costs too much, so all keys are blocked. */
    @Test
    void tooManyInheritedEntriesBlockLeaseReadsOfAllKeys() {
        assertThat(ledWithOldEntries(Tuning.of(3).limboKeysMax(3))
                        .usableLease()
                        .limbo()
                        .contains(Lines.hash("other")))
                .isFalse();
        assertThat(ledWithOldEntries(Tuning.of(3).limboKeysMax(2))
                        .usableLease()
                        .limbo()
                        .contains(Lines.hash("other")))
                .isTrue();
    }

    /** Parsing long transactions would delay the first heartbeat. */
    @Test
    void longInheritedTransactionsBlockLeaseReadsOfAllKeys() {
        assertThat(isOtherKeyInLimboAfter("v")).isFalse();
        assertThat(isOtherKeyInLimboAfter("v".repeat(300 << 10))).isTrue();
    }

    @Test
    void anInheritedTransactionBlocksLeaseReadsOfEachOfItsKeys() {
        Lease.Limbo limbo = limboAfterTransaction("v");
        assertThat(limbo.contains(KeyHash.of("a"))).isTrue();
        assertThat(limbo.contains(KeyHash.of("b"))).isTrue();
    }

    private static boolean isOtherKeyInLimboAfter(String value) {
        return limboAfterTransaction(value).contains(Lines.hash("other"));
    }

    private static Lease.Limbo limboAfterTransaction(String value) {
        byte[] line = ("TXN DEL a SET b " + value + " 1\n").getBytes(StandardCharsets.UTF_8);
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.with(new HardState(1, -1, 0), 0, TaggedLines.one(1, Entry.MANY_KEYS, 1, 1, line, 0, line.length));
        TestNode leader = Peers.elect(node, 1, LEASE_OF_2);
        Peers.ackLast(leader, 1);
        return leader.usableLease().limbo();
    }

    /**
     * A new leader has a lease after one round of heartbeats, and serves the keys that no uncommitted entry writes long
     * before it may commit.
     */
    @Test
    void aLeaderWaitingForAnOldLeaseReadsAtTheCommitIndexOfItsElection() {
        TestNode leader = ledWithOldEntries(Tuning.of(3));
        assertThat(leader.raft().commitIndex()).as("still waiting").isEqualTo(1);
        assertThat(leader.usableLease().readIndexFloor()).isEqualTo(1);
        assertThat(leader.usableLease().term()).isEqualTo(2);
    }

    @Test
    void theTermsFirstCommitUnblocksAllKeysAndRaisesTheReadIndex() {
        TestNode leader = ledWithOldEntries(Tuning.of(3));
        leader.advanceMillis(300);
        assertThat(leader.raft().commitIndex()).isEqualTo(5);
        assertThat(leader.usableLease().limbo().isEmpty()).isTrue();
        assertThat(leader.usableLease().readIndexFloor()).isEqualTo(5);
        assertThat(leader.appliedLines()).hasSize(5);
    }

    /**
     * The previous leader may have committed more than this one knows, and a follower's read does not check for keys
     * with possibly committed writes.
     */
    @Test
    void aLeaderWaitingForAnOldLeaseDefersReadIndexReplies() {
        TestNode leader = ledWithOldEntries(Tuning.of(3));
        leader.receive(1, new Message.ReadIndex(2, 7));
        assertThat(leader.sentOf(Message.ReadIndexReply.class)).isEmpty();

        leader.advanceMillis(300);
        Peers.ackLast(leader, 1);
        assertThat(leader.sentOf(Message.ReadIndexReply.class)).containsExactly(new Message.ReadIndexReply(2, 7, 5));
    }

    /**
     * Reads that arrive before a new leader has a lease are served once it has one, except for keys that an inherited,
     * uncommitted entry writes.
     */
    @Test
    void aReadOutsideLimboDoesNotWaitForTheFirstCommit() {
        TestNode leader = electedWithOldEntries(Tuning.of(3));
        long read = leader.read("other");
        long inLimbo = leader.read("last");
        long byQuorum = leader.read();
        assertThat(leader.outcomeOf(read)).isEqualTo("WAITING");
        leader.now++;
        Peers.ackLast(leader, 1);
        assertThat(leader.ready).containsExactly(new Output.Ready(read, 1));
        leader.advanceMillis(300);
        Peers.ackLast(leader, 1);
        assertThat(leader.raft().commitIndex()).isEqualTo(5);
        Peers.ackLast(leader, 1);
        assertThat(leader.ready)
                .containsExactly(
                        new Output.Ready(read, 1), new Output.Ready(inLimbo, 5), new Output.Ready(byQuorum, 5));
    }

    /** The lease may have ended unnoticed before the read arrived. */
    @Test
    void suchAReadNeedsAMajorityAfterItsArrival() {
        TestNode leader = ledWithOldEntries(Tuning.of(3));
        long read = leader.read("other");
        leader.advanceMillis(1);
        assertThat(leader.isLeased()).isTrue();
        assertThat(leader.outcomeOf(read)).isEqualTo("WAITING");
        Peers.ackLast(leader, 1);
        assertThat(leader.outcomeOf(read)).isEqualTo("READY");
    }

    /**
     * The leader's own uncommitted writes block no reads, because the old value is still the latest acknowledged one.
     */
    @Test
    void aLeadersOwnUncommittedWritesDoNotBlockLeaseReads() {
        TestNode leader = ledWithOldEntries(Tuning.of(3));
        leader.propose("other", "1");
        assertThat(leader.usableLease().limbo().contains(Lines.hash("other"))).isFalse();
        assertThat(leader.usableLease().limbo().contains(Lines.hash("last"))).isTrue();
    }

    /** Writes need only a majority, and reads fall back to a quorum check. */
    @Test
    void withoutALeaseWritesGoOnAndReadsAskTheMajority() {
        TestNode leader = lapsed(Tuning.of(3));
        long write = leader.propose("x", "1");
        long read = leader.read();
        Peers.ackLast(leader, 1);
        assertThat(leader.outcomeOf(write)).isEqualTo("READY");
        assertThat(leader.outcomeOf(read)).isEqualTo("READY");
    }

    /**
     * {@code strictLease} refuses reads and writes without a lease; whether a repeated write was done stays unknown.
     */
    @Test
    void strictLeaseRefusesEverythingWithoutALease() {
        TestNode leader = lapsed(Tuning.of(3).strict());
        assertThat(leader.outcomeOf(leader.propose("x", "1"))).isEqualTo("NO_LEASE");
        assertThat(leader.outcomeOf(leader.read())).isEqualTo("NO_LEASE");
        assertThat(leader.outcomeOf(leader.await(1))).isEqualTo("UNKNOWN");
        assertThat(leader.lines()).containsExactly("NO-OP 0");
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased()).as("a new promise").isTrue();
        assertThat(leader.outcomeOf(leader.propose("x", "1"))).isEqualTo("WAITING");
        assertThat(leader.outcomeOf(leader.await(1))).isEqualTo("READY");
    }

    /**
     * With {@code strictLease}, a new leader appends nothing, requests no promise and serves no client until old leases
     * have expired.
     */
    @Test
    void strictLeaseAppendsTheNoOpAfterOldLeasesEnd() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).strict()), 1, new OldLease(2, -1, 0, 300));
        assertThat(leader.eventKinds()).contains(Event.Kind.WAITING_FOR_OLD_LEASE);
        leader.advanceMillis(299);
        assertThat(leader.lines()).isEmpty();
        assertThat(leader.sentOf(Message.AppendEntry.class)).allMatch(append -> append.leaseMillis() == 0);
        assertThat(leader.outcomeOf(leader.propose("x", "1"))).isEqualTo("NO_LEASE");
        assertThat(leader.outcomeOf(leader.read())).isEqualTo("NO_LEASE");
        leader.sent.clear();
        leader.advanceMillis(1);
        assertThat(leader.lines()).containsExactly("NO-OP 0");
        Message.AppendEntry first = Peers.lastAppend(leader, 1);
        assertThat(first.leaseMillis()).isEqualTo(350);
        assertThat(first.entries()).hasSize(1);
        leader.receive(1, Peers.ack(first, 0, 1));
        assertThat(leader.isLeased()).as("before the NO-OP is committed").isFalse();
        leader.receive(1, Peers.ack(first));
        assertThat(leader.isLeased()).isTrue();
    }

    /** The wait is skipped if there is no old lease, and ends early if the old leader has provably stepped down. */
    @Test
    void strictLeaseAppendsTheNoOpAtOnceWithoutOldLeases() {
        assertThat(Peers.elect(TestNode.of(0, Tuning.of(3).strict()), 1).lines())
                .containsExactly("NO-OP 0");
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).strict()), 1, new OldLease(2, -1, 0, 300));
        leader.receive(2, Peers.vote(0, false));
        assertThat(leader.lines()).containsExactly("NO-OP 0");
    }

    /**
     * The old leader's clock is as slow, and the voters' clocks as fast, as the drift bound allows. The new leader
     * still commits nothing during the old lease.
     */
    @Test
    void aNewLeaderCommitsNothingWhileAnOldLeaseIsValid() {
        for (boolean strict : new boolean[] {false, true}) {
            Tuning tuning = Tuning.of(3).leaseMillis(2_000).drift(0.1);
            Cluster cluster = new Cluster(strict ? tuning.strict() : tuning);
            cluster.skew(0, 0.9).skew(1, 1.1).skew(2, 1.1);
            TestNode old = cluster.elect(0);
            cluster.advanceMillis(500);
            cluster.isolate(0);
            cluster.advanceUntil(c -> c.node(1).isLeader() || c.node(2).isLeader(), 3_000);
            TestNode next = cluster.leader();
            assertThat(old.isLeased()).as("elected during the old lease").isTrue();
            long term = next.raft().currentTerm();
            while (old.isLeased()) {
                assertThat(next.isLeader()).isTrue();
                assertThat(next.applied).noneMatch(entry -> entry.term() == term);
                cluster.advanceMillis(1);
            }
            long lapsedAt = cluster.worldNanos();
            cluster.advanceUntil(c -> next.applied.stream().anyMatch(entry -> entry.term() == term), 1_000);
            assertThat(cluster.worldNanos() - lapsedAt).as("and not much later").isLessThan(Tuning.nanos(450));
        }
    }

    /**
     * Returns a leader of term 2 with a lease and with entries of term 1, one known to be committed. Node 2 may hold a
     * lease for 300 ms.
     */
    private static TestNode ledWithOldEntries(Tuning tuning) {
        TestNode leader = electedWithOldEntries(tuning);
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased()).isTrue();
        return leader;
    }

    /** Returns a leader of term 2 that waits for an old lease, and has no promises yet. */
    private static TestNode electedWithOldEntries(Tuning tuning) {
        TestNode leader = TestNode.of(0, tuning);
        leader.with(
                new HardState(1, -1, 0),
                1,
                Lines.set("committed", "1", 1),
                Lines.set("first", "1", 1),
                Lines.noOp(1),
                Lines.set("last", "1", 1));
        return Peers.elect(leader, 1, LEASE_OF_2);
    }

    /** Returns a leader of term 0 whose NO-OP is committed and whose lease has expired. */
    private static TestNode lapsed(Tuning tuning) {
        TestNode leader = Peers.elect(TestNode.of(0, tuning), 1);
        Peers.ackLast(leader, 1);
        leader.advanceMillis(349);
        assertThat(leader.isLeased()).isFalse();
        assertThat(leader.isLeader()).isTrue();
        return leader;
    }
}
