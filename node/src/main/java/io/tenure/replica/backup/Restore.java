package io.tenure.replica.backup;

import io.tenure.config.RequiredSecurity;
import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.raft.EntryId;
import io.tenure.raft.TimeReading;
import io.tenure.security.User;
import io.tenure.security.Users;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FoundingFile;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Creates the data directory of a new one-member cluster from a backup or a {@link SavedState}. Until it is complete,
 * the directory has a marker that keeps a node from starting and lets the restore be repeated.
 *
 * <p>The new log begins at the time since 2026 in units of 10 microseconds, whatever data it gets. Unless a log has
 * grown by 100,000 entries a second on average, revisions and fencing tokens are thus higher than any that an old
 * cluster has issued. Microseconds would soon have 16 digits, which Lua's cjson rounds.
 */
public final class Restore {
    /** The clocks of the machines that take a backup and restore it may differ by this much. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

    private static final Instant INDEX_ORIGIN = Instant.parse("2026-01-01T00:00:00Z");
    private static final int MICROS_PER_INDEX = 10;

    /** For data that are ahead of the clock, so that tokens also rise if it hides that the old cluster has run on. */
    private static final long INDEX_JUMP_MIN = 1_000_000_000;

    /** What was restored, and the index after which the new log begins. */
    public record Created(int keys, long baseIndex, Set<String> users) {}

    private final Disk disk;
    private final Settings settings;
    private final LogDirectory directory;
    private final Clock clock;
    private final boolean ignoresClock;
    private boolean keepsUsers = true;

    /**
     * Checks the settings and the target directory, and changes nothing.
     *
     * @param ignoresClock whether a clock that is behind the old data is accepted
     * @throws io.tenure.config.SettingsException if the settings list several members
     * @throws StorageException if the directory has data
     */
    public Restore(Disk disk, Settings settings, Clock clock, boolean ignoresClock) {
        this.clock = clock;
        this.ignoresClock = ignoresClock;
        this.disk = disk;
        this.settings = settings;
        directory = new LogDirectory(disk, settings.nodeFolder());
        if (settings.members().size() > 1) {
            throw settings.source()
                    .refuse(
                            "members",
                            settings.members().size() + " of them",
                            "a restored cluster begins with one member, so that no two nodes can start from different data",
                            "only this node");
        }
        requireEmpty();
    }

    /** Sets whether the new cluster has the users of the old cluster, which is the default. */
    public Restore withUsers(boolean keeps) {
        keepsUsers = keeps;
        return this;
    }

    /** Refuses the old cluster's ID, which would let its nodes and clients mistake the new cluster for theirs. */
    public void requireNewClusterId(String oldClusterId) {
        if (settings.clusterId().equals(oldClusterId)) {
            throw settings.source()
                    .refuse(
                            "clusterId",
                            oldClusterId,
                            "it is the ID of the old cluster, whose nodes and clients must be kept out",
                            "a new ID, such as " + oldClusterId + "-2");
        }
    }

    /** Refuses to restore if this machine's clock is more than {@link #CLOCK_SKEW_MAX} behind the old data. */
    public void requireClockAfter(Instant savedAt) {
        Instant now = clock.instant();
        if (!ignoresClock && !now.isAfter(savedAt.minus(CLOCK_SKEW_MAX))) {
            throw new StorageException("the clock of this machine shows " + now.truncatedTo(ChronoUnit.SECONDS)
                    + ", but the old data are from " + savedAt.truncatedTo(ChronoUnit.SECONDS)
                    + ". New revisions depend on the clock, so fencing tokens could repeat. Correct the"
                    + " clock. If it is right and the earlier one was wrong, add --ignore-clock");
        }
    }

    /**
     * Returns the time to pass to {@link #run} for data that record none. The time of their file would not do, because
     * a copy has a later one, and its restore would repeat the tokens of an earlier restore.
     */
    public Instant timeOfUndatedData() {
        Instant now = clock.instant();
        return now.isBefore(INDEX_ORIGIN)
                ? now
                : now.minus(Duration.between(INDEX_ORIGIN, now).dividedBy(MICROS_PER_INDEX));
    }

    private void requireEmpty() {
        try {
            String path = directory.path();
            if (disk.exists(path)
                    && !directory.hasUnfinishedRestore()
                    && (directory.isUsed() || disk.list(path).stream().anyMatch(MetadataFiles.NAMES::contains))) {
                throw new StorageException(
                        path
                                + " already has data, and nothing was changed. Set another dataDir, or move that directory away");
            }
        } catch (IOException e) {
            throw StorageException.unusable(directory.path(), e);
        }
    }

    /**
     * Marks the directory as incomplete, then loads, writes, syncs and verifies the old data. The mark is removed only
     * on success.
     *
     * @param savedAt when the old data were current
     */
    public Created run(Instant savedAt, Supplier<SavedState> source, RandomGenerator random) {
        return whileUnfinished(() -> write(source.get(), savedAt, random));
    }

    /**
     * Does the same with a backup.
     *
     * @param memory the limits within which the data must fit
     * @param background writes while the caller reads
     * @param onRead gets the backup's last index, once all of it has been verified
     */
    public Created run(
            BackupFile backup, MemoryBounds memory, Executor background, LongConsumer onRead, RandomGenerator random) {
        Instant savedAt = backup.header().time();
        UnaryOperator<SnapshotHeader> newHeader =
                old -> newHeader(old.cluster(), old.last(), old.timeMillis(), savedAt);
        return whileUnfinished(() -> {
            try (BackupCopy copy = new BackupCopy(disk, directory.path(), memory, background, newHeader)) {
                SnapshotHeader old = backup.readForRestore(copy);
                onRead.accept(old.last().index());
                return old.format().isLatest()
                        ? complete(copy.finish(), copy.visibleKeys(), random)
                        : write(copy.loaded(old), savedAt, random);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        });
    }

    private interface Creation {
        Created run() throws IOException;
    }

    private Created whileUnfinished(Creation creation) {
        try {
            directory.create();
            Closeable lock = disk.lock(directory.path());
            try (lock) {
                requireEmpty();
                directory.beginRestore();
                directory.syncWithParent();
                directory.syncDataDirParent();
                Created created = creation.run();
                directory.finishRestore();
                return created;
            }
        } catch (IOException e) {
            throw StorageException.unusable(directory.path(), e);
        } catch (CorruptSnapshotException e) {
            throw new StorageException("the disk has returned other data than were written: " + e.getMessage());
        } catch (OutOfMemoryError e) {
            throw new StorageException(StateLoader.HEAP_TOO_SMALL);
        }
    }

    private Created write(SavedState state, Instant savedAt, RandomGenerator random) throws IOException {
        EntryId last = StateLoader.moveReservedKeys(state);
        SnapshotHeader header = newHeader(state.store().cluster(), last, state.timeMillis(), savedAt);
        try (SnapshotWriter writer = new SnapshotWriter(disk, directory.path(), header);
                SnapshotValues values = state.store().snapshot()) {
            while (values.next()) {
                writer.value(values.keyValue());
            }
            writer.finish();
        }
        return complete(header, state.store().keyCount(), random);
    }

    /**
     * Returns the header of the new cluster's snapshot, which has no sessions or members. Keys keep their revisions.
     * Those that have none get the base index.
     */
    private SnapshotHeader newHeader(ClusterState old, EntryId last, long timeMillis, Instant savedAt) {
        SortedMap<String, String> users = keepsUsers ? old.users() : ClusterState.NONE.users();
        if (!namesOf(users).isEmpty()) {
            RequiredSecurity.checkForUsers(settings);
        }
        // The base index also distinguishes the clusters that a script restores on several hosts at once.
        EntryId base = new EntryId(baseIndex(last.index(), savedAt), last.term());
        ClusterState cluster = new ClusterState(old.format().rewrittenAt(base.index()), null, users);
        return new SnapshotHeader(base, 0, 0, 0, timeMillis, base.index(), cluster);
    }

    /** Installs and verifies the snapshot that has just been written, and creates the other files. */
    private Created complete(SnapshotHeader header, int keys, RandomGenerator random) throws IOException {
        directory.rename(directory.path() + '/' + SnapshotWriter.TEMPORARY, directory.snapshot());
        new SnapshotReader(disk, directory.snapshot()).read(new SnapshotReader.Ignoring());
        directory.createFiles();
        new TimeFile(disk, directory.path()).write(TimeReading.of(TimeReading.ZERO.term(), header.timeMillis()));
        DirectoryIdentity identity = new DirectoryIdentity(settings.clusterId(), settings.nodeId());
        new MetadataFiles(disk, directory.path())
                .write(Metadata.first(identity, random.nextLong(1, Long.MAX_VALUE))
                        .withFormat(header.format())
                        .withInstall(header.last())
                        .withInstalled());
        new FoundingFile(disk, directory.path()).write(random.nextLong(1, Long.MAX_VALUE));
        return new Created(keys, header.last().index(), namesOf(header.cluster().users()));
    }

    /**
     * Only data that are ahead of the clock jump by their age. Any others would get ahead by that jump, and the tokens
     * of the next restore would fall.
     */
    private long baseIndex(long lastIndex, Instant savedAt) {
        long clockIndex = indexAt(clock.instant());
        return clockIndex > lastIndex
                ? clockIndex
                : lastIndex + INDEX_JUMP_MIN + Math.max(microsSince(savedAt), -INDEX_JUMP_MIN / 2);
    }

    /** Returns the index at which a cluster begins if it is restored at this time. */
    static long indexAt(Instant time) {
        return TimeUnit.MICROSECONDS.convert(Duration.between(INDEX_ORIGIN, time)) / MICROS_PER_INDEX;
    }

    private long microsSince(Instant time) {
        return TimeUnit.MICROSECONDS.convert(Duration.between(time, clock.instant()));
    }

    /** Returns the names of the current users. Removed users still have {@code USER} records, and are left out. */
    static Set<String> namesOf(SortedMap<String, String> lines) {
        return Users.NONE.updatedTo(lines.values()).all().stream()
                .map(User::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
