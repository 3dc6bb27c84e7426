package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** No node votes twice in a term, wherever it crashes. */
final class VoteScenarioTest {
    private final Cluster cluster = Cluster.of(3);

    /**
     * One voter loses power before its vote is durable, and another afterwards. Only the first, which never sent its
     * vote, may vote for a second candidate. Term and vote are persisted atomically.
     */
    @Test
    void afterAPowerLossAVoterVotesAgainOnlyIfItsVoteWasNotDurable() {
        for (boolean durable : new boolean[] {false, true}) {
            TestNode voter = TestNode.of(0, Tuning.of(3));
            voter.diskIsFast = false;
            voter.receive(1, Peers.requestVote(7, EntryId.NONE));
            assertThat(voter.takeWrite()).isTrue();
            assertThat(voter.sentOf(Message.RequestVoteReply.class))
                    .as("nothing is sent before it is durable")
                    .isEmpty();
            if (durable) {
                voter.sync();
                assertThat(voter.takeSent(Message.RequestVoteReply.class))
                        .singleElement()
                        .returns(true, Message.RequestVoteReply::granted);
            }
            voter.crash();
            voter.diskIsFast = true;
            voter.boot(Tuning.nanos(2_000));
            assertThat(voter.raft().currentTerm()).isEqualTo(durable ? 7 : HardState.INITIAL.term());
            voter.receive(2, Peers.requestVote(7, EntryId.NONE));
            assertThat(voter.takeSent(Message.RequestVoteReply.class))
                    .singleElement()
                    .returns(!durable, Message.RequestVoteReply::granted);
        }
    }

    /**
     * A candidate crashes after requesting votes. After its restart, it refuses another candidate of that term, because
     * it has voted for itself.
     */
    @Test
    void aCandidateThatCrashedRemembersItsVoteForItself() {
        cluster.favour(1);
        cluster.holdIf(packet -> packet.message() instanceof Message.RequestVoteReply reply && !reply.preVote());
        TestNode candidate = cluster.node(1);
        cluster.advanceUntil(
                c -> !c.inFlight(0, 1).isEmpty() || !c.inFlight(2, 1).isEmpty(), 5_000);
        long term = candidate.raft().currentTerm();
        assertThat(candidate.isLeader()).isFalse();
        cluster.crash(1);
        cluster.isolate(1);
        cluster.restart(1);
        assertThat(candidate.raft().currentTerm()).isEqualTo(term);

        candidate.receive(2, Peers.requestVote(term, EntryId.NONE));
        assertThat(candidate.takeSent(Message.RequestVoteReply.class))
                .singleElement()
                .returns(false, Message.RequestVoteReply::granted);
    }
}
