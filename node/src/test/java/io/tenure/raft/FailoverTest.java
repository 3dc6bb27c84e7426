package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules that make elections quick between regions, and possible on slow disks (docs/internals/lease.md, 10). */
final class FailoverTest {
    private static final EntryId FIRST = new EntryId(1, 0);

    private final TestNode node = TestNode.of(1, geo()).with(new HardState(0, 0, 0), 1, LineEncoder.noOp(0));

    private static Tuning geo() {
        Tuning tuning = Tuning.of(3).leaseMillis(1000).electionMillis(1400, 2200);
        tuning.fastFailover = true;
        tuning.diskDeadlineMillis = 3000;
        return tuning;
    }

    @ParameterizedTest
    @CsvSource({"1000, 600", "1200, 720", "350, 600", "0, 1400"})
    void aFollowerCampaignsAfterThreeFifthsOfTheLastRequestedLease(long leaseMillis, long silenceMillis) {
        node.receive(0, Peers.heartbeat(0, 1000, 1));
        node.receive(0, Peers.heartbeat(0, leaseMillis, 2));
        assertAsksForPreVotesAfter(silenceMillis);
    }

    @Test
    void aLeaderOutlastsItsLeaseUntilTheElectionTimeout() {
        Peers.ackLast(Peers.elect(node, 2), 2);
        node.advanceMillis(1400);
        long read = node.read("x");
        assertThat(node.isLeased()).isFalse();
        assertThat(node.outcomeOf(read)).isEqualTo("WAITING");
        node.advanceMillis(1);
        assertThat(node.outcomeOf(read)).isEqualTo("NOT_LEADER");
    }

    @Test
    void aDeniedCandidateAwaitsTheOtherVote() {
        node.receive(0, Peers.heartbeat(0, 1000, 1));
        Peers.campaign(node, 2).receive(0, Peers.vote(1, false));
        assertAsksForPreVotesAfter(600);
    }

    @Test
    void aDeposedLeaderThatDeniesItsVoteCampaignsSoon() {
        Peers.elect(node, 2).receive(0, Peers.requestVote(2, FIRST));
        assertAsksForPreVotesAfter(600);
    }

    @Test
    void aLeaderThatKeepsBeingDeposedLetsTheOthersCampaignFirst() {
        for (long millis : new long[] {600, 3400, 9000, 600}) {
            Peers.elect(node, 2).receive(0, Peers.requestVote(node.raft().currentTerm() + 1, FIRST));
            assertAsksForPreVotesAfter(millis);
        }
    }

    @Test
    void aDeposedLeaderDoesNotWaitIfTheOthersAreNoMajorityWithoutIt() {
        node.receive(0, Peers.heartbeat(0, 1000, 1));
        node.advanceMillis(8800);
        for (int loss = 0; loss < 3; loss++) {
            Peers.elect(node, 2).receive(2, Peers.requestVote(node.raft().currentTerm() + 1, FIRST));
            assertAsksForPreVotesAfter(600);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false, 6600", "0, true, 1400", "110000, false, 1400"})
    void aNodeThatHasRecentlyLostItsMajorityWaitsLongerInItsNextTerm(
            long agoMillis, boolean haveAllResponded, long leadsMillis) {
        Peers.ackLast(Peers.elect(node, 2), 2);
        node.advanceMillis(1401 + agoMillis);
        Peers.ackLast(Peers.elect(node, 2), 2);
        if (haveAllResponded) {
            Peers.ackLast(node, 0);
        }

        node.advanceMillis(leadsMillis);
        long read = node.read("x");
        assertThat(node.isLeased()).isFalse();
        assertThat(node.outcomeOf(read)).isEqualTo("WAITING");
        node.advanceMillis(1);
        assertThat(node.outcomeOf(read)).isEqualTo("NOT_LEADER");
    }

    @Test
    void aLeaderDoesNotWaitLongerForAVoterThatItHasRemoved() {
        Peers.ackLast(Peers.elect(node, 2), 2);
        node.advanceMillis(1401);
        Peers.ackLast(Peers.elect(node, 2), 2);
        node.turn(new Input.Reconfigure(ReconfigurationTest.without(0)));
        Peers.ackLast(node, 2);
        assertThat(node.raft().configuration().voters()).containsExactly(1, 2);

        node.advanceMillis(1401);
        assertThat(node.isLeader()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 0, 1400", "0, 1, 110000, 600", "2, 2, 0, 600"})
    void onlyALeaderThatHasRecentlySucceededItselfIsNotSuspectedEarly(
            int reelected, long term, long agoMillis, long silenceMillis) {
        node.receive(reelected, Peers.heartbeat(0, 1000, 1));
        node.receive(reelected, Peers.heartbeat(1, 1000, 1));
        node.advanceMillis(agoMillis);
        node.receive(0, Peers.heartbeat(term, 1000, 2));
        assertAsksForPreVotesAfter(silenceMillis);
    }

    @Test
    void aLeaderThatReturnsAfterATermOfThisNodeIsSuspectedEarly() {
        node.receive(0, Peers.heartbeat(0, 1000, 1));
        Peers.elect(node, 2).receive(0, Peers.heartbeat(2, 1000, 1));
        assertAsksForPreVotesAfter(600);
    }

    @Test
    void aLeaderThatSteppedAsideKeepsWaitingAfterItHasDeniedAVote() {
        Peers.elect(node, 2).turn(new Input.StepAside());
        node.receive(0, Peers.requestVote(2, FIRST));
        assertAsksForPreVotesAfter(8800);
    }

    @Test
    void aPreVoteIsRepeatedOnlyToARivalWithAnOlderLog() {
        node.wake();
        node.sent.clear();
        node.receive(2, Peers.requestPreVote(1, FIRST));
        assertThat(node.sentOf(Message.RequestVote.class)).isEmpty();
        node.receive(0, Peers.requestPreVote(1, EntryId.NONE));
        assertThat(node.sentTo(0, Message.RequestVote.class)).containsExactly(Peers.requestPreVote(1, FIRST));
    }

    @Test
    void theFirstPromiseAfterAVoteNeedsNoFsync() {
        node.receive(2, Peers.requestVote(1, FIRST));
        node.diskIsFast = false;
        node.receive(2, Peers.heartbeat(1, 1000, 1));
        assertThat(node.sentOf(Message.AppendEntryReply.class)).anyMatch(Message.AppendEntryReply::leaseGranted);
    }

    @Test
    void aVoteCountsHoweverLateItArrives() {
        Peers.campaign(node, 2).advanceMillis(10_000);
        node.receive(0, Peers.requestPreVote(2, FIRST));
        node.advanceMillis(10_000);
        node.receive(2, Peers.vote(1, true, new OldLease(0, 0, 0, 500)));
        Peers.ackLast(node, 2);
        assertThat(node.raft().commitIndex())
                .as("the old lease in the late vote is respected")
                .isOne();
        node.advanceMillis(510);
        assertThat(node.raft().commitIndex()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theElectionTimerStartsWhenTheVoteIsDurable(boolean isCandidate) {
        node.diskIsFast = false;
        if (isCandidate) {
            Peers.campaign(node, 2);
        } else {
            node.receive(2, Peers.requestVote(1, FIRST));
        }
        node.sent.clear();
        node.advanceMillis(2400);
        node.receive(0, Peers.requestPreVote(2, FIRST));
        node.syncAll();
        assertThat(node.sentOf(Message.RequestVote.class)).noneMatch(Message.RequestVote::preVote);
        assertThat(node.sentTo(0, Message.RequestVoteReply.class))
                .extracting(Message.RequestVoteReply::granted)
                .containsExactly(false);
        // A candidate lets two timeouts pass, because its voters may need 2.4 s too.
        assertAsksForPreVotesAfter(isCandidate ? 3 * 1400 : 1400);
    }

    @ParameterizedTest
    @CsvSource({"800, true", "2000, false"})
    void aWriteMayWaitForManyFsyncsIfEachIsQuickEnough(long fsyncMillis, boolean keepsLeading) {
        Peers.elect(node, 2).diskIsFast = false;
        node.propose("x", "1");
        for (long millis = 100; millis <= 6000; millis += 100) {
            Peers.ackLast(node, 2);
            node.advanceMillis(100);
            if (millis % fsyncMillis == 0) {
                node.turn(new Input.Fsynced(1));
            }
        }
        assertThat(node.isLeader()).isEqualTo(keepsLeading);
        assertThat(node.eventKinds().contains(Event.Kind.DISK_STALLED)).isNotEqualTo(keepsLeading);
    }

    @Test
    void aNewLeaderPipelinesToAFollowerThatHasNamedItsLastEntry() {
        node.receive(2, Peers.requestPreVote(1, FIRST));
        Peers.elect(node, 2).propose("x", "1");
        assertThat(Peers.lastAppend(node, 2).prev().index()).isEqualTo(2);
        assertThat(node.sentTo(0, Message.AppendEntry.class)).as("the probe").hasSize(1);
        assertThat(node.raft().successors())
                .as("a pre-vote acknowledges nothing")
                .allMatch(each -> each.matchIndex() == 0);
    }

    @Test
    void aFollowersReadIsAnsweredWithTheFirstCommit() {
        Peers.elect(node, 2).receive(0, new Message.ReadIndex(1, 7));
        node.advanceMillis(1);
        assertThat(node.sentOf(Message.ReadIndexReply.class)).isEmpty();
        Peers.ackLast(node, 2);
        assertThat(node.sentOf(Message.ReadIndexReply.class))
                .extracting(Message.ReadIndexReply::index)
                .containsExactly(2L);
    }

    @ParameterizedTest
    @CsvSource({"3, 4", "2, 2"})
    void onlyAPredecessorThatHasCommittedIsKnownToHaveNoReadLease(long itsCommitIndex, long commitIndex) {
        List<Member> members = IntStream.range(0, 3)
                .mapToObj(id -> new Member(id, Member.Role.VOTER, "h:1", "h:2", "", 0, 0, id == 0))
                .toList();
        Entry named = LineEncoder.members(new Configuration(7, 3, List.of(0, 1, 2), members), 0);
        node.receive(0, Peers.append(1, FIRST, itsCommitIndex, named, LineEncoder.noOp(1)));
        Peers.ackLast(Peers.elect(node, 2), 2);
        assertThat(node.raft().commitIndex()).isEqualTo(commitIndex);
    }

    private void assertAsksForPreVotesAfter(long millis) {
        node.sent.clear();
        node.advanceMillis(millis - 1);
        assertThat(node.sentOf(Message.RequestVote.class)).isEmpty();
        node.advanceMillis(1);
        assertThat(node.sentOf(Message.RequestVote.class)).anyMatch(Message.RequestVote::preVote);
    }
}
