package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a node that has lost its votes, promises and acknowledged entries ({@link Rejoining}). */
final class RejoiningTest {
    private static final long LEASE_MILLIS_MAX = 2000;
    private static final EntryId LONG_LOG = new EntryId(9, 9);
    private static final Entry[] TERM_3 = {Lines.noOp(3), Lines.set("a", "1", 3)};

    private final TestNode node = TestNode.of(2, Tuning.of(3)).with(HardState.forgotten(LEASE_MILLIS_MAX), 0);
    /** The term in the node's pre-vote requests: one more than its term at boot. */
    private long preVoteTerm;

    /** A rejoining node neither campaigns nor votes, so it must not be the target of a transfer. */
    @Test
    void aRejoiningNodeReportsThatItCannotLead() {
        answerAll(3);
        node.receive(0, append(3, 2));
        assertThat(node.sentOf(Message.AppendEntryReply.class))
                .isNotEmpty()
                .allMatch(reply -> reply.capacity().lagging());
        node.advanceMillis(LEASE_MILLIS_MAX);
        node.receive(0, heartbeat(2));
        node.sent.clear();
        node.receive(0, heartbeat(2));
        assertThat(node.sentOf(Message.AppendEntryReply.class))
                .isNotEmpty()
                .noneMatch(reply -> reply.capacity().lagging());
    }

    @Test
    void aRejoiningNodeNeitherVotesNorCampaigns() {
        answerAll(3);
        node.receive(0, Peers.requestPreVote(4, LONG_LOG));
        node.receive(0, Peers.requestVote(5, LONG_LOG));
        assertThat(node.takeSent(Message.RequestVoteReply.class))
                .hasSize(2)
                .noneMatch(Message.RequestVoteReply::granted);
        node.advanceMillis(10_000);
        assertThat(node.sentOf(Message.RequestVote.class)).noneMatch(request -> !request.preVote());
        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().currentTerm()).isEqualTo(5);
        assertThat(node.durableHardState().votedFor()).isEqualTo(HardState.NO_VOTE);
    }

    @Test
    void leadersAreIgnoredUntilEveryMemberHasReportedItsTerm() {
        node.tick();
        assertThat(node.sentTo(0, Message.RequestVote.class)).hasSize(1);
        assertThat(node.sentTo(1, Message.RequestVote.class)).hasSize(1);
        node.receive(0, answer(3));
        node.sent.clear();
        node.receive(0, append(3, 0));
        assertThat(node.sent).as("node 1 may know of a later term").isEmpty();
        assertThat(node.raft().log().lastIndex()).isZero();

        node.advanceMillis(1000);
        assertThat(node.sentTo(0, Message.RequestVote.class))
                .as("asked again, because node 1 may be removed meanwhile")
                .isNotEmpty();
        assertThat(node.sentTo(1, Message.RequestVote.class))
                .as("asked until it answers")
                .isNotEmpty();
        node.receive(1, answer(5));
        node.receive(0, append(3, 0));
        assertThat(node.sentOf(Message.AppendEntryReply.class))
                .as("the leader of term 3 is ignored because of a possible vote in term 5")
                .allMatch(reply -> reply.term() == 5 && !reply.success() && !reply.leaseGranted());
        node.receive(1, append(5, 0));
        assertThat(node.sentTo(1, Message.AppendEntryReply.class)).anyMatch(Message.AppendEntryReply::success);
    }

    /** The peer may have voted for this node between that reply and the restart. */
    @Test
    void aReplyToAnEarlierBootIsIgnored() {
        node.receive(0, answer(3));
        node.receive(1, new Message.RequestVoteReply(3, true, false, 12, List.of()));
        node.sent.clear();
        node.receive(0, append(3, 0));
        assertThat(node.sentOf(Message.AppendEntryReply.class)).isEmpty();
        node.receive(1, answer(3));
        node.receive(0, append(3, 0));
        assertThat(node.sentOf(Message.AppendEntryReply.class)).isNotEmpty();
    }

    @Test
    void aRejoiningNodeVotesOnceItHasCaughtUpAndItsPromisesHaveExpired() {
        answerAll(3);
        node.receive(0, append(3, 2));
        assertThat(node.raft().isRejoining()).as("a promise may still last").isTrue();
        node.advanceMillis(LEASE_MILLIS_MAX - 1);
        node.receive(0, heartbeat(2));
        assertThat(node.raft().isRejoining()).isTrue();
        node.advanceMillis(1);
        node.receive(0, heartbeat(2));
        assertThat(node.raft().isRejoining()).isFalse();
        assertThat(node.durableHardState())
                .as("later promises are shorter, and the vote of this term is unknown")
                .isEqualTo(new HardState(3, HardState.FORGOTTEN_VOTE, 350));
        assertThat(node.events).contains(new Event(Event.Kind.REJOINED, 2, 3));

        node.takeSent(Message.RequestVoteReply.class);
        node.receive(1, Peers.requestVote(3, LONG_LOG));
        node.receive(1, Peers.requestVote(4, LONG_LOG));
        assertThat(node.sentOf(Message.RequestVoteReply.class))
                .extracting(Message.RequestVoteReply::granted)
                .containsExactly(false, true);
    }

    @Test
    void reachingAnOldLeadersCommitIndexDoesNotEndARejoin() {
        answerAll(3);
        node.advanceMillis(LEASE_MILLIS_MAX);
        node.receive(0, append(3, 0));
        assertThat(node.raft().isRejoining())
                .as("nothing of its term is committed")
                .isTrue();
        node.receive(0, append(3, 9));
        assertThat(node.raft().isRejoining())
                .as("9 entries are committed, 2 are here")
                .isTrue();
    }

    /**
     * {@code leaderCommit} is capped at the leader's applied index. Later entries may be committed only because this
     * node had them.
     */
    @Test
    void catchingUpUsesTheLeadersCommitIndexNotItsAppliedIndex() {
        answerAll(3);
        node.advanceMillis(LEASE_MILLIS_MAX);
        node.receive(0, new Message.AppendEntry(3, EntryId.NONE, List.of(TERM_3), 2, 350, 0, 3, null));
        assertThat(node.raft().isRejoining())
                .as("the leader has not confirmed its commit index")
                .isTrue();
        node.receive(0, new Message.AppendEntry(3, new EntryId(2, 3), List.of(), 2, 350, 0, 4, new Message.Echo(1, 6)));
        assertThat(node.raft().isRejoining())
                .as("6 entries are committed, 2 are here")
                .isTrue();
        node.receive(0, heartbeat(2));
        assertThat(node.raft().isRejoining()).isFalse();
    }

    @Test
    void rejoiningEndsOnlyOnceTheLogIsDurable() {
        answerAll(3);
        node.advanceMillis(LEASE_MILLIS_MAX);
        node.diskIsFast = false;
        node.receive(0, append(3, 1));
        assertThat(node.raft().isRejoining()).isTrue();
        node.syncAll();
        assertThat(node.raft().isRejoining()).isFalse();
        assertThat(node.durableHardState().rejoining()).isFalse();
    }

    @Test
    void aRestartRepeatsTheRejoin() {
        answerAll(3);
        node.receive(0, append(3, 1));
        node.advanceMillis(LEASE_MILLIS_MAX - 1);
        node.crash();
        node.boot(node.now);
        node.advanceMillis(1);
        node.receive(0, heartbeat(1));
        assertThat(node.sentOf(Message.AppendEntryReply.class))
                .as("nobody has reported its term since")
                .isEmpty();
        preVoteTerm = 4;
        answerAll(3);
        node.receive(0, heartbeat(1));
        assertThat(node.raft().isRejoining())
                .as("promises from before the restart may still be valid")
                .isTrue();
        node.advanceMillis(LEASE_MILLIS_MAX);
        node.receive(0, heartbeat(1));
        assertThat(node.raft().isRejoining()).isFalse();
    }

    /** Acknowledging is safe, because the entries are durable and the term is at least that of any lost vote. */
    @Test
    void aRejoiningNodeAcknowledgesEntriesAndPromisesLeases() {
        answerAll(3);
        node.receive(0, append(3, 0));
        List<Message.AppendEntryReply> replies = node.sentTo(0, Message.AppendEntryReply.class);
        assertThat(replies).anyMatch(reply -> reply.success() && reply.leaseGranted());
        assertThat(replies.get(replies.size() - 1).matchIndex()).isEqualTo(2);
    }

    /** The leader notices when a follower loses its disk just after an acknowledgement. */
    @Test
    void aLeaderResetsTheMatchIndexOfAFollowerThatLostEntries() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        Peers.ackLast(leader, 1);
        leader.propose("a", "1");
        Peers.ackLast(leader, 1);
        assertThat(leader.raft().commitIndex()).isEqualTo(2);
        Message.AppendEntry before = Peers.lastAppend(leader, 1);
        leader.advanceMillis(50);
        leader.receive(1, Peers.reject(before, EntryId.NONE));
        assertThat(leader.events)
                .as("an answer to an older message is only late")
                .noneMatch(RejoiningTest::isLostEntries);
        Message.AppendEntry after = Peers.lastAppend(leader, 1);
        assertThat(after.prev().index()).isEqualTo(2);
        leader.receive(1, Peers.reject(after, EntryId.NONE));
        assertThat(leader.events).filteredOn(RejoiningTest::isLostEntries).hasSize(1);

        leader.propose("b", "2");
        leader.receive(1, Peers.ack(Peers.append(leader.raft().currentTerm(), EntryId.NONE, 0), 0, 0));
        assertThat(leader.raft().commitIndex())
                .as("the follower's lost entries no longer count")
                .isEqualTo(2);
        Message.AppendEntry again = Peers.lastAppend(leader, 1);
        assertThat(again.prev()).isEqualTo(EntryId.NONE);
        leader.receive(1, Peers.ack(again));
        assertThat(leader.raft().commitIndex()).isEqualTo(3);
    }

    private static boolean isLostEntries(Event event) {
        return event.kind() == Event.Kind.FOLLOWER_LOST_ENTRIES && event.node() == 1;
    }

    private Message.RequestVoteReply answer(long term) {
        return new Message.RequestVoteReply(term, true, false, preVoteTerm, List.of());
    }

    private void answerAll(long term) {
        node.receive(0, answer(term));
        node.receive(1, answer(term));
        node.sent.clear();
    }

    private static Message.AppendEntry append(long term, long commit) {
        return new Message.AppendEntry(
                term, EntryId.NONE, List.of(TERM_3), commit, 350, 0, 1, new Message.Echo(1, commit));
    }

    private static Message.AppendEntry heartbeat(long commit) {
        return new Message.AppendEntry(3, new EntryId(2, 3), List.of(), commit, 350, 0, 2, new Message.Echo(1, commit));
    }
}
