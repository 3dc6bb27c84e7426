package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.INDEX;
import static io.tenure.storage.wal.JournalFixture.TEXT;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.replace;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.state;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.PendingClusterTime;
import io.tenure.model.snapshot.WrittenSnapshot;
import io.tenure.model.status.DiskSpace;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.raft.Persist;
import io.tenure.raft.TimeReading;
import io.tenure.stage.Inbox;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** On a full disk, no write is torn or falsely acknowledged, reads continue, and writes resume once there is space. */
@ParameterizedClass(name = "preallocateLog: {0}")
@ValueSource(booleans = {false, true})
final class DiskFullTest {
    private static final long RESERVE_BYTES = 10_000;
    private static final long ENDLESS = Long.MAX_VALUE;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(DiskWatch.FULL_CHECK_MILLIS);

    private final JournalLimits small;
    private final JournalLimits large;
    private final CrashDisk disk = new CrashDisk();
    private final Inbox<Persist> persists = new Inbox<>(64, () -> {});
    private final Inbox<Output.DiskTask> tasks = new Inbox<>(64, () -> {});
    private final Inbox<WrittenSnapshot> written = new Inbox<>(1, () -> {});
    private final List<Long> persisted = new ArrayList<>();
    private final List<Object> done = new ArrayList<>();
    private final List<DiskSpace> spaces = new ArrayList<>();
    private long nowNanos = 5;
    private long commit;

    DiskFullTest(boolean preallocates) {
        small = new JournalLimits(150, 1 << 20, preallocates);
        large = new JournalLimits(1 << 20, 1 << 20, preallocates);
    }

    private LogAgent agent(Journal journal) {
        return new LogAgent(
                journal,
                () -> nowNanos,
                new LogAgent.Core(persists, tasks, () -> commit, persisted::add, done::add),
                new LogAgent.SnapshotQueues(0, written, received -> {}),
                JournalFixture.noPeers(disk),
                new LogAgent.Keys(new PendingClusterTime(TimeReading.ZERO, () -> {}), new TimeFile(disk, DIRECTORY)),
                new DiskWatch(disk, DIRECTORY, () -> nowNanos, RESERVE_BYTES, () -> 0, spaces::add));
    }

    private static List<String> lines(Journal journal) {
        List<String> lines = new ArrayList<>();
        for (Entry entry : JournalFixture.readAll(journal)) {
            lines.add(JournalFixture.line(entry).strip());
        }
        return lines;
    }

    /**
     * For any amount of free space, no record is torn, acknowledged entries survive a crash, and the write completes
     * once there is space. The entries are large enough that the log would otherwise roll.
     */
    @Test
    void aPartialWriteOfAnyLengthIsRolledBackAndResumed() {
        List<Persist> group = List.of(
                append(11, 4, set(4, 0)),
                new Persist(12, new HardState(1, 2, 2500), 3, 3, List.of(set(33, 1), set(34, 1)), null),
                append(13, 5, set(35, 1)),
                replace(14, 5, set(55, 1), set(56, 1)),
                state(15, 2, 0));
        boolean refused = true;
        for (int freeBytes = 0; refused; freeBytes += freeBytes < 500 ? 1 : 13) {
            CrashDisk full = new CrashDisk();
            Journal journal = JournalFixture.open(full, small);
            write(journal, append(10, 1, set(1, 0), set(2, 0), set(3, 0)));
            full.limitTo(freeBytes);
            refused = !journal.write(group);
            if (refused) {
                assertThat(full.content(INDEX).length / IndexRecord.LENGTH)
                        .as("%d bytes free", freeBytes)
                        .isEqualTo((int) journal.lastIndex());
                assertThat(new String(full.content(TEXT), StandardCharsets.UTF_8)
                                .replaceFirst(small.preallocates() ? " +$" : "$", ""))
                        .as("%d bytes free", freeBytes)
                        .isEqualTo(String.join("\n", lines(journal)) + "\n");
                CrashDisk after = full.afterCrash(Unsynced.SURVIVES_IN_PART, new Random(freeBytes));
                assertThat(lines(JournalFixture.open(after)))
                        .as("%d bytes free", freeBytes)
                        .startsWith("SET key\\s1 value1 0", "SET key\\s2 value2 0");
                assertThat(journal.finishWrite()).as("still full").isFalse();
                full.limitTo(ENDLESS);
                assertThat(journal.finishWrite()).isTrue();
            }
            assertThat(lines(journal))
                    .as("%d bytes free", freeBytes)
                    .containsExactly(
                            "SET key\\s1 value1 0",
                            "SET key\\s2 value2 0",
                            "SET key\\s33 value33 1",
                            "SET key\\s34 value34 1",
                            "SET key\\s55 value55 1",
                            "SET key\\s56 value56 1");
            journal.close();
            RecoveredState recovery = JournalFixture.open(full).recovery();
            assertThat(recovery.hardState()).isEqualTo(new HardState(2, 0, 2500));
            assertThat(recovery.tagsLostUpTo()).isZero();
            assertThat(JournalCheck.check(full, DIRECTORY).problems()).isEmpty();
        }
    }

    /** Without a free inode, neither the metadata nor a new segment can be written. */
    @Test
    void runningOutOfInodesCountsAsAFullDisk() {
        Journal journal = JournalFixture.open(disk, small);
        write(journal, append(1, 1, set(1, 0), set(2, 0), set(3, 0), set(4, 0), set(5, 0), set(6, 0), set(7, 0)));
        write(journal, append(2, 8, set(8, 0)));
        disk.refuseNewFiles(true);
        journal.recordCommit(3);
        assertThat(journal.storedCommit()).isZero();
        assertThat(journal.write(List.of(append(3, 9, set(9, 0)), state(4, 1, 0))))
                .as("the log would roll")
                .isFalse();
        assertThat(journal.finishWrite()).isFalse();
        assertThat(lines(journal)).as("reads go on").hasSize(8);
        journal.syncIndex();
        disk.refuseNewFiles(false);
        assertThat(journal.finishWrite()).isTrue();
        assertThat(disk.contents()).containsKey(DIRECTORY + "/logs-1.txt").doesNotContainKey(TEXT + ".tmp");
        assertThat(lines(journal)).hasSize(9);
        journal.close();
        assertThat(lines(JournalFixture.open(disk, large))).hasSize(9);
        assertThat(JournalCheck.check(disk, DIRECTORY).problems()).isEmpty();
    }

    @Test
    void aFailedFsyncIsFatalEvenAfterAFullDisk() {
        Journal journal = JournalFixture.open(disk, large);
        disk.limitTo(20);
        assertThat(journal.write(List.of(append(1, 1, set(1, 0))))).isFalse();
        disk.limitTo(ENDLESS);
        disk.fail("sync");
        assertThatThrownBy(journal::finishWrite).isInstanceOf(JournalFailure.class);
        assertThat(journal.hasFailed()).isTrue();
    }

    @Test
    void theCommitIndexAndSnapshotChunksAreSkippedOnAFullDisk() {
        Journal journal = JournalFixture.open(disk, large);
        write(journal, append(1, 1, set(1, 0), set(2, 0)));
        disk.limitTo(10);
        journal.recordCommit(2);
        assertThat(journal.storedCommit()).isZero();
        EntryId last = new EntryId(40, 0);
        assertThat(journal.receive(last, 30, 0, new byte[8])).isEqualTo(8);
        assertThat(journal.receive(last, 30, 8, new byte[20]))
                .as("wanted again")
                .isEqualTo(8);
        assertThat(disk.content(DIRECTORY + "/snapshot.in")).hasSize(8);
        disk.limitTo(ENDLESS);
        assertThat(journal.receive(last, 30, 8, new byte[20])).isEqualTo(28);
        journal.recordCommit(2);
        assertThat(journal.storedCommit()).isEqualTo(2);
    }

    @Test
    void aBlockedWriteIsAcknowledgedOnlyAfterItsRetrySucceeds() {
        Journal journal = JournalFixture.open(disk, large);
        LogAgent agent = agent(journal);
        persists.offer(append(1, 1, set(1, 0)));
        agent.doWork();
        assertThat(spaces).isEmpty();
        fillDisk(70);
        persists.offer(append(2, 2, set(2, 0), set(3, 0)));
        agent.doWork();
        assertThat(spaces.get(0))
                .isEqualTo(new DiskSpace(DIRECTORY, nowNanos, 0, RESERVE_BYTES, 0, disk.usableBytes(DIRECTORY)));
        assertThat(persisted).containsExactly(1L);
        assertThat(agent.wakeAtNanos() - nowNanos).isEqualTo(RETRY_NANOS);

        persists.offer(append(3, 4, set(4, 0)));
        tasks.offer(new Output.Fetch(1, 1, 1000));
        int calls = disk.calls;
        agent.doWork();
        assertThat(done).as("reads go on").hasSize(1);
        agent.doWork();
        assertThat(disk.calls - calls).as("no attempt before its time").isLessThan(10);
        nowNanos += RETRY_NANOS;
        agent.doWork();
        assertThat(persisted).containsExactly(1L);

        disk.limitTo(ENDLESS);
        nowNanos += RETRY_NANOS;
        agent.doWork();
        assertThat(persisted).as("acknowledged after the retry").containsExactly(1L, 2L);
        assertThat(spaces.get(spaces.size() - 1).isFull()).isFalse();
        agent.doWork();
        assertThat(persisted).containsExactly(1L, 2L, 3L);
        assertThat(lines(journal)).hasSize(4);
        agent.onClose();
    }

    /**
     * A report of a full disk shows the leader that its disk responds, so repeating an old refusal must not look like a
     * new response.
     */
    @Test
    void aRefusalIsReportedWithTheTimeOfTheRefusedWrite() {
        LogAgent agent = agent(JournalFixture.open(disk, large));
        disk.limitTo(5);
        agent.doWork();
        nowNanos += RETRY_NANOS / 2;
        long refusedNanos = nowNanos;
        persists.offer(append(1, 1, set(1, 0)));
        agent.doWork();
        nowNanos += RETRY_NANOS / 2;
        agent.doWork();
        assertThat(spaces)
                .last()
                .isEqualTo(new DiskSpace(DIRECTORY, refusedNanos, 0, RESERVE_BYTES, 0, disk.usableBytes(DIRECTORY)));
        agent.onClose();
    }

    @Test
    void aDiskThatRefusesWritesDespiteFreeSpaceNamesItsInodes() {
        DiskWatch watch = new DiskWatch(disk, DIRECTORY, () -> nowNanos, RESERVE_BYTES, () -> 0, spaces::add);
        JournalFixture.open(disk, large).close();
        watch.check(true, true, false);
        assertThat(spaces.get(0).isFull()).isTrue();
        assertThat(spaces.get(0).toString())
                .contains("is full", "inodes (df -i)")
                .doesNotContain(" 0 KiB");
    }

    @Test
    void votesAndAcceptedWritesMayUseTheReservedDiskSpace() {
        Journal journal = JournalFixture.open(disk, large);
        disk.limitTo(RESERVE_BYTES - 1);
        LogAgent agent = agent(journal);
        agent.doWork();
        assertThat(spaces)
                .as("at once")
                .containsExactly(new DiskSpace(DIRECTORY, nowNanos, RESERVE_BYTES - 1, RESERVE_BYTES, 0));
        persists.offer(append(1, 1, set(1, 0)));
        persists.offer(state(2, 4, 1));
        agent.doWork();
        assertThat(persisted).as("accepted writes and votes").containsExactly(2L);
        disk.limitTo(RESERVE_BYTES);
        nowNanos += RETRY_NANOS;
        agent.doWork();
        assertThat(spaces.get(spaces.size() - 1).isFull()).isFalse();
        disk.limitTo(RESERVE_BYTES + 200);
        persists.offer(append(3, 2, set(2, 0), set(3, 0), set(4, 0)));
        agent.doWork();
        assertThat(spaces.get(spaces.size() - 1).isFull())
                .as("as soon as a write has taken it")
                .isTrue();
        agent.onClose();
    }

    /** Leaves this much free space, counting the padding, which the journal frees on a full disk. */
    private void fillDisk(long freeBytes) {
        String text = new String(disk.content(TEXT), StandardCharsets.UTF_8);
        disk.limitTo(freeBytes - text.substring(text.lastIndexOf('\n') + 1).length());
    }

    private boolean isPadded() {
        return new String(disk.content(TEXT), StandardCharsets.UTF_8).endsWith(" ");
    }

    @Test
    void paddingNeverUsesTheReserveAndEndsWithACleanStop() {
        LogAgent agent = agent(JournalFixture.open(disk, large));
        disk.limitTo(RESERVE_BYTES + (64 << 10));
        persists.offer(append(1, 1, set(1, 0)));
        agent.doWork();
        assertThat(spaces).as("reports of a full disk").isEmpty();
        assertThat(isPadded()).isFalse();

        disk.limitTo(ENDLESS);
        persists.offer(append(2, 2, set(2, 0)));
        agent.doWork();
        assertThat(isPadded()).isEqualTo(large.preallocates());
        disk.limitTo(RESERVE_BYTES - 1);
        nowNanos += TimeUnit.MILLISECONDS.toNanos(DiskWatch.CHECK_MILLIS);
        agent.doWork();
        assertThat(isPadded()).as("after another program has filled the disk").isFalse();

        disk.limitTo(ENDLESS);
        persists.offer(append(3, 3, set(3, 0)));
        agent.doWork();
        assertThat(isPadded()).isEqualTo(large.preallocates());
        agent.onClose();
        assertThat(isPadded()).isFalse();
    }

    /** The blocked write may replace entries that the commit index would cover. */
    @Test
    void noCommitIndexIsRecordedWhileAWriteIsBlocked() {
        Journal journal = JournalFixture.open(disk, large);
        LogAgent agent = agent(journal);
        persists.offer(append(1, 1, set(1, 0), set(2, 0)));
        agent.doWork();
        fillDisk(5);
        persists.offer(replace(2, 2, set(22, 1)));
        agent.doWork();
        commit = 2;
        nowNanos += TimeUnit.SECONDS.toNanos(5);
        agent.doWork();
        agent.doWork();
        assertThat(journal.storedCommit()).isZero();
        agent.onClose();
        disk.limitTo(ENDLESS);
        assertThat(JournalFixture.open(disk, large).storedCommit()).isZero();
    }

    /** A write that is queued behind the blocked group may replace entries too. */
    @Test
    void noCommitIndexIsRecordedUntilAllQueuedWritesAreDone() {
        Journal journal = JournalFixture.open(disk, large);
        LogAgent agent = agent(journal);
        persists.offer(append(1, 1, set(1, 0), set(2, 0)));
        agent.doWork();
        disk.limitTo(5);
        persists.offer(append(2, 3, set(3, 0)));
        agent.doWork();
        persists.offer(replace(3, 2, set(22, 1)));
        commit = 2;
        nowNanos += TimeUnit.SECONDS.toNanos(5);
        disk.limitTo(ENDLESS);
        agent.doWork();
        assertThat(persisted).containsExactly(1L, 2L);
        assertThat(journal.storedCommit()).isZero();
        for (int turn = 0; turn < 3; turn++) {
            nowNanos += TimeUnit.SECONDS.toNanos(5);
            LogAgentTest.workUntilIdle(agent);
        }
        assertThat(persisted).containsExactly(1L, 2L, 3L);
        assertThat(journal.storedCommit()).isEqualTo(2);
        agent.onClose();
    }

    /** Writes nine entries, finishes a snapshot up to {@code last}, and then blocks a write on a full disk. */
    private LogAgent blockedAgentWithSnapshot(Journal journal, EntryId last) throws IOException {
        LogAgent agent = agent(journal);
        for (int i = 1; i <= 9; i++) {
            persists.offer(append(i, i, set(i, 0)));
            agent.doWork();
        }
        SnapshotFileTest.write(disk, SampleHeaders.of(last, 2500, 0, 0), List.of(), new TreeMap<>(Map.of("a", "1")));
        disk.limitTo(1_000);
        Entry large = LineEncoder.set("large", "x".repeat(5_000), 1, 1, 0);
        persists.offer(append(10, 10, large));
        agent.doWork();
        assertThat(persisted).last().isEqualTo(9L);
        written.offer(new WrittenSnapshot(last, 100));
        return agent;
    }

    /** The blocked write needs the space that compaction frees. */
    @Test
    void theLogIsCompactedWhileAWriteIsBlocked() throws IOException {
        Journal journal = JournalFixture.open(disk, small);
        EntryId last = new EntryId(8, 0);
        LogAgent agent = blockedAgentWithSnapshot(journal, last);
        agent.doWork();
        assertThat(journal.snapshot()).isEqualTo(last);
        assertThat(journal.base().index()).isBetween(4L, 8L);
        assertThat(journal.storedCommit()).isEqualTo(8);
        assertThat(done).containsExactly(new Input.SnapshotWritten(last, 100, journal.base()));
        assertThat(persisted).as("the group still waits").last().isEqualTo(9L);
        disk.limitTo(ENDLESS);
        nowNanos += RETRY_NANOS;
        agent.doWork();
        assertThat(persisted).last().isEqualTo(10L);
        agent.onClose();
        assertThat(JournalFixture.open(disk, small).lastIndex()).isEqualTo(10);
    }

    /** The log still conflicts with the snapshot, and the write that corrects it is queued behind the blocked one. */
    @Test
    void aSnapshotIsNotAdoptedWhileTheLogConflictsWithIt() throws IOException {
        Journal journal = JournalFixture.open(disk, small);
        EntryId last = new EntryId(8, 1);
        LogAgent agent = blockedAgentWithSnapshot(journal, last);
        persists.offer(replace(11, 8, set(88, 1)));
        for (int turn = 0; turn < 3; turn++) {
            agent.doWork();
            nowNanos += RETRY_NANOS;
        }
        assertThat(journal.snapshot()).isEqualTo(EntryId.NONE);
        assertThat(journal.storedCommit()).isZero();
        disk.limitTo(ENDLESS);
        for (int turn = 0; turn < 3; turn++) {
            nowNanos += RETRY_NANOS;
            agent.doWork();
        }
        assertThat(persisted).last().isEqualTo(11L);
        assertThat(journal.snapshot()).isEqualTo(last);
        agent.onClose();
    }

    /** Not even the metadata can be written. The compaction is reported only after a retry has succeeded. */
    @Test
    void aCompactionThatFailsOnAFullDiskIsRetried() throws IOException {
        Journal journal = JournalFixture.open(disk, small);
        EntryId last = new EntryId(8, 0);
        LogAgent agent = blockedAgentWithSnapshot(journal, last);
        journal.recordCommit(8);
        disk.refuseNewFiles(true);
        agent.doWork();
        agent.doWork();
        assertThat(journal.snapshot()).as("needs no space").isEqualTo(last);
        assertThat(journal.base()).isEqualTo(EntryId.NONE);
        assertThat(done).isEmpty();
        disk.refuseNewFiles(false);
        agent.doWork();
        assertThat(journal.base().index()).isBetween(4L, 8L);
        assertThat(done).containsExactly(new Input.SnapshotWritten(last, 100, journal.base()));
        agent.onClose();
    }
}
