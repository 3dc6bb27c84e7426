package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Message.InstallSnapshot;
import io.tenure.raft.Message.InstallSnapshotReply;
import io.tenure.raft.lease.Release;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Snapshots in the core (paper, section 7 and figure 13). */
final class SnapshotTest {
    private static final EntryId LAST = new EntryId(6, 2);
    private static final long NO_OFFSET = InstallSnapshotReply.NO_OFFSET;

    private final Tuning tuning = Tuning.of(3).leaseMillis(300);
    private final TestNode follower = TestNode.of(0, tuning);

    private static SnapshotChunk chunk(EntryId last, long total, long offset, int bytes) {
        return new SnapshotChunk(last, total, offset, new byte[bytes]);
    }

    private static InstallSnapshot install(long term, SnapshotChunk chunk, long seq) {
        return new InstallSnapshot(term, chunk, 300, 0, seq);
    }

    private TestNode withLog(long commitIndex, Entry... log) {
        return follower.with(new HardState(2, HardState.NO_VOTE, 300), commitIndex, log);
    }

    private InstallSnapshotReply lastReply(int to) {
        List<InstallSnapshotReply> replies = follower.sentTo(to, InstallSnapshotReply.class);
        return replies.get(replies.size() - 1);
    }

    /** Figure 13, 2 to 4. The first reply makes the lease promise, and the second requests the next chunk. */
    @Test
    void everyChunkRenewsTheLeaseAndIsStored() {
        withLog(1, Lines.noOp(1));
        follower.receive(1, install(2, chunk(LAST, 20, 0, 10), 7));

        assertThat(follower.snapshotTasks).containsExactly(new Output.StoreChunk(chunk(LAST, 20, 0, 10)));
        assertThat(lastReply(1)).isEqualTo(new InstallSnapshotReply(2, 7, true, LAST, NO_OFFSET, false));

        follower.turn(new Input.ChunkStored(LAST, 10, false));
        assertThat(lastReply(1)).isEqualTo(new InstallSnapshotReply(2, 0, false, LAST, 10, false));
        assertThat(follower.raft().log().last()).isEqualTo(new EntryId(1, 1));
    }

    /** "If last included entry is not in the log, discard the entire log" (figure 13, 7): also a longer one. */
    @Test
    void aSnapshotReplacesTheWholeLogOnceItIsDurable() {
        withLog(
                1,
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1));
        follower.diskIsFast = false;
        follower.receive(1, install(2, chunk(LAST, 10, 0, 10), 7));
        follower.turn(new Input.ChunkStored(LAST, 10, true));

        assertThat(follower.raft().log().lastIndex()).isEqualTo(7);
        assertThat(follower.installed).isEmpty();
        assertThat(lastReply(1).installed()).isFalse();

        follower.syncAll();
        assertThat(follower.installed).containsExactly(LAST);
        assertThat(follower.raft().log().base()).isEqualTo(LAST);
        assertThat(follower.raft().log().last()).isEqualTo(LAST);
        assertThat(follower.raft().commitIndex()).isEqualTo(6);
        assertThat(follower.raft().durableIndex()).isEqualTo(6);
        assertThat(lastReply(1)).isEqualTo(new InstallSnapshotReply(2, 0, false, LAST, NO_OFFSET, true));
    }

    /**
     * Figure 13, step 6: entries after the snapshot's last entry are retained. This implementation keeps the whole log.
     */
    @Test
    void aSnapshotIsNotInstalledIfTheLogHasItsLastEntry() {
        withLog(
                1,
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(1),
                Lines.noOp(2),
                Lines.set("later", "x", 2));
        follower.receive(1, install(2, chunk(LAST, 10, 0, 10), 7));

        assertThat(follower.snapshotTasks).isEmpty();
        assertThat(follower.raft().commitIndex()).isEqualTo(6);
        assertThat(follower.raft().log().lastIndex()).isEqualTo(7);
        assertThat(lastReply(1)).isEqualTo(new InstallSnapshotReply(2, 7, true, LAST, NO_OFFSET, true));
    }

    @Test
    void aSnapshotBelowTheCommitIndexIsIgnored() {
        follower.with(new HardState(2, HardState.NO_VOTE, 0), 3, Lines.noOp(1), Lines.noOp(1), Lines.noOp(1));
        follower.receive(1, install(2, chunk(new EntryId(2, 1), 10, 0, 10), 7));
        follower.turn(new Input.ChunkStored(new EntryId(2, 1), 10, true));
        follower.syncAll();

        assertThat(follower.raft().commitIndex()).isEqualTo(3);
        assertThat(follower.installed).isEmpty();
    }

    /** While a snapshot replaces the log, the follower appends nothing, but still promises the lease. */
    @Test
    void theLogDoesNotChangeDuringAnInstallation() {
        withLog(1, Lines.noOp(1));
        follower.diskIsFast = false;
        follower.receive(1, install(2, chunk(LAST, 10, 0, 10), 7));
        follower.turn(new Input.ChunkStored(LAST, 10, true));
        follower.receive(1, new Message.AppendEntry(2, new EntryId(1, 1), List.of(Lines.noOp(2)), 2, 300, 0, 8));

        assertThat(follower.raft().log().lastIndex()).isEqualTo(1);
        assertThat(follower.raft().commitIndex()).isEqualTo(1);

        follower.advanceMillis(5_000);
        assertThat(follower.raft().role()).as("a log in between can't lead").isEqualTo(Role.FOLLOWER);

        follower.syncAll();
        follower.receive(1, new Message.AppendEntry(2, LAST, List.of(Lines.noOp(2)), 7, 300, 0, 9));
        assertThat(follower.raft().log().last()).isEqualTo(new EntryId(7, 2));
        assertThat(follower.raft().commitIndex()).isEqualTo(7);
        assertThat(follower.applied).hasSize(1);
    }

    /**
     * The installation may continue under the next leader, which must not conclude that this node has lost acknowledged
     * entries.
     */
    @Test
    void aRejectionDuringAnInstallationRetractsNoAcknowledgement() {
        withLog(1, Lines.noOp(1), Lines.noOp(1), Lines.noOp(1));
        follower.receive(1, install(2, chunk(LAST, 10, 0, 10), 7));
        EntryId end = new EntryId(3, 1);
        follower.receive(2, Peers.append(3, end, 1));
        assertThat(lastAppendReply(2).matchIndex()).isEqualTo(3);

        follower.diskIsFast = false;
        follower.turn(new Input.ChunkStored(LAST, 10, true));
        follower.receive(2, Peers.append(3, end, 1, Lines.noOp(3)));

        assertThat(lastAppendReply(2).success()).isFalse();
        assertThat(lastAppendReply(2).hint()).isEqualTo(end);
    }

    private Message.AppendEntryReply lastAppendReply(int to) {
        List<Message.AppendEntryReply> replies = follower.sentTo(to, Message.AppendEntryReply.class);
        return replies.get(replies.size() - 1);
    }

    /** A complete snapshot must not be overwritten before it is installed, even by a new leader. */
    @Test
    void oneChunkIsStoredAtATime() {
        withLog(1, Lines.noOp(1));
        follower.receive(1, install(2, chunk(LAST, 10, 0, 10), 7));
        follower.snapshotTasks.clear();
        SnapshotChunk other = chunk(new EntryId(9, 2), 20, 0, 10);
        follower.receive(2, install(3, other, 1));
        assertThat(follower.snapshotTasks).isEmpty();

        follower.turn(new Input.ChunkStored(LAST, NO_OFFSET, false));
        follower.receive(2, install(3, other, 2));
        assertThat(follower.snapshotTasks).containsExactly(new Output.StoreChunk(other));
    }

    /**
     * The log stage may report a local snapshot in the turn in which it installs another, and that report may arrive
     * first.
     */
    @Test
    void aCompactionMayBeReportedBeforeTheInstallationCompletes() {
        withLog(2, Lines.noOp(1), Lines.noOp(1));
        follower.diskIsFast = false;
        follower.receive(1, install(2, chunk(LAST, 10, 0, 10), 7));
        follower.turn(new Input.ChunkStored(LAST, 10, true));
        follower.takeWrite();
        follower.turn(new Input.SnapshotWritten(new EntryId(2, 1), 10, LAST));
        follower.syncAll();

        assertThat(follower.raft().log().base()).isEqualTo(LAST);
        assertThat(follower.raft().commitIndex()).isEqualTo(6);
    }

    @Test
    void aDiskWriteFromBeforeASnapshotInstallMakesNoLaterEntryDurable() {
        withLog(1, Lines.noOp(1));
        follower.diskIsFast = false;
        follower.receive(1, Peers.append(2, new EntryId(1, 1), 1, Lines.noOp(2), Lines.noOp(2)));
        follower.takeWrite();
        follower.receive(1, install(3, chunk(new EntryId(2, 3), 10, 0, 10), 7));
        follower.turn(new Input.ChunkStored(new EntryId(2, 3), 10, true));
        follower.sync();

        assertThat(follower.raft().durableIndex()).isEqualTo(1);
        follower.syncAll();
        assertThat(follower.raft().durableIndex()).isEqualTo(2);
    }

    /** A delayed message may contain entries that the follower has already committed and compacted. */
    @Test
    void anAppendEntryMayOverlapCompactedEntries() {
        withLog(3, Lines.noOp(1), Lines.noOp(1), Lines.noOp(1)).compactTo(2);
        follower.receive(
                1,
                Peers.append(2, EntryId.NONE, 3, Lines.noOp(1), Lines.noOp(1), Lines.noOp(1), Lines.set("k", "v", 2)));

        assertThat(follower.raft().log().last()).isEqualTo(new EntryId(4, 2));
        assertThat(follower.raft().log().base()).isEqualTo(new EntryId(2, 1));
    }

    @Test
    void chunksWaitForTheDisk() {
        withLog(1, Lines.noOp(1));
        for (long i = 0; i < 3; i++) {
            follower.receive(1, install(2, chunk(LAST, 30, i * 10, 10), 7 + i));
        }
        assertThat(follower.snapshotTasks).containsExactly(new Output.StoreChunk(chunk(LAST, 30, 0, 10)));
        follower.turn(new Input.ChunkStored(LAST, 10, false));
        follower.turn(new Input.ChunkStored(LAST, 20, false));
        assertThat(follower.snapshotTasks)
                .containsExactly(
                        new Output.StoreChunk(chunk(LAST, 30, 0, 10)),
                        new Output.StoreChunk(chunk(LAST, 30, 10, 10)),
                        new Output.StoreChunk(chunk(LAST, 30, 20, 10)));
    }

    /** The node could win an election, but could serve no client until the snapshot is loaded. */
    @Test
    void aNodeDoesNotCampaignWhileItLoadsASnapshot() {
        withLog(1, Lines.noOp(1));
        follower.turn(new Input.Applied(1, 0, Long.MAX_VALUE));
        follower.receive(1, install(2, chunk(LAST, 10, 0, 10), 7));
        follower.turn(new Input.ChunkStored(LAST, 10, true));
        follower.receive(1, Peers.append(2, LAST, 5));
        assertThat(lastAppendReply(1).capacity().lagging()).isTrue();
        follower.receive(1, new Message.TimeoutNow(2, new Release(1, 2, 0), TransferCause.OTHER));
        follower.advanceMillis(10_000);
        assertThat(follower.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(follower.sentOf(Message.RequestVote.class)).isEmpty();

        follower.turn(new Input.Applied(LAST.index(), 0, Long.MAX_VALUE));
        follower.advanceMillis(1_000);
        assertThat(follower.sentOf(Message.RequestVote.class)).isNotEmpty();
    }

    @Test
    void aCompactedLogKnowsTheTermOfItsLastCompactedEntry() {
        RaftLog log = new RaftLog(new EntryId(4, 2));
        assertThat(log.last()).isEqualTo(new EntryId(4, 2));
        assertThat(log.holds(new EntryId(4, 2))).isTrue();
        assertThat(log.holds(new EntryId(4, 1))).isFalse();
        assertThat(log.lastAtOrBelow(9, 0)).isEqualTo(new EntryId(4, 2));
        log.append(Lines.noOp(2));
        log.append(Lines.noOp(3));
        log.append(Lines.noOp(3));
        log.compactTo(new EntryId(6, 3));
        assertThat(log.term(6)).isEqualTo(3);
        assertThat(log.term(7)).isEqualTo(3);
        assertThat(log.firstInWindow()).isEqualTo(7);
        assertThatThrownBy(() -> log.term(5)).hasMessage("index 5 of 7..7");
        assertThatThrownBy(() -> log.compactTo(new EntryId(9, 3))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new RaftLog(new EntryId(4, 2)).append(Lines.noOp(1)))
                .hasMessage("term 1 after term 2");
    }
}
