package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.LongestPromise;
import io.tenure.raft.lease.Promises;
import io.tenure.raft.lease.Release;
import io.tenure.raft.lease.Releases;
import java.util.Collection;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** The state that all roles share (paper, figure 2: state on all servers). Confined to the core's thread. */
final class NodeState {
    /**
     * The most bytes of uncommitted transactions that a new leader parses to find their keys. More would delay its
     * first heartbeat.
     */
    private static final long LIMBO_PARSED_BYTES_MAX = 256 << 10;

    /** A node with a full disk multiplies its election timeout by this factor. */
    private static final int FULL_DISK_TIMEOUTS = 3;

    /** The disk's deadline is meant for this many fsyncs, which is what a vote takes. */
    private static final int FSYNCS_PER_DEADLINE = 3;

    static final int NO_LEADER = -1;

    static final long NOT_REPORTED = -1;

    /**
     * The expected maximum age of a report that the disk is full: 100 ms between write attempts, 100 ms between
     * reports, and a margin.
     */
    private static final long FULL_REPORT_AGE_NANOS_MAX = 250_000_000;

    /** Limits the memory of committed but unapplied entries, in multiples of {@link Parameters#inflightBytesMax}. */
    private static final long UNAPPLIED_WINDOWS_MAX = 4;

    final Parameters parameters;
    final RaftLog log;
    final ConfigurationLog members;
    final Durability durability;
    final Promises promises;
    /** The leases that leaders have given up before their expiry. */
    final Releases releases = new Releases();
    /**
     * The announcement that this node's leases from before its restart have ended. Null if the node is new or has lost
     * its state.
     */
    final Release bootRelease;

    final TimingChoice timingChoice;

    final QuickElection quickElection;
    final Stamps stamps;

    final HeldLease readLease;
    final EarlyCommitCounts earlyCommits = new EarlyCommitCounts();

    /** A lower bound of the applied index, or {@link #NOT_REPORTED} before the first {@link Input.Applied}. */
    long appliedIndex = NOT_REPORTED;
    /**
     * An upper bound of the indexes that this node has acknowledged in this term. It survives role changes and
     * restarts.
     */
    long acknowledgedInTerm;
    /**
     * Committed entries that wait for the applier. They are tracked only once {@link #appliedIndex} has been reported.
     */
    final Unapplied unapplied = new Unapplied();

    Output output = new Output();

    final MemoryLimits memory;
    final ClusterTime time;
    private final RandomGenerator random;
    private final EntryFactory entries;

    private HardState hardState;
    private long commitIndex;
    private long uncommittedBytes;
    private long uncommittedMemoryBytes;
    /** The last entry of the snapshot that is being installed, or null. */
    private EntryId installing;

    private Configuration installingConfiguration;
    private long installSeq;
    private EntryId installed;
    private long truncatedFrom;
    /** Whether a snapshot chunk is being written. */
    boolean storingChunk;

    private final LongestPromise promised;

    boolean diskFull;

    /** How much of a full disk's reserved space writes may still use; see {@link Input.DiskSpace#spareBytes}. */
    long diskSpareBytes;

    DiskRoom diskRoom = DiskRoom.PLENTY;

    /** When {@link #diskFull} was last checked. */
    long diskCheckedNanos;

    /** The time of the last {@link Input.Paused}. */
    long pausedAtNanos = Long.MIN_VALUE;

    /** Time of the current step. */
    long now;
    /** Leader of the current term, or {@link Raft#NO_LEADER}. */
    int leader = NO_LEADER;

    /** The leader that this node has followed last since its boot, and the term of that leader. */
    int followedLeader = NO_LEADER;

    long followedTerm;

    /** Whether the node is about to stop, so that it must neither lead again nor get a read lease. */
    boolean isStopping;

    NodeState(
            Parameters parameters, Recovered recovered, EntryFactory entries, RandomGenerator random, long bootNanos) {
        this.parameters = parameters;
        this.log = recovered.log();
        this.members =
                new ConfigurationLog(log, Objects.requireNonNullElse(recovered.committed(), parameters.founding()));
        this.hardState = recovered.hardState();
        this.commitIndex = recovered.commitIndex();
        this.durability = new Durability(log.lastIndex());
        this.promises = new Promises(parameters.clockDrift(), bootNanos, hardState.leasePromisedMillisMax(), releases);
        this.timingChoice = new TimingChoice(parameters, members, hardState.leasePromisedMillisMax());
        this.quickElection = new QuickElection(parameters.nodeId(), members, timingChoice, random);
        this.stamps = new Stamps(random);
        this.readLease = new HeldLease(parameters, members, stamps, log);
        this.memory = new MemoryLimits(parameters.nodeId(), members);
        this.time = new ClusterTime(recovered.time());
        this.entries = entries;
        this.random = random;
        this.now = bootNanos;
        this.promised = new LongestPromise(parameters.clockDrift(), bootNanos, hardState.leasePromisedMillisMax());
        for (long index = commitIndex + 1; index <= log.lastIndex(); index++) {
            countUncommitted(EntryRange.of(log.entry(index)));
            members.onAppend(index, log.entry(index));
        }
        if (recovered.cached() != null) {
            members.addHint(recovered.cached());
        }
        // The journal writes entries before the hard state: a crash in between leaves a term that only the log knows.
        if (log.last().term() > term()) {
            enterTerm(log.last().term());
        }
        acknowledgedInTerm = log.lastIndex();
        // A node leads only in durable terms, and after a restart only in later ones. The lock on the data directory
        // proves that the previous process has ended. That proof fails if the directory was lost.
        bootRelease = hardState.rejoining() || term() < 0 ? null : new Release(self(), term(), Release.ALL_EPOCHS);
    }

    long term() {
        return hardState.term();
    }

    int votedFor() {
        return hardState.votedFor();
    }

    HardState hardState() {
        return hardState;
    }

    long commitIndex() {
        return commitIndex;
    }

    /**
     * Returns the commit index to send to followers, capped at the applied index. Otherwise a read on a follower could
     * see a write that a later lease read on the leader misses.
     */
    long commitIndexForFollowers() {
        return appliedIndex == NOT_REPORTED ? commitIndex : Math.min(commitIndex, appliedIndex);
    }

    void onApplied(Input.Applied applied) {
        appliedIndex = applied.index();
        unapplied.onApplied(appliedIndex);
        memory.onApplied(applied);
    }

    /** Whether so many entries wait for the applier that replication to this node should pause. */
    boolean isApplierBehind() {
        return unapplied.bytes() > UNAPPLIED_WINDOWS_MAX * parameters.inflightBytesMax();
    }

    /** Whether this node is too far behind to lead, because it is loading a snapshot or has many entries to apply. */
    boolean isLagging() {
        return (appliedIndex != NOT_REPORTED && appliedIndex < log.base().index()) || isApplierBehind();
    }

    void refuse(long ticket, Outcome reason) {
        output.refused.add(new Output.Refused(ticket, reason));
    }

    /** Refuses the tickets from position {@code first} on. */
    void refuseFrom(int first, long[] tickets, Outcome reason) {
        for (int i = first; i < tickets.length; i++) {
            refuse(tickets[i], reason);
        }
    }

    /** Returns a random start for request numbers, so that they do not repeat those of another boot. */
    long drawNumber() {
        return random.nextLong(1, Long.MAX_VALUE / 2);
    }

    /** The memory of the entries that the log holds and that are not applied here yet. */
    long unappliedBytes() {
        return unapplied.bytes() + uncommittedMemoryBytes;
    }

    private void countUncommitted(EntryRange entries) {
        uncommittedBytes += entries.textBytes();
        uncommittedMemoryBytes += entries.memoryBytes();
    }

    /** Stops counting these entries as uncommitted, and returns their memory. */
    private long releaseUncommitted(EntryList entries) {
        long memoryBytes = entries.memoryBytes();
        uncommittedBytes -= entries.textBytes();
        uncommittedMemoryBytes -= memoryBytes;
        return memoryBytes;
    }

    /** Bytes of entries that are appended here and not known committed. */
    long uncommittedBytes() {
        return uncommittedBytes;
    }

    int self() {
        return parameters.nodeId();
    }

    /** The configuration by which this node counts votes, commits and its lease. */
    Configuration configuration() {
        return members.newest();
    }

    Timing timing() {
        return timingChoice.inForce().timing();
    }

    boolean hasFastFailover() {
        return timingChoice.inForce().fastFailover();
    }

    /** Moves on to a later term, in which this node has voted for nobody yet. */
    void enterTerm(long term) {
        if (term <= hardState.term()) {
            throw new IllegalStateException("term " + term + " after term " + hardState.term());
        }
        leader = NO_LEADER;
        acknowledgedInTerm = 0;
        changeHardState(hardState.inTerm(term));
    }

    /** Gives this term's one vote (paper, 5.2: at most one candidate per term, first come first served). */
    void voteFor(int candidate) {
        if (hardState.rejoining()) {
            throw new IllegalStateException("a vote of a node that has forgotten others");
        }
        if (hardState.votedFor() != HardState.NO_VOTE && hardState.votedFor() != candidate) {
            throw new IllegalStateException("second vote in term " + term());
        }
        changeHardState(new HardState(term(), candidate, hardState.leasePromisedMillisMax()));
    }

    /**
     * Persists the length of a lease promise, if necessary, before the promise is sent (docs/internals/lease.md, 7.1).
     */
    void ensureLeasePromised(long leaseMillis) {
        long persisted = hardState.leasePromisedMillisMax();
        long longest = promised.onPromise(now, leaseMillis, persisted, !hardState.rejoining());
        if (longest != persisted) {
            changeHardState(new HardState(term(), votedFor(), longest, hardState.rejoining()));
        }
    }

    /**
     * Lowers the persisted promise length on a leader, but not below its own lease length, which it may soon promise as
     * a follower. A leader that has chosen the timing of {@code geo} raises it, to have that timing after a restart.
     */
    void settleLeasePromised() {
        boolean hasChosenGeo =
                timingChoice.isAutomatic() && timingChoice.inForce().isGeo();
        if (hasChosenGeo || timing().leaseMillis() <= hardState.leasePromisedMillisMax()) {
            ensureLeasePromised(timing().leaseMillis());
        }
    }

    boolean isRejoining() {
        return hardState.rejoining();
    }

    /**
     * Allows votes from the next term on. All promises from before this boot have expired, so later restarts can ignore
     * them.
     */
    void endRejoining() {
        changeHardState(new HardState(term(), HardState.FORGOTTEN_VOTE, promised.sinceBootMillis()));
        event(Event.Kind.REJOINED, self(), term());
    }

    private void changeHardState(HardState changed) {
        if (!changed.equals(hardState)) {
            hardState = changed;
            durability.changeHardState(now, changed);
        }
    }

    void append(Entry entry) {
        append(EntryRange.of(entry));
    }

    void append(EntryRange entries) {
        long firstIndex = log.lastIndex() + 1;
        log.append(entries);
        for (int i = 0; i < entries.size(); i++) {
            if (entries.keyHash(i) == Entry.MANY_KEYS && members.onAppend(firstIndex + i, entries.entry(i))) {
                readLease.onConfigurationChanged();
            }
        }
        countUncommitted(entries);
        durability.append(now, entries);
    }

    void appendNoOp() {
        append(entries.noOp(log.lastIndex() + 1, term()));
    }

    void appendConfiguration(Configuration next) {
        append(entries.members(next, term()));
    }

    /** Removes the entries from {@code index} on, which conflict with the leader's (paper, 5.3). */
    void truncateFrom(long index) {
        if (index <= commitIndex) {
            throw new IllegalStateException("truncation at " + index + " of committed " + commitIndex);
        }
        releaseUncommitted(log.entries(index, log.lastIndex()));
        log.truncateFrom(index);
        members.onTruncate(index);
        readLease.onConfigurationChanged();
        durability.truncateFrom(now, index);
        truncatedFrom = truncatedFrom == 0 ? index : Math.min(truncatedFrom, index);
    }

    /** Asks the journal to replace the log with a verified snapshot. The log must not change until that completes. */
    void startInstall(EntryId last, Configuration configuration) {
        if (last.index() <= commitIndex || log.holds(last)) {
            throw new IllegalStateException("snapshot of " + last + " for a log of " + log.last());
        }
        readLease.drop();
        installing = last;
        installingConfiguration = configuration;
        installSeq = durability.install(now, last, commitIndex);
    }

    boolean isInstalling() {
        return installing != null;
    }

    /**
     * Adopts a snapshot once its installation is durable. Returns its last entry, or null if no installation has just
     * completed.
     */
    EntryId finishInstall() {
        if (installing == null || !durability.isDone(installSeq)) {
            return null;
        }
        EntryId last = installing;
        installing = null;
        log.reset(last);
        members.onInstall(installingConfiguration);
        installingConfiguration = null;
        commitIndex = last.index();
        uncommittedBytes = 0;
        uncommittedMemoryBytes = 0;
        unapplied.clear();
        truncatedFrom = 0;
        installed = last;
        output.install(last);
        return last;
    }

    EntryId installed() {
        return installed;
    }

    long takeTruncation() {
        long from = truncatedFrom;
        truncatedFrom = 0;
        return from;
    }

    /** Returns this turn's output, and starts an empty one. */
    Output takeOutput() {
        Output done = output;
        output = new Output();
        return done;
    }

    /**
     * Drops the entries up to {@code base}. It does nothing during an installation, when {@code base} may already be
     * the end of the new snapshot and this log is about to be replaced.
     */
    void compactTo(EntryId base) {
        if (!isInstalling() && base.index() > log.base().index()) {
            log.compactTo(base);
        }
    }

    /** Advances the commit index; the entries go to the state machine. */
    void commitTo(long index) {
        long bytes = 0;
        if (commitIndex < index) {
            EntryList committed = log.entries(commitIndex + 1, index);
            commitIndex = index;
            bytes = releaseUncommitted(committed);
            output.committed.append(committed);
        }
        members.onCommit(commitIndex);
        if (bytes > 0 && appliedIndex != NOT_REPORTED) {
            unapplied.onCommit(index, bytes);
        }
    }

    /**
     * Returns the keys of all entries after the commit index, which an earlier leader may have committed; all keys if
     * they are too many.
     */
    Lease.Limbo limboOfUncommitted() {
        return new LimboKeys(log, parameters.limboKeysMax(), LIMBO_PARSED_BYTES_MAX).after(commitIndex);
    }

    /** The read lease that readers may use from now on, or null. */
    Lease currentReadLease() {
        return readLease.isValid(now) ? readLease.forReaders(term(), commitIndex, log.last()) : null;
    }

    /**
     * Evicts applied, durable entries from memory. It keeps the last few, and those that slow followers need, up to a
     * limit. So most entries are short-lived, which makes GC cheap.
     *
     * @param neededFrom the first index that a reachable follower may still need
     */
    void evict(long neededFrom) {
        // Unapplied entries stay, because the conditions of transactions are evaluated against them.
        long settled = Math.min(commitIndexForFollowers(), durability.durableIndex());
        log.evict(Math.min(settled, neededFrom - 1), Math.min(RaftLog.SPARE_BYTES, parameters.logWindowBytesMax()));
        log.evict(settled, parameters.logWindowBytesMax());
    }

    void send(int to, Message message) {
        durability.send(to, message, output);
    }

    /** Sends the message to each of the nodes except this one. */
    void sendToAll(Collection<Integer> nodes, Message message) {
        for (int other : nodes) {
            if (other != self()) {
                send(other, message);
            }
        }
    }

    void event(Event.Kind kind, int node, long term) {
        output.events.add(new Event(kind, node, term));
    }

    /**
     * Records the time of the check, not of its delivery, so that a late report cannot make a stalled disk look
     * healthy.
     */
    void onDiskSpace(boolean full, long checkedNanos) {
        diskFull = full;
        diskCheckedNanos = checkedNanos;
    }

    void onFsynced(long count) {
        durability.extendDeadline(
                now, Math.min(count, FSYNCS_PER_DEADLINE) * parameters.diskDeadlineNanos() / FSYNCS_PER_DEADLINE);
    }

    /** Whether no outstanding write is older than its deadline. */
    boolean isDiskOnTime() {
        return now - durability.oldestSinceNanos(now) <= parameters.diskDeadlineNanos();
    }

    /**
     * Whether the disk responds. A report that it is full counts as a response, because its writes wait only for free
     * space.
     */
    boolean isDiskHealthy() {
        return now - diskHealthyUntilNanos() <= 0;
    }

    /** Returns when the disk will count as stalled, unless it responds first. */
    long diskHealthyUntilNanos() {
        long until = durability.oldestSinceNanos(now) + parameters.diskDeadlineNanos();
        long reportValidUntil = diskCheckedNanos + parameters.diskDeadlineNanos() + FULL_REPORT_AGE_NANOS_MAX;
        return diskFull ? Math.max(until, reportValidUntil) : until;
    }

    /**
     * Returns the silence after which fast failover suspects a leader that has requested this lease. A leader with a
     * shorter lease than this node's own gets no less time.
     */
    long suspicionNanos(long leaseMillis) {
        return Math.max(leaseMillis, timing().leaseMillis()) * Timing.NANOS_PER_MILLI * 3 / 5;
    }

    long suspicionNanos() {
        return suspicionNanos(timing().leaseMillis());
    }

    /** How long a candidate waits for votes. */
    long drawCandidacyNanos(boolean preVote) {
        long quickNanos = preVote ? quickElection.drawPreVoteNanos() : 0;
        return quickNanos > 0 ? quickNanos : drawElectionTimeoutNanos();
    }

    /**
     * Returns a random election timeout (paper, 5.2). A node with a full disk waits so long that all others campaign
     * first. It still campaigns if none of them wins, because a leader that serves only reads is better than none.
     */
    long drawElectionTimeoutNanos() {
        long nanos = random.nextLong(timing().electionTimeoutMinNanos(), timing().electionTimeoutMaxNanos() + 1);
        return diskFull ? FULL_DISK_TIMEOUTS * nanos : nanos;
    }
}
