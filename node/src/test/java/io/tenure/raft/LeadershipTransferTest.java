package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import io.tenure.raft.lease.Release;
import io.tenure.raft.lease.Releases;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests each rule of leadership transfers, graceful stops and lease releases (thesis, 3.10; docs/internals/lease.md,
 * 6).
 */
final class LeadershipTransferTest {
    private static final long TICKET = 77;
    private static final long LEASE_MILLIS = 2_000;

    private final Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
    private final TestNode leader = cluster.elect(0);

    private String transferTo(TestNode node, int target) {
        node.turn(new Input.Transfer(TICKET, target, Long.MAX_VALUE));
        return node.outcomeOf(TICKET);
    }

    @Test
    void aTransferToTheLeaderItselfSucceedsAtOnce() {
        assertThat(transferTo(leader, 0)).isEqualTo("READY");
        assertThat(leader.raft().holdsRequests()).isFalse();
    }

    @Test
    void aLeaderThatStepsAsideEndsItsLeaseAndVotesButDoesNotCampaign() {
        cluster.isolate(2);
        leader.turn(new Input.StepAside());
        assertThat(leader.publishedLease()).isNull();
        assertThat(leader.raft().wakeAtNanos() - leader.now)
                .isGreaterThanOrEqualTo(4 * leader.raft().timing().electionTimeoutMaxNanos());
        cluster.settle();
        cluster.advanceMillis(100);
        assertThat(cluster.node(1).isLeader()).isTrue();
    }

    @Test
    void aFollowerRefusesATransfer() {
        assertThat(transferTo(cluster.node(1), 2)).isEqualTo("NOT_LEADER");
    }

    @Test
    void aTransferToANonMemberIsRefused() {
        assertThat(transferTo(leader, 7)).isEqualTo("TARGET_UNKNOWN");
    }

    @Test
    void aTransferToAnUnresponsiveNodeIsRefused() {
        cluster.isolate(2);
        cluster.advanceMillis(500);
        assertThat(transferTo(leader, 2)).isEqualTo("TARGET_SILENT");
    }

    @Test
    void aTransferWithoutASuitableTargetNamesAResponsiveNodeInItsError() {
        cluster.isolate(2);
        cluster.node(1).turn(new Input.DiskSpace(true, 0, 0));
        cluster.advanceMillis(500);
        assertThat(transferTo(leader, Input.Transfer.ANY)).isEqualTo("TARGET_FULL");
    }

    @Test
    void aTransferToANodeFarBehindIsRefused() {
        Cluster small = new Cluster(Tuning.of(3).logWindowBytesMax(64).inflightBytesMax(64));
        TestNode node = small.elect(0);
        // The follower replies, but receives no entries.
        small.holdIf(packet -> packet.to() == 2
                && packet.message() instanceof Message.AppendEntry append
                && !append.entries().isEmpty());
        for (int i = 0; i < 20; i++) {
            node.propose("key" + i, "a value of some length");
            small.settle();
        }
        small.advanceMillis(60);
        assertThat(transferTo(node, 2)).isEqualTo("TARGET_BEHIND");
        node.turn(new Input.Transfer(TICKET + 1, Input.Transfer.ANY, Long.MAX_VALUE));
        small.settle();
        assertThat(small.node(1).isLeader()).isTrue();
    }

    @Test
    void aTransferToANodeThatLagsOrIsOutOfSpaceIsRefused() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        Peers.ackLast(leader, 1);
        Message.AppendEntryReply ack = Peers.ack(Peers.lastAppend(leader, 2));
        leader.receive(2, but(ack, false, true));
        assertThat(transferTo(leader, 2)).isEqualTo("TARGET_BEHIND");
        leader.refused.clear();
        leader.receive(2, but(ack, true, false));
        assertThat(transferTo(leader, 2)).isEqualTo("TARGET_FULL");
        leader.refused.clear();
        leader.receive(2, ack);
        transferTo(leader, 2);
        assertThat(leader.refused).isEmpty();
    }

    private static Message.AppendEntryReply but(Message.AppendEntryReply ack, boolean diskFull, boolean lagging) {
        return new Message.AppendEntryReply(
                ack.term(),
                ack.seq(),
                true,
                true,
                ack.matchIndex(),
                ack.receivedIndex(),
                EntryId.NONE,
                0,
                new Message.Capacity(diskFull, lagging));
    }

    @Test
    void aSecondConcurrentTransferIsRefused() {
        cluster.hold(0, 1);
        assertThat(transferTo(leader, 1)).isEqualTo("WAITING");
        leader.turn(new Input.Transfer(TICKET + 1, 2, Long.MAX_VALUE));
        assertThat(leader.outcomeOf(TICKET + 1)).isEqualTo("TRANSFER_IN_PROGRESS");
        assertThat(leader.raft().holdsRequests()).isTrue();
    }

    @Test
    void theTargetCatchesUpFirstAndWritesAreRefusedMeanwhile() {
        cluster.hold(0, 1);
        leader.propose("x", "1");
        cluster.settle();
        assertThat(transferTo(leader, 1)).isEqualTo("WAITING");
        cluster.settle();
        assertThat(leader.isLeased()).as("until the target has everything").isTrue();
        assertThat(leader.outcomeOf(leader.propose("x", "2"))).isEqualTo("BUSY");

        cluster.release(0, 1);
        cluster.settle();

        assertThat(cluster.node(1).isLeader()).isTrue();
        assertThat(leader.outcomeOf(TICKET)).isEqualTo("READY");
        assertThat(leader.raft().holdsRequests()).isFalse();
        assertThat(cluster.node(1).appliedLines()).contains("SET x 1 0").doesNotContain("SET x 2 0");
    }

    @Test
    void noLeasePromiseIsRequestedAfterTimeoutNow() {
        cluster.holdIf(packet -> packet.message() instanceof Message.TimeoutNow);
        transferTo(leader, 1);
        cluster.settle();
        leader.sent.clear();
        leader.advanceMillis(60);
        assertThat(leader.sentOf(Message.AppendEntry.class)).isNotEmpty().allMatch(append -> append.leaseMillis() == 0);
    }

    /**
     * A lease release starts a new lease epoch. Promises from the old epoch may have been released, so they must not
     * extend the new lease.
     */
    @Test
    void repliesFromBeforeALeaseReleaseDoNotGrantANewLease() {
        cluster.hold(1, 0);
        cluster.hold(2, 0);
        cluster.advanceMillis(55);
        cluster.holdIf(packet -> packet.message() instanceof Message.TimeoutNow);
        transferTo(leader, 1);
        leader.turn(new Input.LinkLost(1));
        assertThat(leader.outcomeOf(TICKET))
                .as("the link to the target is lost")
                .isEqualTo("TRANSFER_ABORTED");
        cluster.inFlight(1, 0).forEach(cluster::deliver);
        cluster.inFlight(2, 0).forEach(cluster::deliver);
        assertThat(leader.isLeased()).isFalse();

        cluster.drop(packet -> packet.message() instanceof Message.TimeoutNow);
        cluster.healAll();
        cluster.advanceMillis(60);
        assertThat(leader.usableLease().epoch()).isEqualTo(1);
    }

    /**
     * A response without a promise keeps the leader from stepping down, but does not show that the follower's disk
     * works.
     */
    @Test
    void afterAnAbortedTransferTheNextTargetMustFirstGrantTheLeaseAgain() {
        cluster.holdIf(packet -> packet.message() instanceof Message.TimeoutNow);
        transferTo(leader, 1);
        cluster.advanceMillis(60);
        cluster.isolate(2);
        leader.turn(new Input.LinkLost(1));
        assertThat(leader.outcomeOf(TICKET)).isEqualTo("TRANSFER_ABORTED");
        leader.turn(new Input.Transfer(TICKET + 1, 2, Long.MAX_VALUE));
        assertThat(leader.outcomeOf(TICKET + 1)).isEqualTo("TARGET_SILENT");
    }

    /** During a transfer, the leader requests no lease promises, but still needs replies to remain the leader. */
    @Test
    void aLeaderThatNobodyAnswersStepsDownInATransferToo() {
        Cluster short350 = Cluster.of(3);
        TestNode node = short350.elect(0);
        short350.holdIf(packet -> packet.message() instanceof Message.TimeoutNow);
        node.turn(new Input.Transfer(TICKET, 1, Long.MAX_VALUE));
        short350.advanceMillis(380);
        assertThat(node.isLeader()).as("a lease length after the last promise").isTrue();
        short350.advanceMillis(100);
        assertThat(node.isLeader()).as("after it was given up").isTrue();
        node.turn(new Input.Transfer(TICKET + 1, 1, Long.MAX_VALUE));
        short350.isolate(0);
        short350.advanceMillis(360);
        assertThat(node.isLeader()).isFalse();
        assertThat(node.raft().holdsRequests()).isTrue();
        short350.advanceMillis(401);
        assertThat(node.outcomeOf(TICKET + 1)).isEqualTo("TRANSFER_UNCONFIRMED");
        assertThat(node.raft().holdsRequests()).isFalse();
    }

    @Test
    void aStoppingLeaderTransfersLeadership() {
        leader.turn(new Input.Stop(Long.MAX_VALUE));
        assertThat(leader.raft().hasResigned()).isFalse();
        cluster.settle();
        assertThat(leader.raft().hasResigned()).isTrue();
        assertThat(cluster.leader()).isNotSameAs(leader);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 100, 1", "2, 1, 100, 2", "2, 1, 61000, 1"})
    void aStoppingLeaderAvoidsTheFollowerThatHasJustRestarted(int first, int last, int millis, int successor) {
        leader.turn(new Input.LinkUp(first));
        cluster.advanceMillis(100);
        leader.turn(new Input.LinkUp(last));
        cluster.advanceMillis(millis);

        leader.turn(new Input.Stop(Long.MAX_VALUE));
        cluster.settle();

        assertThat(cluster.leader()).isSameAs(cluster.node(successor));
    }

    @Test
    void aStoppingLeaderPrefersARestartedFollowerToOneThatLags() {
        leader.turn(new Input.LinkUp(2));
        cluster.node(1).diskIsFast = false;
        for (int i = 0; i <= LeadershipTransfer.SMALL_LAG_ENTRIES; i++) {
            leader.propose("k", "v");
        }
        cluster.settle();

        leader.turn(new Input.Stop(Long.MAX_VALUE));
        cluster.settle();

        assertThat(cluster.leader()).isSameAs(cluster.node(2));
    }

    /** A release would make the third node campaign against the successor. */
    @Test
    void aStoppingLeaderWaitsWhileItsSuccessorSyncsTheLogAndThenItsVote() {
        Tuning slowDisks = Tuning.of(3);
        slowDisks.diskDeadlineMillis = 3_000;
        Cluster cluster = new Cluster(slowDisks);
        TestNode leader = cluster.elect(0);
        cluster.others(0).forEach(node -> node.diskIsFast = false);
        leader.propose("a", "1");
        leader.turn(new Input.Stop(Tuning.nanos(1_000)));
        cluster.advanceMillis(250);
        cluster.others(0).forEach(TestNode::syncAll);
        cluster.node(2).diskIsFast = true;

        cluster.advanceMillis(900);
        assertThat(leader.raft().hasResigned()).isFalse();

        cluster.node(1).diskIsFast = true;
        cluster.node(1).syncAll();
        cluster.settle();
        assertThat(cluster.leader()).isSameAs(cluster.node(1));
        assertThat(cluster.leader().raft().currentTerm()).isEqualTo(1);
    }

    /** The lease must end before its release is sent. */
    @Test
    void aStoppingLeaderResignsWhenTheTransferTimesOut() {
        cluster.holdIf(packet -> packet.message() instanceof Message.TimeoutNow);
        leader.turn(new Input.Stop(Tuning.nanos(100)));
        cluster.advanceMillis(99);
        assertThat(leader.raft().hasResigned()).isFalse();
        cluster.hold(0, 1);
        cluster.hold(0, 2);
        cluster.advanceMillis(1);
        assertThat(leader.raft().hasResigned()).isTrue();
        assertThat(leader.publishedLease()).isNull();
        assertThat(cluster.inFlight(0, 2))
                .extracting(Cluster.Packet::message)
                .contains(new Message.LeaseRelease(0, new Release(0, 0, 1)));
    }

    /** A stopping leader still serves lease reads while its successor catches up. */
    @Test
    void aStoppingLeaderSendsNoLeaseReleaseWhileItStillUsesItsLease() {
        TestNode stopping = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        Peers.ackLast(stopping, 1);
        stopping.propose("k", "v");
        stopping.turn(new Input.Stop(Tuning.nanos(100)));
        assertThat(stopping.isLeased()).isTrue();
        assertThat(stopping.sentOf(Message.LeaseRelease.class)).isEmpty();
    }

    @Test
    void aStoppingNodeDoesNotCampaign() {
        TestNode follower = cluster.node(1);
        follower.turn(new Input.Stop(Long.MAX_VALUE));
        assertThat(follower.raft().hasResigned()).isTrue();
        follower.receive(0, new Message.TimeoutNow(0, new Release(0, 0, 0), TransferCause.OTHER));
        follower.advanceMillis(2_000);
        assertThat(follower.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(follower.raft().currentTerm()).isZero();
    }

    @Test
    void aTimeoutNowOfAnEarlierTermStartsNoElection() {
        cluster.isolate(0);
        TestNode next = cluster.elect(1);
        TestNode follower = cluster.node(2);
        long term = follower.raft().currentTerm();
        follower.receive(0, new Message.TimeoutNow(0, new Release(0, 0, 0), TransferCause.OTHER));
        assertThat(follower.raft().currentTerm()).isEqualTo(term);
        assertThat(next.isLeader()).isTrue();
    }

    @Test
    void aRestartedNodeReleasesItsEarlierLeases() {
        cluster.advanceMillis(100);
        cluster.crash(0);
        TestNode next = cluster.elect(1);
        long write = next.propose("x", "1");
        cluster.settle();
        assertThat(next.outcomeOf(write)).isEqualTo("WAITING");

        cluster.isolate(0);
        cluster.restart(0);
        leader.turn(new Input.LinkUp(1));
        Message.LeaseRelease release =
                leader.sentTo(1, Message.LeaseRelease.class).get(0);
        assertThat(release.release()).isEqualTo(new Release(0, 0, Release.ALL_EPOCHS));
        next.receive(0, release);

        assertThat(next.outcomeOf(write)).isEqualTo("READY");
    }

    @Test
    void aRestartedNodeDoesNotReleaseTheLeaseThatItHasWonSince() {
        TestNode restarted = TestNode.of(0, Tuning.of(3)).with(new HardState(3, 0, 0), 0);
        Peers.ackLast(Peers.elect(restarted, 1), 1);
        assertThat(restarted.isLeased()).isTrue();
        restarted.turn(new Input.LinkUp(2));
        assertThat(restarted.sentTo(2, Message.LeaseRelease.class))
                .containsExactly(new Message.LeaseRelease(4, new Release(0, 3, Release.ALL_EPOCHS)));
    }

    @Test
    void aNodeThatNeverLedSendsNoLeaseRelease() {
        TestNode fresh = TestNode.of(1, Tuning.of(3));
        fresh.turn(new Input.LinkUp(0));
        assertThat(fresh.sentOf(Message.LeaseRelease.class)).isEmpty();
    }

    /** A rejoining node does not know in which terms it led. */
    @Test
    void aRejoiningNodeSendsNoLeaseRelease() {
        TestNode lost = TestNode.of(1, Tuning.of(3)).with(HardState.forgotten(LEASE_MILLIS), 0);
        lost.turn(new Input.LinkUp(0));
        assertThat(lost.sentOf(Message.LeaseRelease.class)).isEmpty();
    }

    @Test
    void aLeaseReleaseCoversItsOwnAndAllEarlierTermsAndEpochs() {
        Release release = new Release(0, 5, 2);
        assertThat(release.covers(5, 2)).isTrue();
        assertThat(release.covers(4, 9)).isTrue();
        assertThat(release.covers(5, 3)).isFalse();
        assertThat(release.covers(6, 0)).isFalse();
    }

    @Test
    void anOlderLeaseReleaseDoesNotOverrideANewerOne() {
        Releases releases = new Releases();
        releases.add(new Release(0, 5, 2), 5);
        releases.add(new Release(0, 5, 1), 5);
        releases.add(new Release(0, 4, Release.ALL_EPOCHS), 5);
        assertThat(releases.cover(0, 5, 2)).isTrue();
        assertThat(releases.cover(1, 0, 0)).isFalse();
    }

    /**
     * Node 0 campaigned alone in term 12, restarted, and sent a release; then it lost its data directory, rejoined, and
     * was elected in term 12.
     */
    @Test
    void aLeaseReleaseForAFutureTermDoesNotCancelALeaseLaterWonInThatTerm() {
        TestNode node = TestNode.of(1, Tuning.of(3)).with(new HardState(11, HardState.NO_VOTE, 0), 0);
        node.receive(0, new Message.LeaseRelease(12, new Release(0, 12, Release.ALL_EPOCHS)));
        assertThat(node.raft().currentTerm()).isEqualTo(11);
        node.receive(
                0,
                new Message.AppendEntry(12, EntryId.NONE, List.of(), -1, LEASE_MILLIS, 0, 1, new Message.Echo(1, -1)));
        node.takeSent(Message.RequestVoteReply.class);
        node.receive(2, Peers.requestVote(13, new EntryId(9, 12)));
        assertThat(node.sentOf(Message.RequestVoteReply.class).get(0).oldLeases())
                .extracting(OldLease::holder)
                .containsExactly(0);
    }
}
