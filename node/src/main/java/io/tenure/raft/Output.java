package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * The effects of one turn of the core. The caller owns this object and may change it. It must publish the lease before
 * it sends any message or reply of the same turn (docs/internals/lease.md, 6.1).
 */
public final class Output {
    public record Send(int to, Message message) {}

    /**
     * The request may be completed once the state machine has applied {@code index}.
     *
     * @param count the number of requests. Writes that were proposed together share one record if their tickets are
     *     consecutive: the write with {@code ticket + i} has the entry at {@code index + i}.
     */
    public record Ready(long ticket, long index, int count) {
        public Ready(long ticket, long index) {
            this(ticket, index, 1);
        }

        /** Returns the requests from position {@code from} up to, but not including, {@code to}. */
        public Ready part(int from, int to) {
            return to - from == count ? this : new Ready(ticket + from, index + from, to - from);
        }
    }

    /** The request has failed, or its outcome is unknown. */
    public record Refused(long ticket, Outcome outcome) {}

    /** Disk work other than the log writes of a {@link Persist}. */
    public sealed interface DiskTask {}

    /** Asks for entries that only the disk holds, on behalf of {@code peer}; answered by {@link Input.Fetched}. */
    public record Fetch(int peer, long firstIndex, int bytesMax) implements DiskTask {}

    /**
     * Requests a chunk of this node's snapshot for {@code peer}. The response is {@link Input.SnapshotFetched}.
     *
     * @param wanted the snapshot being sent; if it is {@link EntryId#NONE} or was deleted, the newest is read from its
     *     start
     * @param leastIndex the index that the snapshot must reach, even if a new one has to be written; 0 for any
     */
    public record SnapshotFetch(int peer, EntryId wanted, long offset, int bytesMax, long leastIndex)
            implements DiskTask {}

    /**
     * Stores a chunk of a leader's snapshot. One is in progress at a time, and each gets an {@link Input.ChunkStored}.
     */
    public record StoreChunk(SnapshotChunk chunk) implements DiskTask {}

    final List<Send> messages = new ArrayList<>();
    final EntryList committed = new EntryList();
    final List<Ready> ready = new ArrayList<>();
    final List<Refused> refused = new ArrayList<>();
    final List<DiskTask> diskTasks = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    private EntryId installed;

    /** Returns the messages to send. The state that they depend on is already durable. */
    public List<Send> messages() {
        return messages;
    }

    /** Entries newly committed, in order; the last one is at the commit index. */
    public EntryList committed() {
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
     * Returns the last entry of a snapshot that has replaced the log, or null. Load it before applying
     * {@link #committed}.
     */
    public EntryId installed() {
        return installed;
    }

    /** Whether there is nothing to apply, and no request to complete after applying. */
    public boolean changesNoState() {
        return committed.isEmpty() && ready.isEmpty() && installed == null;
    }

    /**
     * Merges a later turn's work for the state machine into this output, which did not fit into the applier's queue.
     */
    public void addStateChanges(Output later) {
        if (later.installed != null) {
            install(later.installed);
        }
        committed.append(later.committed);
        ready.addAll(later.ready);
    }

    /** Drops the entries that were committed earlier, because the snapshot includes them. */
    void install(EntryId last) {
        installed = last;
        committed.clear();
    }
}
