package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.INDEX;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.replace;
import static io.tenure.storage.wal.JournalFixture.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.PendingClusterTime;
import io.tenure.model.status.DiskSpace;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.raft.Persist;
import io.tenure.raft.TimeReading;
import io.tenure.stage.Inbox;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.TimeFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Tests the stage that owns the journal: group commits, acknowledgments, reads and background fsyncs. */
final class LogAgentTest {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(DiskWatch.CHECK_MILLIS);

    private final CrashDisk disk = new CrashDisk();
    private final Inbox<Persist> persists = new Inbox<>(64, () -> {});
    private final Inbox<Output.DiskTask> fetches = new Inbox<>(64, () -> {});
    private final List<DiskSpace> spaces = new ArrayList<>();
    private final List<Long> persisted = new ArrayList<>();
    private final List<Input.Fetched> fetched = new ArrayList<>();
    private long nowNanos = Long.MAX_VALUE - 7;
    private long commit;

    private final PendingClusterTime time = new PendingClusterTime(TimeReading.ZERO, () -> {});
    private final TimeFile timeFile = new TimeFile(disk, DIRECTORY);
    private final List<Long> storedWhenPersisted = new ArrayList<>();
    private Journal journal = JournalFixture.open(disk);
    private LogAgent agent = agent(() -> commit);

    private LogAgent agent(LongSupplier commitIndex) {
        return new LogAgent(
                journal,
                () -> nowNanos,
                new LogAgent.Core(
                        persists,
                        fetches,
                        commitIndex,
                        seq -> {
                            persisted.add(seq);
                            storedWhenPersisted.add(timeFile.stored().millis());
                        },
                        each -> fetched.add((Input.Fetched) each)),
                new LogAgent.SnapshotQueues(0, new Inbox<>(4, () -> {}), received -> {}),
                JournalFixture.noPeers(disk),
                new LogAgent.Keys(time, timeFile),
                new DiskWatch(disk, DIRECTORY, () -> nowNanos, 1 << 20, () -> 0, spaces::add));
    }

    @Test
    void theExpiryClockIsPersistedBeforeEntriesOnlyIfItMovedBackward() {
        time.offer(TimeReading.of(0, 5000));
        persists.offer(append(1, 1, set(1, 0)));
        agent.doWork();
        assertThat(new TimeFile(disk, DIRECTORY).read(TimeReading.ZERO).millis())
                .isEqualTo(5000);
        time.offer(TimeReading.of(0, 3000));
        persists.offer(append(2, 2, set(2, 0)));
        agent.doWork();
        assertThat(storedWhenPersisted).containsExactly(0L, 3000L);
    }

    @Test
    void allQueuedWritesFormOneGroupCommit() {
        assertThat(agent.doWork()).isZero();
        assertThat(agent.wakeAtNanos() - nowNanos)
                .as("the next check of free space")
                .isEqualTo(CHECK_NANOS);
        persists.offer(append(1, 1, set(1, 0)));
        persists.offer(append(2, 2, set(2, 0)));
        persists.offer(append(3, 3, set(3, 0)));
        int before = disk.calls;

        assertThat(agent.doWork()).isEqualTo(3);

        assertThat(persisted).containsExactly(3L);
        assertThat(disk.calls - before).isEqualTo(3);
        assertThat(JournalFixture.open(disk.afterCrash(Unsynced.VANISHES, new Random(1)))
                        .lastIndex())
                .isEqualTo(3);
    }

    /** A stale timer would make the disk thread spin until the next write. */
    @Test
    void theLogAgentSleepsIfTheCommitIndexIsAlreadyRecorded() {
        persists.offer(append(1, 1, set(1, 0)));
        agent.doWork();
        agent.doWork();
        journal.syncIndex();
        journal.recordCommit(1);
        nowNanos += TimeUnit.SECONDS.toNanos(100);

        assertThat(agent.doWork()).isZero();
        assertThat(agent.wakeAtNanos() - nowNanos).isPositive();
    }

    @Test
    void nothingIsAcknowledgedIfTheFsyncFails() {
        persists.offer(append(1, 1, set(1, 0)));
        disk.fail("sync");
        assertThatThrownBy(() -> agent.doWork()).isInstanceOf(JournalFailure.class);
        assertThat(persisted).isEmpty();
        disk.fail("");
        agent.onClose();
        assertThat(persisted).isEmpty();
        assertThat(JournalFixture.open(disk).recovery().bootCount())
                .as("the lock was released")
                .isEqualTo(2);
    }

    @Test
    void readsForPeersSeeEarlierWrites() {
        persists.offer(append(1, 1, set(1, 0), set(2, 0), set(3, 0)));
        fetches.offer(new Output.Fetch(2, 2, 1000));
        fetches.offer(new Output.Fetch(1, 9, 1000));
        agent.doWork();
        assertThat(fetched).hasSize(2);
        assertThat(fetched.get(0).peer()).isEqualTo(2);
        assertThat(fetched.get(0).firstIndex()).isEqualTo(2);
        assertThat(JournalFixture.describe(fetched.get(0).entries()))
                .isEqualTo(JournalFixture.describe(List.of(set(2, 0), set(3, 0))));
        assertThat(fetched.get(1).entries()).isEmpty();
    }

    /** A read for a slow follower finds corruption. Nothing is sent, and the directory is unlocked for the repair. */
    @Test
    void aReadThatFindsCorruptionStopsTheLogAgent() throws Exception {
        persists.offer(append(1, 1, set(1, 0), set(2, 0), set(3, 0)));
        agent.doWork();
        String file = JournalFixture.DIRECTORY + "/logs.txt";
        byte[] flipped = disk.content(file);
        flipped[flipped.length - 4] ^= 1;
        disk.setContent(file, flipped);
        fetches.offer(new Output.Fetch(2, 1, 1000));
        assertThatThrownBy(() -> agent.doWork())
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining(file + ", line 3 (entry 3)");
        assertThat(fetched).isEmpty();
        agent.onClose();
        assertThat(disk.content(file)).isEqualTo(flipped);
        disk.lock(JournalFixture.DIRECTORY).close();
    }

    @Test
    void theIndexFileIsSyncedInTheBackground() {
        persists.offer(append(1, 1, set(1, 0)));
        agent.doWork();
        assertThat(syncedRecords()).isZero();
        assertThat(agent.wakeAtNanos() - nowNanos).isEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
        nowNanos += TimeUnit.MILLISECONDS.toNanos(99);
        persists.offer(append(2, 2, set(2, 0)));
        agent.doWork();
        assertThat(syncedRecords()).isZero();
        nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
        agent.doWork();
        assertThat(syncedRecords()).isEqualTo(2);
    }

    @Test
    void theCommitIndexIsRecordedOnceASecondUntilItCoversTheLog() {
        persists.offer(append(1, 1, set(1, 0), set(2, 0)));
        workUntilIdle(agent);
        commit = 1;
        nowNanos += TimeUnit.MILLISECONDS.toNanos(999);
        workUntilIdle(agent);
        assertThat(journal.storedCommit()).isZero();
        nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
        workUntilIdle(agent);
        assertThat(journal.storedCommit()).isEqualTo(1);
        commit = 2;
        nowNanos += TimeUnit.MILLISECONDS.toNanos(950);
        workUntilIdle(agent);
        assertThat(journal.storedCommit()).isEqualTo(1);
        assertThat(agent.wakeAtNanos() - nowNanos).isEqualTo(TimeUnit.MILLISECONDS.toNanos(50));
        nowNanos = agent.wakeAtNanos();
        workUntilIdle(agent);
        assertThat(journal.storedCommit()).isEqualTo(2);
        assertThat(agent.wakeAtNanos() - nowNanos)
                .as("an idle journal wakes only to check the free space")
                .isLessThanOrEqualTo(CHECK_NANOS);
    }

    @Test
    void shutdownSyncsEverythingAndRecordsTheCommit() {
        persists.offer(append(1, 1, set(1, 0), set(2, 0)));
        commit = 2;
        agent.onClose();
        assertThat(persisted).containsExactly(1L);
        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        RecoveredState recovery = JournalFixture.open(left).recovery();
        assertThat(recovery.commitIndex()).isEqualTo(2);
        assertThat(recovery.tagsLostUpTo()).isZero();
    }

    /**
     * The commit index depends on a write that is still queued. It must not be recorded for the entry that this write
     * replaces.
     */
    @Test
    void commitIsNeverRecordedForAnEntryThatIsAboutToBeReplaced() {
        AtomicBoolean coreTakesTurn = new AtomicBoolean();
        agent = agent(() -> {
            // Just as the stage reads the commit index, the core queues a write and advances that index.
            if (coreTakesTurn.compareAndSet(true, false)) {
                persists.offer(replace(2, 2, set(22, 1)));
                commit = 2;
            }
            return commit;
        });
        persists.offer(append(1, 1, set(1, 0), set(2, 0)));
        workUntilIdle(agent);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        coreTakesTurn.set(true);
        workUntilIdle(agent);
        assertThat(journal.storedCommit()).isEqualTo(2);

        List<String> committed = new ArrayList<>();
        Journal.open(
                disk.afterCrash(Unsynced.VANISHES, new Random(1)),
                DIRECTORY,
                JournalFixture.IDENTITY,
                JournalLimits.DEFAULT,
                JournalFixture.random(),
                (index, entry, isCommitted, tagLost) -> committed.add(JournalFixture.line(entry) + isCommitted));
        assertThat(committed).containsExactly("SET key\\s1 value1 0\ntrue", "SET key\\s22 value22 1\ntrue");
    }

    private int syncedRecords() {
        return disk.afterCrash(Unsynced.VANISHES, new Random(1)).content(INDEX).length / IndexRecord.LENGTH;
    }

    @Test
    void aWriteWaitsForOneBackgroundWriteAtMostAndASlowDiskThenRests() {
        persists.offer(append(1, 1, set(1, 0)));
        agent.doWork();
        commit = 1;
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        agent.doWork();
        assertThat(syncedRecords()).isOne();
        nowNanos += TimeUnit.MILLISECONDS.toNanos(800);
        persists.offer(append(2, 2, set(2, 0)));
        workUntilIdle(agent);
        assertThat(persisted).containsExactly(1L, 2L);
        nowNanos += TimeUnit.MILLISECONDS.toNanos(2399);
        workUntilIdle(agent);
        assertThat(journal.storedCommit()).isZero();

        commit = 2;
        nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
        agent.doWork();
        assertThat(journal.storedCommit())
                .as("the index record of entry 2 is not synced yet")
                .isOne();
    }

    /** Runs turns as the stage's thread does. */
    static void workUntilIdle(LogAgent agent) {
        for (int turns = 1; agent.doWork() > 0; turns++) {
            assertThat(turns).isLessThan(10);
        }
    }
}
