package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.Lease;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Reads at leaders that have been, or are about to be, replaced: whatever is delayed, paused or restarted, no client
 * reads a value older than one that was acknowledged before it asked. Leases are five times as long as election
 * timeouts, so that the next leader is always elected while the old one may still have a lease.
 */
final class StaleReadScenarioTest {
    private static final long LEASE_MILLIS = 2_000;
    private static final long FOR_EVER_MILLIS = 20_000;

    private Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));

    /**
     * Answers to the last heartbeat reach the old leader when nine tenths of its lease have passed. Counted from their
     * arrival the lease would outlast the wait of the next leader.
     */
    @Test
    void slowRepliesDoNotLengthenTheLease() {
        TestNode old = leaderWithValue("old");
        cluster.hold(1, 0);
        cluster.hold(2, 0);
        cluster.advanceMillis(50);
        Cluster.Packet answer = cluster.inFlight(1, 0).get(0);
        cluster.cut(0, 1);
        cluster.cut(0, 2);
        cluster.advanceMillis(LEASE_MILLIS * 9 / 10);
        cluster.deliver(answer);
        assertThat(ClientRead.at(old, "x")).as("the lease is still valid").isEqualTo("old");

        TestNode next = successor();
        write(next, "new");

        assertThat(old.isLeader()).as("it has heard of nothing").isTrue();
        assertThat(ClientRead.at(old, "x")).isEqualTo(ClientRead.NOT_BY_LEASE);
    }

    /**
     * The process is paused for twice its lease, and then handles a client before any timer. Only a fresh clock reading
     * shows that the lease has expired.
     */
    @Test
    void aPausedLeaderServesNoStaleReadBeforeItsTimerFires() {
        for (boolean strict : new boolean[] {false, true}) {
            Tuning tuning = Tuning.of(3).leaseMillis(LEASE_MILLIS);
            cluster = new Cluster(strict ? tuning.strict() : tuning);
            TestNode old = leaderWithValue("old");
            cluster.pause(0);
            cluster.advanceMillis(2 * LEASE_MILLIS);
            write(successor(), "new");
            cluster.resume(0);

            assertThat(old.publishedLease()).as("nobody has withdrawn it").isNotNull();
            assertThat(ClientRead.at(old, "x")).isEqualTo(ClientRead.NOT_BY_LEASE);
            long read = old.read();
            long write = old.propose("x", "newest");
            if (strict) {
                assertThat(old.outcomeOf(read)).isEqualTo("NO_LEASE");
                assertThat(old.outcomeOf(write)).isEqualTo("NO_LEASE");
            }
            cluster.settle();
            cluster.advanceMillis(100);
            assertThat(old.isLeader()).isFalse();
            assertThat(old.outcomeOf(read)).isEqualTo(strict ? "NO_LEASE" : "NOT_LEADER");
            assertThat(old.outcomeOf(write)).isEqualTo(strict ? "NO_LEASE" : "UNKNOWN");
        }
    }

    /**
     * The new leader does not know that the last acknowledged write is committed. Until it does, it serves lease reads
     * of all other keys only.
     */
    @Test
    void theNextLeaderBlocksLeaseReadsOfTheLastAcknowledgedWritesKey() {
        TestNode old = leaderWithValue("old");
        long write = old.propose("x", "new");
        cluster.settle();
        assertThat(old.outcomeOf(write)).isEqualTo("READY");
        cluster.isolate(0);

        TestNode next = successor();
        assertThat(next.raft().log().lastIndex() - next.raft().commitIndex())
                .as("that write, and the NO-OP of the new term")
                .isEqualTo(2);
        assertThat(next.isLeased()).isTrue();
        assertThat(ClientRead.at(next, "x")).isEqualTo(ClientRead.NOT_BY_LEASE);
        assertThat(ClientRead.at(next, "y"))
                .as("frozen until this leader commits")
                .isEqualTo(ClientRead.ABSENT);
        assertThat(ClientRead.at(old, "x")).as("both are leased").isEqualTo("new");

        cluster.advanceMillis(LEASE_MILLIS);
        assertThat(ClientRead.at(next, "x")).isEqualTo("new");
    }

    /**
     * A read is paused at each of its steps while a new leader acknowledges a write. It may succeed only if it checked
     * the clock before the pause, and so is concurrent with the write.
     */
    @Test
    void aReadPausedWhileAnotherLeaderWritesStaysLinearizable() {
        for (int taken = 0; taken <= 5; taken++) {
            cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
            TestNode old = leaderWithValue("old");
            ClientRead read = ClientRead.begin(old, "x").take(taken);
            cluster.pause(0);
            cluster.advanceMillis(500);
            write(successor(), "new");
            cluster.resume(0);
            assertThat(read.finish())
                    .as("stopped after %d steps", taken)
                    .isEqualTo(taken < 4 ? ClientRead.NOT_BY_LEASE : "old");
            assertThat(ClientRead.at(old, "x")).as("a read that begins now").isEqualTo(ClientRead.NOT_BY_LEASE);
        }
    }

    /**
     * Between two steps of a read, the node learns of a later term while its lease is still valid. The new leader may
     * commit at once, because it knows that this node has stepped down.
     */
    @Test
    void aReadIsNotStaleIfALaterTermBeginsDuringIt() {
        for (int taken = 0; taken <= 5; taken++) {
            cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS));
            TestNode old = leaderWithValue("old");
            Lease held = old.publishedLease();
            ClientRead read = ClientRead.begin(old, "x").take(taken);
            cluster.cut(0, 1);
            cluster.cut(0, 2);
            cluster.advanceUntil(c -> !old.isLeader(), LEASE_MILLIS / 2);
            cluster.healAll();
            write(successor(), "new");
            assertThat(old.now).as("the lease would go on").isLessThan(held.endNanos());
            assertThat(read.finish())
                    .as("overtaken after %d steps", taken)
                    .isEqualTo(taken < 5 ? ClientRead.NOT_BY_LEASE : "old");
        }
    }

    /**
     * A node is re-elected and reuses the sequence numbers of an earlier read round. Late replies to that round must
     * confirm neither old nor new reads.
     */
    @Test
    void repliesToAnOldReadRoundConfirmNothingInALaterTerm() {
        cluster = new Cluster(Tuning.of(3).electionMillis(400, 2_000));
        TestNode leader = leaderWithValue("old");
        cluster.hold(1, 0);
        cluster.hold(2, 0);
        long waiting = leader.read();
        cluster.settle();
        assertThat(leader.outcomeOf(waiting)).isEqualTo("WAITING");
        List<Cluster.Packet> oldAnswers = cluster.inFlight();
        assertThat(oldAnswers).hasSize(2);
        cluster.isolate(0);
        cluster.advanceUntil(c -> !leader.isLeader(), 500);
        assertThat(leader.outcomeOf(waiting)).isEqualTo("NOT_LEADER");

        cluster.drop(packet -> true);
        cluster.healAll();
        cluster.elect(0);
        cluster.hold(1, 0);
        cluster.hold(2, 0);
        long again = leader.read();
        cluster.advanceMillis(250);
        oldAnswers.forEach(cluster::deliver);
        assertThat(leader.outcomeOf(waiting)).as("answered once").isEqualTo("NOT_LEADER");
        assertThat(leader.outcomeOf(again)).isEqualTo("WAITING");
        cluster.healAll();
        cluster.settle();
        assertThat(leader.outcomeOf(again)).isEqualTo("READY");
    }

    /**
     * A negative control: a leader whose clock runs at half speed, with a drift bound of 1%, serves a stale read. A
     * sufficient bound prevents that, and quorum reads do not depend on clocks.
     */
    @Test
    void aClockOutsideItsDriftBoundCausesStaleReads() {
        for (double bound : new double[] {0.01, 0.5}) {
            cluster = new Cluster(Tuning.of(3).leaseMillis(LEASE_MILLIS).drift(bound));
            TestNode old = leaderWithValue("old");
            cluster.skew(0, 0.5).advanceMillis(100);
            cluster.isolate(0);
            write(successor(), "new");
            assertThat(ClientRead.at(old, "x"))
                    .as("bound %s", bound)
                    .isEqualTo(bound == 0.5 ? ClientRead.NOT_BY_LEASE : "old");
            long quorumRead = old.read();
            cluster.settle();
            assertThat(old.outcomeOf(quorumRead)).isNotEqualTo("READY");
        }
    }

    /**
     * All nodes restart with an outdated commit index on disk. The next leader serves no read until it has applied all
     * acknowledged writes.
     */
    @Test
    void aRestartedLeaderServesNoReadUntilItHasAppliedAllAcknowledgedWrites() {
        Entry[] log = {Lines.noOp(0), Lines.set("x", "old", 0), Lines.set("x", "new", 0)};
        leaderWithValue("old");
        cluster.node(0).propose("x", "new");
        cluster.settle();
        cluster.favour(1);
        for (int id = 0; id < 3; id++) {
            cluster.crash(id);
            cluster.node(id).with(new HardState(0, 0, LEASE_MILLIS), 1, log);
            cluster.restart(id);
        }
        TestNode next = cluster.elect(1);
        assertThat(next.isLeased()).isTrue();
        assertThat(next.raft().commitIndex()).isEqualTo(4);
        for (long applied = 1; applied < 4; applied++) {
            assertThat(ClientRead.at(next, "x", applied))
                    .as("applied up to %d", applied)
                    .isEqualTo(ClientRead.NOT_BY_LEASE);
        }
        assertThat(ClientRead.at(next, "x", 4)).isEqualTo("new");
    }

    /** Node 0 leads term 0, has a lease, and has acknowledged a value of x, which all know to be committed. */
    private TestNode leaderWithValue(String value) {
        TestNode leader = cluster.elect(0);
        write(leader, value);
        cluster.advanceMillis(50);
        assertThat(ClientRead.at(leader, "x")).isEqualTo(value);
        return leader;
    }

    /** Node 1 or 2 leads a later term. */
    private TestNode successor() {
        cluster.advanceUntil(c -> c.node(1).isLeader() || c.node(2).isLeader(), FOR_EVER_MILLIS);
        cluster.settle();
        return cluster.leader();
    }

    /** Writes x, and lets time pass until it is acknowledged. */
    private void write(TestNode leader, String value) {
        long write = leader.propose("x", value);
        cluster.advanceUntil(c -> leader.outcomeOf(write).equals("READY"), FOR_EVER_MILLIS);
    }
}
