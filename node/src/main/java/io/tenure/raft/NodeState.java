package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.LongestPromise;
import io.tenure.raft.lease.Promises;
import io.tenure.raft.lease.Release;
import io.tenure.raft.lease.Releases;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * What a node knows whatever its role is (paper, figure 2: state on all servers), and the few ways to change it. Shared by
 * the roles; confined to the core's thread.
 */
final class NodeState {
    /** Finding the keys of transactions means parsing them. More than this would delay a new leader's first heartbeat. */
    private static final long LIMBO_PARSED_BYTES_MAX = 256 << 10;

    /** The holder of a read lease finds its limbo again whenever its log changes. */
    private static final long HOLDER_PARSED_BYTES_MAX = 32 << 10;

    /** Election timeouts that a node with a full disk waits. */
    private static final int FULL_DISK_TIMEOUTS = 3;

    /** No leader is known. */
    static final int NO_LEADER = -1;

    static final long NOT_TOLD = -1;

    /** The last report of a full disk is never older than this: 100 ms between two attempts to write, and 100 ms between two reports. */
    private static final long FULL_TOLD_WITHIN_NANOS = 250_000_000;

    /** So many times what a leader has under way to a follower may wait there to be applied. */
    private static final long UNAPPLIED_WINDOWS_MAX = 4;

    final Parameters parameters;
    final RaftLog log;
    final ConfigurationLog members;
    final Durability durability;
    final Promises promises;
    /** What holders have said of the ends of their leases. */
    final Releases releases = new Releases();
    /** The leases of this node's earlier lives; null if it may have had none, or can't tell. */
    final Release bootRelease;

    /** How long things take; it may change from turn to turn. */
    final AdaptiveTiming adaptiveTiming;

    final QuickElection quickElection;
    /** How new the data are. */
    final Stamps stamps;

    final HeldLease readLease;

    /** What readers here see at least; {@link #NOT_TOLD} if the core is told nothing of it. */
    long appliedIndex = NOT_TOLD;
    /** What this node has acknowledged to the leader of this term at most, whatever its role was since, and in an earlier life. */
    long acknowledgedInTerm;
    /** What waits for the applier; nothing is known of it before {@link #appliedIndex} is told. */
    final Unapplied unapplied = new Unapplied();
    /** What is asked of the world in this turn. */
    Output output = new Output();

    final MemoryRoom memory;
    final ClusterTime time;
    private final RandomGenerator random;
    private final EntryFactory entries;

    private HardState hardState;
    private long commitIndex;
    private long uncommittedBytes;
    private long uncommittedMemoryBytes;
    /** Snapshot that is taking the place of the log, null if none is; and the write that does it. */
    private EntryId installing;

    private Configuration installingConfiguration;
    private long installSeq;
    private EntryId installed;
    private long truncatedFrom;
    /** Whether the disk has a piece of a snapshot to keep. */
    boolean storingChunk;
    /** The longest lease that this node may still owe somebody. */
    private final LongestPromise promised;

    /** Whether no writes are taken, as the disk has no room for more. */
    boolean diskFull;

    /** See {@link Input.DiskSpace#spareBytes}. */
    long diskSpareBytes;

    DiskRoom diskRoom = DiskRoom.PLENTY;

    /** When the disk was looked at for that. */
    long diskLookedNanos;

    /** Time of the current step. */
    long now;
    /** Leader of the current term, or {@link Raft#NO_LEADER}. */
    int leader = NO_LEADER;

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
        this.adaptiveTiming = new AdaptiveTiming(parameters);
        this.quickElection = new QuickElection(parameters.nodeId(), members, adaptiveTiming, random);
        this.stamps = new Stamps(random);
        this.readLease = new HeldLease(parameters, members, stamps);
        this.memory = new MemoryRoom(parameters.nodeId(), members);
        this.time = new ClusterTime(recovered.time());
        this.entries = entries;
        this.random = random;
        this.now = bootNanos;
        this.promised = new LongestPromise(parameters.clockDrift(), bootNanos, hardState.leasePromisedMillisMax());
        for (long index = commitIndex + 1; index <= log.lastIndex(); index++) {
            countUncommitted(log.entry(index), 1);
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
        // It led in no term that was not durable, and leads again only in a later one. The lock on the folder says that
        // the earlier life is over; a folder that was lost had another lock.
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
     * The commit index as followers may know it: their readers see what they know committed, and the readers of this leader, who ask
     * nobody, must not see less. So it goes no further than what is applied here.
     */
    long commitIndexToTell() {
        return appliedIndex == NOT_TOLD ? commitIndex : Math.min(commitIndex, appliedIndex);
    }

    /** Readers here see everything up to {@code index}. */
    void onApplied(Input.Applied applied) {
        appliedIndex = applied.index();
        unapplied.onApplied(appliedIndex);
        memory.onApplied(applied);
    }

    /** Whether so much waits for the applier that no more should come. */
    boolean isApplierBehind() {
        return unapplied.bytes() > UNAPPLIED_WINDOWS_MAX * parameters.inflightBytesMax();
    }

    /**
     * Whether it would be long before this node could serve as a leader: it loads a snapshot, or has much else to apply.
     */
    boolean isLagging() {
        return (appliedIndex != NOT_TOLD && appliedIndex < log.base().index()) || isApplierBehind();
    }

    void refuse(long ticket, Outcome reason) {
        output.refused.add(new Output.Refused(ticket, reason));
    }

    /** A number that no life of this node has used, nor comes to use soon. */
    long drawNumber() {
        return random.nextLong(1, Long.MAX_VALUE / 2);
    }

    /** The memory of the entries that the log holds and that are not applied here yet. */
    long unappliedBytes() {
        return unapplied.bytes() + uncommittedMemoryBytes;
    }

    private void countUncommitted(Entry entry, long sign) {
        uncommittedBytes += sign * entry.length();
        uncommittedMemoryBytes += sign * entry.memoryBytes();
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

    /** Heartbeat, lease and election timeout as they are now. */
    Timing timing() {
        return adaptiveTiming.get();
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

    /** Remembers durably that leases up to {@code leaseMillis} were promised, before the promise leaves (docs/internals/lease.md, 7.1). */
    void ensureLeasePromised(long leaseMillis) {
        long noted = hardState.leasePromisedMillisMax();
        long longest = promised.onPromise(now, leaseMillis, noted, !hardState.rejoining());
        if (longest != noted) {
            changeHardState(new HardState(term(), votedFor(), longest, hardState.rejoining()));
        }
    }

    /**
     * This node leads, and promises nobody anything. A shorter length than it asks others for is worth no note: it may follow soon.
     */
    void settleLeasePromised() {
        if (timing().leaseMillis() <= hardState.leasePromisedMillisMax()) {
            ensureLeasePromised(timing().leaseMillis());
        }
    }

    /** Whether this node has forgotten its votes; see {@link Rejoining}. */
    boolean isRejoining() {
        return hardState.rejoining();
    }

    /** Votes again, from the next term on. All leases promised before this boot are over; no later restart need mind them. */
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

    /** Appends an entry, here and on its way to the disk. */
    void append(Entry entry) {
        log.append(entry);
        if (members.onAppend(log.lastIndex(), entry)) {
            readLease.onConfigurationChanged();
        }
        countUncommitted(entry, 1);
        durability.append(now, entry);
    }

    /** Appends the entry that opens this node's term. */
    void appendNoOp() {
        append(entries.noOp(term()));
    }

    void appendConfiguration(Configuration next) {
        append(entries.members(next, term()));
    }

    /** Cuts the entries from {@code index} on, which contradict the leader's (paper, 5.3). */
    void truncateFrom(long index) {
        if (index <= commitIndex) {
            throw new IllegalStateException("truncation at " + index + " of committed " + commitIndex);
        }
        for (long at = index; at <= log.lastIndex(); at++) {
            countUncommitted(log.entry(at), -1);
        }
        log.truncateFrom(index);
        members.onTruncate(index);
        readLease.onConfigurationChanged();
        durability.truncateFrom(now, index);
        truncatedFrom = truncatedFrom == 0 ? index : Math.min(truncatedFrom, index);
    }

    /** Has the journal put a verified snapshot in the place of the log; until that is done, the log stands still. */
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
     * Takes over the snapshot once it is in its place: all it holds is committed.
     *
     * @return its last entry; null if none has just been put there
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

    /** Last entry of the snapshot that took the place of the log last; null if none has. */
    EntryId installed() {
        return installed;
    }

    /** Says once from which index on the log was cut since it was last asked; 0 if it was not. */
    long takeTruncation() {
        long from = truncatedFrom;
        truncatedFrom = 0;
        return from;
    }

    /** Hands out what this turn asks for, and begins the next one's. */
    Output takeOutput() {
        Output done = output;
        output = new Output();
        return done;
    }

    /**
     * The files hold nothing up to {@code base} any more. While a snapshot takes the place of the log, that may be the snapshot's
     * end, told before the core learns that it is in its place; then this log is over anyway.
     */
    void compactTo(EntryId base) {
        if (!isInstalling() && base.index() > log.base().index()) {
            log.compactTo(base);
        }
    }

    /** Advances the commit index; the entries go to the state machine. */
    void commitTo(long index) {
        long bytes = 0;
        while (commitIndex < index) {
            Entry entry = log.entry(++commitIndex);
            countUncommitted(entry, -1);
            bytes += entry.memoryBytes();
            output.committed.add(entry);
        }
        members.onCommit(commitIndex);
        if (bytes > 0 && appliedIndex != NOT_TOLD) {
            unapplied.onCommit(index, bytes);
        }
    }

    /** Keys that an older leader may have acknowledged though this node does not know it: the last old entry included. */
    Lease.Limbo limboOfUncommitted() {
        return limboOfUncommitted(LIMBO_PARSED_BYTES_MAX);
    }

    /** The read lease that readers may use from now on, or null. */
    Lease currentReadLease() {
        return readLease.isValid(now)
                ? readLease.forReaders(
                        term(), commitIndex, log.last(), () -> limboOfUncommitted(HOLDER_PARSED_BYTES_MAX))
                : null;
    }

    /** The keys of all entries after the commit index; all keys if their transactions have more than so many bytes. */
    private Lease.Limbo limboOfUncommitted(long parsedBytesMax) {
        long first = commitIndex + 1;
        long last = log.lastIndex();
        if (last - first + 1 > parameters.limboKeysMax()) {
            return Lease.Limbo.ALL;
        }
        long[] hashes = new long[(int) (last - first + 1)];
        int count = 0;
        long parsedBytes = 0;
        for (long index = first; index <= last; index++) {
            Entry entry = log.entry(index);
            if (entry.keyHash() == Entry.MANY_KEYS) {
                parsedBytes += entry.length();
                if (parsedBytes > parsedBytesMax) {
                    return Lease.Limbo.ALL;
                }
                long[] own = entry.keyHashes();
                int needed = (int) (count + own.length + last - index);
                if (own.length == 0 || needed > parameters.limboKeysMax()) {
                    return Lease.Limbo.ALL;
                }
                hashes = needed > hashes.length ? Arrays.copyOf(hashes, 2 * needed) : hashes;
                System.arraycopy(own, 0, hashes, count, own.length);
                count += own.length;
            } else if (entry.kind() == Entry.Kind.WRITE) {
                hashes[count++] = entry.keyHash();
            }
        }
        return Lease.Limbo.of(Arrays.copyOf(hashes, count));
    }

    /**
     * Forgets entries that are applied, on disk, and needed by no peer, but for the last few; and of others what is beyond the
     * memory for slow followers. Most entries so die young, which garbage collection is made for.
     *
     * @param neededFrom index of the first entry that a follower within reach may yet be sent
     */
    void evict(long neededFrom) {
        // What is not applied stays: conditions are judged by it.
        long settled = Math.min(commitIndexToTell(), durability.durableIndex());
        log.evict(Math.min(settled, neededFrom - 1), Math.min(RaftLog.SPARE_BYTES, parameters.logWindowBytesMax()));
        log.evict(settled, parameters.logWindowBytesMax());
    }

    void send(int to, Message message) {
        durability.send(to, message, output);
    }

    /** Sends to those of the nodes that are not this one. */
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

    /** The disk tells whether it was full at {@code lookedNanos}: late news prolong nothing. */
    void onDiskSpace(boolean full, long lookedNanos) {
        diskFull = full;
        diskLookedNanos = lookedNanos;
    }

    /** Whether no outstanding write is older than its deadline. */
    boolean isDiskOnTime() {
        return now - durability.oldestSinceNanos(now) <= parameters.diskDeadlineNanos();
    }

    /** Whether the disk answers, if only that it is full: then what waits for room depends on nothing but more room. */
    boolean isDiskHealthy() {
        return now - diskHealthyUntilNanos() <= 0;
    }

    /** When the disk counts as stalled unless it answers before. */
    long diskHealthyUntilNanos() {
        long until = durability.oldestSinceNanos(now) + parameters.diskDeadlineNanos();
        long toldUntil = diskLookedNanos + parameters.diskDeadlineNanos() + FULL_TOLD_WITHIN_NANOS;
        return diskFull ? Math.max(until, toldUntil) : until;
    }

    /** How long a candidate waits for votes. */
    long drawCandidacyNanos(boolean preVote) {
        long hasty = preVote ? quickElection.drawPreVoteNanos() : 0;
        return hasty > 0 ? hasty : drawElectionTimeoutNanos();
    }

    /**
     * A fresh random election timeout (paper, 5.2); with a full disk one so long that every node with room stands before, and
     * this one only if none of them wins: better a leader for reads than none.
     */
    long drawElectionTimeoutNanos() {
        long nanos = random.nextLong(timing().electionTimeoutMinNanos(), timing().electionTimeoutMaxNanos() + 1);
        return diskFull ? FULL_DISK_TIMEOUTS * nanos : nanos;
    }
}
