package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.List;
import java.util.function.BooleanSupplier;

/** What a leader sends to its followers, each as its {@link Progress} allows: entries, pieces of a snapshot, heartbeats. */
final class Replication {
    private final NodeState node;
    private final Parameters parameters;
    private final LeaderLease lease;
    private final ReadHolders holders;
    private final FullDisks disks;
    private final BooleanSupplier vouches;
    private boolean asksForPromises;

    /** The entries that were sent last from the log, and where they stand: followers that keep up are sent the same. */
    private List<Entry> lastEntries = List.of();

    private long lastEntriesFrom;
    private long lastEntriesLogEnd;

    /** Makes it; {@code vouches} tells whether all that clients were told so far is at or below the commit index. */
    Replication(NodeState node, LeaderLease lease, ReadHolders holders, FullDisks disks, BooleanSupplier vouches) {
        this.disks = disks;
        this.holders = holders;
        this.vouches = vouches;
        this.node = node;
        this.parameters = node.parameters;
        this.lease = lease;
    }

    /** The term is open: from now on every message asks for a lease promise. */
    void askForPromises() {
        asksForPromises = true;
    }

    /** Sends to the follower now, entries if there are any. */
    void beat(Progress follower) {
        if (!replicate(follower)) {
            sendAppendEntry(follower, prevIndexOf(follower), List.of());
        }
    }

    /** Entries that only the disk held, for a follower that lags. */
    void onFetched(Progress follower, long firstIndex, List<Entry> entries) {
        List<Entry> held = heldOf(firstIndex, entries);
        if (follower.onFetched(firstIndex, !held.isEmpty())) {
            send(follower, held);
        }
    }

    /** Sends a piece of the snapshot. */
    void send(Progress follower, SnapshotChunk chunk) {
        long leaseMillis = askedLeaseMillis();
        node.send(
                follower.peer,
                new Message.InstallSnapshot(
                        node.term(),
                        chunk,
                        leaseMillis,
                        lease.epoch(),
                        lease.seqFor(node.now, leaseMillis),
                        node.time.reading().millis()));
    }

    /** Sends what the follower lacks, as far as its window allows; whether anything was sent. */
    boolean replicate(Progress follower) {
        sendSnapshot(follower);
        if (follower.isDiskFull()) {
            return replicateToFullDisk(follower);
        }
        boolean sent = false;
        while (follower.nextIndex() <= node.log.lastIndex() && follower.maySend()) {
            if (follower.nextIndex() < node.log.firstInWindow()) {
                if (follower.isProbing()) {
                    send(follower, List.of()); // nothing is read from disk for a follower that may be gone
                    return true;
                }
                follower.onFetch(follower.nextIndex());
                node.output.diskTasks.add(
                        new Output.Fetch(follower.peer, follower.nextIndex(), parameters.batchBytesMax()));
                break;
            }
            send(follower, entriesFrom(follower.nextIndex()));
            sent = true;
        }
        return sent;
    }

    /** A leader only ever appends to its log, so the same place and the same end mean the same entries. */
    private List<Entry> entriesFrom(long index) {
        if (index != lastEntriesFrom || node.log.lastIndex() != lastEntriesLogEnd) {
            lastEntries = node.log.entries(index, parameters.batchBytesMax(), Parameters.BATCH_ENTRIES_MAX);
            lastEntriesFrom = index;
            lastEntriesLogEnd = node.log.lastIndex();
        }
        return lastEntries;
    }

    /** All that a follower takes while its disk is full; whether anything was sent. */
    private boolean replicateToFullDisk(Progress follower) {
        long first = follower.nextIndex();
        boolean inWindow = first >= node.log.firstInWindow() && first <= node.log.lastIndex();
        if (!inWindow || !follower.maySend()) {
            return false;
        }
        Entry next = node.log.entry(first);
        List<Entry> entries = next.usesDiskReserve() ? List.of(next) : disks.takeWritesForReserve(follower);
        if (entries.isEmpty()) {
            return false;
        }
        send(follower, entries);
        return true;
    }

    private void sendSnapshot(Progress follower) {
        Output.SnapshotFetch fetch = follower.takesSnapshot()
                ? follower.sending().fetch(node.now, follower.peer, parameters.batchBytesMax())
                : null;
        if (fetch != null) {
            node.output.diskTasks.add(fetch);
        }
    }

    private void send(Progress follower, List<Entry> entries) {
        long prevIndex = prevIndexOf(follower);
        sendAppendEntry(follower, prevIndex, entries);
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.length();
        }
        follower.onSent(prevIndex + entries.size(), bytes);
    }

    private void sendAppendEntry(Progress follower, long prevIndex, List<Entry> entries) {
        long leaseMillis = askedLeaseMillis();
        follower.onToldCommit(node.commitIndexToTell());
        node.send(
                follower.peer,
                new Message.AppendEntry(
                        node.term(),
                        new EntryId(prevIndex, node.log.term(prevIndex)),
                        entries,
                        node.commitIndexToTell(),
                        leaseMillis,
                        lease.epoch(),
                        lease.seqFor(node.now, leaseMillis),
                        echoFor(follower, prevIndex + entries.size()),
                        node.time.reading().millis(),
                        follower.isDiskFull() && !entries.isEmpty()));
    }

    /** Null unless this leader holds its lease. A follower that takes a message with a grant has all that is committed. */
    private Message.Echo echoFor(Progress follower, long lastIndex) {
        if (follower.stamp() == 0 || !vouches.getAsBoolean()) {
            return null;
        }
        boolean grants = lastIndex == node.log.lastIndex() && holders.grant(follower);
        return new Message.Echo(follower.stamp(), node.commitIndex(), grants);
    }

    /** No promise is asked for before the term is open, and none while leadership is on its way to another node. */
    private long askedLeaseMillis() {
        return asksForPromises && !lease.isSuspended() ? node.timing().leaseMillis() : 0;
    }

    /** Where the follower's log may meet this one; the base, if it is further behind than this log reaches. */
    private long prevIndexOf(Progress follower) {
        return Math.max(follower.nextIndex() - 1, node.log.base().index());
    }

    /**
     * Those that this log still holds, as many as a message may carry: the fetch may be an earlier leadership's, and its tail
     * have been replaced since.
     */
    private List<Entry> heldOf(long firstIndex, List<Entry> entries) {
        int most = Math.min(entries.size(), Parameters.BATCH_ENTRIES_MAX);
        int count = 0;
        while (count < most
                && node.log.holds(
                        new EntryId(firstIndex + count, entries.get(count).term()))) {
            count++;
        }
        return entries.subList(0, count);
    }
}
