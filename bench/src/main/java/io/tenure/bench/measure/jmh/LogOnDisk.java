package io.tenure.bench.measure.jmh;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** Writes to a journal as a node does, with one write and one fsync per group of entries. Not thread-safe. */
final class LogOnDisk implements AutoCloseable {
    private final CountingDisk disk = new CountingDisk();
    private final Journal journal;
    private long seq;

    /** Creates the journal of this node in an empty directory. */
    LogOnDisk(Path directory, DirectoryIdentity node) {
        journal = Journal.open(
                disk,
                directory.toString(),
                node,
                JournalLimits.DEFAULT,
                new SplittableRandom(1),
                (index, entry, committed, tagLost) -> {});
        HardState voted = HardState.INITIAL.inTerm(Writes.TERM);
        write(new Persist(++seq, voted, 0, journal.lastIndex() + 1, List.of(), null));
    }

    /** Appends; the entries are durable when this returns. */
    void append(List<Entry> entries) {
        write(new Persist(++seq, null, 0, journal.lastIndex() + 1, entries, null));
    }

    private void write(Persist persist) {
        if (!journal.write(List.of(persist))) {
            throw new IllegalStateException("the disk is full");
        }
    }

    /** Records that all entries are committed, as a node does when it shuts down. */
    void recordAllCommitted() {
        journal.recordCommit(journal.lastIndex());
    }

    long fsyncs() {
        return disk.fsyncs();
    }

    @Override
    public void close() {
        journal.close();
    }
}
