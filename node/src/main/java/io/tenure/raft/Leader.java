package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.OldLeaseWait;
import io.tenure.raft.lease.Release;
import java.util.List;

/**
 * Leads a term: replicates, commits, and earns its lease with every round of messages (paper, 5.3; docs/internals/lease.md, 3 to 5).
 * Writes are replicated at once; only advancing the commit index waits for old leases. A leader never truncates its log.
 */
final class Leader implements RoleState {
    /** Client requests under way at once. */
    private static final int PENDING_MAX = 65_536;

    private final NodeState node;
    private final Parameters parameters;
    private final LeaderLease lease;
    private final RoundTrips roundTrips;
    private final CommitNotice notice;
    private final OldLeaseWait wait;
    private final Followers followers;
    private final PendingWrites writes = new PendingWrites();
    private final LeaderReads reads;
    private final ReadHolders holders;
    private final Replication replication;
    private final FullDisks disks;
    private final CommitWatch commitWatch;

    private boolean noOpAppended;
    private boolean ownCommitted;
    private Lease.Limbo limbo;
    private long readIndexFloor;
    /** Nobody was asked for a promise before: the count for stepping down starts here. */
    private long askedSinceNanos;

    private long heartbeatDueNanos;
    private long diskProofDueNanos;

    /** Takes office, with what the election learned of older leases. */
    Leader(NodeState node, OldLeaseWait wait) {
        this.node = node;
        this.parameters = node.parameters;
        this.wait = wait;
        Configuration configuration = node.configuration();
        this.lease = new LeaderLease(
                configuration.quorum(),
                configuration.members().size(),
                configuration.slotOf(node.self()),
                parameters.clockDrift(),
                node.timing().leaseMillis(),
                parameters.sentMax());
        this.roundTrips = new RoundTrips(configuration.members().size());
        this.followers = new Followers(node);
        this.holders = new ReadHolders(node, followers);
        this.disks = new FullDisks(node, followers, lease);
        this.replication = new Replication(node, lease, holders, disks, this::vouches);
        this.reads = new LeaderReads(node);
        this.commitWatch = new CommitWatch(node, followers);
        this.notice = new CommitNotice(node.commitIndex());
        this.askedSinceNanos = node.now;
        this.heartbeatDueNanos = node.now;
        this.diskProofDueNanos = node.now + node.timing().electionTimeoutMaxNanos();
        node.event(Event.Kind.BECAME_LEADER, node.self(), node.term());
        node.readLease.drop();
        limbo = node.limboOfUncommitted();
        readIndexFloor = node.commitIndex();
        boolean waiting = wait.isPending(node.now);
        if (waiting) {
            node.event(Event.Kind.WAITING_FOR_OLD_LEASE, node.self(), node.term());
        }
        openTerm(waiting);
    }

    @Override
    public Role role() {
        return Role.LEADER;
    }

    @Override
    public long wakeAtNanos() {
        long failsAt = leaseBaseNanos() + leaseLengthNanos() + 1;
        long diskAt = node.durability.isIdle() ? diskProofDueNanos : node.diskHealthyUntilNanos() + 1;
        long wakeAt = Math.min(Math.min(heartbeatDueNanos, failsAt), Math.min(wait.endsAtNanos(), diskAt));
        wakeAt = Math.min(wakeAt, Math.min(notice.dueNanos(), reads.wakeAtNanos()));
        wakeAt = Math.min(
                wakeAt, Math.min(commitWatch.dueNanos(), holders.grants().wakeAtNanos()));
        for (Progress follower : followers.all()) {
            if (follower.takesSnapshot()) {
                wakeAt = Math.min(wakeAt, follower.sending().dueNanos(wakeAt));
            }
        }
        return wakeAt;
    }

    /** A client's write, encoded for this term. */
    void propose(long ticket, Entry entry) {
        Outcome refusal = refusal();
        if (refusal == null && disks.refuseWrites()) {
            refusal = Outcome.DISK_FULL;
        }
        // Alone, any line is taken: that of a transaction may be longer than the settings reckon with.
        if (refusal == null
                && node.uncommittedBytes() > 0
                && node.uncommittedBytes() + entry.length() > parameters.uncommittedBytesMax()) {
            refusal = Outcome.BUSY;
        }
        if (refusal != null) {
            node.output.refused.add(new Output.Refused(ticket, refusal));
            return;
        }
        if (entry.term() != node.term()) {
            throw new IllegalStateException("entry of term " + entry.term() + " in term " + node.term());
        }
        node.append(entry);
        writes.propose(ticket, node.log.lastIndex());
    }

    int awaitedHolder() {
        return holders.grants().awaited();
    }

    boolean hasCommittedOwnEntry() {
        return ownCommitted;
    }

    /** Appends a configuration, and counts by it at once, so that the lease of this turn already follows it. */
    void reconfigure(Configuration next) {
        int[] oldSlots = next.slotsIn(node.configuration());
        node.appendConfiguration(next);
        disks.onReserveEntry();
        followers.follow(node.log.lastIndex());
        roundTrips.reconfigure(oldSlots);
        lease.reconfigure(next.quorum(), oldSlots, next.slotOf(node.self()));
    }

    /** A member of the newest configuration, as this leader sees it. */
    MemberHealth healthOf(int member) {
        Progress follower = progressOf(member);
        if (follower == null) {
            long lag = node.log.lastIndex() - node.durability.durableIndex();
            Lease own = currentLease();
            return new MemberHealth(
                    lag, own == null ? MemberHealth.NONE : own.endNanos() - node.now, 0, 0, 0, MemberHealth.NONE);
        }
        long promiseEnd = lease.promiseEndNanos(follower.slot);
        long sampled = roundTrips.lastSampledNanos(follower.slot);
        long readLeaseLeft = holders.grants().leftNanos(member, node.now);
        SnapshotSending sending = follower.sending();
        return new MemberHealth(
                node.log.lastIndex() - follower.matchIndex(),
                promiseEnd == LeaderLease.NEVER || promiseEnd - node.now <= 0
                        ? MemberHealth.NONE
                        : promiseEnd - node.now,
                sampled == LeaderLease.NEVER ? MemberHealth.NONE : node.now - sampled,
                sending == null ? 0 : sending.storedBytes(),
                sending == null ? 0 : sending.totalBytes(),
                readLeaseLeft > 0 ? readLeaseLeft : MemberHealth.NONE);
    }

    /** A repeat of a write that the log holds at {@code index}. */
    void await(long ticket, long index) {
        if (refusal() != null) {
            node.output.refused.add(new Output.Refused(ticket, Outcome.UNKNOWN));
        } else if (index <= node.commitIndex()) {
            node.output.ready.add(new Output.Ready(ticket, index));
        } else {
            writes.await(ticket, index);
        }
    }

    void read(long ticket, long keyHash) {
        Outcome refusal = refusal();
        if (refusal != null) {
            node.output.refused.add(new Output.Refused(ticket, refusal));
        } else {
            reads.add(ticket, keyHash);
        }
    }

    void confirm(long ticket, long index) {
        Outcome refusal = refusal();
        if (refusal != null) {
            node.refuse(ticket, refusal);
        } else {
            reads.addUnconfirmed(ticket, index);
        }
    }

    FullDisks disks() {
        return disks;
    }

    boolean takesOnlyDeletions() {
        return disks.areScarce();
    }

    /** A follower asks for the commit index: no round is needed while nobody else can have committed anything. */
    void readIndex(int from, long number) {
        if (refusal() != null) {
            node.send(from, Message.ReadIndexReply.refusal(node.term(), number));
        } else if (vouches()) {
            readIndexFloor = Math.max(readIndexFloor, node.commitIndex());
            node.send(from, new Message.ReadIndexReply(node.term(), number, node.commitIndex()));
        } else {
            reads.addFor(from, number);
        }
    }

    /** Whether all that any client was told before this step is at or below the commit index (docs/internals/lease.md, 8.4). */
    private boolean vouches() {
        return ownCommitted && currentLease() != null;
    }

    /** An answer of this term: proof of stop, promise, contact, progress. */
    void onAppendEntryReply(int from, Message.AppendEntryReply reply) {
        wait.heardFrom(from);
        Progress follower = progressOf(from);
        if (follower == null) {
            return;
        }
        follower.onReachable();
        onAnswer(follower, reply.seq(), reply.leaseGranted());
        if (follower.forgetIfWentBack(reply)) {
            node.event(Event.Kind.FOLLOWER_WENT_BACK, from, node.term());
        }
        follower.onState(node.now, reply);
        node.memory.onTold(from, reply.dataBytesMax());
        if (reply.success()) {
            long last = node.log.lastIndex();
            follower.onSuccess(
                    Math.min(reply.matchIndex(), last), Math.min(reply.receivedIndex(), last), lease.lastSeq());
            if (!node.configuration().isVoter(from)) {
                follower.measureLag(node.now, last);
            }
        } else if (reply.seq() > 0) {
            onReject(follower, reply.hint());
        }
        makeRoom(follower, reply.outgrown());
    }

    /**
     * A follower whose data have outgrown its memory takes no entries, as the next ones may add to them. Once the data here are so
     * small that it has room for them, a snapshot of these takes the place of its own.
     */
    private void makeRoom(Progress follower, boolean outgrown) {
        boolean underWay = follower.sending() != null && follower.sending().makesRoom();
        long index = node.commitIndexToTell();
        if (underWay && !outgrown) {
            follower.onInstalled(follower.matchIndex());
        } else if (outgrown && !underWay && follower.matchIndex() < index && node.memory.hasRoomAt(follower.peer)) {
            follower.sendSnapshot(new SnapshotSending(parameters, node.timing(), node.now, index));
        }
    }

    private void onAnswer(Progress follower, long seq, boolean granted) {
        long sentNanos = lease.onReply(follower.slot, seq, granted);
        if (sentNanos != LeaderLease.NEVER) {
            roundTrips.onAnswer(follower.slot, node.now, sentNanos);
        }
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

    void onInstallSnapshotReply(int from, Message.InstallSnapshotReply reply) {
        wait.heardFrom(from);
        Progress follower = progressOf(from);
        if (follower == null) {
            return;
        }
        follower.onReachable();
        onAnswer(follower, reply.seq(), reply.leaseGranted());
        if (follower.sending() == null) {
            return;
        }
        if (reply.installed()) {
            follower.onInstalled(Math.min(reply.last().index(), node.log.lastIndex()));
        } else if (reply.wantedOffset() >= 0) {
            follower.sending().onWanted(node.now, reply.last(), reply.wantedOffset());
        }
    }

    /** A piece of the snapshot, for a follower that lacks what the log has no more. */
    void onSnapshotFetched(int peer, SnapshotChunk chunk) {
        Progress follower = progressOf(peer);
        if (follower != null && follower.sending() != null && follower.sending().onFetched(node.now, chunk)) {
            replication.send(follower, chunk);
        }
    }

    /** The log begins after {@code base} now. */
    void onCompacted(long base) {
        for (Progress follower : followers.all()) {
            follower.onCompacted(base);
        }
    }

    /** A late vote reply of this term: proof of stop. */
    void onVoteReply(int from) {
        wait.heardFrom(from);
    }

    void onLinkLost(int peer) {
        Progress follower = progressOf(peer);
        if (follower != null) {
            follower.onLinkLost();
            node.memory.onLinkLost(peer);
        }
    }

    void onLinkUp(int peer) {
        Progress follower = progressOf(peer);
        if (follower != null) {
            follower.onReachable();
        }
    }

    /** What this leader believes of each follower. */
    Progress[] followers() {
        return followers.all();
    }

    /** Whether the follower has answered of late. */
    boolean isAnsweredBy(Progress follower) {
        long since = node.now - node.timing().electionTimeoutMinNanos();
        return follower.isReachable() && lease.hasPromisedSince(follower.slot, since);
    }

    /** Gives up the lease, and has the successor stand, with the word that releases what the voters promised. */
    void handOverTo(Progress successor) {
        lease.suspend();
        // The commit index goes first, so that nothing that is applied here is in limbo at the successor.
        replication.beat(successor);
        node.send(successor.peer, new Message.TimeoutNow(node.term(), release()));
    }

    /**
     * The successor did not take over: this node leads on, and has to be heard by a majority as before. It earns a new lease, in a new
     * epoch, if it gave up the old one: the word that is still under way speaks of that only.
     */
    void leadOn() {
        if (lease.isSuspended()) {
            // A new epoch has no promises yet, so the count for stepping down goes on from the last responses.
            // The members can change only after their new majority has made newer promises.
            askedSinceNanos = leaseBaseNanos();
            lease.resume(node.now);
        }
    }

    /** What the present lease and all before it are released by. */
    Release release() {
        return new Release(node.self(), node.term(), lease.epoch());
    }

    /** Index of the first entry that a follower within reach has not acknowledged. */
    long neededFrom() {
        long needed = Long.MAX_VALUE;
        for (Progress follower : followers.all()) {
            if (follower.isReachable() && follower.sending() == null) {
                needed = Math.min(needed, follower.matchIndex() + 1);
            }
        }
        return needed;
    }

    /** Entries that only the disk held, for a follower that lags. */
    void onFetched(int peer, long firstIndex, List<Entry> entries) {
        Progress follower = progressOf(peer);
        if (follower != null) {
            replication.onFetched(follower, firstIndex, entries);
        }
    }

    /** Whether leadership must end now, and why; null if it goes on (docs/internals/lease.md, 9). */
    Event.Kind endsBecause() {
        if (node.now - leaseBaseNanos() > leaseLengthNanos()) {
            return Event.Kind.LEASE_RENEWAL_FAILED;
        }
        boolean nothingUnderWay = ownCommitted && node.commitIndex() == node.log.lastIndex();
        boolean cedes = disks.othersAreReady() && nothingUnderWay;
        if (!node.isDiskHealthy() || cedes) {
            return Event.Kind.STEPPING_DOWN;
        }
        return commitWatch.isStuck() ? Event.Kind.COMMITS_NOTHING : null;
    }

    /** Once a turn: opens the term and commits, as soon as no old lease can be valid. */
    void commit() {
        boolean waiting = wait.isPending(node.now);
        openTerm(waiting);
        long reached = followers.quorumIndex();
        commitWatch.look(reached, waiting);
        if (!waiting) {
            advanceCommit(holders.committable(reached));
        }
    }

    /** Once a turn, after {@link #commit}: sends what the inputs of the turn call for, and answers readers. */
    void replicate() {
        if (reads.hasUnconfirmed()) {
            reads.confirm(currentLease() != null, ownCommitted);
        }
        if (reads.wantLease()) {
            reads.settle(currentLease(), ownCommitted);
        }
        answerReads();
        boolean round = reads.needsRound() && ownCommitted;
        if (round) {
            reads.startRound(lease.newSeq(node.now), node.commitIndex());
        }
        boolean heartbeat = node.now - heartbeatDueNanos >= 0;
        if (heartbeat || round) {
            beat(heartbeat);
        } else {
            for (Progress follower : followers.all()) {
                replication.replicate(follower);
            }
        }
        notice.turn(node.now, node.commitIndex(), node.commitIndexToTell(), followers.all(), replication::beat);
        if (followers.voters().length == 0) {
            answerReads();
        }
        proveIdleDisk();
    }

    /** Once a follower may read what this node has not applied yet, those who read here by lease must not see less. */
    private void answerReads() {
        readIndexFloor = Math.max(readIndexFloor, reads.onQuorum(lease.quorumSeq()));
    }

    /** Leadership is over: nobody is left without an answer. */
    void end() {
        writes.onLeadershipLost(node.output);
        reads.onLeadershipLost();
    }

    /** The lease as readers may use it from now on; null if there is none. */
    Lease currentLease() {
        long end = lease.endNanos(node.now, node.now);
        boolean usable = end - node.now > 0 && (ownCommitted || !parameters.strictLease()) && node.isDiskHealthy();
        return usable ? new Lease(node.term(), lease.epoch(), end, readIndexFloor, limbo) : null;
    }

    /** Opens the term with a NO-OP: at once, or with strictLease after every old lease has run out. */
    private void openTerm(boolean waiting) {
        if (noOpAppended || (parameters.strictLease() && waiting)) {
            return;
        }
        noOpAppended = true;
        replication.askForPromises();
        askedSinceNanos = node.now;
        heartbeatDueNanos = node.now;
        node.appendNoOp();
        disks.onReserveEntry();
    }

    /**
     * The commit rule: a majority holds it durably and it is of this term (paper, 5.4.2). Called only while no older lease
     * can be valid (docs/internals/lease.md, 5.1).
     */
    private void advanceCommit(long reached) {
        if (reached <= node.commitIndex() || node.log.term(reached) != node.term()) {
            return;
        }
        node.commitTo(reached);
        if (!ownCommitted) {
            ownCommitted = true;
            limbo = Lease.Limbo.NONE;
            readIndexFloor = reached;
        }
        writes.onCommit(reached, node.output);
    }

    /** Sends to every follower now, entries if there are any. */
    private void beat(boolean heartbeat) {
        if (heartbeat) {
            node.event(Event.Kind.HEARTBEAT, node.self(), node.term());
            node.settleLeasePromised();
            node.adaptiveTiming.fit(node.now, roundTrips);
            heartbeatDueNanos = node.now + node.timing().heartbeatNanos();
            if (vouches()) { // for when this node is cut off, and nobody else tells it how new its data are
                node.stamps.onConfirmed(node.now, node.commitIndex(), node.appliedIndex);
            }
        }
        for (Progress follower : followers.all()) {
            if (heartbeat) {
                follower.onHeartbeat();
            }
            replication.beat(follower);
        }
    }

    /** An idle leader proves its disk once per election timeout. */
    private void proveIdleDisk() {
        if (node.durability.isIdle() && node.now - diskProofDueNanos >= 0) {
            node.durability.prove(node.now, node.hardState());
        }
        if (!node.durability.isIdle()) {
            diskProofDueNanos = node.now + node.timing().electionTimeoutMaxNanos();
        }
    }

    /** Why a client can't be served now; null if it can. */
    private Outcome refusal() {
        if (writes.size() + reads.size() >= PENDING_MAX) {
            return Outcome.BUSY;
        }
        return parameters.strictLease() && currentLease() == null ? Outcome.NO_LEASE : null;
    }

    /** Since when no majority has renewed; while no promise is asked for, since when none has answered. */
    private long leaseBaseNanos() {
        long renewed = noOpAppended && !lease.isSuspended()
                ? lease.quorumSendNanos(node.now, askedSinceNanos)
                : lease.quorumContactNanos(askedSinceNanos);
        return Math.max(renewed, askedSinceNanos);
    }

    private long leaseLengthNanos() {
        return node.timing().leaseMillis() * Timing.NANOS_PER_MILLI;
    }

    /** What this leader believes of that follower; null if the node is not a member. */
    Progress progressOf(int peer) {
        return followers.of(peer);
    }
}
