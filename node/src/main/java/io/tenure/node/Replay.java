package io.tenure.node;

import io.tenure.folder.Identity;
import io.tenure.folder.JournalException;
import io.tenure.handoff.SessionRecord;
import io.tenure.handoff.SnapshotHeader;
import io.tenure.journal.Journal;
import io.tenure.journal.JournalLimits;
import io.tenure.journal.JournalVisitor;
import io.tenure.node.settings.Settings;
import io.tenure.raft.Entry;
import io.tenure.raft.TimeReading;
import io.tenure.store.Applier;
import io.tenure.store.SessionTable;
import io.tenure.store.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Builds the state of a node from what its journal holds, while that is opened: the snapshot, then the entries after it. */
final class Replay implements JournalVisitor {

    private final SessionTable sessions;
    private final StateMachine store;
    private final Applier applier;
    private final StoreFilling filling;
    private long committedBytes;
    /** Committed, and not applied yet: keys of many entries are quicker to find together. */
    private final List<Entry> entries = new ArrayList<>();

    private long firstIndex;
    private long bytes;
    /** Of the snapshot whose values are being loaded; 0 if they are there, or there is none. */
    private long snapshotIndex;

    private TimeReading snapshotTime = TimeReading.ZERO;

    Replay(SessionTable sessions, StateMachine store, Applier applier, Executor background) {
        this.sessions = sessions;
        this.store = store;
        this.applier = applier;
        this.filling =
                new StoreFilling(store, background, () -> new JournalException("Can't start: " + Heap.tooSmall()));
    }

    /** Opens the journal of a node, which builds all of this. */
    Journal openJournal(Settings settings, Seams seams) {
        store.beginCatchingUp();
        Journal journal = Journal.open(
                seams.disk(),
                settings.nodeFolder(),
                new Identity(settings.clusterId(), settings.nodeId()),
                new JournalLimits(
                        settings.limits().segmentBytes(), settings.limits().logWindowBytesMax()),
                seams.random(),
                this);
        try {
            apply();
            filling.finish();
        } catch (RuntimeException e) {
            JournalException.closeAfter(e, journal);
            throw e;
        }
        store.endCatchingUp();
        return journal;
    }

    /** Cluster time as far as the snapshot tells it for a log that ends in that term: under a later leader it may have gone back. */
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
        store.loadSwitch(header.switchIndex());
        snapshotIndex = header.last().index();
    }

    @Override
    public void expect(long values) {
        filling.expect(values);
    }

    @Override
    public void session(SessionRecord session) {
        sessions.restore(session);
    }

    @Override
    public void value(byte[] keyValue) {
        filling.load(keyValue);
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
            if (bytes > StoreFilling.BATCH_BYTES) {
                apply();
            }
        }
    }

    private void apply() {
        if (snapshotIndex > 0) {
            filling.finishLoad(snapshotIndex);
            snapshotIndex = 0;
        }
        long first = firstIndex;
        List<Entry> batch = List.copyOf(entries);
        filling.write(bytes, () -> applier.apply(first, batch));
        entries.clear();
        bytes = 0;
    }
}
