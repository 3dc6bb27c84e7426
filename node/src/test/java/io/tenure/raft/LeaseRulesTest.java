package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.ClockDrift;
import io.tenure.raft.lease.LeaderLease;
import io.tenure.raft.lease.OldLease;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Lease rules of a candidate and leader (docs/internals/lease.md, 3 and 4): what it waits for, how long its own lease
 * is, when it ends. Those of voters are in {@link LeasePromiseTest}, of readers in {@link LimboTest}.
 */
final class LeaseRulesTest {
    private static final OldLease LEASE_OF_2 = new OldLease(2, -1, 0, 300);

    // The following tests cover a new leader's wait for old leases.

    @Test
    void aNewLeaderWaitsForTheLongestReportedLease() {
        TestNode leader = candidateOf5();
        leader.receive(1, Peers.vote(0, true, new OldLease(3, -1, 0, 120), new OldLease(4, -1, 0, 60)));
        leader.receive(2, Peers.vote(0, true, new OldLease(3, -1, 0, 90), new OldLease(4, -1, 0, 200)));
        assertThat(leader.eventKinds())
                .endsWith(Event.Kind.BECAME_LEADER, Event.Kind.WAITING_FOR_OLD_LEASE, Event.Kind.HEARTBEAT);
        assertCommitsAfter(leader, 200);
    }

    /** A candidate's own promises count like those that voters report. */
    @Test
    void aNewLeaderAlsoWaitsForLeasesThatItPromisedItself() {
        TestNode leader = TestNode.of(0, Tuning.of(5).leaseMillis(900));
        leader.receive(3, Peers.heartbeat(0, 900, 1));
        Peers.elect(leader, 1, 2);
        assertThat(leader.now).as("elected 400 ms into the promise").isEqualTo(Tuning.nanos(1_400));
        assertCommitsAfter(leader, 500);
    }

    /**
     * The wait for an old lease starts when the vote reply is processed, because a later start only lengthens the wait.
     */
    @Test
    void theWaitForAnOldLeaseStartsWhenTheVoteReplyIsProcessed() {
        TestNode leader = candidateOf5();
        leader.receive(1, Peers.vote(0, true, new OldLease(3, -1, 0, 120)));
        leader.advanceMillis(100);
        leader.receive(2, Peers.vote(0, true, new OldLease(3, -1, 0, 120)));
        assertCommitsAfter(leader, 120);
    }

    /** The leases that the winning majority reports are sufficient. */
    @Test
    void onlyGrantedVotesAddToTheWaitForOldLeases() {
        TestNode leader = candidateOf5();
        leader.receive(3, Peers.vote(0, false, new OldLease(4, -1, 0, 5_000)));
        leader.receive(1, Peers.vote(0, true));
        leader.receive(2, Peers.vote(0, true, new OldLease(0, -1, 0, 5_000)));
        leader.receive(4, Peers.vote(0, true, new OldLease(3, -1, 0, 5_000)));
        assertThat(leader.eventKinds())
                .as("the own lease needs no wait")
                .doesNotContain(Event.Kind.WAITING_FOR_OLD_LEASE);
        acknowledgeOf5(leader);
        assertThat(leader.raft().commitIndex()).isEqualTo(1);
    }

    /** Any vote reply from the old leader, granted or not, proves that it has stepped down. */
    @Test
    void aVoteReplyFromTheOldLeaderEndsTheWaitForItsLease() {
        for (boolean granted : new boolean[] {true, false}) {
            for (boolean first : new boolean[] {true, false}) {
                TestNode leader = candidateOf5();
                if (first) {
                    leader.receive(3, Peers.vote(0, granted));
                }
                leader.receive(1, Peers.vote(0, true, new OldLease(3, -1, 0, 300)));
                leader.receive(2, Peers.vote(0, true, new OldLease(3, -1, 0, 300)));
                if (!first) {
                    leader.receive(3, Peers.vote(0, granted));
                }
                acknowledgeOf5(leader);
                assertThat(leader.raft().commitIndex())
                        .as("granted %s first %s", granted, first)
                        .isEqualTo(1);
            }
        }
    }

    /** A reply to an AppendEntry of this term proves that the old leader has stepped down. */
    @Test
    void anAppendReplyFromTheOldLeaderEndsTheWaitForItsLease() {
        TestNode leader = Peers.elect(three(), 1, LEASE_OF_2);
        Peers.ackLast(leader, 1);
        assertThat(leader.raft().commitIndex()).isZero();
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), EntryId.NONE));
        assertThat(leader.raft().commitIndex()).isEqualTo(1);
    }

    /** A pre-vote changes no term, so its sender may still be the leader. */
    @Test
    void aPreVoteReplyDoesNotEndTheWaitForAnOldLease() {
        TestNode leader = three();
        Peers.campaign(leader, 2);
        leader.receive(2, Peers.preVote(0, true));
        leader.receive(1, Peers.vote(0, true, LEASE_OF_2));
        leader.receive(2, Peers.preVote(1, true));
        leader.receive(2, new Message.RequestVoteReply(-1, false, true, -1, List.of()));
        assertCommitsAfter(leader, 300);
    }

    /**
     * A lease with an unknown holder must belong to a voter. Once all voters have replied in the new term, none can
     * still be using it.
     */
    @Test
    void theWaitForALeaseWithAnUnknownHolderEndsOnceAllVotersHaveReplied() {
        TestNode leader = candidateOf5();
        leader.receive(1, Peers.vote(0, true, new OldLease(OldLease.UNKNOWN, -1, 0, 300)));
        leader.receive(2, Peers.vote(0, true));
        acknowledgeOf5(leader);
        leader.receive(3, Peers.vote(0, false));
        leader.tick();
        assertThat(leader.raft().commitIndex()).as("node 4 may be the holder").isZero();
        leader.receive(4, Peers.vote(0, false));
        assertThat(leader.raft().commitIndex()).isEqualTo(1);
    }

    /**
     * A lease with an unknown holder is awaited too, including one that the candidate assumes after its own restart.
     */
    @Test
    void aNewLeaderWaitsForALeaseWithAnUnknownHolder() {
        TestNode leader = TestNode.of(0, Tuning.of(5).leaseMillis(900)).with(new HardState(-1, -1, 900), 0);
        Peers.elect(leader, 1, 2);
        assertCommitsAfter(leader, 500);
    }

    @Test
    void whileItWaitsForAnOldLeaseALeaderReplicatesButCommitsNothing() {
        TestNode leader = Peers.elect(three(), 1, LEASE_OF_2);
        Peers.ackLast(leader, 1);
        long ticket = leader.propose("x", "1");
        assertThat(Peers.lastAppend(leader, 1).entries()).hasSize(1);
        Peers.ackLast(leader, 1);
        leader.advanceMillis(299);
        assertThat(Peers.lastAppend(leader, 1).leaderCommit()).isZero();
        assertThat(leader.applied).isEmpty();
        assertThat(leader.outcomeOf(ticket)).isEqualTo("WAITING");
        leader.advanceMillis(1);
        assertThat(leader.outcomeOf(ticket)).as("without any further message").isEqualTo("READY");
        assertThat(leader.appliedLines()).containsExactly("NO-OP 0", "SET x 1 0");
    }

    /** The leader must wake up when the wait ends, and not 27 ms later with the next heartbeat. */
    @Test
    void theEndOfTheWaitForOldLeasesWakesTheLeader() {
        TestNode leader = Peers.elect(three(), 1, new OldLease(2, -1, 0, 123));
        Peers.ackLast(leader, 1);
        leader.advanceMillis(123);
        assertThat(leader.raft().commitIndex()).isEqualTo(1);
    }

    /**
     * Leader A has a long lease, and C then leads briefly with a short lease. The third leader, B, must still wait for
     * A's lease.
     */
    @Test
    void theThirdLeaderInARowStillWaitsForTheLeaseOfTheFirst() {
        TestNode voter = TestNode.of(2, Tuning.of(5));
        voter.receive(0, Peers.heartbeat(1, 2_000, 1));
        voter.receive(3, Peers.heartbeat(2, 100, 1));
        voter.receive(1, Peers.requestVote(3, EntryId.NONE));
        TestNode leader = TestNode.of(1, Tuning.of(5)).with(new HardState(2, -1, 0), 0);
        Peers.campaign(leader, 2, 4);
        leader.receive(2, voter.takeSent(Message.RequestVoteReply.class).get(0));
        leader.receive(4, Peers.vote(3, true));
        assertThat(leader.isLeader()).isTrue();
        acknowledgeOf5(leader);
        leader.receive(3, Peers.vote(3, true));
        assertThat(leader.raft().commitIndex()).as("3 has stopped, 0 has not").isZero();
        leader.receive(0, Peers.vote(3, true));
        assertThat(leader.raft().commitIndex()).isEqualTo(1);
    }

    // The following tests cover the leader's own lease.

    /** The lease must not outlast the promise, even if the leader's clock is slow. */
    @Test
    void theLeaseIsShortenedByTheLeadersClockDriftAndGranularity() {
        assertThat(new ClockDrift(0).trustedNanos(350)).isEqualTo(348_000_000);
        assertThat(new ClockDrift(0.01).trustedNanos(350)).isEqualTo(344_500_000);
        assertThat(new ClockDrift(0.1).trustedNanos(8_000)).isEqualTo(7_198_000_000L);
        assertThat(new ClockDrift(0).trustedNanos(1)).isNegative();
        for (double rho : new double[] {0, 0.001, 0.01, 0.1, 0.2}) {
            double really = new ClockDrift(rho).trustedNanos(1_000) / (1 - rho);
            assertThat(really).isLessThanOrEqualTo(998_000_000);
        }
    }

    /** A candidate whose clock may be fast waits for longer than the reported time. */
    @Test
    void theWaitForOldLeasesIsExtendedByTheCandidatesClockDriftBound() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).drift(0.1)), 1, LEASE_OF_2);
        assertCommitsAfter(leader, 330);
    }

    @Test
    void theLeaseCountsFromTheSendTime() {
        TestNode leader = Peers.elect(three(), 1);
        long sentAt = leader.now;
        leader.advanceMillis(45);
        assertThat(leader.isLeased()).isFalse();
        Peers.ackLast(leader, 1);
        assertThat(leader.usableLease().endNanos()).isEqualTo(sentAt + leader.leaseNanos());
    }

    /** With two messages in flight, a reply to the first must not extend the lease from the send time of the second. */
    @Test
    void theLeaseStartsAtTheSendTimeOfTheAcknowledgedMessage() {
        TestNode leader = Peers.elect(three(), 1);
        Message.AppendEntry first = Peers.lastAppend(leader, 1);
        long firstSentAt = leader.now;
        leader.advanceMillis(50);
        Message.AppendEntry second = Peers.lastAppend(leader, 1);
        long secondSentAt = leader.now;
        leader.receive(1, Peers.ack(first));
        assertThat(leader.usableLease().endNanos()).isEqualTo(firstSentAt + leader.leaseNanos());
        leader.receive(1, Peers.ack(second));
        leader.receive(1, Peers.ack(first));
        assertThat(leader.usableLease().endNanos()).isEqualTo(secondSentAt + leader.leaseNanos());
    }

    /** A change of timing can lengthen the lease while a heartbeat that asked for the old length is in flight. */
    @Test
    void aResponseGrantsTheLeaseLengthThatItsRequestAskedFor() {
        ClockDrift drift = new ClockDrift(0.01);
        LeaderLease lease =
                new LeaderLease(Configuration.ofVoters(List.of(0, 1, 2)).quorum(), 3, 0, drift, 100, 16);
        long shorter = lease.seqFor(0, 100);
        long now = Tuning.nanos(10);
        lease.seqFor(now, 1_000);
        lease.onReply(1, shorter, true);
        assertThat(lease.endNanos(now, -1)).isEqualTo(drift.trustedNanos(100));
    }

    @Test
    void theLeaseCountsFromTheNewestPromiseOfAMajority() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(5)), 1, 2);
        long firstRound = leader.now;
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased()).as("two of five").isFalse();
        Peers.ackLast(leader, 2);
        assertThat(leader.usableLease().endNanos()).isEqualTo(firstRound + leader.leaseNanos());
        leader.advanceMillis(50);
        Peers.ackLast(leader, 3);
        assertThat(leader.usableLease().endNanos()).isEqualTo(firstRound + leader.leaseNanos());
        Peers.ackLast(leader, 4);
        assertThat(leader.usableLease().endNanos()).isEqualTo(firstRound + Tuning.nanos(50) + leader.leaseNanos());
    }

    /** A reply without a lease promise shows that the follower is reachable, but does not extend the lease. */
    @Test
    void aReplyWithoutALeasePromiseDoesNotExtendTheLease() {
        TestNode leader = Peers.elect(three(), 1);
        leader.receive(1, Peers.ackWithoutPromise(Peers.lastAppend(leader, 1)));
        assertThat(leader.raft().commitIndex()).isEqualTo(1);
        assertThat(leader.isLeased()).isFalse();
        leader.receive(1, new Message.AppendEntryReply(0, 0, true, true, 1, 1, EntryId.NONE, false));
        leader.receive(1, new Message.AppendEntryReply(0, 99, true, true, 1, 1, EntryId.NONE, false));
        assertThat(leader.isLeased()).as("numbers that no message had").isFalse();
        TestNode early = new TestNode(0, Tuning.of(3), new Draw(0), Tuning.nanos(-10_000));
        Peers.elect(early, 1);
        early.receive(1, new Message.AppendEntryReply(0, 0, true, true, 1, 1, EntryId.NONE, false));
        assertThat(early.isLeased()).as("on a clock that is below zero").isFalse();
    }

    /**
     * A leader steps down when a majority's promises are older than the lease length. Its lease expires before that.
     */
    @Test
    void aLeaderWithoutRenewalStepsDownAfterTheLeaseLength() {
        TestNode leader = Peers.elect(three(), 1);
        Peers.ackLast(leader, 1);
        leader.advanceMillis(348);
        assertThat(leader.isLeased()).as("the lease has expired").isFalse();
        leader.advanceMillis(2);
        assertThat(leader.isLeader())
                .as("the deadline for stepping down has not passed")
                .isTrue();
        leader.now += 1;
        leader.tick();
        assertThat(leader.isLeader()).isFalse();
        assertThat(leader.eventKinds()).endsWith(Event.Kind.LEASE_RENEWAL_FAILED, Event.Kind.STEPPING_DOWN);
        leader.sent.clear();
        leader.advanceMillis(60);
        assertThat(leader.sentOf(Message.AppendEntry.class)).as("no heartbeats").isEmpty();
    }

    @Test
    void aLatePromiseDoesNotShortenTheWaitForTheFirstLease() {
        TestNode leader = Peers.elect(three(), 1);
        Message.AppendEntry first = Peers.lastAppend(leader, 1);
        leader.advanceMillis(450);
        leader.receive(1, Peers.ack(first));
        leader.advanceMillis(50);
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased()).isTrue();
    }

    @Test
    void aNewLeaderHasOneMaximumElectionTimeoutToReachAMajority() {
        TestNode leader = Peers.elect(three(), 1);
        leader.advanceMillis(700);
        assertThat(leader.isLeader()).isTrue();
        leader.advanceMillis(1);
        assertThat(leader.isLeader()).isFalse();
    }

    /** A leader withdraws its lease from readers in the same turn in which it sees a later term. */
    @Test
    void aLaterTermRevokesTheLeaseImmediately() {
        TestNode leader = Peers.elect(three(), 1);
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased()).isTrue();
        leader.receive(2, Peers.requestVote(1, new EntryId(9, 0)));
        assertThat(leader.isLeased()).isFalse();
        assertThat(leader.sentTo(2, Message.RequestVoteReply.class)).hasSize(1);
    }

    /** A leader whose oldest outstanding write is too old gives up lease and leadership. */
    @Test
    void aLeaderWithAStalledDiskStepsDown() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).leaseMillis(2_000)), 1);
        Peers.ackLast(leader, 1);
        leader.diskIsFast = false;
        leader.propose("x", "1");
        leader.takeWrite();
        leader.advanceMillis(300);
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased()).as("at the deadline").isTrue();
        leader.now += 1;
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased())
                .as("past the disk deadline, even before the tick")
                .isFalse();
        leader.tick();
        assertThat(leader.isLeader()).isFalse();
        assertThat(leader.isLeased()).isFalse();
        assertThat(leader.eventKinds())
                .endsWith(Event.Kind.STEPPING_DOWN)
                .doesNotContain(Event.Kind.LEASE_RENEWAL_FAILED);
    }

    /** A single node is its own majority, so it always has a lease, even just after a restart. */
    @Test
    void aSingleNodeAlwaysHasALease() {
        TestNode node = TestNode.of(0, Tuning.of(1)).with(new HardState(0, 0, 350), 0, Lines.noOp(0));
        node.wake();
        assertThat(node.isLeader()).isTrue();
        assertThat(node.raft().commitIndex()).as("no wait").isEqualTo(2);
        for (int i = 0; i < 100; i++) {
            node.advanceMillis(33);
            assertThat(node.isLeased()).isTrue();
        }
        long read = node.read();
        assertThat(node.outcomeOf(read)).isEqualTo("READY");
    }

    @Test
    void theLeaseOfASingleNodeEndsWhenVotersAreAdded() {
        ClockDrift drift = new ClockDrift(0.01);
        LeaderLease lease = new LeaderLease(Configuration.ofVoters(List.of(0)).quorum(), 1, 0, drift, 100, 16);
        assertThat(lease.endNanos(0, -1)).isPositive();
        lease.reconfigure(Configuration.ofVoters(List.of(0, 1, 2)).quorum(), new int[] {0, -1, -1}, 0);
        assertThat(lease.endNanos(0, -1)).as("before a new voter has promised").isEqualTo(-1);
        lease.onReply(1, lease.seqFor(0, 100), true);
        assertThat(lease.endNanos(Tuning.nanos(10), -1)).isEqualTo(drift.trustedNanos(100));
    }

    private static TestNode three() {
        return TestNode.of(0, Tuning.of(3));
    }

    private static TestNode candidateOf5() {
        TestNode node = TestNode.of(0, Tuning.of(5));
        Peers.campaign(node, 1, 2);
        assertThat(node.raft().currentTerm()).isZero();
        return node;
    }

    /** Makes two followers that hold no old lease acknowledge the leader's last message: nodes 1 and 2, or 2 and 4. */
    private static void acknowledgeOf5(TestNode leader) {
        Peers.ackLast(leader, leader.id == 1 ? 4 : 1);
        Peers.ackLast(leader, 2);
    }

    private static void assertCommitsAfter(TestNode leader, long millis) {
        assertThat(leader.isLeader()).isTrue();
        Peers.ackLast(leader, 1);
        if (leader.parameters.founding().ids().size() > 3) {
            Peers.ackLast(leader, 2);
        }
        leader.advanceMillis(millis - 1);
        assertThat(leader.raft().commitIndex()).as("before %d ms", millis).isZero();
        leader.now += Tuning.nanos(1) - 1;
        leader.tick();
        assertThat(leader.raft().commitIndex())
                .as("a nanosecond before %d ms", millis)
                .isZero();
        leader.now += 1;
        leader.tick();
        assertThat(leader.raft().commitIndex()).as("after %d ms", millis).isEqualTo(1);
    }
}
