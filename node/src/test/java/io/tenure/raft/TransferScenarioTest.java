package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.Release;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A lease must neither outlast a leadership transfer nor delay it (docs/internals/lease.md, 6). */
final class TransferScenarioTest {
    private static final long LEASE_MILLIS = 2_000;
    private static final long ELECTION_MIN_MILLIS = 400;

    /** The old leader stops serving reads before it sends TimeoutNow, so the successor need not wait for the lease. */
    @Test
    void theSuccessorCommitsAtOnceAndTheOldLeaderReadsNoMore() {
        Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
        TestNode old = cluster.elect(0);
        old.propose("x", "old");
        cluster.settle();
        assertThat(old.isLeased()).isTrue();
        cluster.holdIf(packet -> packet.message() instanceof Message.TimeoutNow);
        old.turn(new Input.Transfer(77, 1, Long.MAX_VALUE));
        cluster.settle();
        assertThat(cluster.inFlight(0, 1))
                .extracting(Cluster.Packet::message)
                .containsExactly(new Message.TimeoutNow(0, new Release(0, 0, 0), TransferCause.OPERATOR));
        assertThat(old.publishedLease()).isNull();
        assertThat(old.isLeader()).isTrue();

        cluster.healAll();
        // No reply of the old leader proves that its lease has ended, so its release must suffice.
        cluster.inFlight(0, 1).forEach(packet -> {
            cluster.isolate(0);
            cluster.deliver(packet);
        });
        cluster.settle();

        TestNode next = cluster.node(1);
        assertThat(next.isLeader()).isTrue();
        long write = next.propose("x", "new");
        cluster.settle();
        assertThat(next.outcomeOf(write)).isEqualTo("READY");
        assertThat(next.eventKinds()).doesNotContain(Event.Kind.WAITING_FOR_OLD_LEASE, Event.Kind.ELECTION_TIMEOUT);
        assertThat(old.isLeased()).isFalse();

        cluster.healAll();
        cluster.advanceMillis(100);
        assertThat(old.outcomeOf(77)).isEqualTo("READY");
        assertThat(old.eventKinds()).contains(Event.Kind.STEPPING_DOWN);
        assertThat(old.appliedLines()).isEqualTo(next.appliedLines());
    }

    /**
     * TimeoutNow arrives after the transfer was aborted and the leader has a new lease. It releases only the old epoch.
     */
    @Test
    void aLateTimeoutNowDoesNotReleaseANewerLease() {
        Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
        TestNode old = cluster.elect(0);
        cluster.holdIf(packet -> packet.message() instanceof Message.TimeoutNow);
        old.turn(new Input.Transfer(77, 1, Long.MAX_VALUE));
        cluster.advanceMillis(ELECTION_MIN_MILLIS - 1);
        assertThat(old.outcomeOf(77)).isEqualTo("WAITING");
        assertThat(old.isLeased()).isFalse();
        cluster.advanceMillis(1 + 60);
        assertThat(old.outcomeOf(77)).isEqualTo("TRANSFER_ABORTED");
        assertThat(old.isLeader()).isTrue();
        assertThat(old.usableLease().epoch()).isEqualTo(1);

        List<Cluster.Packet> late = cluster.inFlight(0, 1);
        cluster.isolate(0);
        cluster.deliver(late.get(0));
        cluster.healAll();
        cluster.isolate(0);
        cluster.settle();

        TestNode next = cluster.node(1);
        assertThat(next.isLeader()).isTrue();
        long write = next.propose("x", "1");
        cluster.settle();
        assertThat(next.eventKinds()).contains(Event.Kind.WAITING_FOR_OLD_LEASE);
        while (old.isLeased()) {
            assertThat(next.outcomeOf(write)).isEqualTo("WAITING");
            cluster.advanceMillis(1);
        }
        cluster.advanceMillis(LEASE_MILLIS);
        assertThat(next.outcomeOf(write)).isEqualTo("READY");
    }

    /** A voter remembers the release, which also cancels the promises that other voters report for that epoch. */
    @Test
    void theNextLeaderDoesNotWaitForTheLeaseOfAGracefullyStoppedLeader() {
        Cluster cluster = new Cluster(Tuning.of(5).leaseMillis(LEASE_MILLIS));
        TestNode old = cluster.elect(0);
        cluster.advanceMillis(100);
        for (int id = 1; id < 5; id++) {
            old.turn(new Input.LinkLost(id));
        }
        cluster.cut(0, 3);
        cluster.cut(0, 4);
        old.turn(new Input.Stop(Long.MAX_VALUE));
        assertThat(old.raft().hasResigned()).isTrue();
        assertThat(old.publishedLease()).isNull();
        cluster.settle();
        cluster.crash(0);

        TestNode next = cluster.elect(1);
        long write = next.propose("x", "1");
        cluster.settle();
        assertThat(next.outcomeOf(write)).isEqualTo("READY");
        assertThat(next.eventKinds()).doesNotContain(Event.Kind.WAITING_FOR_OLD_LEASE);
    }

    /** A reply in the new term proves that the old leader has stepped down, which ends the wait for its lease. */
    @Test
    void anOldLeadersReplyInTheNewTermEndsTheWaitForItsLease() {
        Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
        TestNode old = cluster.elect(0);
        cluster.advanceMillis(100);
        cluster.isolate(0);
        TestNode next = cluster.elect(1);
        long write = next.propose("x", "1");
        cluster.settle();
        assertThat(next.outcomeOf(write)).isEqualTo("WAITING");
        assertThat(old.isLeased()).isTrue();

        cluster.healAll();
        cluster.advanceMillis(51);

        assertThat(next.outcomeOf(write)).isEqualTo("READY");
        assertThat(old.isLeased()).isFalse();
    }
}
