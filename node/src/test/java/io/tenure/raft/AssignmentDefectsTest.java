package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Guards against defects seen in public solutions of the assignment. Two lie outside the core: (a) reading the term
 * from the wrong field of a log line, and (k) printing a leader's commit as a follower's in dump.txt. For (m), a
 * missing fsync, this covers only the core's part.
 */
final class AssignmentDefectsTest {
    /** Defect (b): The election timer forgets the vote of the present term, which is then given twice. */
    @Test
    void theElectionTimerDoesNotClearTheVote() {
        TestNode voter = TestNode.of(0, Tuning.of(3));
        voter.receive(1, Peers.requestVote(2, EntryId.NONE));
        for (int i = 0; i < 5; i++) {
            voter.wake();
            assertThat(voter.raft().votedFor()).isEqualTo(1);
        }
        assertThat(voter.raft().currentTerm()).isEqualTo(2);
        voter.sent.clear();
        voter.receive(2, Peers.requestVote(2, new EntryId(9, 2)));
        assertThat(voter.sentOf(Message.RequestVoteReply.class)).noneMatch(Message.RequestVoteReply::granted);
    }

    /** Defect (c): The known leader is persisted as the vote. */
    @Test
    void theKnownLeaderIsNotPersistedAsTheVote() {
        TestNode follower = TestNode.of(0, Tuning.of(5));
        follower.receive(1, Peers.requestVote(2, EntryId.NONE));
        follower.receive(2, Peers.heartbeat(2, 350, 1));
        assertThat(follower.raft().leader()).isEqualTo(2);
        assertThat(follower.durableHardState()).isEqualTo(new HardState(2, 1, 350));
        follower.receive(3, Peers.heartbeat(4, 350, 1));
        assertThat(follower.durableHardState()).isEqualTo(new HardState(4, HardState.NO_VOTE, 350));
    }

    /**
     * Defect (d): Every AppendEntries, even an empty or late one, truncates the log and so loses acknowledged entries.
     */
    @Test
    void aLateOrEmptyAppendEntryTruncatesNothing() {
        TestNode follower = TestNode.of(0, Tuning.of(3));
        Entry[] entries = {Lines.noOp(0), Lines.set("a", "1", 0), Lines.set("b", "2", 0)};
        Message.AppendEntry early = Peers.append(0, EntryId.NONE, 0, entries[0]);
        follower.receive(1, Peers.append(0, EntryId.NONE, 0, entries));
        long acknowledged = 0;
        for (Message.AppendEntry late :
                List.of(early, Peers.append(0, EntryId.NONE, 0), Peers.append(0, new EntryId(1, 0), 0, entries[1]))) {
            follower.receive(1, late);
            for (Message.AppendEntryReply reply : follower.takeSent(Message.AppendEntryReply.class)) {
                assertThat(reply.matchIndex()).as("never regresses").isGreaterThanOrEqualTo(acknowledged);
                acknowledged = reply.matchIndex();
            }
        }
        assertThat(acknowledged).isEqualTo(3);
        assertThat(follower.durableLines()).hasSize(3);
        assertThat(follower.truncations).isEmpty();
    }

    /** Defect (e): A candidate keeps campaigning though another node leads its term. */
    @Test
    void aCandidateFollowsTheLeaderOfItsTerm() {
        TestNode candidate = Peers.campaign(TestNode.of(0, Tuning.of(3)), 1);
        candidate.receive(2, Peers.append(0, EntryId.NONE, 0, Lines.noOp(0)));
        assertThat(candidate.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(candidate.lines()).containsExactly("NO-OP 0");
        candidate.receive(1, Peers.vote(0, true));
        assertThat(candidate.raft().role()).as("a vote that comes too late").isEqualTo(Role.FOLLOWER);
    }

    /**
     * Defect (f): Heartbeat replies from a majority commit the leader's whole log, regardless of replication and terms.
     */
    @Test
    void heartbeatSuccessesCommitNothing() {
        TestNode leader = TestNode.of(0, Tuning.of(3)).with(new HardState(1, -1, 0), 0, Lines.set("a", "1", 1));
        Peers.elect(leader, 1);
        for (int peer = 1; peer <= 2; peer++) {
            leader.receive(peer, new Message.AppendEntryReply(2, 1, true, true, 0, 0, EntryId.NONE, false));
            leader.receive(peer, new Message.AppendEntryReply(2, 1, true, true, 1, 2, EntryId.NONE, false));
        }
        assertThat(leader.raft().commitIndex()).isZero();
    }

    /** Defect (g): The lease is timed from the arrival of the replies instead of the sending of the request. */
    @Test
    void theDelayOfAReplyIsDeductedFromTheLease() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        Message.AppendEntry first = Peers.lastAppend(leader, 1);
        leader.advanceMillis(347);
        leader.receive(1, Peers.ack(first));
        assertThat(leader.isLeased()).isTrue();
        leader.advanceMillis(1);
        assertThat(leader.isLeased()).isFalse();
    }

    /** Defect (h): A follower copies the leader's remaining lease, which is stale and in whole seconds. */
    @Test
    void aFollowerCountsTheWholeLeaseFromItsReceipt() {
        Cluster cluster = Cluster.of(3);
        TestNode leader = cluster.elect(0);
        cluster.hold(0, 1);
        cluster.advanceMillis(200);
        Cluster.Packet first = cluster.inFlight(0, 1).get(0);
        cluster.drop(packet -> packet.to() == 1 && !packet.equals(first));
        cluster.release(0, 1);
        cluster.settle();
        TestNode follower = cluster.node(1);
        follower.receive(2, Peers.requestVote(leader.raft().currentTerm() + 1, new EntryId(9, 9)));
        assertThat(follower.takeSent(Message.RequestVoteReply.class).get(0).oldLeases())
                .containsExactly(new OldLease(0, 0, 0, 350));
    }

    /** Defect (i): A write that fails takes an entry out of the log. */
    @Test
    void aWriteThatFailedStaysInTheLog() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        Peers.ackLast(leader, 1);
        long ticket = leader.propose("a", "1");
        leader.advanceMillis(351);
        assertThat(leader.outcomeOf(ticket))
                .as("not FAIL: it may yet be committed")
                .isEqualTo("UNKNOWN");
        assertThat(leader.durableLines()).containsExactly("NO-OP 0", "SET a 1 0");
        assertThat(leader.truncations).isEmpty();
    }

    /** Defect (j): A leader that has seen a later term goes on answering reads. */
    @Test
    void aLeaderThatSawALaterTermServesNothing() {
        List<Message> later = List.of(
                Peers.requestVote(1, EntryId.NONE),
                Peers.vote(1, false),
                Peers.append(1, EntryId.NONE, 0),
                new Message.RequestVoteReply(1, true, false, 1, List.of()),
                new Message.AppendEntryReply(1, 1, false, false, 0, 0, EntryId.NONE, false));
        for (Message message : later) {
            TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
            Peers.ackLast(leader, 1);
            assertThat(leader.isLeased()).isTrue();
            leader.receive(2, message);
            assertThat(leader.isLeased()).as("%s", message).isFalse();
            assertThat(leader.outcomeOf(leader.read())).isEqualTo("NOT_LEADER");
        }
    }

    /** Defect (l): Voting with an empty log fails. */
    @Test
    void aNodeWithAnEmptyLogVotesAndCampaigns() {
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.receive(1, Peers.requestVote(0, EntryId.NONE));
        assertThat(node.takeSent(Message.RequestVoteReply.class)).allMatch(Message.RequestVoteReply::granted);
        Peers.elect(node, 2);
        assertThat(node.sentOf(Message.RequestVote.class))
                .allMatch(request -> request.last().equals(EntryId.NONE));
    }

    /** Defect (m): Writes are acknowledged without an fsync. */
    @Test
    void noWriteIsAcknowledgedBeforeItIsSynced() {
        Cluster cluster = Cluster.of(3);
        TestNode leader = cluster.elect(0);
        cluster.nodes().forEach(node -> node.diskIsFast = false);
        long ticket = leader.propose("a", "1");
        cluster.settle();
        cluster.nodes().forEach(TestNode::takeWrite);
        cluster.advanceMillis(100);
        assertThat(leader.outcomeOf(ticket)).isEqualTo("WAITING");
        cluster.nodes().forEach(node -> cluster.crash(node.id));
        cluster.nodes().forEach(node -> cluster.restart(node.id));
        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(node.lines()).containsExactly("NO-OP 0"));
    }

    /** Defect (n): The wait for old leases is computed from only some of the votes. */
    @Test
    void theLongestOldLeaseIsAwaitedInAnyOrderOfVotes() {
        long[][] reported = {{300, 10, 0}, {10, 300, 0}, {10, 20, 300}};
        for (long[] remaining : reported) {
            TestNode leader = TestNode.of(0, Tuning.of(5).leaseMillis(2_000));
            if (remaining[2] > 0) {
                leader.receive(3, Peers.heartbeat(-1, 400 + remaining[2], 1));
            }
            Peers.campaign(leader, 1, 2);
            leader.receive(1, Peers.vote(0, true, new OldLease(3, -1, 0, remaining[0])));
            leader.receive(2, Peers.vote(0, true, new OldLease(3, -1, 0, remaining[1])));
            Peers.ackLast(leader, 1);
            Peers.ackLast(leader, 2);
            leader.advanceMillis(299);
            assertThat(leader.raft().commitIndex()).as("%s", remaining).isZero();
            leader.advanceMillis(1);
            assertThat(leader.raft().commitIndex()).as("%s", remaining).isEqualTo(1);
        }
    }
}
