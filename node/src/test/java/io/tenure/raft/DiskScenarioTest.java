package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Disks that are slow, stall, or lose unsynced writes: nothing acknowledged is lost, and somebody leads. */
final class DiskScenarioTest {
    private static final long DISK_DEADLINE_MILLIS = 300;
    private static final long ELECTION_MAX_MILLIS = 700;
    private static final long HEARTBEAT_MILLIS = 50;

    private final Cluster cluster = Cluster.of(3);

    /** Followers with stalled disks receive an entry and keep replying to heartbeats. Then all nodes lose power. */
    @Test
    void heartbeatRepliesDoNotAcknowledgeAnUnsyncedEntry() {
        TestNode leader = cluster.elect(0);
        cluster.node(1).diskIsFast = false;
        cluster.node(2).diskIsFast = false;
        long write = leader.propose("x", "1");
        cluster.advanceMillis(4 * HEARTBEAT_MILLIS);
        assertThat(leader.isLeased()).as("heartbeats are answered").isTrue();
        assertThat(cluster.node(1).lines()).as("and the entry has come").hasSize(2);
        assertThat(leader.outcomeOf(write)).isEqualTo("WAITING");
        for (TestNode node : cluster.nodes()) {
            cluster.crash(node.id);
            node.diskIsFast = true;
        }
        cluster.restart(1);
        cluster.restart(2);
        cluster.advanceUntil(c -> c.leader() != null, 2 * ELECTION_MAX_MILLIS);
        assertThat(cluster.leader().lines()).as("it may be gone").noneMatch(line -> line.startsWith("SET"));
    }

    /**
     * One follower has the entry when the leader's fsync fails. When that node leads again, the index gets a different
     * term.
     */
    @Test
    void aLeaderWhoseFsyncFailsNeitherCountsItselfNorReusesTheEntryId() {
        TestNode leader = cluster.elect(0);
        cluster.advanceMillis(HEARTBEAT_MILLIS);
        leader.diskIsFast = false;
        cluster.cutBoth(0, 2);
        long write = leader.propose("x", "lost");
        leader.takeWrite();
        cluster.settle();
        assertThat(cluster.node(1).durableLines()).containsExactly("NO-OP 0", "SET x lost 0");
        assertThat(leader.outcomeOf(write)).as("one of three has it").isEqualTo("WAITING");

        cluster.crash(0);
        leader.diskIsFast = true;
        cluster.healAll();
        cluster.isolate(1);
        cluster.favour(0);
        cluster.restart(0);
        assertThat(leader.lines()).containsExactly("NO-OP 0");
        cluster.elect(0);
        long term = leader.raft().currentTerm();
        long other = leader.propose("x", "kept");
        cluster.settle();
        assertThat(leader.outcomeOf(other)).isEqualTo("READY");
        cluster.healAll();
        cluster.advanceMillis(5_000);
        TestNode last = cluster.leader();
        assertThat(cluster.nodes())
                .allSatisfy(node ->
                        assertThat(node.durableLines()).startsWith("NO-OP 0", "NO-OP " + term, "SET x kept " + term))
                .allSatisfy(node -> assertThat(node.durableLines()).isEqualTo(last.durableLines()));
    }

    /**
     * The leader's disk stalls while its network works. It steps down after the disk deadline, and a successor with all
     * acknowledged writes is elected within an election timeout.
     */
    @Test
    void aBusyLeaderWhoseDiskStallsIsReplaced() {
        TestNode old = cluster.elect(0);
        long before = old.propose("x", "1");
        cluster.settle();
        old.diskIsFast = false;
        long during = old.propose("x", "2");
        cluster.advanceMillis(HEARTBEAT_MILLIS);
        assertThat(old.outcomeOf(during)).as("two followers are a majority").isEqualTo("READY");
        cluster.advanceUntil(
                c -> c.node(1).isLeader() || c.node(2).isLeader(),
                DISK_DEADLINE_MILLIS + ELECTION_MAX_MILLIS + HEARTBEAT_MILLIS);
        TestNode next = cluster.leader();
        long after = next.propose("x", "3");
        cluster.advanceMillis(9 * ELECTION_MAX_MILLIS);
        assertThat(next.isLeader()).as("all the time").isTrue();
        assertThat(old.isLeader()).isFalse();
        assertThat(old.outcomeOf(before)).isEqualTo("READY");
        assertThat(next.outcomeOf(after)).isEqualTo("READY");
        assertThat(next.appliedLines()).contains("SET x 1 0", "SET x 2 0");

        old.syncAll();
        old.diskIsFast = true;
        cluster.advanceMillis(HEARTBEAT_MILLIS);
        assertThat(old.durableLines()).as("it follows").isEqualTo(next.durableLines());
    }

    /** With nothing to write, the leader detects the stall by its periodic disk check. */
    @Test
    void anIdleLeaderWhoseDiskStallsIsReplaced() {
        TestNode old = cluster.elect(0);
        cluster.advanceMillis(HEARTBEAT_MILLIS);
        old.diskIsFast = false;
        cluster.advanceUntil(
                c -> c.node(1).isLeader() || c.node(2).isLeader(),
                ELECTION_MAX_MILLIS + DISK_DEADLINE_MILLIS + ELECTION_MAX_MILLIS + HEARTBEAT_MILLIS);
        assertThat(old.isLeader()).isFalse();
    }

    /**
     * A follower with a slow disk still receives heartbeats, so it does not help a disconnected node to replace the
     * leader.
     */
    @Test
    void aFollowerWithASlowDiskKnowsThatItsLeaderLives() {
        Tuning tuning = Tuning.of(3);
        tuning.diskDeadlineMillis = 10 * ELECTION_MAX_MILLIS;
        Cluster slow = new Cluster(tuning);
        TestNode leader = slow.elect(0);
        slow.node(1).diskIsFast = false;
        leader.propose("x", "1");
        slow.settle();
        slow.cutBoth(0, 2);
        slow.advanceMillis(9 * ELECTION_MAX_MILLIS);
        assertThat(slow.node(1).isWriting() || slow.node(1).takeWrite()).isTrue();
        assertThat(slow.node(2).eventKinds()).contains(Event.Kind.ELECTION_TIMEOUT);
        assertThat(leader.isLeader()).isTrue();
        assertThat(slow.nodes()).allMatch(node -> node.raft().currentTerm() == 0);
    }
}
