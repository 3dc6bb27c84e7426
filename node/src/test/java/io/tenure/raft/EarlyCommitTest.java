package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OfferedKeys;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.TaggedLines;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The limits and costs of early commit. The simulator's {@code EarlyCommitScripts} have a timeline for each of its
 * safety rules.
 */
final class EarlyCommitTest {
    private final TestNode leader = leaderOf(3);

    @Test
    void nothingIsSentOrAllocatedUnlessEarlyCommitIsRequested() {
        leader.propose("x", "1");
        leader.advanceMillis(100);
        assertThat(leader.sentOf(Message.Synced.class)).isEmpty();
        assertThat(leader.publishedLease().offered()).isSameAs(OfferedKeys.NONE);
    }

    @Test
    void eachFollowerGetsOneEarlyCommitOfferThatEndsAtTheRequestedEntry() {
        leader.propose("x", "1");
        leader.propose("y", "1");
        leader.turn(new Input.Offer(2));
        leader.advanceMillis(100);
        assertThat(leader.sentOf(Message.Synced.class)).hasSize(2).containsOnly(new Message.Synced(0, 2, true));
        assertThat(leader.raft().offeredKeys().indexOf(Lines.hash("x"))).isEqualTo(2);
        assertThat(leader.raft().offeredKeys().indexOf(Lines.hash("y"))).isZero();
        assertThat(leader.raft().earlyCommits().offers()).isEqualTo(2);
    }

    @Test
    void aClusterOfTwoVotersDoesNotUseEarlyCommit() {
        assertThat(leaderOf(2).raft().mayOffer()).isFalse();
    }

    @Test
    void earlyCommitPausesWhileALiveVoterIsShortOfSpace() {
        leader.turn(new Input.DiskLeft(DiskRoom.TIGHT));
        assertThat(leader.raft().mayOffer()).isFalse();
        leader.turn(new Input.DiskLeft(DiskRoom.PLENTY));
        assertThat(leader.raft().mayOffer()).isTrue();

        leader.receive(2, new Message.AppendEntryReply(0, 0, false, true, 1, 1, EntryId.NONE, true));
        assertThat(leader.raft().mayOffer()).isFalse();
        leader.turn(new Input.LinkLost(2));
        assertThat(leader.raft().mayOffer()).isTrue();
    }

    @Test
    void earlyCommitPausesUntilAnAdministrativeEntryIsApplied() {
        leader.turn(new Input.Applied(1, 0, Long.MAX_VALUE), new Input.Administer(LineEncoder.formatUpgrade(3, 0)));
        writeAndOffer("x");
        acknowledge(2);
        assertThat(leader.raft().commitIndex()).isEqualTo(2);
        assertThat(leader.sentOf(Message.Synced.class)).isEmpty();
        leader.turn(new Input.Applied(2, 0, Long.MAX_VALUE));
        assertThat(leader.raft().offeredKeys().lastIndex()).isEqualTo(3);
    }

    @Test
    void longTransactionsAreOfferedForEarlyCommitInStepsAndBlockOnlyTheirOwnKeys() {
        Entry large = transaction("1".repeat(40_000));
        leader.turn(new Input.Propose(100, large), new Input.Propose(101, large), new Input.Offer(3));
        leader.advanceMillis(1);
        assertThat(List.of("a", "b", "c"))
                .map(key -> leader.raft().offeredKeys().indexOf(KeyHash.of(key)))
                .containsExactly(3L, 3L, 0L);
        assertThat(leader.sentOf(Message.Synced.class))
                .map(Message.Synced::index)
                .containsExactly(2L, 2L, 3L, 3L);
    }

    @Test
    void earlyCommitStopsAtATransactionThatIsTooLongToParse() {
        leader.turn(new Input.Applied(1, 0, Long.MAX_VALUE), new Input.Propose(100, transaction("1".repeat(300_000))));
        writeAndOffer("x");
        assertThat(leader.sentOf(Message.Synced.class)).isEmpty();
        acknowledge(2);
        leader.turn(new Input.Applied(2, 0, Long.MAX_VALUE));
        assertThat(leader.sentOf(Message.Synced.class)).containsOnly(new Message.Synced(0, 3, true));
        assertThat(leader.raft().offeredKeys().indexOf(KeyHash.of("c"))).isZero();
    }

    @Test
    void aFollowerServesReadsOfOtherKeysWhileLongTransactionsAreUncommitted() {
        TestNode follower = followerWithAWrite(5);
        Entry large = transaction("1".repeat(40_000));
        follower.receive(0, Peers.append(0, new EntryId(2, 0), 1, large, large, large, Lines.set("y", "1", 0)));
        readAt(follower, 100, "y", 6);
        readAt(follower, 101, "c", 6);
        follower.advanceMillis(1);
        assertThat(follower.ready).map(Output.Ready::ticket).containsExactly(101L);
    }

    /** A leader of version 0.3.0 offers even such a long transaction for early commit, so followers must handle it. */
    @Test
    void atAFollowerATransactionThatIsTooLongToParseBlocksReadsOfAllKeys() {
        TestNode follower = followerWithAWrite(5);
        follower.receive(0, Peers.append(0, new EntryId(2, 0), 1, transaction("1".repeat(300_000))));
        readAt(follower, 100, "c", 3);
        follower.advanceMillis(1);
        assertThat(follower.ready).isEmpty();
        follower.receive(0, Peers.append(0, new EntryId(3, 0), 3));
        assertThat(follower.ready).containsExactly(new Output.Ready(100, 3));
    }

    @Test
    void laterWritesDoNotDelayAWaitingRead() {
        writeAndOffer("x");
        leader.turn(new Input.ReadOffered(100, 2, false));
        leader.advanceMillis(30);
        writeAndOffer("x");
        assertThat(leader.ready).isEmpty();
        acknowledge(2);
        assertThat(leader.ready).contains(new Output.Ready(100, 2));
        assertThat(leader.raft().earlyCommits().readWaits()).isEqualTo(1);
        assertThat(leader.raft().earlyCommits().readWaitNanos()).isBetween(Tuning.nanos(29), Tuning.nanos(30));
    }

    @Test
    void aWaitingReadIsRefusedWhenLeadershipEnds() {
        writeAndOffer("x");
        leader.turn(new Input.ReadOffered(100, 2, false));
        leader.advanceMillis(1);
        leader.turn(new Input.Resign());
        assertThat(leader.outcomeOf(100)).isEqualTo("NOT_LEADER");
        assertThat(leader.raft().earlyCommits().failedReads()).isEqualTo(1);
    }

    @Test
    void aFollowerAmongThreeCommitsEarlyWithoutSendingFsyncReports() {
        TestNode follower = followerWithAWrite(3);
        follower.receive(0, new Message.Synced(0, 2, true));
        assertThat(follower.raft().commitIndex()).isEqualTo(2);
        assertThat(follower.raft().earlyCommits().committedEntries()).isEqualTo(1);
        assertThat(follower.sentOf(Message.Synced.class)).isEmpty();
    }

    @Test
    void aFollowerAmongFiveReportsItsFsyncOnceToEachOtherFollower() {
        TestNode follower = followerWithAWrite(5);
        follower.receive(0, new Message.Synced(0, 2, true));
        follower.tick();
        assertThat(follower.sent)
                .filteredOn(send -> send.message().equals(new Message.Synced(0, 2, false)))
                .map(Output.Send::to)
                .containsExactly(2, 3, 4);
    }

    @Test
    void fsyncReportsCommitNoEntryThatIsLeftFromAnEarlierLeader() {
        TestNode follower = followerWithAWrite(5);
        follower.receive(2, Peers.append(1, new EntryId(1, 0), 1));
        for (int peer : List.of(2, 3, 4)) {
            follower.receive(peer, new Message.Synced(1, 3, peer == 2));
        }
        assertThat(follower.raft().commitIndex()).isEqualTo(1);
    }

    /** The first read waits for a commit, and the second for an entry that has not arrived. */
    @Test
    void aNewTermEndsTheWaitingReadsOfAFollowerAtOnce() {
        TestNode follower = followerWithAWrite(5);
        readAt(follower, 100, "x", 2);
        readAt(follower, 101, "x", 3);
        assertThat(follower.refused).isEmpty();
        follower.receive(2, Peers.append(1, new EntryId(1, 0), 1));
        assertThat(follower.refused)
                .containsExactlyInAnyOrder(
                        new Output.Refused(100, Outcome.BEHIND), new Output.Refused(101, Outcome.BEHIND));
    }

    @Test
    void aFollowerRecomputesWhichKeysBlockReadsInANewTerm() {
        TestNode follower = followerWithAWrite(5);
        follower.receive(0, Peers.append(0, new EntryId(2, 0), 1, Lines.set("x", "2", 0)));
        readAt(follower, 100, "y", 3);
        follower.receive(2, Peers.append(1, new EntryId(1, 0), 2, Lines.noOp(1), Lines.set("y", "1", 1)));
        readAt(follower, 101, "y", 3);
        assertThat(follower.ready).map(Output.Ready::ticket).containsExactly(100L);
    }

    private static TestNode leaderOf(int voters) {
        TestNode elected = Peers.elect(TestNode.of(0, Tuning.of(voters).uncommittedBytesMax(1 << 20)), 1);
        Peers.ackLast(elected, 1);
        assertThat(elected.raft().commitIndex()).isEqualTo(1);
        return elected;
    }

    /** Node 1, which has synced an uncommitted write to x at index 2. */
    private static TestNode followerWithAWrite(int voters) {
        TestNode follower = TestNode.of(1, Tuning.of(voters));
        follower.receive(0, Peers.append(0, EntryId.NONE, 1, Lines.noOp(0), Lines.set("x", "1", 0)));
        return follower;
    }

    private static void readAt(TestNode follower, long ticket, String key, long offeredIndex) {
        follower.sent.clear();
        follower.turn(new Input.ReadHere(ticket, Input.ReadHere.NEWEST, Lines.hash(key)));
        Message.ReadIndex request = follower.sentOf(Message.ReadIndex.class).get(0);
        follower.receive(
                follower.raft().leader(),
                new Message.ReadIndexReply(
                        request.term(), request.number(), follower.raft().commitIndex(), offeredIndex));
    }

    private static Entry transaction(String value) {
        byte[] line = ("TXN SET a " + value + " DEL b 0\n").getBytes(StandardCharsets.UTF_8);
        return TaggedLines.one(0, Entry.MANY_KEYS, Entry.NO_SESSION, 0, line, 0, line.length);
    }

    private void writeAndOffer(String key) {
        leader.propose(key, "1");
        leader.turn(new Input.Offer(leader.raft().log().lastIndex()));
    }

    private void acknowledge(long index) {
        leader.receive(1, Peers.ack(Peers.lastAppend(leader, 1), index, index));
    }
}
