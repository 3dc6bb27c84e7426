package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.ClockDrift;
import io.tenure.raft.lease.LeaderLease;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Timing that fits itself to the measured round trips (docs/internals/lease.md, 11). */
final class AdaptiveTimingTest {
    private static final long MILLI = 1_000_000;

    /** Heartbeat H = clamp(RTT/2, 25 ms, 500 ms), lease L = 4H + 2 RTT, minimum election timeout = L + RTT/2. */
    @ParameterizedTest
    @CsvSource({
        "0, 25, 100, 100, 150",
        "10, 25, 120, 125, 187",
        "93, 46, 372, 418, 627",
        "155, 77, 620, 697, 1046",
        "1000, 500, 4000, 4500, 6750"
    })
    void timeoutsAreDerivedFromTheRoundTrip(
            long roundTrip, long heartbeat, long lease, long electionMin, long electionMax) {
        Timing timing = Timing.fitting(roundTrip * MILLI);

        assertThat(timing.heartbeatNanos() / MILLI).isEqualTo(heartbeat);
        assertThat(timing.leaseMillis()).isEqualTo(lease);
        assertThat(timing.electionTimeoutMinNanos() / MILLI).isEqualTo(electionMin);
        assertThat(timing.electionTimeoutMaxNanos() / MILLI).isEqualTo(electionMax);
    }

    /** The settings require two heartbeats to fit into a lease, so adaptive timing must keep that rule at any drift. */
    @ParameterizedTest
    @ValueSource(doubles = {0, 0.01, 0.2})
    void twoHeartbeatsFitIntoEveryLease(double drift) {
        for (long millis = 0; millis <= 1000; millis++) {
            Timing timing = Timing.fitting(millis * MILLI);
            assertThat(new ClockDrift(drift).trustedNanos(timing.leaseMillis()))
                    .as("round trip of %d ms", millis)
                    .isGreaterThanOrEqualTo(2 * timing.heartbeatNanos());
        }
    }

    /** A follower learns its leader's timing only from the lease length. */
    @Test
    void theRoundTripCanBeDerivedFromTheLease() {
        for (long micros = 0; micros <= 1_000_000; micros += 777) {
            long roundTrip = micros * 1000;
            long reported = Timing.roundTripNanosOf(Timing.fitting(roundTrip).leaseMillis());
            assertThat(reported - roundTrip).as("%d us", micros).isBetween(0L, MILLI);
        }
    }

    @Test
    void aLeaderFitsItsLeaseToItsSlowestFollower() {
        TestNode leader = leaderWith(Tuning.of(3).adaptive());

        answer(leader, 100, 20, 93);

        Timing timing = leader.raft().timing();
        assertThat(timing.leaseMillis()).as("within a tenth of 4 * 93").isBetween(372L, 415L);
        leader.wake();
        assertThat(leader.sentOf(Message.AppendEntry.class))
                .isNotEmpty()
                .allMatch(append -> append.leaseMillis() == timing.leaseMillis());
    }

    @Test
    void timingStaysFixedWithoutAdaptiveTiming() {
        TestNode leader = leaderWith(Tuning.of(3));
        Timing before = leader.raft().timing();

        answer(leader, 100, 20, 93);

        assertThat(leader.raft().timing()).isEqualTo(before);
    }

    /** The LAN profile is the lower bound, because ordinary JVM and disk pauses would make shorter leases expire. */
    @Test
    void nearbyNodesGetTheTimingOfTheLanProfile() {
        TestNode leader = leaderWith(Tuning.of(3).adaptive().leaseMillis(1200).electionMillis(1400, 2200));
        answer(leader, 400, 1, 1);
        assertThat(leader.raft().timing().leaseMillis()).isBetween(350L, 385L);
    }

    /** The p99 ignores one late reply in a hundred. */
    @Test
    void oneLateReplyDoesNotChangeTheTiming() {
        TestNode leader = leaderWith(Tuning.of(3).adaptive());
        answer(leader, 150, 20, 93);
        Timing before = leader.raft().timing();

        answer(leader, 1, 20, 700);
        answer(leader, 20, 20, 93);

        assertThat(leader.raft().timing()).isEqualTo(before);
    }

    /** After a pause, a follower replies to all forty queued heartbeats at once. */
    @Test
    void aPauseOfOneFollowerCountsAsOneSample() {
        RoundTrips roundTrips = new RoundTrips(3);
        long sent = 0;
        for (int i = 0; i < 200; i++, sent += 50 * MILLI) {
            roundTrips.onReply(1, sent + MILLI, sent);
        }
        long resumed = sent + 2000 * MILLI;
        for (; sent < resumed; sent += 50 * MILLI) {
            roundTrips.onReply(1, resumed, sent);
        }
        assertThat(roundTrips.p99Nanos(1)).isEqualTo(MILLI);
    }

    /**
     * At the longest lease, an idle leader gets only two round-trip samples a second, so old samples must not linger
     * until new ones displace them.
     */
    @Test
    void adaptiveTimingForgetsSlowRepliesWithinSeconds() {
        RoundTrips roundTrips = new RoundTrips(3);
        for (long sent = 0; sent < 25_000 * MILLI; sent += 500 * MILLI) {
            roundTrips.onReply(1, sent + (sent < 5_000 * MILLI ? 450 : 1) * MILLI, sent);
            if (sent == 15_000 * MILLI) {
                assertThat(roundTrips.p99Nanos(1)).isEqualTo(450 * MILLI);
            }
        }
        assertThat(roundTrips.p99Nanos(1)).isEqualTo(MILLI);
    }

    /** The timing must not oscillate, so a round trip within a tenth below the planned one changes nothing. */
    @Test
    void smallChangesOfTheRoundTripAreIgnored() {
        TestNode leader = leaderWith(Tuning.of(3).adaptive());
        answer(leader, 300, 20, 100);
        Timing before = leader.raft().timing();

        answer(leader, 300, 20, 97);
        assertThat(leader.raft().timing()).isEqualTo(before);
        answer(leader, 300, 20, 100);
        assertThat(leader.raft().timing()).isEqualTo(before);
    }

    /** Whatever timing a follower had before, its election timeout exceeds the lease of its current leader. */
    @Test
    void aFollowersElectionTimeoutExceedsItsLeadersLease() {
        TestNode follower = TestNode.of(1, Tuning.of(3).adaptive());
        follower.receive(0, Peers.heartbeat(0, 1200, 1));
        assertThat(follower.raft().timing()).isEqualTo(Timing.fitting(300 * MILLI));

        follower.advanceMillis(1349);
        assertThat(follower.raft().role()).isEqualTo(Role.FOLLOWER);
        follower.advanceMillis(1);
        assertThat(follower.raft().role()).isEqualTo(Role.CANDIDATE);

        follower.receive(2, Peers.heartbeat(1, 120, 1));
        follower.advanceMillis(125);
        assertThat(follower.raft().role()).isEqualTo(Role.CANDIDATE);
    }

    @Test
    void aLongerLeasePromiseIsPersistedBeforeItIsSent() {
        TestNode follower = TestNode.of(1, Tuning.of(3).adaptive());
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

    @Test
    void aLeaderStepsDownAfterItsAdaptedLeaseLength() {
        TestNode leader = leaderWith(Tuning.of(3).adaptive());
        answer(leader, 200, 20, 93);
        long lease = leader.raft().timing().leaseMillis();
        assertThat(lease).isNotEqualTo(350);

        leader.advanceMillis(lease - 20 - 50);
        assertThat(leader.isLeader()).isTrue();
        leader.advanceMillis(20 + 50);
        assertThat(leader.isLeader()).isFalse();
    }

    /**
     * Only the near follower was measured, and it is gone. Each election must allow the distant one more time, until it
     * suffices.
     */
    @ParameterizedTest
    @ValueSource(longs = {300, 900})
    void aLeaderIsElectedWhenOnlyADistantFollowerSurvives(long farMillis) {
        TestNode node = leaderWith(Tuning.of(3).adaptive().leaseMillis(200).electionMillis(220, 300));
        for (int i = 0; i < 400; i++) {
            node.wake();
            Peers.ackLast(node, 1);
        }
        assertThat(node.raft().timing().leaseMillis()).isEqualTo(350);

        ArrayDeque<Answer> far = new ArrayDeque<>();
        long end = node.now + 60_000 * MILLI;
        long ledSince = Long.MAX_VALUE;
        while (node.now < end && !(node.isLeader() && node.now - ledSince > 5_000 * MILLI)) {
            for (Output.Send send : node.sent) {
                if (send.to() == 2 && answerOf(send.message()) != null) {
                    far.add(new Answer(node.now + farMillis * MILLI, answerOf(send.message())));
                }
            }
            node.sent.clear();
            if (far.isEmpty() || node.raft().wakeAtNanos() < far.peek().at) {
                node.wake();
            } else {
                node.now = far.peek().at;
                node.receive(2, far.poll().reply);
            }
            boolean leads = node.isLeader() && node.isLeased();
            ledSince = leads ? Math.min(ledSince, node.now) : Long.MAX_VALUE;
        }
        assertThat(node.now).as("leads for 5 s without a gap").isLessThan(end);
    }

    /**
     * The loser of an election adopts the winner's timing. Unless the winner lengthens it, neither leads long enough to
     * measure.
     */
    @ParameterizedTest
    @ValueSource(longs = {105, 120, 130, 153, 175, 190})
    void twoSurvivorsAdaptToASuddenlyLongerRoundTrip(long oneWayMillis) {
        Tuning tuning = Tuning.of(3).adaptive().leaseMillis(1200).electionMillis(1400, 2200);
        List<TestNode> left = List.of(
                new TestNode(0, tuning, new SplittableRandom(1), 0),
                new TestNode(1, tuning, new SplittableRandom(2), 0));

        assertThat(isLedFor(20_000, left, 30, 40_000)).isTrue();
        assertThat(left).allMatch(node -> node.raft().timing().leaseMillis() < 400);

        assertThat(isLedFor(10_000, left, oneWayMillis, 60_000)).isTrue();
    }

    /**
     * Whether a leader holds its lease for {@code millis} without a gap, within {@code millisMax}. Other nodes get no
     * messages.
     */
    private static boolean isLedFor(long millis, List<TestNode> nodes, long oneWayMillis, long millisMax) {
        PriorityQueue<Packet> wire = new PriorityQueue<>(Comparator.comparingLong(Packet::at));
        long now = nodes.get(0).now;
        long end = now + millisMax * MILLI;
        long ledSince = now;
        while (now < end && now - ledSince < millis * MILLI) {
            TestNode first = Collections.min(
                    nodes, Comparator.comparingLong(node -> node.raft().wakeAtNanos()));
            Packet packet = wire.peek();
            boolean delivers = packet != null && packet.at <= first.raft().wakeAtNanos();
            now = Math.max(now, delivers ? packet.at : first.raft().wakeAtNanos());
            for (TestNode node : nodes) {
                node.now = now;
            }
            if (delivers) {
                wire.remove();
                nodes.get(packet.to).receive(packet.from, packet.message);
            } else {
                first.tick();
            }
            for (TestNode node : nodes) {
                for (Output.Send send : node.sent) {
                    if (send.to() < nodes.size()) {
                        wire.add(new Packet(now + oneWayMillis * MILLI, node.id, send.to(), send.message()));
                    }
                }
                node.sent.clear();
            }
            boolean isLed = nodes.stream().anyMatch(node -> node.isLeader() && node.isLeased());
            ledSince = isLed ? ledSince : now;
        }
        return now < end;
    }

    private record Packet(long at, int from, int to, Message message) {}

    private static Message answerOf(Message message) {
        if (message instanceof Message.RequestVote request) {
            return request.preVote() ? Peers.preVote(request.term(), true) : Peers.vote(request.term(), true);
        }
        return message instanceof Message.AppendEntry append ? Peers.ack(append) : null;
    }

    private static TestNode leaderWith(Tuning tuning) {
        return Peers.elect(TestNode.of(0, tuning), 1);
    }

    /**
     * Lets both followers reply with their latencies, until the distant one has answered {@code heartbeats} heartbeats.
     */
    @SuppressWarnings("ReferenceEquality") // The queue tells which peer has answered.
    private static void answer(TestNode leader, int heartbeats, long nearMillis, long farMillis) {
        ArrayDeque<Answer> near = new ArrayDeque<>();
        ArrayDeque<Answer> far = new ArrayDeque<>();
        int answered = 0;
        while (answered < heartbeats) {
            take(leader, 1, nearMillis, near);
            take(leader, 2, farMillis, far);
            leader.sent.clear();
            ArrayDeque<Answer> next = far.isEmpty() || (!near.isEmpty() && near.peek().at < far.peek().at) ? near : far;
            if (next.isEmpty() || leader.raft().wakeAtNanos() < next.peek().at) {
                leader.wake();
            } else {
                leader.now = next.peek().at;
                leader.receive(next == near ? 1 : 2, next.poll().reply);
                answered += next == far ? 1 : 0;
            }
            assertThat(leader.isLeader()).isTrue();
        }
    }

    private record Answer(long at, Message reply) {}

    private static void take(TestNode leader, int peer, long millis, ArrayDeque<Answer> answers) {
        for (Message.AppendEntry append : leader.sentTo(peer, Message.AppendEntry.class)) {
            answers.add(new Answer(leader.now + millis * MILLI, Peers.ack(append)));
        }
    }
}
