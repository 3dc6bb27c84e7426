package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Elections after a hint that the leader's process is gone: quick, and no less safe. */
final class HintTest {
    private static final long LEASE_MILLIS = 2_000;

    private final Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
    private final TestNode dead = cluster.elect(0);

    private void hint(int... nodes) {
        for (int id : nodes) {
            cluster.node(id).turn(new Input.PeerGone(0));
        }
        cluster.settle();
    }

    @Test
    void aFollowerCampaignsWithin30MillisOfItsLeadersDeath() {
        cluster.advanceMillis(10);
        cluster.crash(0);
        hint(1, 2);
        assertThat(cluster.node(1).raft().leader()).isEqualTo(Raft.NO_LEADER);
        cluster.advanceMillis(30);
        assertThat(cluster.leader()).isNotNull();
        assertThat(cluster.leader().raft().currentTerm())
                .as("without a split vote")
                .isEqualTo(1);
    }

    /** A closed connection does not prove that the leader is dead, so commits still wait for its lease. */
    @Test
    void theLeaseOfALeaderThatSeemsDeadIsStillAwaited() {
        cluster.advanceMillis(10);
        cluster.isolate(0);
        hint(1, 2);
        cluster.advanceMillis(30);
        TestNode next = cluster.leader();
        assertThat(next).isNotSameAs(dead);
        long write = next.propose("x", "1");
        cluster.settle();
        assertThat(dead.isLeased()).isTrue();
        assertThat(next.outcomeOf(write)).isEqualTo("WAITING");
    }

    /** After a paused majority has ended a leadership, the next election need not wait for a timeout. */
    @Test
    void aLeaderThatCannotRenewItsLeaseReleasesIt() {
        cluster.advanceMillis(10);
        cluster.pause(1);
        cluster.pause(2);
        cluster.advanceMillis(LEASE_MILLIS + 1);
        assertThat(dead.isLeader()).isFalse();
        cluster.resume(1);
        cluster.resume(2);
        cluster.advanceMillis(70);
        TestNode next = cluster.leader();
        assertThat(next).isNotNull();
        long write = next.propose("x", "1");
        cluster.settle();
        assertThat(next.outcomeOf(write)).isEqualTo("READY");
    }

    @Test
    void aPreVoteIsRetriedSoonForNodesThatNoticeTheLeadersDeathLater() {
        cluster.advanceMillis(10);
        cluster.crash(0);
        hint(1);
        cluster.advanceMillis(30);
        assertThat(cluster.leader()).isNull();
        hint(2);
        cluster.advanceMillis(61);
        assertThat(cluster.leader()).isNotNull();
    }

    /** Votes need an fsync, and campaigning again would only queue more of them. */
    @Test
    void aCandidateWaitsForSlowDisksBeforeItCampaignsAgain() {
        cluster.advanceMillis(10);
        cluster.crash(0);
        cluster.node(2).diskIsFast = false;
        hint(1, 2);
        cluster.advanceMillis(250);
        cluster.node(2).diskIsFast = true;
        cluster.node(2).turn();
        cluster.settle();
        assertThat(cluster.leader()).isNotNull();
        assertThat(cluster.leader().raft().currentTerm()).as("in one election").isEqualTo(1);
    }

    @Test
    void aSplitVoteIsRetriedSoon() {
        cluster.advanceMillis(10);
        cluster.crash(0);
        cluster.holdIf(
                packet -> isVote(packet) || (packet.message() instanceof Message.RequestVoteReply && packet.to() == 1));
        hint(1, 2);
        cluster.advanceMillis(25);
        cluster.holdIf(HintTest::isVote);
        cluster.settle();
        assertThat(cluster.node(1).raft().votedFor()).isEqualTo(1);
        assertThat(cluster.node(2).raft().votedFor()).isEqualTo(2);
        cluster.healAll();
        cluster.advanceMillis(60);
        assertThat(cluster.leader()).isNotNull();
    }

    private static boolean isVote(Cluster.Packet packet) {
        return packet.message() instanceof Message.RequestVote request && !request.preVote();
    }

    /** Across regions, two pre-vote requests cross in flight. One node yields, so no second election is needed. */
    @Test
    void simultaneousPreVotesDoNotSplitTheVote() {
        cluster.advanceMillis(10);
        cluster.crash(0);
        cluster.holdIf(packet -> true);
        hint(1, 2);
        cluster.advanceMillis(25);
        assertThat(cluster.node(1).raft().role()).isEqualTo(Role.CANDIDATE);
        assertThat(cluster.node(2).raft().role()).isEqualTo(Role.CANDIDATE);
        cluster.holdIf(packet -> false);
        cluster.settle();
        assertThat(cluster.leader()).isSameAs(cluster.node(1));
        assertThat(cluster.leader().raft().currentTerm()).isEqualTo(1);
    }

    /** One node's suspicion that the leader is dead is not enough for an election. */
    @Test
    void aFalseReportOfADeadLeaderDoesNotReplaceIt() {
        cluster.advanceMillis(10);
        hint(1);
        cluster.advanceMillis(1_000);
        assertThat(dead.isLeader()).isTrue();
        assertThat(dead.raft().currentTerm()).isZero();
        assertThat(cluster.node(1).raft().leader()).isZero();
    }

    /** If no other node suspects the leader, the node returns to its normal election timeout. */
    @Test
    void quickElectionRetriesAreLimited() {
        cluster.advanceMillis(10);
        cluster.crash(0);
        cluster.isolate(1);
        hint(1);
        cluster.advanceMillis(1_000);
        assertThat(cluster.node(1).eventKinds().stream()
                        .filter(each -> each == Event.Kind.ELECTION_TIMEOUT)
                        .count())
                .isBetween(3L, 10L);
    }

    @Test
    void aReportOfADeadFollowerIsIgnored() {
        cluster.node(1).turn(new Input.PeerGone(2));
        assertThat(cluster.node(1).raft().leader()).isZero();
        dead.turn(new Input.PeerGone(1));
        assertThat(dead.isLeader()).isTrue();
    }

    @Test
    void aLeaderThatResignsIsReplacedAtOnce() {
        dead.turn(new Input.LinkLost(1), new Input.LinkLost(2), new Input.Stop(Long.MAX_VALUE));
        cluster.settle();
        cluster.crash(0);
        cluster.advanceMillis(30);
        TestNode next = cluster.leader();
        assertThat(next).isNotNull();
        long write = next.propose("x", "1");
        cluster.settle();
        assertThat(next.outcomeOf(write)).isEqualTo("READY");
    }
}
