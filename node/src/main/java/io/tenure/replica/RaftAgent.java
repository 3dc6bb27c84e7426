package io.tenure.replica;

import io.tenure.cluster.CheckMessage;
import io.tenure.cluster.PeerRepairs;
import io.tenure.cluster.RepairMessage;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.DiskSpace;
import io.tenure.model.LedTerm;
import io.tenure.model.NodeStatus;
import io.tenure.model.Published;
import io.tenure.model.Query;
import io.tenure.model.ReceivedSnapshot;
import io.tenure.model.Response;
import io.tenure.model.SnapshotHeader;
import io.tenure.model.SnapshotRequest;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Event;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Output;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Persist;
import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.replica.dump.NodeListener;
import io.tenure.replica.members.MemberPublisher;
import io.tenure.replica.placement.LeaderPlacement;
import io.tenure.replica.timeline.LeadershipRecorder;
import io.tenure.replica.users.UserLines;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the Raft core. The order within a turn is part of the safety argument (ARCHITECTURE.md, "The loop"): collect events, read
 * the clock, step the core, publish the lease, and only then pass one batch to each consumer.
 */
final class RaftAgent implements Stage {
    /** The state outside the core that the agent reads, or keeps in step with the log. */
    record State(StateMachine store, SessionTable sessions, SnapshotSchedule snapshots, Published published) {}

    /** The parts that serve administrative requests, publish the members, and choose the leader among them. */
    record Members(AdminRequests requests, MemberPublisher publisher, LeaderPlacement placement) {}

    private static final Logger LOGGER = LoggerFactory.getLogger(RaftAgent.class);
    private static final int REQUESTS_A_TURN = 4096;

    /** Until then members may just be starting, or say why they don't speak with this node. */
    private static final int AWAITED_TIMES_MIN = 5;

    private final Raft raft;
    private final SessionTable sessions;
    private final Clock clock;
    private final RaftQueues queues;
    private final StateMachine store;
    private final Published published;
    private final NodeListener listener;
    private final SnapshotSchedule snapshots;
    private final int self;
    private final Members members;
    private final LeaderPlacement placement;
    private final RaftMeter meter;
    private final LeadershipRecorder leadership;
    private final UserLines userLines;

    /** What a peer has sent that is nothing for the core. */
    private record Aside(int from, PeerMessage message) {}

    private final List<Input> inputs = new ArrayList<>();
    private final List<Aside> asides = new ArrayList<>();
    private final ClientRequests requests;
    /** Answers of this turn; they wait for {@link #publishLease}, as everything does. */
    private final List<Response> replies = new ArrayList<>();

    private final CompletableFuture<Void> resigned = new CompletableFuture<>();

    private long now;
    private long persistedSeq;
    private Lease publishedLease;
    private long appliedIndex;
    /** Up to here the session table has what the log holds. */
    private long notedIndex;

    private EntryId installedLast;
    /** Members that the log has last told to be waited for. */
    private List<Integer> awaited = List.of();
    /** Elections that did not begin as members are waited for. */
    private int awaitedTimes;

    /** What earlier turns have for the applier, which had no room for it; null if there is nothing. */
    private Output waitingForApplier;

    private DiskSpace disk = DiskSpace.UNKNOWN;

    RaftAgent(
            Raft raft,
            State state,
            Members members,
            TransactionRules rules,
            Clock clock,
            RaftQueues queues,
            NodeListener listener) {
        this.snapshots = state.snapshots();
        this.store = state.store();
        this.published = state.published();
        this.self = rules.self();
        this.members = members;
        this.placement = members.placement();
        this.raft = raft;
        this.sessions = state.sessions();
        this.clock = clock;
        this.queues = queues;
        this.listener = listener;
        this.userLines = members.requests().users().lines();
        this.requests = new ClientRequests(
                raft,
                sessions,
                store,
                userLines,
                members.requests().users().upgrade(),
                rules,
                clock,
                this::step,
                replies::add);
        meter = new RaftMeter(
                raft,
                rules.self(),
                placement.roundTrips(),
                new CommitTimer(clock, queues.clients().commitTimes()::offer));
        leadership = new LeadershipRecorder(raft, self, clock.nanoTime(), published.leadership::set);
        notedIndex = raft.log().lastIndex();
        appliedIndex = Math.max(0, store.appliedIndex());
        raft.step(clock.nanoTime(), applied());
        publishMembers();
        publishStatus();
    }

    /** The core, to look at between turns. */
    Raft raft() {
        return raft;
    }

    /** What is counted of the core. */
    RaftMeter meter() {
        return meter;
    }

    /** Done once the core was told to stop, leads no more, and all it had to say of that has left. */
    CompletableFuture<Void> resigned() {
        return resigned;
    }

    @Override
    public String roleName() {
        return "raft";
    }

    @Override
    public long wakeAtNanos() {
        long expiryNanos = requests.wakeAtNanos();
        return expiryNanos < raft.wakeAtNanos() && takesRequests() ? expiryNanos : raft.wakeAtNanos();
    }

    @Override
    public int doWork() {
        takeInputs();
        now = clock.nanoTime();
        meter.beginTurn(now);
        // Before the inputs: an answer must not speak of what this turn is only about to commit.
        asides.forEach(this::answer);
        asides.clear();
        for (Input input : inputs) {
            step(input);
        }
        inputs.clear();
        tickIfDue(); // First of all: who has just woken from a pause may lead no more, and must not take writes in.
        takeRequests();
        takeAdminRequests();
        if (takesRequests()) {
            members.requests().members().applySettings(this::step);
        }
        tickIfDue();
        Input.Transfer transfer = placement.turn(now, raft);
        if (transfer != null) {
            step(transfer);
        }
        handOver(raft.finishTurn());
        if (raft.hasResigned()) {
            resigned.complete(null);
        }
        return somethingWaits() ? 1 : 0;
    }

    private void tickIfDue() {
        if (now - raft.wakeAtNanos() >= 0) {
            step(new Input.Tick());
        }
    }

    /** Whether a turn has work right away; a consumer that is full wakes this stage when it has space again. */
    private boolean somethingWaits() {
        boolean clientsWait = (!queues.clients().requests().isEmpty()
                        || !queues.clients().admin().isEmpty()
                        || requests.hasUnfinished())
                && takesRequests();
        return clientsWait
                || !inputs.isEmpty()
                || !queues.peers().isEmpty()
                || !queues.events().isEmpty();
    }

    private void takeInputs() {
        // Read before the writes: those that waited for room are done before there is said to be room.
        DiskSpace space = queues.log().disk.get();
        long persisted = queues.log().persistedSeq.get();
        if (persisted > persistedSeq) {
            persistedSeq = persisted;
            inputs.add(new Input.Persisted(persisted));
        }
        long applied = store.appliedIndex();
        boolean roomChanged = store.dataBytesMax() != raft.ownDataBytesMax();
        if (applied > appliedIndex || roomChanged) {
            appliedIndex = Math.max(applied, appliedIndex);
            inputs.add(applied());
        }
        if (!space.equals(disk)) {
            if (space.isFull() && !disk.isFull()) {
                // What fills it may be this node's own log, which only a snapshot lets go.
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
        if (queues.log().wantedSnapshot.get() > 0) {
            snapshots.onWanted(queues.log().wantedSnapshot.getAndSet(0));
        }
        // Before hints about links: a late message of a dead leader would else pass for a sign of life.
        queues.peers().drain(this::receive, RaftQueues.PEER_MESSAGES_MAX);
        queues.events().drain(inputs::add, RaftQueues.EVENTS_MAX);
    }

    private Input.Applied applied() {
        return new Input.Applied(appliedIndex, store.dataBytes(), store.dataBytesMax());
    }

    private void receive(int from, PeerMessage message) {
        if (message instanceof Message ofCore) {
            inputs.add(new Input.Receive(from, ofCore));
        } else {
            asides.add(new Aside(from, message));
        }
    }

    private void answer(Aside aside) {
        if (aside.message instanceof RepairMessage.Request request) {
            // What is committed is looked up before it is read, and only as far as the journal has it: a committed
            // entry that waits to be written may find another one in its place there.
            long committed = Math.min(raft.commitIndex(), raft.durableIndex());
            queues.log().repairs.ask(new PeerRepairs.Question(aside.from, request, committed));
            snapshots.onWanted(request.lowestIndex());
        } else if (aside.message instanceof CheckMessage check) {
            members.requests().check().receive(now, aside.from, check.frame());
        } else {
            placement.receive(now, aside.from, aside.message);
            published.roundTripNanos.set(placement.ownRoundTripNanos());
        }
    }

    private void step(Input input) {
        raft.step(now, input);
        meter.onStep(input);
        leadership.onStep(now, input);
        noteInstalled();
        noteLogChanges();
        if (input instanceof Input.SnapshotWritten written) {
            snapshots.onWritten(written.last(), written.bytes());
        }
    }

    /** A snapshot has taken the place of the log: the session table is the snapshot's, before anything else is looked up. */
    private void noteInstalled() {
        EntryId installed = raft.installed();
        if (installed == null || installed.equals(installedLast)) {
            return;
        }
        installedLast = installed;
        ReceivedSnapshot received = queues.log().received.get();
        if (!received.header().last().equals(installed)) {
            throw new IllegalStateException("installed " + installed + ", received " + received.header());
        }
        sessions.reset(received.header());
        received.sessions().forEach(sessions::restore);
        queues.log().received.compareAndSet(received, null);
        notedIndex = installed.index();
        userLines.onInstalled(notedIndex);
        snapshots.onInstalled(installed, received.bytes());
    }

    /** Keeps the session table in step with the log, before the next request is looked up in it. */
    private void noteLogChanges() {
        long truncatedFrom = raft.takeTruncation();
        if (truncatedFrom > 0) {
            sessions.onTruncate(truncatedFrom);
            userLines.onTruncate(truncatedFrom);
            notedIndex = Math.min(notedIndex, truncatedFrom - 1);
        }
        while (notedIndex < raft.log().lastIndex()) {
            notedIndex++;
            Entry entry = raft.log().entry(notedIndex);
            sessions.onAppend(notedIndex, entry);
            userLines.onAppend(notedIndex, entry);
        }
    }

    /**
     * Clients wait while a consumer downstream has no room: nothing is taken in that could not be handed on. They wait as well
     * while leadership is on its way to another node, in their ring, in order and within its bounds.
     */
    private void takeRequests() {
        if (takesRequests()) {
            requests.take(now, queues.clients().requests(), REQUESTS_A_TURN);
        }
    }

    private void takeAdminRequests() {
        if (!queues.clients().admin().isEmpty() && takesRequests()) {
            queues.clients()
                    .admin()
                    .drain(
                            call -> replies.add(members.requests().serve(call, this::step)),
                            RaftQueues.MEMBER_CALLS_MAX);
        }
    }

    private boolean takesRequests() {
        return !raft.holdsRequests()
                && queues.applier().hasRoom()
                && queues.log().persists.hasRoom()
                && queues.clients().responses().hasRoomFor(RaftQueues.RESPONSES_MAX / 2);
    }

    private void handOver(Output output) {
        publishLease();
        publishMembers();
        publishStatus();
        meter.endTurn(now, publishedLease, output);
        for (Event event : output.events()) {
            if (event.kind().isStatement()) {
                listener.event(event);
            } else {
                log(event);
            }
        }
        sessions.onCommit(raft.commitIndex());
        queues.log().time.offer(raft.durableTime());
        if (handOverPersists()) {
            // Only behind the writes: a noted commit length must not be about an entry that still waits to be replaced.
            queues.log().commitIndex.set(raft.commitIndex());
        }
        handOverMessages(output);
        requests.openSessions(output.ready());
        handOverCommitted(output);
        for (Output.Refused refused : output.refused()) {
            requests.refuse(refused.ticket(), refused.outcome());
        }
        handOverReplies();
        output.diskTasks().forEach(this::handOverDiskTask);
        leadership.endTurn(now, publishedLease, published.readLease.get(), output.events());
    }

    private void log(Event event) {
        switch (event.kind()) {
            case REJOINED ->
                LOGGER.info(
                        "node {} has rejoined: it has caught up in term {}, and votes again",
                        event.node(),
                        event.term());
            case COMMITS_NOTHING ->
                LOGGER.warn(
                        "stepped down as leader in term {}: heartbeats arrive, but no majority has acknowledged the"
                                + " pending writes for a long time. Check whether the network drops large packets (MTU)",
                        event.term());
            case HOLDER_SUSPENDED ->
                LOGGER.warn(
                        "node {} holds a read lease and has delayed a commit by 500 ms, so it gets no read lease for 5 s."
                                + " Check its disk and network, or run \"kv members update {} --read-lease off\"",
                        event.node(),
                        event.node());
            case AWAITS_MEMBERS -> logAwaited(raft.awaitedMembers());
            default -> {
                LOGGER.warn("node {} has lost entries that it acknowledged in term {}", event.node(), event.term());
                queues.sender().shutOut(event.node());
            }
        }
    }

    private void logAwaited(List<Integer> silent) {
        awaitedTimes++;
        if (awaitedTimes < AWAITED_TIMES_MIN || silent.equals(awaited)) {
            return;
        }
        awaited = silent;
        if (raft.isRejoining()) {
            LOGGER.warn(
                    "this node cannot rejoin until members {} have responded, even if they are learners. Start them, or remove them with \"kv members remove\"",
                    silent);
        } else {
            LOGGER.warn(
                    "no leader yet: this node has no data, and members {} have not responded. Start them,"
                            + " because they may have data. If one of them has never stored any, you can instead stop"
                            + " this node, run \"tenure begin --conf FILE --without ID\", and start it again",
                    silent);
        }
    }

    /** Readers see a lease end before anybody learns of what ended it (docs/internals/lease.md, 8.1). */
    private void publishLease() {
        Lease lease = raft.lease();
        if (lease == null ? publishedLease != null : !lease.equals(publishedLease)) {
            publishedLease = lease;
            published.lease.set(lease);
        }
        // The keys of new entries must be in limbo here before the leader learns that this node has them.
        Lease readLease = raft.readLease();
        if (!Objects.equals(readLease, published.readLease.get())) {
            published.readLease.set(readLease);
        }
        published.freshness.set(raft.freshness());
    }

    private void publishMembers() {
        if (members.publisher().publish(raft.members())) {
            placement.follow(raft.configuration());
            snapshots.follow(raft.members().current(), self);
        }
    }

    private void publishStatus() {
        LedTerm led = published.ledTerm.get().next(raft);
        if (led != null) {
            published.ledTerm.set(led);
            published.ledTermChanges.wake();
        }
        published.status.set(
                NodeStatus.of(raft, publishedLease, queues.log().disk.get()));
    }

    /** Whether the journal has everything now. */
    private boolean handOverPersists() {
        while (queues.log().persists.hasRoom()) {
            Persist persist = raft.takePersist();
            if (persist == null) {
                return true;
            }
            queues.log().persists.add(persist);
        }
        return false;
    }

    private void handOverMessages(Output output) {
        queues.log()
                .repairs
                .drainAnswers(answer -> queues.sender()
                        .send(answer.peer(), answer.reply().with(raft.members().committed())));
        placement.send(queues.sender());
        members.requests().check().turn(now, queues.sender());
        for (Output.Send send : output.messages()) {
            boolean sent = queues.sender().send(send.to(), send.message());
            if (!sent && isRpc(send.message())) {
                meter.onNotSent(send.to(), send.message());
                listener.rpcFailed(send.to());
            }
        }
        queues.sender().flush();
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
        if (output.changesNoState() && !snapshots.isWanted(raft.commitIndex())) {
            return;
        }
        if (!queues.applier().hasRoom()) {
            if (waitingForApplier == null) {
                // Without the messages and all else that has left already.
                waitingForApplier = new Output();
                waitingForApplier.addStateChanges(latest);
            }
            return;
        }
        waitingForApplier = null;
        List<Output.Ready> writes = new ArrayList<>(output.ready().size());
        List<ApplyBatch.Read> reads = new ArrayList<>();
        List<Response> verdicts = new ArrayList<>();
        for (Output.Ready ready : output.ready()) {
            Query query = requests.takeQuery(ready.ticket());
            Response verdict = requests.takeResult(ready);
            if (query != null) {
                reads.add(new ApplyBatch.Read(ready.ticket(), query, ready.index()));
            } else if (verdict != null) {
                verdicts.add(verdict);
            } else {
                writes.add(ready);
            }
        }
        ApplyBatch batch = new ApplyBatch(
                raft.currentTerm(),
                raft.leader(),
                raft.role() == Role.LEADER,
                raft.commitIndex() - output.committed().size() + 1,
                output.installed(),
                output.committed(),
                snapshotDue(output),
                writes,
                verdicts,
                reads);
        queues.applier().add(batch);
    }

    /** The snapshot to begin after the entries that are handed to the applier now, or null. */
    private SnapshotRequest snapshotDue(Output output) {
        if (!snapshots.isDue(output.committed(), raft.commitIndex(), store.owesCleaning())) {
            return null;
        }
        long index = raft.commitIndex();
        SnapshotHeader header = new SnapshotHeader(
                new EntryId(index, raft.log().term(index)),
                raft.leasePromisedMillisMax(),
                Math.min(sessions.evictedUpTo(), index),
                Math.min(sessions.tagsLostUpTo(), index),
                0,
                raft.durableTime().millis(),
                sessions.restoredAt());
        snapshots.onOrdered(header.last());
        return new SnapshotRequest(header, sessions.recordsUpTo(index));
    }

    private void handOverDiskTask(Output.DiskTask task) {
        if (task instanceof Output.SnapshotFetch fetch) {
            snapshots.onWantedByFollower(fetch.leastIndex());
        }
        if (queues.log().diskTasks.offer(task)) {
            return;
        }
        // No room: as if the disk had nothing. A piece of a snapshot that is lost here is sent again.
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
