package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.List;

/**
 * Sends entries, snapshot chunks and heartbeats to each follower, as its {@link Progress} allows, and learns from the
 * replies how far its log matches (paper, 5.3 and 7).
 */
final class Replication {
    /** A probe is repeated with every heartbeat until it is answered, so a large one would flood a slow link. */
    private static final int PROBE_BYTES_MAX = 4 << 10;

    private final NodeState node;
    private final Parameters parameters;
    private final Followers followers;
    private final LeaderLease lease;
    private final LeaderState leader;
    private final ReadHolders holders;
    private final Offers offers;
    private final FullDisks disks;

    private boolean asksForPromises;

    /** Caches the last batch, because all up-to-date followers are sent the same one. */
    private List<Entry> lastEntries = List.of();

    private long lastEntriesFrom;
    private long lastEntriesLogEnd;

    Replication(
            NodeState node,
            LeaderState leader,
            Followers followers,
            LeaderLease lease,
            ReadHolders holders,
            Offers offers,
            FullDisks disks) {
        this.node = node;
        this.parameters = node.parameters;
        this.leader = leader;
        this.followers = followers;
        this.lease = lease;
        this.holders = holders;
        this.offers = offers;
        this.disks = disks;
    }

    /** Makes every later message request a lease promise. Called when the term's NO-OP is appended. */
    void askForPromises() {
        asksForPromises = true;
    }

    boolean asksForPromises() {
        return asksForPromises && !lease.isSuspended();
    }

    /** Sends the follower entries if it can, and otherwise a heartbeat. */
    void beat(Progress follower) {
        if (!replicate(follower)) {
            sendAppendEntry(follower, prevIndexOf(follower), List.of());
        }
    }

    void onReply(Progress follower, Message.AppendEntryReply reply) {
        if (follower.resetIfEntriesLost(reply)) {
            node.event(Event.Kind.FOLLOWER_LOST_ENTRIES, follower.peer, node.term());
        }
        follower.onState(node.now, reply);
        node.memory.onLimitReported(follower.peer, reply.capacity().dataBytesMax());
        if (reply.success()) {
            long last = node.log.lastIndex();
            follower.onSuccess(
                    Math.min(reply.matchIndex(), last), Math.min(reply.receivedIndex(), last), lease.lastSeq());
            if (!node.configuration().isVoter(follower.peer)) {
                follower.measureLag(node.now, last);
            }
        } else if (reply.seq() > 0) {
            onReject(follower, reply.hint());
        }
        recoverFromFullMemory(follower, reply.capacity().outOfMemory());
    }

    private void onReject(Progress follower, EntryId hint) {
        EntryId base = node.log.base();
        if (follower.sending() != null) {
            return;
        }
        if (hint.index() < base.index() && follower.matchIndex() < base.index()) {
            follower.sendSnapshot(new SnapshotSending(parameters, node.timing(), node.now, 0));
        } else {
            follower.onReject(node.log.lastAtOrBelow(hint.index(), hint.term()).index());
        }
    }

    void onReply(Progress follower, Message.InstallSnapshotReply reply) {
        if (follower.sending() == null) {
            return;
        }
        if (reply.installed()) {
            follower.onInstalled(Math.min(reply.last().index(), node.log.lastIndex()));
        } else if (reply.wantedOffset() >= 0) {
            follower.sending().onWanted(node.now, reply.last(), reply.wantedOffset());
        }
    }

    /**
     * Returns the IDs of the followers whose main connection is congested, and which therefore get extra heartbeats
     * (pulses).
     */
    List<Integer> congestedFollowers() {
        return node.configuration()
                .idsOf(member -> member.id() != node.self() && isCongested(followers.of(member.id())));
    }

    /** Whether the follower's replies on the main connection are more than a third of a lease behind. */
    private boolean isCongested(Progress follower) {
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

    /** Sends a lagging follower the entries that were read from disk for it. */
    void onFetched(int peer, long firstIndex, List<Entry> entries) {
        Progress follower = followers.of(peer);
        List<Entry> held = heldOf(firstIndex, entries);
        if (follower != null && follower.onFetched(firstIndex, !held.isEmpty())) {
            send(follower, limitIfProbing(follower, held));
        }
    }

    /** Sends a snapshot chunk that has been read from disk. */
    void onSnapshotFetched(Input.SnapshotFetched fetched) {
        Progress follower = followers.of(fetched.peer());
        if (follower != null && follower.sending() != null && follower.sending().onFetched(node.now, fetched)) {
            sendChunk(follower, fetched.chunk());
        }
    }

    private void sendChunk(Progress follower, SnapshotChunk chunk) {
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
        if (follower.receivedStamps.echoable() == 0 || !leader.isCommitIndexCurrent()) {
            return null;
        }
        boolean grants = lastIndex == node.log.lastIndex() && holders.grant(follower);
        return new Message.Echo(follower.receivedStamps.echoable(), offers.committedOrOffered(), grants);
    }

    /**
     * Returns the lease length to request: 0 before the term's NO-OP, and after the lease was given up for a transfer.
     */
    private long askedLeaseMillis() {
        return asksForPromises() ? node.timing().leaseMillis() : 0;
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

    /**
     * Recovers a follower that is out of memory. Such a follower accepts no writes, because they might add data. So
     * once the leader's data has shrunk enough to fit, the follower is sent a snapshot.
     */
    private void recoverFromFullMemory(Progress follower, boolean outOfMemory) {
        boolean isSending = follower.sending() != null && follower.sending().freesMemory();
        long index = node.commitIndexForFollowers();
        if (isSending && !outOfMemory) {
            follower.onInstalled(node.log.lastIndex()); // This only probes. The match index may still be 0.
        } else if (outOfMemory && !isSending && follower.matchIndex() < index && node.memory.fitsInto(follower.peer)) {
            follower.sendSnapshot(new SnapshotSending(parameters, node.timing(), node.now, index));
        }
    }
}
