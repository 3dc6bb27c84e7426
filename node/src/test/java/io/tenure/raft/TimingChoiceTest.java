package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Input.Measured.Peer;
import io.tenure.raft.lease.ClockDrift;
import io.tenure.raft.lease.LeaderLease;
import io.tenure.raft.lease.Lease;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a node without a fixed timing chooses one (docs/internals/lease.md, 11.1). */
final class TimingChoiceTest {
    private static final long MILLI = 1_000_000;
    private static final Peer NEAR = away(1);
    private static final Peer DISTANT = away(100);

    @ParameterizedTest
    @CsvSource({"9.9, 100, false", "10, 4, false", "10, 5, true"})
    void aLeaderChoosesGeoAfterFiveSamplesOfADistantVoter(double millis, int samples, boolean isGeo) {
        TestNode leader = leader();

        measure(leader, NEAR, new Peer((long) (millis * MILLI), samples, true));

        assertThat(leader.raft().timing()).isEqualTo(isGeo ? Timing.GEO : Timing.LAN);
        assertThat(leader.raft().hasGeoTiming()).isEqualTo(isGeo);
        assertThat(Peers.lastAppend(leader, 1).leaseMillis()).isEqualTo(isGeo ? 1000 : 350);
    }

    @Test
    void aLeaderReturnsToLanOnlyBelowEightMilliseconds() {
        TestNode leader = leader();
        measure(leader, NEAR, DISTANT);

        measure(leader, NEAR, away(8));
        assertThat(leader.raft().timing()).isEqualTo(Timing.GEO);
        measure(leader, NEAR, away(7.9));
        assertThat(leader.raft().timing()).isEqualTo(Timing.LAN);
    }

    @Test
    void onlyVotersCount() {
        TestNode leader = leader();

        leader.turn(new Input.Measured(Map.of(1, NEAR, 2, NEAR, 3, DISTANT)));
        beat(leader);

        assertThat(leader.raft().timing()).isEqualTo(Timing.LAN);
    }

    @Test
    void aFixedTimingIgnoresDistancesAndLeaders() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        measure(leader, DISTANT, DISTANT);
        assertThat(leader.raft().timing()).isEqualTo(Timing.LAN);

        leader.receive(1, Peers.heartbeat(5, 1000, 1));
        assertThat(leader.raft().timing()).isEqualTo(Timing.LAN);
    }

    @Test
    void heartbeatsStayShortWhileAVoterMayBeFixedToLan() {
        TestNode leader = leader();
        Timing cautious = Timing.ofMillis(50, 1000, 1400, 2200);

        leader.turn(new Input.Measured(Map.of(1, DISTANT)));
        beat(leader);
        assertThat(leader.raft().timing()).as("node 2 is unknown").isEqualTo(cautious);
        measure(leader, DISTANT, DISTANT);
        assertThat(leader.raft().timing()).isEqualTo(Timing.GEO);
        measure(leader, DISTANT, new Peer(100 * MILLI, 9, false));
        assertThat(leader.raft().timing()).isEqualTo(cautious);
    }

    @ParameterizedTest
    @CsvSource({"100, 400", "350, 400", "700, 800", "1000, 600", "8000, 9142"})
    void aFollowerWaitsForItsLeaderAsLongAsTheLeaseSuggests(long leaseMillis, long patienceMillis) {
        TestNode follower = follower();
        follower.turn(new Input.Measured(Map.of(0, NEAR, 2, DISTANT)));
        follower.receive(0, Peers.heartbeat(0, leaseMillis, 1));

        follower.advanceMillis(patienceMillis - 1);
        assertThat(follower.raft().leader()).isZero();
        follower.advanceMillis(1);
        assertThat(follower.raft().leader()).isEqualTo(Raft.NO_LEADER);
    }

    @Test
    void aLeaderThatHandsOverLeavesTheTimingAsItIs() {
        TestNode follower = follower();
        follower.receive(0, Peers.heartbeat(0, 1000, 1));

        follower.receive(0, Peers.heartbeat(0, 0, 2));

        assertThat(follower.raft().hasGeoTiming()).isTrue();
    }

    @Test
    void aStrictLeaseExcludesFastFailover() {
        TestNode follower = TestNode.of(1, Tuning.of(3).auto().strict());
        follower.receive(0, Peers.heartbeat(0, 1000, 1));

        follower.advanceMillis(1399);

        assertThat(follower.raft().leader()).isZero();
    }

    @Test
    void aVoterWithoutALeaderGoesByItsOwnDistances() {
        TestNode follower = follower();
        follower.receive(0, Peers.heartbeat(0, 350, 1));
        follower.turn(new Input.Measured(Map.of(0, NEAR, 2, DISTANT)));
        assertThat(follower.raft().timing()).isEqualTo(Timing.LAN);

        follower.turn(new Input.PeerGone(0));

        assertThat(follower.raft().timing()).isEqualTo(Timing.GEO);
    }

    /** The near voter's pongs come first, and so does its fifth. */
    @Test
    void aRestartedLeaderKeepsGeoWhileItMeasures() {
        TestNode node = leader();
        measure(node, NEAR, DISTANT);
        beat(node);
        node.crash();
        node.boot(node.now);
        assertThat(node.raft().hasGeoTiming()).isTrue();

        node.turn(new Input.Measured(Map.of(1, new Peer(MILLI, 1, true))));
        assertThat(node.raft().hasGeoTiming()).isTrue();
        node.turn(new Input.Measured(Map.of(1, NEAR, 2, new Peer(100 * MILLI, 4, true))));
        assertThat(node.raft().hasGeoTiming()).isTrue();
        node.turn(new Input.Measured(Map.of(1, NEAR, 2, NEAR)));
        assertThat(node.raft().hasGeoTiming()).isFalse();
    }

    @Test
    void aReturnToLanDoesNotEndALeadershipSooner() {
        TestNode leader = leader();
        measure(leader, NEAR, DISTANT);
        leader.advanceMillis(500);

        leader.turn(new Input.Measured(Map.of(1, NEAR, 2, NEAR)));
        leader.advanceMillis(900);
        assertThat(leader.raft().timing()).isEqualTo(Timing.LAN);
        assertThat(leader.isLeader()).isTrue();
        leader.advanceMillis(1);
        assertThat(leader.isLeader()).isFalse();
    }

    @Test
    void aLeaderReturnsToLanOnlyWhileItHasALease() {
        TestNode node = TestNode.of(0, Tuning.of(3).auto());
        node.turn(new Input.Measured(Map.of(1, NEAR, 2, DISTANT)));
        Peers.elect(node, 1);

        node.turn(new Input.Measured(Map.of(1, NEAR, 2, NEAR)));
        node.advanceMillis(500);
        assertThat(node.raft().hasGeoTiming()).isTrue();
        beat(node);
        beat(node);
        assertThat(node.raft().timing()).isEqualTo(Timing.LAN);
    }

    @Test
    void aMajorityLostUnderLanDoesNotProlongALeadershipUnderGeo() {
        TestNode node = leader();
        beat(node);
        node.advanceMillis(351);
        assertThat(node.isLeader()).isFalse();
        node.turn(new Input.Measured(Map.of(1, DISTANT, 2, DISTANT)));
        Peers.elect(node, 1);
        assertThat(node.raft().hasGeoTiming()).isTrue();

        node.advanceMillis(2201);

        assertThat(node.isLeader()).isFalse();
    }

    /** Otherwise, a pause between the two requests would go unnoticed. */
    @Test
    void afterAReturnToLanTheLeaseStillStartsAtTheRequestOfTheLongPromise() {
        TestNode leader = leader();
        measure(leader, NEAR, DISTANT);
        Lease underGeo = leader.usableLease();

        measure(leader, NEAR, NEAR);

        assertThat(leader.raft().timing()).isEqualTo(Timing.LAN);
        assertThat(leader.usableLease().endNanos()).isEqualTo(underGeo.endNanos());
        assertThat(leader.usableLease().startNanos())
                .isEqualTo(underGeo.startNanos())
                .isLessThan(leader.now);
    }

    @Test
    void aLongerLeasePromiseIsPersistedBeforeItIsSent() {
        TestNode follower = TestNode.of(1, Tuning.of(3).auto());
        follower.receive(0, Peers.heartbeat(0, 400, 1));
        follower.sent.clear();
        follower.diskIsFast = false;

        follower.receive(0, Peers.heartbeat(0, 600, 2));
        assertThat(follower.sentOf(Message.AppendEntryReply.class)).isEmpty();
        follower.sync();
        assertThat(follower.sentOf(Message.AppendEntryReply.class)).hasSize(1);
        assertThat(follower.durableHardState().leasePromisedMillisMax()).isEqualTo(600);

        follower.receive(0, Peers.heartbeat(0, 500, 3));
        assertThat(follower.sentOf(Message.AppendEntryReply.class))
                .as("a shorter promise needs no fsync")
                .hasSize(2);
    }

    @Test
    void aReplyGrantsTheLeaseLengthOfItsRequest() {
        LeaderLease lease = new LeaderLease(
                Configuration.ofVoters(List.of(0, 1, 2)).quorum(), 3, 0, new ClockDrift(0.01), 350, 8192);
        long first = lease.seqFor(0, 350);
        long second = lease.seqFor(1, 1200);
        assertThat(second).as("another length is another message").isGreaterThan(first);

        lease.onReply(1, first, true);
        assertThat(lease.endNanos(10, -1)).isEqualTo(new ClockDrift(0.01).trustedNanos(350));
        lease.onReply(1, second, true);
        assertThat(lease.endNanos(11, -1)).isEqualTo(1 + new ClockDrift(0.01).trustedNanos(1200));
    }

    /** A later, shorter promise does not shorten an earlier one. */
    @Test
    void aLaterShorterPromiseDoesNotShortenTheLease() {
        LeaderLease lease = new LeaderLease(
                Configuration.ofVoters(List.of(0, 1, 2)).quorum(), 3, 0, new ClockDrift(0.01), 1200, 8192);
        lease.onReply(1, lease.seqFor(0, 1200), true);
        lease.onReply(1, lease.seqFor(5 * MILLI, 350), true);

        assertThat(lease.endNanos(10 * MILLI, -1)).isEqualTo(new ClockDrift(0.01).trustedNanos(1200));
    }

    private static Peer away(double millis) {
        return new Peer((long) (millis * MILLI), 5, true);
    }

    private static TestNode leader() {
        return Peers.elect(TestNode.of(0, Tuning.of(3).auto()), 1);
    }

    private static TestNode follower() {
        return TestNode.of(1, Tuning.of(3).auto());
    }

    private static void measure(TestNode leader, Peer first, Peer second) {
        leader.turn(new Input.Measured(Map.of(1, first, 2, second)));
        beat(leader);
    }

    /** Runs until the next heartbeat, which node 1 answers. */
    private static void beat(TestNode leader) {
        leader.events.clear();
        while (!leader.eventKinds().contains(Event.Kind.HEARTBEAT)) {
            assertThat(leader.isLeader()).isTrue();
            leader.wake();
        }
        Peers.ackLast(leader, 1);
    }
}
