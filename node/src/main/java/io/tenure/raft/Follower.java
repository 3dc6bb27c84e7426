package io.tenure.raft;

import java.util.ArrayDeque;
import java.util.List;

/**
 * The follower role. It appends the leader's entries, makes lease promises, and runs the election timer (paper, 5.2).
 */
final class Follower implements RoleState {
    private static final long NEVER = Long.MAX_VALUE;

    private final NodeState node;
    /** Snapshot chunks that are waiting to be written. */
    private final ArrayDeque<SnapshotChunk> chunks = new ArrayDeque<>();

    private long electionDeadlineNanos;

    /** When fast failover treats the silent leader as gone, or {@link #NEVER}. */
    private long suspectAtNanos = NEVER;

    /** Whether this node has stepped aside as leader, and is giving the others time to replace it. */
    private boolean isPostponed;

    /** Whether fast failover, if the timing has it, applies to the current leader. */
    private boolean suspectsEarly;

    /** The last index up to which a consistency check has proved that this log matches the leader's. */
    private long verifiedIndex;

    private long acknowledgedIndex;
    /** The leader's commit index from a ReadIndex reply. It may be beyond the end of this log. */
    private long confirmedCommit;

    /** This term's early-commit offers and the other followers' fsync reports; null until the first arrives. */
    private SyncReports reports;

    Follower(NodeState node) {
        this.node = node;
        resetElectionTimer();
    }

    @Override
    public Role role() {
        return Role.FOLLOWER;
    }

    @Override
    public long wakeAtNanos() {
        return Math.min(electionDeadlineNanos, suspectAtNanos);
    }

    /** Returns true once when the leader has been silent for so long that it is probably gone. */
    boolean takeSuspicion() {
        boolean isDue = node.now >= suspectAtNanos;
        suspectAtNanos = isDue ? NEVER : suspectAtNanos;
        return isDue;
    }

    boolean isElectionDue() {
        return node.now - electionDeadlineNanos >= 0;
    }

    /** Called on a leader's message, and on granting a vote, because the candidate needs time to win. */
    void resetElectionTimer() {
        electionDeadlineNanos = node.now + node.drawElectionTimeoutNanos();
        suspectAtNanos = NEVER;
        isPostponed = false;
    }

    /** Sets whether silence after the next message of the leader starts a pre-vote before the election timeout. */
    void suspectEarly(boolean isEarly) {
        suspectsEarly = isEarly;
    }

    /** A leader that requests no lease is handing over, and its silence is then expected. */
    private void onLeaderHeard(long leaseMillis) {
        node.timingChoice.follow(node.leader, leaseMillis);
        resetElectionTimer();
        if (node.hasFastFailover() && suspectsEarly && leaseMillis > 0) {
            suspectAtNanos = node.now + node.suspicionNanos(leaseMillis);
        }
    }

    /** Campaigns soon, because the candidate that this node has denied its vote may not be able to win. */
    void onVoteDenied() {
        if (!isPostponed && !node.diskFull) {
            campaignWithin(node.suspicionNanos());
        }
    }

    /**
     * Sets the election timer to at least {@code nanos} from now. Later events, such as a leader's message, may shorten
     * it again.
     */
    void postponeElection(long nanos) {
        isPostponed = true;
        electionDeadlineNanos = Math.max(electionDeadlineNanos, node.now + nanos);
    }

    /**
     * Shortens the election timer once the disk has free space. The timer never grows, so a flapping disk cannot
     * postpone an election.
     */
    void hastenElection() {
        electionDeadlineNanos = Math.min(electionDeadlineNanos, node.now + node.drawElectionTimeoutNanos());
    }

    /** Campaigns after at most {@code nanos}, unless a leader makes contact first. */
    void campaignWithin(long nanos) {
        electionDeadlineNanos = Math.min(electionDeadlineNanos, node.now + nanos);
    }

    /**
     * Forgets how far this log matches the leader's, because the new term has a new leader. The election timer keeps
     * running.
     */
    void enterTerm() {
        verifiedIndex = 0;
        acknowledgedIndex = 0;
        confirmedCommit = 0;
        reports = null;
        chunks.clear();
    }

    /** Handles the commit index in the leader's ReadIndex reply. */
    void onReadIndex(long index) {
        confirmedCommit = Math.max(confirmedCommit, index);
        if (!node.isInstalling()) {
            node.commitTo(Math.min(confirmedCommit, verifiedIndex));
        }
    }

    /** Records the leader's early-commit offer, or another follower's fsync report, of this term. */
    void onSynced(int from, Message.Synced synced) {
        if (reports == null) {
            reports = new SyncReports(node);
        }
        reports.onSynced(from, synced);
    }

    /**
     * Reports this node's synced index, and commits as far as the leader's early-commit offers allow. Called once per
     * turn.
     */
    void commitEarly() {
        if (reports != null && !node.isInstalling()) {
            reports.report(acknowledgedIndex);
            reports.commit(verifiedIndex);
        }
    }

    long verifiedIndex() {
        return verifiedIndex;
    }

    /**
     * Handles an AppendEntry of the current leader (paper, figure 2; docs/internals/lease.md, 2). Returns whether the
     * log matched.
     */
    boolean onAppendEntry(int from, Message.AppendEntry message) {
        node.time.onLeaderHeard(message.term(), message.timeMillis());
        onLeaderHeard(message.leaseMillis());
        boolean granted = promiseLease(from, message.leaseMillis(), message.term(), message.leaseEpoch());
        EntryId prev = message.prev();
        if (node.isInstalling()) {
            // A snapshot is replacing the log, so the leader gets its lease promise and must retry the entries. The
            // hint does not retract any acknowledgement, because the snapshot includes those entries.
            EntryId hint = node.log.lastAtOrBelow(prev.index(), prev.term());
            node.send(from, reply(message.seq(), granted, false, hint));
            return false;
        }
        // Compacted entries are committed, so they match every leader's log.
        if (prev.index() >= node.log.base().index() && !node.log.holds(prev)) {
            reject(from, message, granted);
            return false;
        }
        List<Entry> entries = isFull() ? withoutNewWrites(message) : message.entries();
        if (!entries.isEmpty() && appendNew(prev.index(), EntryList.from(entries))) {
            node.event(Event.Kind.APPEND_ACCEPTED, from, node.term());
        }
        long receivedIndex = prev.index() + entries.size();
        verifiedIndex = Math.max(verifiedIndex, receivedIndex);
        node.commitTo(Math.min(Math.max(message.leaderCommit(), confirmedCommit), verifiedIndex));
        acknowledgedIndex = acknowledgeable();
        node.send(from, reply(message.seq(), granted, true, EntryId.NONE));
        if (verifiedIndex >= node.log.lastIndex()) {
            node.time.catchUp(message.term(), message.timeMillis());
        }
        if (message.echo() != null) {
            node.stamps.onEcho(message.echo(), node.appliedIndex);
            if (message.echo().grantsReadLease()
                    && !node.parameters.quorumReads()
                    && entries.size() == message.entries().size()) {
                node.readLease.onGrant(message.echo().stamp());
            }
        }
        return true;
    }

    /**
     * Handles a pulse (a heartbeat without a log position): renews the lease promise and resets the election timer.
     * Cluster time and local reads depend on the log, so they are left alone.
     */
    void onPulse(int from, Message.Pulse pulse) {
        onLeaderHeard(pulse.leaseMillis());
        boolean granted = promiseLease(from, pulse.leaseMillis(), pulse.term(), pulse.leaseEpoch());
        node.send(from, new Message.PulseReply(node.term(), pulse.seq(), granted, pulse.arrivedBytes()));
    }

    /** Sends the second reply to an AppendEntry, once its entries are durable. */
    void onPersisted() {
        long durable = acknowledgeable();
        if (node.leader != NodeState.NO_LEADER && durable > acknowledgedIndex) {
            acknowledgedIndex = durable;
            node.send(node.leader, reply(0, false, true, EntryId.NONE));
        }
    }

    /**
     * Returns the index to acknowledge: the last that is durable and matches the leader's log. It stops advancing while
     * the state machine is far behind, so that a node which loads a snapshot need not buffer all later entries. That
     * backpressure never retracts an acknowledgement of this term, because the leader would treat that as data loss.
     */
    private long acknowledgeable() {
        long durable = Math.min(node.durability.durableIndex(), verifiedIndex);
        boolean enough = node.acknowledgedInTerm > 0 && node.isApplierBehind();
        long index = enough ? Math.min(node.acknowledgedInTerm, durable) : durable;
        node.acknowledgedInTerm = Math.max(node.acknowledgedInTerm, index);
        return index;
    }

    /**
     * Handles a snapshot chunk (paper, figure 13). The chunk is not stored if this log already has the snapshot's last
     * entry.
     */
    void onInstallSnapshot(int from, Message.InstallSnapshot message) {
        node.time.onLeaderHeard(message.term(), message.timeMillis());
        onLeaderHeard(message.leaseMillis());
        boolean granted = promiseLease(from, message.leaseMillis(), message.term(), message.leaseEpoch());
        EntryId last = message.chunk().last();
        boolean held = last.index() <= node.commitIndex() || node.log.holds(last);
        if (held) {
            verifiedIndex = Math.max(verifiedIndex, last.index());
            node.commitTo(last.index());
        } else if (mayQueue(message.chunk())) {
            chunks.add(message.chunk());
            storeChunk();
        }
        node.send(
                from,
                new Message.InstallSnapshotReply(
                        node.term(),
                        message.seq(),
                        granted,
                        last,
                        Message.InstallSnapshotReply.NO_OFFSET,
                        held && last.index() <= node.durability.durableIndex()));
    }

    private boolean mayQueue(SnapshotChunk chunk) {
        long bytes = chunk.bytes().length;
        for (SnapshotChunk queued : chunks) {
            bytes += queued.bytes().length;
        }
        return chunks.size() < 2 * ChunkWindow.CHUNKS_MIN
                || (chunks.size() < ChunkWindow.CHUNKS_MAX && bytes <= node.parameters.inflightBytesMax());
    }

    /**
     * Stores one chunk at a time. Otherwise a chunk from another leader could discard a snapshot that has just been
     * completed.
     */
    private void storeChunk() {
        if (node.isInstalling() || node.diskFull) {
            chunks.clear();
        } else if (!node.storingChunk && !chunks.isEmpty()) {
            node.storingChunk = true;
            node.output.diskTasks.add(new Output.StoreChunk(chunks.poll()));
        }
    }

    /**
     * Acknowledges a stored chunk. After the last one, installs the snapshot unless the log has caught up meanwhile.
     */
    void onChunkStored(Input.ChunkStored stored) {
        if (node.isInstalling() || node.leader == NodeState.NO_LEADER) {
            chunks.clear();
            return;
        }
        EntryId last = stored.last();
        if (stored.verified() && last.index() > node.commitIndex() && !node.log.holds(last)) {
            node.startInstall(last, stored.configuration());
        }
        storeChunk();
        node.send(
                node.leader,
                new Message.InstallSnapshotReply(node.term(), 0, false, last, stored.wantedOffset(), false));
    }

    /** Acknowledges an installed snapshot. Its last entry is committed, so it matches every leader's log. */
    void onInstalled(EntryId last) {
        verifiedIndex = last.index();
        acknowledgedIndex = last.index();
        node.acknowledgedInTerm = last.index();
        if (node.leader != NodeState.NO_LEADER) {
            node.send(
                    node.leader,
                    new Message.InstallSnapshotReply(
                            node.term(), 0, false, last, Message.InstallSnapshotReply.NO_OFFSET, true));
        }
    }

    /**
     * Makes the requested lease promise, and returns whether it did. With a stalled disk it refuses, so as not to
     * sustain a leader that cannot commit.
     */
    private boolean promiseLease(int from, long leaseMillis, long term, long epoch) {
        if (leaseMillis <= 0 || !node.isDiskHealthy()) {
            return false;
        }
        node.ensureLeasePromised(leaseMillis);
        node.promises.grant(node.now, from, term, epoch, leaseMillis);
        return true;
    }

    private void reject(int from, Message.AppendEntry message, boolean granted) {
        EntryId prev = message.prev();
        if (prev.index() <= node.commitIndex()) {
            throw new IllegalStateException("leader " + from + " contradicts committed entry " + prev.index());
        }
        node.event(Event.Kind.APPEND_REJECTED, from, node.term());
        node.send(from, reply(message.seq(), granted, false, hintFor(prev)));
    }

    /**
     * Returns the entry that the leader should back up to. If that is below an acknowledged index, the leader detects
     * data loss.
     */
    private EntryId hintFor(EntryId prev) {
        return node.log.lastAtOrBelow(prev.index() - 1, prev.term());
    }

    /**
     * Returns the entries that a node with a full disk or memory accepts: those before the first new write. NO-OPs and
     * administrative entries are accepted because they are few and small, and a new leader cannot serve all reads until
     * its NO-OP commits. Writes that precede such an entry are accepted too, if the leader asks for that and they fit
     * into the disk's reserved space.
     */
    private List<Entry> withoutNewWrites(Message.AppendEntry message) {
        List<Entry> entries = message.entries();
        int count = 0;
        while (count < entries.size()) {
            Entry entry = entries.get(count);
            long index = message.prev().index() + count + 1;
            boolean held = isHeld(index, entry.term());
            if (!held && !entry.usesDiskReserve() && !(message.usesDiskReserve() && takeFromReserve(entry))) {
                break;
            }
            count++;
        }
        return entries.subList(0, count);
    }

    /** Charges the entry to the disk reserve if it fits. Its size in memory is an upper bound of its size on disk. */
    private boolean takeFromReserve(Entry entry) {
        if (isOutOfMemory() || entry.memoryBytes() > node.diskSpareBytes) {
            return false;
        }
        node.diskSpareBytes -= entry.memoryBytes();
        return true;
    }

    /** Appends what is new; truncates only on a real conflict, as messages may be late or repeated. */
    private boolean appendNew(long prevIndex, EntryList entries) {
        boolean appended = false;
        long firstIndex = prevIndex + 1;
        for (int number = 0; number < entries.rangeCount(); number++) {
            EntryRange range = entries.range(number);
            int held = 0;
            while (held < range.size() && isHeld(firstIndex + held, range.term())) {
                held++;
            }
            if (held < range.size()) {
                if (firstIndex + held <= node.log.lastIndex()) {
                    node.truncateFrom(firstIndex + held);
                }
                node.append(range.keepOnly(held, range.size()));
                appended = true;
            }
            firstIndex += range.size();
        }
        return appended;
    }

    /** Whether this node has the leader's entry at {@code index}, in its log or in its snapshot. */
    private boolean isHeld(long index, long term) {
        return index <= node.log.base().index() || (index <= node.log.lastIndex() && node.log.term(index) == term);
    }

    private Message.AppendEntryReply reply(long seq, boolean granted, boolean success, EntryId hint) {
        return new Message.AppendEntryReply(
                node.term(),
                seq,
                granted,
                success,
                success ? acknowledgedIndex : 0,
                success ? verifiedIndex : 0,
                hint,
                node.appliedIndex == NodeState.NOT_REPORTED ? 0 : node.stamps.next(node.now),
                new Message.Capacity(
                        isFull(),
                        node.isLagging() || node.isRejoining() || node.isStopping,
                        node.memory.limitToReport(),
                        !node.diskFull && isOutOfMemory(),
                        node.diskRoom));
    }

    /** Whether new writes are rejected for lack of disk space or memory. */
    private boolean isFull() {
        return node.diskFull || isOutOfMemory();
    }

    /**
     * Whether the data is well over this node's memory limit. False while a snapshot loads, because the old data is
     * about to be freed.
     */
    private boolean isOutOfMemory() {
        return node.memory.isExhausted() && node.appliedIndex >= node.log.base().index();
    }
}
