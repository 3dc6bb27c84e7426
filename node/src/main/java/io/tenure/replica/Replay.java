package io.tenure.replica;

import io.tenure.config.Settings;
import io.tenure.kv.store.Applier;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalLimits;
import io.tenure.storage.wal.JournalVisitor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * Rebuilds the store and the session table while the journal is opened: first the snapshot, then the entries after it.
 */
final class Replay implements JournalVisitor {
    private final SessionTable sessions;
    private final StateMachine store;
    private final Applier applier;
    private final StoreLoader loader;
    private long committedBytes;
    /** Committed entries that wait to be applied as a batch, which is faster than one at a time. */
    private final List<Entry> entries = new ArrayList<>();

    private long firstIndex;
    private long bytes;
    /** The last index of the snapshot that is being loaded, or 0 if none is. */
    private long snapshotIndex;

    private TimeReading snapshotTime = TimeReading.ZERO;

    Replay(SessionTable sessions, StateMachine store, Applier applier, Executor background) {
        this.sessions = sessions;
        this.store = store;
        this.applier = applier;
        this.loader = new StoreLoader(
                store, background, () -> new StorageException("Can't start: " + StoreLoader.heapTooSmall()));
    }

    /** Opens the journal, and replays its snapshot and entries. */
    Journal openJournal(Settings settings, Disk disk, RandomGenerator random) {
        store.beginCatchingUp();
        Journal journal = Journal.open(
                disk,
                settings.nodeFolder(),
                new DirectoryIdentity(settings.clusterId(), settings.nodeId()),
                new JournalLimits(
                        settings.limits().segmentBytes(),
                        settings.limits().logWindowBytesMax(),
                        settings.preallocateLog()),
                random,
                this);
        try {
            apply();
            loader.finish();
        } catch (RuntimeException e) {
            StorageException.closeAfter(e, journal);
            throw e;
        }
        store.endCatchingUp();
        return journal;
    }

    /**
     * The snapshot's cluster time, or zero if the log ends in a later term, whose leader may have set the time back.
     */
    TimeReading time(long lastTerm) {
        return TimeReading.of(TimeReading.ZERO.term(), snapshotTime.term() == lastTerm ? snapshotTime.millis() : 0);
    }

    /** Bytes of committed entries after the snapshot. */
    long committedBytes() {
        return committedBytes;
    }

    @Override
    public void begin(SnapshotHeader header) {
        sessions.reset(header);
        snapshotTime = TimeReading.of(header.last().term(), header.timeMillis());
        store.startLoad();
        store.loadHeader(header);
        snapshotIndex = header.last().index();
    }

    @Override
    public void expect(long values) {
        loader.expect(values);
    }

    @Override
    public void session(SessionRecord session) {
        sessions.restore(session);
    }

    @Override
    public void value(byte[] keyValue) {
        loader.load(keyValue);
    }

    @Override
    public void visit(long index, Entry entry, boolean committed, boolean tagLost) {
        sessions.onAppend(index, entry);
        if (committed) {
            sessions.onCommit(index);
            committedBytes += entry.length();
            firstIndex = index - entries.size();
            entries.add(entry);
            bytes += entry.memoryBytes();
            if (bytes > StoreLoader.BATCH_BYTES) {
                apply();
            }
        }
    }

    private void apply() {
        if (snapshotIndex > 0) {
            loader.finishLoad(snapshotIndex);
            snapshotIndex = 0;
        }
        long first = firstIndex;
        List<Entry> batch = List.copyOf(entries);
        loader.write(bytes, () -> applier.apply(first, batch));
        entries.clear();
        bytes = 0;
    }
}
