package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Writes, elections and replication with full disks, and the recovery once space is freed. */
final class FullDisksTest {
    private final Cluster cluster = Cluster.of(3);

    private static void assertReads(TestNode leader) {
        assertThat(leader.isLeased()).isTrue();
    }

    private static void report(TestNode node, boolean full) {
        node.turn(new Input.DiskSpace(full, node.now, 0));
    }

    private TestNode leaderWithWrite() {
        TestNode leader = cluster.elect(0);
        leader.propose("a", "1");
        cluster.settle();
        return leader;
    }

    private void assertWrites(TestNode leader) {
        long ticket = leader.propose("w", "1");
        cluster.settle();
        assertThat(leader.outcomeOf(ticket)).isEqualTo("READY");
    }

    @Test
    void aLeaderWithAFullDiskRefusesAWriteWithoutAppendingIt() {
        TestNode leader = leaderWithWrite();
        report(leader, true);
        long before = leader.raft().log().lastIndex();
        long ticket = leader.propose("b", "2");
        assertThat(leader.outcomeOf(ticket)).isEqualTo("DISK_FULL");
        assertThat(leader.raft().log().lastIndex()).isEqualTo(before);
        assertReads(leader);
        long read = leader.read();
        cluster.settle();
        assertThat(leader.outcomeOf(read)).isEqualTo("READY");
    }

    /** The node with the full disk lets another node win, although its own timeouts are the shortest. */
    @Test
    void aLeaderWithAFullDiskYieldsToNodesWithFreeSpace() {
        TestNode full = leaderWithWrite();
        report(full, true);
        for (int changes = 0; changes < 3; changes++) {
            cluster.advanceUntil(
                    all -> all.leader() != null
                            && all.leader() != full
                            && all.leader().isLeased(),
                    2_000);
            TestNode next = cluster.leader();
            cluster.settle();
            assertWrites(next);
            assertThat(full.raft().commitIndex())
                    .as("nothing is written there")
                    .isLessThan(next.raft().commitIndex());
            cluster.pause(next.id);
            cluster.advanceUntil(all -> !full.isLeader() && all.leader() != next, 3_000);
            cluster.resume(next.id);
            cluster.settle();
        }
        report(full, false);
        cluster.advanceMillis(200);
        assertThat(full.lines()).isEqualTo(cluster.leader().lines());
    }

    @Test
    void aLeaderWithAFullDiskKeepsLeadingIfNoMajorityHasFreeSpace() {
        TestNode leader = leaderWithWrite();
        report(cluster.node(1), true);
        cluster.advanceMillis(100);
        report(leader, true);
        cluster.advanceMillis(5_000);
        assertThat(cluster.leader()).isSameAs(leader);
        assertReads(leader);
        report(cluster.node(1), false);
        cluster.advanceUntil(all -> !leader.isLeader(), FullDisks.SEEN_WITHIN_NANOS / 1_000_000 + 250);
    }

    /** All nodes may get free space at once, but notice it at different times. */
    @Test
    void aLeaderWithAFullDiskKeepsLeadingIfItRegainsSpaceSoonAfterTheOthers() {
        TestNode leader = leaderWithWrite();
        cluster.others(0).forEach(node -> report(node, true));
        cluster.advanceMillis(100);
        report(leader, true);
        cluster.advanceMillis(2_000);
        cluster.others(0).forEach(node -> report(node, false));
        cluster.advanceMillis(150);
        report(leader, false);
        cluster.advanceMillis(2_000);
        assertThat(cluster.leader()).isSameAs(leader);
        assertWrites(leader);
    }

    /** All nodes may share one disk, so a follower's earlier report of free space is no reason to step down. */
    @Test
    void aLeaderWithAFullDiskWaitsForTheOthersToCheckTheirDisks() {
        TestNode leader = leaderWithWrite();
        report(leader, true);
        cluster.advanceMillis(150);
        cluster.others(0).forEach(node -> report(node, true));
        cluster.advanceMillis(5_000);
        assertThat(leader.isLeader()).isTrue();
        assertReads(leader);
    }

    @Test
    void aLeaderWithAFullDiskKeepsLeadingWhileAnotherNodeIsUnreachableOrLags() {
        TestNode leader = leaderWithWrite();
        cluster.isolate(2);
        leader.propose("b", "2");
        cluster.settle();
        report(leader, true);
        cluster.advanceMillis(5_000);
        assertThat(leader.isLeader()).isTrue();
        assertReads(leader);
        cluster.healAll();
        cluster.advanceUntil(all -> all.leader() != null && all.leader() != leader, 3_000);
        assertWrites(cluster.leader());
    }

    /** A write that waits for free space does not count as a stalled disk. */
    @Test
    void aWriteThatWaitsForDiskSpaceDoesNotEndLeadership() {
        TestNode leader = leaderWithWrite();
        report(cluster.node(1), true);
        report(cluster.node(2), true);
        leader.diskIsFast = false;
        cluster.advanceUntil(all -> leader.takeWrite(), 1_000); // the idle leader's disk check
        report(leader, true);
        for (TestNode node : cluster.others(0)) {
            node.diskIsFast = false;
        }
        for (int i = 0; i < 20; i++) {
            cluster.advanceMillis(250);
            cluster.nodes().forEach(node -> report(node, true));
        }
        assertThat(leader.isLeader()).isTrue();
        assertReads(leader);
        assertThat(leader.raft().wakeAtNanos()).as("nothing spins").isGreaterThan(leader.now);

        leader.sync();
        leader.diskIsFast = true;
        cluster.nodes().forEach(node -> {
            node.diskIsFast = true;
            report(node, false);
        });
        cluster.advanceMillis(100);
        assertThat(leader.isLeader()).isTrue();
        assertWrites(leader);
    }

    /** A disk that stops reporting that it is full counts as stalled. */
    @Test
    void aFullDiskThatStallsEndsLeadership() {
        TestNode leader = leaderWithWrite();
        cluster.others(0).forEach(node -> report(node, true));
        leader.diskIsFast = false;
        cluster.advanceUntil(all -> leader.takeWrite(), 1_000);
        report(leader, true);
        cluster.advanceMillis(500);
        assertThat(leader.isLeader()).isTrue();
        cluster.advanceUntil(all -> !leader.isLeader(), 100);
    }

    @Test
    void aNodeWithAFullDiskAndAPendingWriteDoesNotCampaign() {
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.diskIsFast = false;
        report(node, true);
        node.receive(1, Peers.append(3, EntryId.NONE, 0));
        assertThat(node.takeWrite()).isTrue();
        node.advanceMillis(20_000);
        assertThat(node.sentOf(Message.RequestVote.class)).isEmpty();
    }

    @Test
    void aFollowerReportsItsFullDiskAndGetsNoMoreEntries() {
        TestNode leader = leaderWithWrite();
        TestNode full = cluster.node(2);
        report(full, true);
        long before = full.raft().log().lastIndex();
        for (int i = 0; i < 20; i++) {
            assertWrites(leader);
            cluster.advanceMillis(10);
        }
        assertThat(full.raft().log().lastIndex()).isEqualTo(before);
        leader.sent.clear();
        leader.propose("c", "3");
        assertThat(leader.sentTo(2, Message.AppendEntry.class)).isEmpty();
        assertThat(leader.sentTo(1, Message.AppendEntry.class)).hasSize(1);
        cluster.advanceMillis(500);
        assertReads(leader);

        report(full, false);
        cluster.advanceMillis(100);
        assertThat(full.lines()).isEqualTo(leader.lines());
        assertThat(full.raft().commitIndex()).isEqualTo(leader.raft().commitIndex());
    }

    /** A definite refusal is better than a timeout. A follower that is down cannot store the write either. */
    @Test
    void writesAreRefusedIfFullDisksLeaveNoMajority() {
        TestNode leader = leaderWithWrite();
        cluster.isolate(1);
        report(cluster.node(2), true);
        cluster.advanceMillis(500);
        long before = leader.raft().log().lastIndex();
        assertThat(leader.outcomeOf(leader.propose("b", "2"))).isEqualTo("DISK_FULL");
        assertThat(leader.raft().log().lastIndex()).isEqualTo(before);
        assertReads(leader);
        cluster.healAll();
        cluster.advanceMillis(500);
        assertWrites(leader);
    }

    /** The NO-OP of a new leader is stored despite the full disks, so that the leader may serve every read. */
    @Test
    void nodesWithFullDisksStillElectALeaderThatServesReads() {
        TestNode old = leaderWithWrite();
        cluster.nodes().forEach(node -> report(node, true));
        cluster.advanceMillis(200);
        cluster.crash(old.id);
        cluster.advanceUntil(all -> all.leader() != null && all.leader().isLeased(), 10_000);
        TestNode next = cluster.leader();
        cluster.advanceMillis(200);
        assertThat(next.raft().log().term(next.raft().commitIndex()))
                .isEqualTo(next.raft().currentTerm());
        assertThat(next.outcomeOf(next.propose("b", "2"))).isEqualTo("DISK_FULL");
        cluster.others(old.id).forEach(node -> report(node, false));
        cluster.advanceMillis(200);
        assertWrites(next);
    }

    @Test
    void aFollowerWithAFullDiskAcceptsOnlyKnownEntriesAndNoOps() {
        Entry a = Lines.set("a", "1", 0);
        TestNode node = TestNode.of(1, Tuning.of(3)).with(new HardState(0, -1, 0), 0, Lines.noOp(0), a);
        report(node, true);
        Entry b = Lines.set("b", "2", 1);
        node.receive(0, Peers.append(1, EntryId.NONE, 9, Lines.noOp(0), a, Lines.noOp(1), b, Lines.noOp(1)));
        Message.AppendEntryReply reply =
                node.sentOf(Message.AppendEntryReply.class).get(0);
        assertThat(reply.capacity().full()).isTrue();
        assertThat(reply.receivedIndex()).isEqualTo(3);
        assertThat(node.raft().commitIndex())
                .as("only received entries are committed")
                .isEqualTo(3);
        assertThat(node.lines()).isEqualTo(List.of("NO-OP 0", "SET a 1 0", "NO-OP 1"));
    }

    /** The chunk is sent again once the disk has free space. */
    @Test
    void aFollowerWithAFullDiskStoresNoSnapshot() {
        TestNode node = TestNode.of(1, Tuning.of(3));
        SnapshotChunk chunk = new SnapshotChunk(new EntryId(9, 0), 3, 0, new byte[] {1, 2, 3});
        report(node, true);
        node.receive(0, new Message.InstallSnapshot(0, chunk, 350, 0, 1));
        assertThat(node.snapshotTasks).isEmpty();
        report(node, false);
        node.receive(0, new Message.InstallSnapshot(0, chunk, 350, 0, 1));
        assertThat(node.snapshotTasks).hasSize(1);
    }
}
