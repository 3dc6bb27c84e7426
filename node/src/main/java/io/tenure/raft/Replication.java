package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Sends entries, snapshot chunks and heartbeats to each follower, as its {@link Progress} allows. */
final class Replication {
    /** A probe is repeated with every heartbeat until it is answered, so a large one would flood a slow link. */
    private static final int PROBE_BYTES_MAX = 4 << 10;

    private final NodeState node;
    private final Parameters parameters;
    private final LeaderLease lease;
    private final ReadHolders holders;
    private final Offers offers;
    private final FullDisks disks;
    private final BooleanSupplier isCommitIndexCurrent;

    private boolean asksForPromises;

    /** Caches the last batch, because all up-to-date followers are sent the same one. */
    private List<Entry> lastEntries = List.of();

    private long lastEntriesFrom;
    private long lastEntriesLogEnd;

    /**
     * {@code isCommitIndexCurrent} returns whether the commit index is known to cover every write that any client has
     * seen.
     */
    Replication(
            NodeState node,
            LeaderLease lease,
            ReadHolders holders,
            Offers offers,
            FullDisks disks,
            BooleanSupplier isCommitIndexCurrent) {
        this.disks = disks;
        this.holders = holders;
        this.offers = offers;
        this.isCommitIndexCurrent = isCommitIndexCurrent;
        this.node = node;
        this.parameters = node.parameters;
        this.lease = lease;
    }

    /** Makes every later message request a lease promise. Called when the term's NO-OP is appended. */
    void askForPromises() {
        asksForPromises = true;
    }

    /** Sends the follower entries if it can, and otherwise a heartbeat. */
    void beat(Progress follower) {
        if (!replicate(follower)) {
            sendAppendEntry(follower, prevIndexOf(follower), List.of());
        }
    }

    /** Whether the follower's replies on the main connection are more than a third of a lease behind. */
    boolean isCongested(Progress follower) {
        return follower.isOverdueSince(node.now - node.timing().leaseMillis() * Timing.NANOS_PER_MILLI / 3);
    }

    /** Sends a pulse (a heartbeat on the control connection) if the next heartbeat may get stuck behind entries. */
    void pulseIfCongested(Progress follower) {
        if (isCongested(follower)) {
            long askedMillis = askedLeaseMillis();
            long seq = lease.seqFor(node.now, askedMillis);
            node.send(follower.peer, new Message.Pulse(node.term(), askedMillis, lease.epoch(), seq, 0));
        }
    }

    void onFetched(Progress follower, long firstIndex, List<Entry> entries) {
        List<Entry> held = heldOf(firstIndex, entries);
        if (follower.onFetched(firstIndex, !held.isEmpty())) {
            send(follower, limitIfProbing(follower, held));
        }
    }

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
        follower.sending().onSent(lease.lastSeq());
    }

    /** Sends what the follower lacks, within its limits on data in flight. Returns whether an AppendEntry was sent. */
    boolean replicate(Progress follower) {
        sendSnapshot(follower);
        if (follower.isDiskFull()) {
            return replicateToFullDisk(follower);
        }
        boolean sent = false;
        while (follower.nextIndex() <= node.log.lastIndex() && follower.maySend()) {
            if (follower.nextIndex() < node.log.firstInWindow()) {
                if (follower.isProbing()) {
                    send(follower, List.of()); // Do not read the disk for a follower that may be down.
                    return true;
                }
                follower.onFetch(follower.nextIndex());
                node.output.diskTasks.add(
                        new Output.Fetch(follower.peer, follower.nextIndex(), parameters.batchBytesMax()));
                break;
            }
            send(follower, limitIfProbing(follower, entriesFrom(follower.nextIndex())));
            sent = true;
        }
        return sent;
    }

    /** A probe finds where the logs match even without entries, so it carries them only if they are small. */
    private static List<Entry> limitIfProbing(Progress follower, List<Entry> entries) {
        return follower.isProbing() && EntryList.from(entries).textBytes() > PROBE_BYTES_MAX ? List.of() : entries;
    }

    /**
     * A leader only appends, so the cached batch is valid while its first index and the end of the log are unchanged.
     */
    private List<Entry> entriesFrom(long index) {
        if (index != lastEntriesFrom || node.log.lastIndex() != lastEntriesLogEnd) {
            lastEntries = node.log.entries(index, parameters.batchBytesMax(), Parameters.BATCH_ENTRIES_MAX);
            lastEntriesFrom = index;
            lastEntriesLogEnd = node.log.lastIndex();
        }
        return lastEntries;
    }

    /** Sends only the entries that may use a full follower's disk reserve. Returns whether anything was sent. */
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
        Output.SnapshotFetch fetch =
                follower.takesSnapshot() ? follower.sending().fetch(node.now, follower.peer) : null;
        if (fetch != null) {
            node.output.diskTasks.add(fetch);
        }
    }

    private void send(Progress follower, List<Entry> entries) {
        long prevIndex = prevIndexOf(follower);
        sendAppendEntry(follower, prevIndex, entries);
        follower.onSent(prevIndex + entries.size(), EntryList.from(entries).textBytes());
    }

    private void sendAppendEntry(Progress follower, long prevIndex, List<Entry> entries) {
        long leaseMillis = askedLeaseMillis();
        follower.onCommitIndexSent(node.commitIndexForFollowers());
        node.send(
                follower.peer,
                new Message.AppendEntry(
                        node.term(),
                        new EntryId(prevIndex, node.log.term(prevIndex)),
                        entries,
                        node.commitIndexForFollowers(),
                        leaseMillis,
                        lease.epoch(),
                        lease.seqFor(node.now, leaseMillis),
                        echoFor(follower, prevIndex + entries.size()),
                        node.time.reading().millis(),
                        follower.isDiskFull() && !entries.isEmpty()));
        follower.onAppendSent(lease.lastSeq());
    }

    /**
     * Returns the echo of one of the follower's replies, or null if none may be echoed ({@link ReceivedStamps}) or the
     * commit index may be outdated. It grants a read lease only if the message reaches the log's end, so that the
     * follower has every committed entry.
     */
    private Message.Echo echoFor(Progress follower, long lastIndex) {
        follower.receivedStamps.confirmBy(lease, node.now);
        if (follower.receivedStamps.echoable() == 0 || !isCommitIndexCurrent.getAsBoolean()) {
            return null;
        }
        boolean grants = lastIndex == node.log.lastIndex() && holders.grant(follower);
        return new Message.Echo(follower.receivedStamps.echoable(), offers.committedOrOffered(), grants);
    }

    /**
     * Returns the lease length to request: 0 before the term's NO-OP, and after the lease was given up for a transfer.
     */
    private long askedLeaseMillis() {
        return asksForPromises && !lease.isSuspended() ? node.timing().leaseMillis() : 0;
    }

    /** Returns the index before the follower's next entry, or the log's base if that index has been compacted. */
    private long prevIndexOf(Progress follower) {
        return Math.max(follower.nextIndex() - 1, node.log.base().index());
    }

    /**
     * Returns the fetched entries that are still in the log, up to one batch. The fetch may have begun in an earlier
     * term, and the log may have been truncated since.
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
