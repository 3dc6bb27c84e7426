package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Everything the core asks the world to do after one turn. It is the caller's, who may change it. The lease is published before any
 * message or reply of the same turn leaves (docs/internals/lease.md, 6.1).
 */
public final class Output {
    /** A message to a peer. */
    public record Send(int to, Message message) {}

    /** The ticket may be answered once the state machine has applied {@code index}. */
    public record Ready(long ticket, long index) {}

    /** The ticket will not be answered by this leadership. */
    public record Refused(long ticket, Outcome outcome) {}

    /** Work for the disk that is not part of the log. */
    public sealed interface DiskTask {}

    /** Asks for entries that only the disk holds, on behalf of {@code peer}; answered by {@link Input.Fetched}. */
    public record Fetch(int peer, long firstIndex, int bytesMax) implements DiskTask {}

    /**
     * Asks for a piece of this node's snapshot, on behalf of {@code peer}; answered by {@link Input.SnapshotFetched}.
     *
     * @param wanted the snapshot that is being sent, {@link EntryId#NONE} for the newest; if it is gone, the newest from its
     *     beginning
     * @param leastIndex an older snapshot than one up to here is of no use, so a newer one has to be written; 0 if any is
     */
    public record SnapshotFetch(int peer, EntryId wanted, long offset, int bytesMax, long leastIndex)
            implements DiskTask {}

    /** A piece of a leader's snapshot, to be kept; one at a time, always answered by {@link Input.ChunkStored}. */
    public record StoreChunk(SnapshotChunk chunk) implements DiskTask {}

    final List<Send> messages = new ArrayList<>();
    final List<Entry> committed = new ArrayList<>();
    final List<Ready> ready = new ArrayList<>();
    final List<Refused> refused = new ArrayList<>();
    final List<DiskTask> diskTasks = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    private EntryId installed;

    /** Messages that may leave now; what they depend on is durable. */
    public List<Send> messages() {
        return messages;
    }

    /** Entries newly committed, in order; the last one stands at the commit index. */
    public List<Entry> committed() {
        return committed;
    }

    public List<Ready> ready() {
        return ready;
    }

    public List<Refused> refused() {
        return refused;
    }

    public List<DiskTask> diskTasks() {
        return diskTasks;
    }

    public List<Event> events() {
        return events;
    }

    /**
     * A snapshot has taken the place of the log, up to this position; null if none has. It comes before {@link #committed},
     * and before what the log holds now.
     */
    public EntryId installed() {
        return installed;
    }

    /** Whether there is nothing for the state machine, nor for those who wait for it. */
    public boolean changesNoState() {
        return committed.isEmpty() && ready.isEmpty() && installed == null;
    }

    /** Takes in what a later turn has for the state machine, which had no room for this one's. */
    public void addStateChanges(Output later) {
        if (later.installed != null) {
            install(later.installed);
        }
        committed.addAll(later.committed);
        ready.addAll(later.ready);
    }

    /** The snapshot holds all that was committed before. */
    void install(EntryId last) {
        installed = last;
        committed.clear();
    }
}
