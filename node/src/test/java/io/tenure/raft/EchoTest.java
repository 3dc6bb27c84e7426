package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which stamps a leader echoes, although its machine may have paused. */
final class EchoTest {
    private static final long STAMP = 77;

    @Test
    void aStampThatItsSendersClockVouchesForIsEchoedAtOnce() {
        TestNode leader = leaderOf(5);
        stamp(leader, STAMP, true);
        assertThat(nextEcho(leader)).isEqualTo(STAMP);
    }

    @Test
    void soIsTheStampOfOneOfThreeVoters() {
        TestNode leader = leaderOf(3);
        stamp(leader, STAMP, false);
        assertThat(nextEcho(leader)).isEqualTo(STAMP);
    }

    /** A follower of version 0.11.0 sends no time, and cannot rejoin or serve watches without echoes. */
    @Test
    void anyOtherStampWaitsUntilAMajorityHasAnsweredALaterHeartbeat() {
        TestNode leader = leaderOf(5);
        stamp(leader, STAMP, false);
        Peers.ackLast(leader, 2);
        assertThat(nextEcho(leader)).isZero();

        stamp(leader, STAMP + 1, false);
        Peers.ackLast(leader, 2);
        assertThat(nextEcho(leader)).isEqualTo(STAMP);
    }

    /** Its commit index may be below what its predecessor has acknowledged. */
    @Test
    void aLeaderThatWaitsForAnOldLeaseEchoesNothing() {
        TestNode node = TestNode.of(0, Tuning.of(3)).with(new HardState(1, 2, 0), 0);
        TestNode leader = Peers.elect(node, 1, new OldLease(2, 1, 0, 300));
        stamp(leader, STAMP, true);
        assertThat(leader.isLeased()).isTrue();
        assertThat(nextEcho(leader)).isZero();
    }

    private static TestNode leaderOf(int voters) {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(voters)), 1, 2);
        Peers.ackLast(leader, 1);
        Peers.ackLast(leader, 2);
        return leader;
    }

    private static void stamp(TestNode leader, long stamp, boolean isVouched) {
        Message.AppendEntry last = appendsTo1(leader).getLast();
        long index = leader.raft().log().lastIndex();
        Message.Capacity capacity = new Message.Capacity(false, false);
        Message reply =
                new Message.AppendEntryReply(last.term(), last.seq(), true, true, index, index, null, stamp, capacity);
        leader.turn(new Input.Receive(1, reply, isVouched));
    }

    private static long nextEcho(TestNode leader) {
        leader.advanceMillis(50);
        Message.Echo echo = appendsTo1(leader).getLast().echo();
        return echo == null ? 0 : echo.stamp();
    }

    private static List<Message.AppendEntry> appendsTo1(TestNode leader) {
        return leader.sentTo(1, Message.AppendEntry.class);
    }
}
