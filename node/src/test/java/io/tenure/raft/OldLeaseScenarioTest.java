package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * A new leader waits for old leases despite restarts, intervening terms, shorter leases and snapshots, but never
 * needlessly.
 */
final class OldLeaseScenarioTest {
    private static final long LEASE_MILLIS = 2_000;
    private static final long ELECTION_MIN_MILLIS = 400;
    private static final long ELECTION_MAX_MILLIS = 700;

    /**
     * The leader's only follower restarts, forgets whom it promised, and helps to elect another leader. The new leader
     * must commit nothing during the old lease.
     */
    @Test
    void anOldLeaseIsAwaitedAfterItsOnlyVoterRestarts() {
        Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
        TestNode old = cluster.elect(0);
        cluster.cutBoth(0, 2);
        cluster.advanceMillis(100);
        cluster.cutBoth(0, 1);
        cluster.crash(1);
        cluster.advanceMillis(2);
        cluster.restart(1);
        TestNode next = successorOf(cluster, old);
        assertThat(old.isLeased()).isTrue();
        assertCommitsOnlyAfterLeaseOf(cluster, old, next);
    }

    /**
     * After all nodes restart, a leader is elected within an election timeout and serves at once. Either the longest
     * promise has expired by then, or all voters have replied, so none can hold a lease.
     */
    @Test
    void aFullyRestartedClusterDoesNotWaitForOldLeases() {
        for (long leaseMillis : new long[] {350, LEASE_MILLIS}) {
            Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(leaseMillis));
            boolean oneStaysDown = leaseMillis < ELECTION_MIN_MILLIS;
            for (TestNode node : cluster.nodes()) {
                cluster.crash(node.id);
                node.with(new HardState(0, HardState.NO_VOTE, leaseMillis), 1, Lines.noOp(0));
                cluster.crash(node.id);
            }
            for (int id = oneStaysDown ? 1 : 0; id < 3; id++) {
                cluster.restart(id);
            }
            cluster.advanceUntil(c -> c.leader() != null, ELECTION_MAX_MILLIS);
            cluster.settle();
            TestNode leader = cluster.leader();
            long write = leader.propose("x", "1");
            cluster.settle();
            assertThat(leader.outcomeOf(write))
                    .as("lease of %d ms", leaseMillis)
                    .isEqualTo("READY");
        }
    }

    /**
     * Leader A has a long lease. C then leads briefly, with a lease that ends before A's. The third leader, B, must
     * wait for A's lease.
     */
    @Test
    void aShortLeaseDoesNotHideAnEarlierLongerOne() {
        Tuning tuning = Tuning.of(5).leaseMillis(LEASE_MILLIS).leaseMillisOf(3, 120);
        Cluster cluster = new Cluster(tuning);
        TestNode a = cluster.elect(0);
        cluster.favour(3);
        cluster.advanceMillis(50);
        cluster.isolate(0);
        cluster.elect(3);
        cluster.favour(1);
        cluster.advanceMillis(50);
        assertThat(a.isLeased()).isTrue();
        cluster.isolate(3);
        TestNode b = cluster.elect(1);
        assertThat(cluster.node(3).isLeased()).isFalse();
        assertThat(a.isLeased()).isTrue();
        assertCommitsOnlyAfterLeaseOf(cluster, a, b);
    }

    /**
     * A voter passes through a term without a leader, and then campaigns itself. It must still honor its earlier
     * promise.
     */
    @Test
    void aFailedElectionDoesNotEndALeasePromise() {
        Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
        cluster.cutBoth(0, 2);
        TestNode old = cluster.elect(0);
        cluster.advanceMillis(100);
        cluster.cutBoth(0, 1);
        cluster.node(1).receive(2, Peers.requestVote(7, EntryId.NONE));
        assertThat(cluster.node(1).events).last().isEqualTo(new Event(Event.Kind.VOTE_DENIED, 2, 7));
        TestNode next = cluster.elect(1);
        assertThat(next.raft().currentTerm()).isGreaterThan(7);
        assertCommitsOnlyAfterLeaseOf(cluster, old, next);
    }

    /** An idle leader keeps its lease for ten lease lengths, and regains it after it has expired. */
    @Test
    void anIdleLeaderKeepsItsLeaseAndRegainsAnExpiredOne() {
        Cluster cluster = Cluster.of(3);
        TestNode leader = cluster.elect(0);
        for (int i = 0; i < 3_500; i++) {
            cluster.advanceMillis(1);
            assertThat(ClientRead.at(leader, "x")).isEqualTo(ClientRead.ABSENT);
        }
        cluster.hold(1, 0);
        cluster.hold(2, 0);
        cluster.advanceUntil(c -> !leader.isLeased(), 350);
        assertThat(ClientRead.at(leader, "x")).isEqualTo(ClientRead.NOT_BY_LEASE);
        assertThat(leader.isLeader()).isTrue();
        cluster.drop(packet -> true);
        cluster.healAll();
        leader.tick();
        long read = leader.read();
        cluster.settle();
        assertThat(leader.outcomeOf(read)).isEqualTo("READY");
        assertThat(ClientRead.at(leader, "x")).isEqualTo(ClientRead.ABSENT);
        assertThat(leader.lines()).as("without any write").hasSize(1);
    }

    /**
     * The leader dies when its log and a follower's are fully compacted. Elections and leases must work without the
     * entries.
     */
    @Test
    void electionsAndLeasesWorkWithAFullyCompactedLog() {
        Cluster cluster = Cluster.of(3);
        TestNode first = cluster.elect(0);
        first.propose("x", "1");
        cluster.advanceMillis(100);
        cluster.node(0).compactTo(2);
        cluster.node(1).compactTo(2);
        cluster.crash(0);
        TestNode next = cluster.elect(1);
        cluster.settle();
        assertThat(next.isLeased()).isTrue();
        assertThat(next.raft().log().base()).isEqualTo(new EntryId(2, 0));
        assertThat(next.raft().commitIndex()).isEqualTo(3);
        assertThat(cluster.node(2).raft().log().last())
                .isEqualTo(next.raft().log().last());
        cluster.restart(0);
        cluster.advanceMillis(100);
        assertThat(cluster.node(0).raft().log().last())
                .isEqualTo(next.raft().log().last());
    }

    private static TestNode successorOf(Cluster cluster, TestNode old) {
        cluster.advanceUntil(c -> c.leader() != null && c.leader().id != old.id, 20 * ELECTION_MAX_MILLIS);
        return cluster.leader();
    }

    /** Also checks that the commit follows soon after the lease has ended. */
    private static void assertCommitsOnlyAfterLeaseOf(Cluster cluster, TestNode old, TestNode next) {
        cluster.settle();
        assertThat(old.isLeased()).as("elected during the old lease").isTrue();
        long term = next.raft().currentTerm();
        long end = cluster.worldNanos() + Tuning.nanos(LEASE_MILLIS);
        while (old.isLeased()) {
            assertThat(next.applied).noneMatch(entry -> entry.term() == term);
            assertThat(cluster.worldNanos()).as("leases end").isLessThan(end);
            cluster.advanceMillis(1);
        }
        cluster.advanceUntil(c -> next.applied.stream().anyMatch(entry -> entry.term() == term), LEASE_MILLIS);
    }
}
