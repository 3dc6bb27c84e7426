package io.tenure.replica;

import io.tenure.cluster.CheckMessage;
import io.tenure.cluster.PeerRepairs;
import io.tenure.cluster.Pong;
import io.tenure.cluster.RepairMessage;
import io.tenure.config.Settings;
import io.tenure.gateway.PauseCheck;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.request.Response;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.LedTerm;
import io.tenure.model.status.NodeStatus;
import io.tenure.model.status.Published;
import io.tenure.raft.Event;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Output;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Persist;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.TimingInForce;
import io.tenure.raft.lease.Lease;
import io.tenure.replica.check.ConsistencyCheck;
import io.tenure.replica.dump.NodeListener;
import io.tenure.replica.members.FormatConversion;
import io.tenure.replica.members.FoundingAgreement;
import io.tenure.replica.members.MemberPublisher;
import io.tenure.replica.placement.ConfirmingNodes;
import io.tenure.replica.placement.HealthMonitor;
import io.tenure.replica.placement.LeaderPlacement;
import io.tenure.replica.timeline.LeadershipRecorder;
import io.tenure.replica.write.ClientRequests;
import io.tenure.replica.write.PendingRequests;
import io.tenure.replica.write.ReplicaState;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Drives the Raft core. The order within a turn is part of the safety argument (ARCHITECTURE.md, "The loop"): collect
 * events, read the clock, step the core, publish the lease, and only then pass one batch to each consumer.
 */
final class RaftAgent implements Stage {
    /**
     * The parts that the agent calls directly: {@code snapshots} decides when a snapshot is due, and the others receive
     * state and events.
     */
    record Observers(SnapshotSchedule snapshots, Published published, PauseCheck pauses, NodeListener listener) {}

    /**
     * The parts that serve administrative requests, publish the members, and choose which of them lead and confirm
     * writes, and the part that agrees on the founding ID.
     */
    record Members(
            AdminRequests requests,
            MemberPublisher publisher,
            LeaderPlacement placement,
            ConfirmingNodes confirming,
            FoundingAgreement founding) {}

    private static final int REQUESTS_PER_TURN = 4096;
    private static final int SLOW_DISK_BACKLOG_BYTES_MAX = 1 << 20;

    private final Raft core;
    private final RaftView raft;
    private final SessionTracker sessions;
    private final Clock clock;
    private final RaftQueues queues;
    private final StateMachine store;
    private final Published published;
    private final PauseCheck pauses;
    private final NodeListener listener;
    private final SnapshotSchedule snapshots;
    private final int self;
    private final Members members;
    private final LeaderPlacement placement;
    private final HealthMonitor health;
    private final RaftMeter meter;
    private final LeadershipRecorder leadership;
    private final EventLog eventLog;
    private final ConsistencyCheck check;
    private final FormatConversion conversion;

    /** A peer message that bypasses the core: repair, the consistency check, or a ping. */
    private record SideMessage(int from, PeerMessage message) {}

    private final List<Input> inputs = new ArrayList<>();
    private final List<SideMessage> sideMessages = new ArrayList<>();
    private final ClientRequests requests;
    private final PendingRequests pending;
    private final AdminConfirmations admin;
    /** The responses of this turn. Like all output, they are sent only after {@link #publishLease}. */
    private final List<Response> replies = new ArrayList<>();

    private final CompletableFuture<Void> resigned = new CompletableFuture<>();

    private long now;
    private long persistedSeq;
    private long fsyncs;
    private Lease publishedLease;
    private long appliedIndex;

    /** The output of earlier turns that did not fit into the applier's queue, or null. */
    private Output waitingForApplier;

    private DiskSpace disk = DiskSpace.UNKNOWN;

    RaftAgent(
            Settings settings,
            Raft core,
            ReplicaState state,
            Members members,
            Observers observers,
            Clock clock,
            RaftQueues queues) {
        this.snapshots = observers.snapshots();
        this.store = state.store();
        this.published = observers.published();
        this.pauses = observers.pauses();
        this.self = settings.nodeId();
        this.members = members;
        this.placement = members.placement();
        this.health = placement.monitor();
        this.core = core;
        this.raft = core.view();
        this.conversion = state.conversion();
        this.sessions = new SessionTracker(state, queues.log(), snapshots);
        this.clock = clock;
        this.queues = queues;
        this.listener = observers.listener();
        this.check = members.requests().check();
        eventLog = new EventLog(raft, listener);
        pending = new PendingRequests(raft, state.issuer(), replies::add);
        admin = new AdminConfirmations(raft, settings.quorumReads());
        requests = new ClientRequests(
                state,
                settings.limits().valueBytesMax(),
                settings.expiryGraceMillis(),
                pending,
                published.renewals(),
                clock,
                this::step);
        meter = new RaftMeter(
                raft,
                self,
                health.roundTrips(),
                new CommitTimer(clock, queues.clients().commitTimes()::offer));
        leadership = new LeadershipRecorder(raft, self, clock.nanoTime(), published::setLeadership);
        appliedIndex = Math.max(0, store.appliedIndex());
        core.step(clock.nanoTime(), applied());
        members.founding().follow(raft);
        publishTiming();
        publishMembers();
        publishStatus();
    }

    /** Call it before the first turn. */
    void requireInit() {
        core.step(clock.nanoTime(), new Input.RequireInit());
        meter.followInit();
    }

    /** Inspect the core only between turns. */
    Raft core() {
        return core;
    }

    SessionMeter sessionMeter() {
        return sessions.meter();
    }

    RaftMeter meter() {
        return meter;
    }

    /** Completes after {@link Input.Stop}, once this node has given up leadership and sent its last messages. */
    CompletableFuture<Void> resigned() {
        return resigned;
    }

    CompletableFuture<Long> outvoted() {
        return check.outvoted();
    }

    @Override
    public String roleName() {
        return "raft";
    }

    @Override
    public long wakeAtNanos() {
        long expiryNanos = requests.wakeAtNanos();
        long timerNanos = Math.min(raft.wakeAtNanos(), health.wakeAtNanos());
        return expiryNanos < timerNanos && takesRequests() ? expiryNanos : timerNanos;
    }

    @Override
    public int doWork() {
        takeInputs();
        now = clock.nanoTime();
        meter.beginTurn(now);
        noticePause();
        // Handle the messages that bypass the core first, so that no response refers to entries that this turn is about
        // to commit.
        sideMessages.forEach(this::onSideMessage);
        sideMessages.clear();
        for (Input input : inputs) {
            step(withCircumstances(input));
        }
        inputs.clear();
        tickIfDue(); // After a long pause, a leader must step down before it accepts writes.
        takeRequests();
        takeAdminRequests();
        if (takesRequests()) {
            conversion.proceed(this::step);
            members.requests().applySettings(this::step);
        }
        tickIfDue();
        placeLeader();
        Output output = core.finishTurn();
        members.founding().follow(raft);
        handOver(output);
        if (raft.hasResigned()) {
            resigned.complete(null);
        }
        return hasMoreWork() ? 1 : 0;
    }

    private void noticePause() {
        long sleptNanos = pauses.sleptNanos();
        if (!pauses.isHandled(sleptNanos)) {
            step(new Input.Paused());
            publishLease();
            pauses.onHandled(sleptNanos, now);
        }
    }

    private void placeLeader() {
        if (health.turn(now, raft, placement.mayMove(raft))) {
            step(new Input.TestDisk());
        }
        LeaderPlacement.Move move = placement.turn(now, raft, leadership.endsWithTransfer());
        if (move != null) {
            step(move.input());
            leadership.onPlacement(move.cause(), move.unreached());
        }
    }

    private void tickIfDue() {
        if (now - raft.wakeAtNanos() >= 0) {
            step(new Input.Tick());
        }
    }

    /**
     * Whether another turn is needed at once. A full queue needs no polling, because its consumer wakes this stage
     * after draining it.
     */
    private boolean hasMoreWork() {
        boolean clientsWait = (!queues.clients().requests().isEmpty() || hasAdminRequests() || requests.hasUnfinished())
                && takesRequests();
        return clientsWait
                || !inputs.isEmpty()
                || !queues.peers().isEmpty()
                || !queues.events().isEmpty();
    }

    private void takeInputs() {
        // Read this before persistedSeq, so the core sees a blocked write complete before it sees free space.
        DiskSpace space = queues.log().disk.get();
        long fsynced = queues.log().fsyncs.get();
        if (fsynced > fsyncs) {
            inputs.add(new Input.Fsynced(fsynced - fsyncs));
            fsyncs = fsynced;
        }
        long persisted = queues.log().persistedSeq.get();
        if (persisted > persistedSeq) {
            persistedSeq = persisted;
            inputs.add(new Input.Persisted(persisted));
        }
        long applied = store.appliedIndex();
        boolean limitChanged = store.dataBytesMax() != raft.ownDataBytesMax();
        if (applied > appliedIndex || limitChanged) {
            appliedIndex = Math.max(applied, appliedIndex);
            inputs.add(applied());
        }
        if (!space.equals(disk)) {
            onDiskSpace(space);
        }
        if (queues.log().wantedSnapshot.get() > 0) {
            snapshots.onWanted(queues.log().wantedSnapshot.getAndSet(0));
        }
        // Messages come before link events. Otherwise a dead leader's last message would make it seem alive.
        queues.peers().drain(this::receive, RaftQueues.PEER_MESSAGES_MAX);
        queues.events().drain(inputs::add, RaftQueues.EVENTS_MAX);
    }

    private void onDiskSpace(DiskSpace space) {
        if (space.isFull() && !disk.isFull()) {
            // This node's own log may be filling the disk, and only a snapshot can free it.
            snapshots.onWanted(raft.commitIndex());
        }
        if (space.room() != disk.room()) {
            inputs.add(new Input.DiskLeft(space.room()));
        }
        if (space.isScarce()) {
            snapshots.onDiskScarce(raft.log().lastIndex(), store.dataBytes());
        }
        disk = space;
        inputs.add(new Input.DiskSpace(space.isFull(), space.lookedNanos(), space.spareBytes()));
    }

    private Input.Applied applied() {
        return new Input.Applied(appliedIndex, store.reportedDataBytes(), store.dataBytesMax());
    }

    private void receive(int from, PeerMessage message) {
        if (message instanceof Message.AppendEntry append && !members.founding().accepts(append.founding())) {
            // The connection is older than one of the two foundings, or the sender's first entry has been replaced.
            if (append.founding().isCommitted()) {
                queues.sender().reconnect(from);
            }
        } else if (message instanceof Message forCore) {
            inputs.add(new Input.Receive(from, forCore));
        } else {
            sideMessages.add(new SideMessage(from, message));
        }
    }

    /** Adds what the core cannot observe. */
    private Input withCircumstances(Input input) {
        return switch (input) {
            case Input.Receive received -> checkClock(received);
            case Input.SnapshotFetched fetched
            when queues.log().delays.mustGiveWay(now) ->
                new Input.SnapshotFetched(
                        fetched.peer(), fetched.chunk(), SnapshotStage.GIVING_WAY.bytesPerSecondMax());
            default -> input;
        };
    }

    /** Marks a message if its sender's clock shows that it was sent during this leader's lease. */
    private Input checkClock(Input.Receive received) {
        long sentMillis = switch (received.message()) {
            case Message.AppendEntryReply reply -> reply.sentMillis();
            case Message.ReadIndex read -> read.sentMillis();
            default -> 0;
        };
        return pauses.vouches(received.from(), sentMillis, now)
                ? new Input.Receive(received.from(), received.message(), true)
                : received;
    }

    private void onSideMessage(SideMessage side) {
        if (side.message instanceof RepairMessage.Request request) {
            // Give a repairing peer only entries that are both committed and synced here. Where a committed entry is
            // not written yet, the file may still hold an entry from an older term.
            long committed = Math.min(raft.commitIndex(), raft.durableIndex());
            queues.log().repairs.ask(new PeerRepairs.Question(side.from, request, committed));
            snapshots.onWanted(request.lowestIndex());
        } else if (side.message instanceof CheckMessage message) {
            check.receive(now, side.from, message.frame());
        } else if (!(side.message instanceof RepairMessage.Reply)) { // Such a reply is late, as the repair is over.
            health.receive(now, side.from, side.message, raft);
            if (side.message instanceof Pong) {
                step(health.measured());
            }
            published.setRoundTripNanos(health.ownRoundTripNanos());
            members.confirming().predict(raft.configuration(), placement);
        }
    }

    private void step(Input input) {
        core.step(now, input);
        meter.onStep(input);
        leadership.onStep(now, input);
        placement.onStep(now, input, raft);
        sessions.afterStep(core.takeTruncation());
        members.founding().follow(raft);
        if (input instanceof Input.SnapshotWritten written) {
            snapshots.onWritten(written.last(), written.bytes());
        } else if (input instanceof Input.Persisted persisted) {
            health.fsyncs().onPersisted(now, persisted.seq());
        } else if (input instanceof Input.Receive received) {
            health.onMessage(now, received.from());
        }
    }

    /**
     * Takes client requests from their queue, except while a downstream queue lacks capacity, or while leadership is
     * being transferred.
     */
    private void takeRequests() {
        if (takesRequests()) {
            requests.take(now, queues.clients().requests(), REQUESTS_PER_TURN);
        }
    }

    private boolean hasAdminRequests() {
        return admin.hasReady() || (!queues.clients().admin().isEmpty() && admin.capacityLeft() > 0);
    }

    private void takeAdminRequests() {
        if (hasAdminRequests() && takesRequests()) {
            queues.clients().admin().drain(call -> admin.add(call, this::step), admin.capacityLeft());
            while (admin.hasReady()) {
                replies.add(members.requests().serve(admin.takeReady(), this::step));
            }
        }
    }

    private boolean takesRequests() {
        return !raft.holdsRequests()
                && queues.applier().hasRoom()
                && journalTakesMore()
                && queues.clients().responses().hasRoomFor(RaftQueues.RESPONSES_MAX / 2);
    }

    /**
     * A few small writes fill the queue of a slow disk. They must not block reads, or writes that others can commit.
     */
    private boolean journalTakesMore() {
        return queues.log().persists.hasRoom()
                || (health.fsyncs().isWriteSlow(now) && raft.untakenBytes() < SLOW_DISK_BACKLOG_BYTES_MAX);
    }

    private void handOver(Output output) {
        publishLease();
        publishTiming();
        publishMembers();
        publishStatus();
        meter.endTurn(now, publishedLease, output);
        for (Event event : output.events()) {
            if (event.kind() == Event.Kind.FOLLOWER_LOST_ENTRIES) {
                queues.sender().shutOut(event.node());
            }
            eventLog.record(event);
        }
        sessions.endTurn(now);
        long doneIndex = raft.role() == Role.LEADER ? raft.commitIndex() : raft.durableIndex();
        queues.log().delays.endTurn(now, raft.log().lastIndex(), doneIndex);
        queues.log().time.offer(raft.durableTime());
        published.setClusterMillis(raft.timeMillis());
        if (handOverPersists()) {
            // Publish the commit index after the writes, so that on disk it never covers an entry due for replacement.
            queues.log().commitIndex.set(raft.commitIndex());
        }
        handOverMessages(output);
        pending.openSessions(output.ready());
        admin.takeFrom(output);
        handOverCommitted(output);
        for (Output.Refused refused : output.refused()) {
            requests.onRefused(refused.ticket(), refused.outcome());
        }
        handOverReplies();
        output.diskTasks().forEach(this::handOverDiskTask);
        leadership.endTurn(now, publishedLease, published.readLease(), output.events());
    }

    /**
     * Publishes the leases. Readers must see a lease end before any message lets another node lead
     * (docs/internals/lease.md, 8.1).
     */
    private void publishLease() {
        Lease lease = raft.lease();
        if (lease == null ? publishedLease != null : !lease.equals(publishedLease)) {
            publishedLease = lease;
            published.setLease(lease);
        }
        // The read lease must exclude the keys of new entries before this node acknowledges those entries.
        Lease readLease = raft.readLease();
        if (!Objects.equals(readLease, published.readLease())) {
            published.setReadLease(readLease);
        }
        published.setFreshness(raft.freshness());
    }

    private void publishTiming() {
        TimingInForce inForce = raft.timingInForce();
        if (!inForce.equals(published.timing())) {
            published.setTiming(inForce);
            health.onTiming(inForce);
            members.confirming().predict(raft.configuration(), placement);
        }
    }

    private void publishMembers() {
        if (members.publisher().publish(raft.members())) {
            placement.follow(raft.configuration());
            pauses.locate(self, raft.configuration());
            members.confirming().predict(raft.configuration(), placement);
            snapshots.follow(raft.members().current(), self);
        }
    }

    private void publishStatus() {
        LedTerm led = published.ledTerm().next(raft);
        if (led != null) {
            published.setLedTerm(led);
        }
        published.setDisksFull(raft.refusesWrites());
        published.shortage().update(now, published.areDisksFull() || raft.takesOnlyDeletions(), raft.memoryUse());
        published.setStatus(
                NodeStatus.of(raft, publishedLease, queues.log().disk.get()));
    }

    /** Queues the pending disk writes for the log stage, and returns whether all of them fit. */
    private boolean handOverPersists() {
        while (queues.log().persists.hasRoom()) {
            Persist persist = core.takePersist();
            if (persist == null) {
                return true;
            }
            queues.log().persists.add(persist);
            health.fsyncs().onQueued(now, persist);
        }
        return false;
    }

    private void handOverMessages(Output output) {
        queues.log()
                .repairs
                .drainAnswers(answer -> queues.sender()
                        .send(answer.peer(), answer.reply().with(raft.members().committed())));
        health.send();
        check.turn(now, queues.sender());
        for (Output.Send send : output.messages()) {
            boolean sent = queues.sender().send(send.to(), complete(send.message()));
            if (!sent && isRpc(send.message())) {
                meter.onNotSent(send.to(), send.message());
                listener.rpcFailed(send.to());
            }
        }
        queues.sender().flush();
    }

    /**
     * Adds what the core does not know. Like the SDK, a follower sends its time, which reveals a pause of the leader's
     * machine.
     */
    private Message complete(Message message) {
        return switch (message) {
            case Message.AppendEntry append -> append.with(members.founding().toSend(raft));
            case Message.AppendEntryReply reply -> reply.withSentMillis(pauses.timeMillis());
            case Message.ReadIndex read ->
                new Message.ReadIndex(read.term(), read.number(), read.needsMajority(), pauses.timeMillis());
            default -> message;
        };
    }

    private static boolean isRpc(Message message) {
        return message instanceof Message.AppendEntry
                || message instanceof Message.RequestVote
                || message instanceof Message.InstallSnapshot
                || message instanceof Message.TimeoutNow;
    }

    private void handOverCommitted(Output latest) {
        Output output = latest;
        if (waitingForApplier != null) {
            waitingForApplier.addStateChanges(latest);
            output = waitingForApplier;
        }
        if (output.changesNoState()
                && !snapshots.isWanted(raft.commitIndex())
                && queues.log().wantedImage.get() == null) {
            return;
        }
        if (!queues.applier().hasRoom()) {
            if (waitingForApplier == null) {
                // Keep only the applier's part, because the rest of the output has been delivered.
                waitingForApplier = new Output();
                waitingForApplier.addStateChanges(latest);
            }
            return;
        }
        waitingForApplier = null;
        boolean isCostly = store.hasDeferredCompaction() || store.isCrowdedByOldValues();
        boolean isSnapshotDue = snapshots.isDue(output.committed(), raft.commitIndex(), isCostly);
        ApplyBatch batch = new ApplyBatch(
                raft.currentTerm(),
                raft.leader(),
                raft.role() == Role.LEADER,
                raft.commitIndex() - output.committed().size() + 1,
                output.installed(),
                output.committed(),
                isSnapshotDue ? sessions.beginSnapshot() : sessions.takeWantedImage(),
                new ArrayList<>(output.ready().size()),
                new ArrayList<>(),
                new ArrayList<>());
        for (Output.Ready ready : output.ready()) {
            pending.moveTo(batch, ready);
        }
        queues.applier().add(batch);
    }

    private void handOverDiskTask(Output.DiskTask task) {
        if (task instanceof Output.SnapshotFetch fetch) {
            snapshots.onWantedByFollower(fetch.leastIndex());
        }
        if (queues.log().diskTasks.offer(task)) {
            return;
        }
        // The queue is full, so report the task as failed. The leader sends a lost snapshot chunk again.
        if (task instanceof Output.Fetch fetch) {
            inputs.add(new Input.Fetched(fetch.peer(), fetch.firstIndex(), List.of()));
        } else if (task instanceof Output.SnapshotFetch fetch) {
            inputs.add(new Input.SnapshotFetched(fetch.peer(), null));
        } else if (task instanceof Output.StoreChunk store) {
            long offset = Message.InstallSnapshotReply.NO_OFFSET;
            inputs.add(new Input.ChunkStored(store.chunk().last(), offset, false));
        }
    }

    private void handOverReplies() {
        for (Response reply : replies) {
            queues.clients().responses().add(reply);
        }
        replies.clear();
    }
}
