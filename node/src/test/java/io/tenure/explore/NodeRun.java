package io.tenure.explore;

import io.tenure.gateway.LeaseReadSteps;
import io.tenure.model.StoreReader;
import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Output;
import io.tenure.raft.Persist;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftLog;
import io.tenure.raft.RaftView;
import io.tenure.raft.Recovered;
import io.tenure.raft.Role;
import io.tenure.raft.TimeReading;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.invariants.Violation;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Runs the real core of one node as the Raft agent would, with a model disk and a store of one key. The same events
 * always produce the same state.
 */
final class NodeRun {
    /** What an event did to the world outside the node. */
    static final class Effects {
        final List<Output.Send> sent = new ArrayList<>();
        /** The indexes of acknowledged writes. */
        final List<Long> acknowledged = new ArrayList<>();
        /** Values that reads by quorum were answered with. */
        final List<Integer> quorumAnswers = new ArrayList<>();
        /** The number of quorum reads that were refused. */
        int quorumRefusals;
        /** Value that a lease read was answered with, -1 if none was. */
        int leaseAnswer = -1;
        /** The lease read is over. */
        boolean readOver;
    }

    enum Phase {
        IDLE,
        TO_PUBLISH,
        TO_HAND_OVER
    }

    record Batch(List<Entry> entries, List<Output.Ready> ready) {}

    /** The clock starts here, so that the core never records a time of 0. */
    static final long BOOT_NANOS = 1L << 40;

    static final long QUORUM_READ_TICKET = 1000;
    static final String KEY = "x";
    static final long KEY_HASH = 0x5DEECE66DL;

    final Scope scope;
    final int id;
    final int rate;
    Raft core;
    RaftView raft;
    /** The output of the last turn, or null once it has been dispatched. */
    Output output;

    long now = BOOT_NANOS;
    Phase phase = Phase.IDLE;
    Effects effects = new Effects();

    // The state on the model disk.
    HardState hardState = HardState.INITIAL;
    /** The highest cluster time that the node may persist. A lower one is always safe. */
    TimeReading notedTime = TimeReading.ZERO;

    final List<Entry> durableLog = new ArrayList<>();
    final ArrayDeque<Persist> writes = new ArrayDeque<>();

    // What readers and the applier share.
    Lease published;
    Lease publishedReadLease;
    long applied;
    int value;
    final ArrayDeque<Batch> batches = new ArrayDeque<>();
    int entriesSet;

    /** The value that a failed condition has seen, while it waits for confirmation. */
    int evaluatedValue;

    LeaseReadSteps read;

    /** The first stamp of this boot. It is above all stamps of earlier boots. */
    long firstStamp = 1;

    // For the invariants: the longest lease ever published.
    long claimTerm = -1;
    long claimEndNanos;

    NodeRun(Scope scope, Event.Boot boot) {
        this.scope = scope;
        this.id = boot.node();
        this.rate = boot.rate();
        start(0);
    }

    /** Applies an event, and records its outputs in {@link #effects}. */
    void take(Event event) {
        effects = new Effects();
        switch (event) {
            case Event.Deliver deliver -> {
                if (!isRepeatedRead(deliver.message())) {
                    turn(new Input.Receive(deliver.from(), deliver.message(), true));
                }
            }
            case Event.Timeout _ -> onTimeout();
            case Event.Beat _ -> turn(new Input.Tick());
            case Event.Propose propose ->
                turn(new Input.Propose(propose.number(), Entries.write(propose.number(), raft.currentTerm())));
            case Event.Change _ -> turn(new Input.Reconfigure(scope.change.joint(scope.holder)));
            case Event.AskQuorum _ -> turn(scope.conditions ? evaluateCondition() : quorumRead());
            case Event.DiskDone _ -> completeWrite();
            case Event.Pass pass -> now += scope.countedNanos(pass.millis(), rate);
            case Event.Crash crash -> crash(crash);
            default -> step((Event.Step) event);
        }
    }

    /**
     * A leader queues each copy of a request, so copies are lost while one waits. There would be endless states
     * otherwise.
     */
    private boolean isRepeatedRead(Message message) {
        return message instanceof Message.ReadIndex
                && raft.role() == Role.LEADER
                && (int) CanonicalForm.get(CanonicalForm.get(CanonicalForm.get(core, "role"), "reads"), "size") > 0;
    }

    private Input quorumRead() {
        if (raft.role() != Role.LEADER) {
            return new Input.ReadHere(QUORUM_READ_TICKET, Input.ReadHere.NEWEST, KEY_HASH);
        }
        long offeredIndex = raft.offeredKeys().indexOf(KEY_HASH);
        return offeredIndex > raft.commitIndex()
                ? new Input.ReadOffered(QUORUM_READ_TICKET, offeredIndex, !scope.usesQuorumReads)
                : new Input.Read(QUORUM_READ_TICKET, scope.usesQuorumReads ? KEY_HASH : Entry.NO_KEY);
    }

    private Input evaluateCondition() {
        long index = raft.role() == Role.LEADER ? raft.log().lastIndex() : 0;
        while (index > 0 && !Entries.isWrite(raft.log().entry(index))) {
            index--;
        }
        evaluatedValue = index == 0 ? 0 : (int) raft.log().entry(index).number();
        return new Input.Confirm(QUORUM_READ_TICKET, index);
    }

    private void step(Event.Step step) {
        switch (step) {
            case PUBLISH -> {
                publish();
                phase = Phase.TO_HAND_OVER;
            }
            case HAND_OVER -> {
                phase = Phase.IDLE;
                handOver();
            }
            case APPLY_ENTRY -> set(batches.peek().entries().get(entriesSet++));
            case ADVANCE_AND_ANSWER -> {
                entriesSet = 0;
                answer(batches.poll());
            }
            case READ_START -> {
                read = new LeaseReadSteps(() -> published, new Store(), () -> now, KEY_HASH);
                read.start(KEY);
            }
            case READ_STEP -> {
                if (!read.advance()) {
                    effects.readOver = true;
                    effects.leaseAnswer = read.read().succeeded() ? Entries.numberOf(read.value()) : -1;
                    read = null;
                }
            }
        }
    }

    /** Runs a turn like RaftAgent: one input, a tick if one is due, and then the outputs. */
    private void turn(Input input) {
        core.step(now, input);
        if (scope.offers && input instanceof Input.Propose) {
            core.step(now, new Input.Offer(raft.log().lastIndex()));
        }
        if (raft.role() == Role.LEADER && now - raft.wakeAtNanos() >= 0) {
            core.step(now, new Input.Tick());
        }
        output = core.finishTurn();
        core.takeTruncation();
        output.events().clear();
        if (scope.steppedReads == 0) {
            publish();
            handOver();
        } else if (Objects.equals(raft.lease(), published) && Objects.equals(raft.readLease(), publishedReadLease)) {
            handOver();
        } else {
            phase = Phase.TO_PUBLISH;
        }
    }

    private void onTimeout() {
        turn(new Input.Tick());
        if (!scope.preVotes) {
            long term = raft.currentTerm();
            Message granted = new Message.RequestVoteReply(term, true, true, term + 1, List.of());
            turn(new Input.Receive(id == 0 ? 1 : 0, granted));
            if (scope.change != MemberChange.NONE) {
                turn(new Input.Receive(id == 2 ? 1 : 2, granted));
            }
        }
    }

    private void publish() {
        published = raft.lease();
        publishedReadLease = raft.readLease();
        if (published != null && published.endNanos() - now > 0) {
            boolean later = !isClaimed() || published.endNanos() - claimEndNanos > 0;
            claimEndNanos = later ? published.endNanos() : claimEndNanos;
            claimTerm = Math.max(claimTerm, published.term());
        }
    }

    private void handOver() {
        Output output = this.output;
        this.output = null;
        notedTime = raft.durableTime();
        Persist persist = core.takePersist();
        for (Output.Send send : output.messages()) {
            if (!scope.preVotes && send.message() instanceof Message.RequestVote vote && vote.preVote()) {
                continue;
            }
            // Messages arrive in any order here, so the urgent duplicate of a lease release adds no behavior.
            if ((!scope.pulses && send.message() instanceof Message.Pulse)
                    || (send.message() instanceof Message.LeaseRelease release && release.isUrgent())) {
                continue;
            }
            SendInvariants.check(this, send.to(), send.message());
            effects.sent.add(send);
            // An outgoing leader has released its lease, and SendInvariants has checked that readers no longer see it.
            claimTerm = send.message() instanceof Message.TimeoutNow ? -1 : claimTerm;
        }
        if (!output.committed().isEmpty() || !output.ready().isEmpty()) {
            Batch batch = new Batch(output.committed(), output.ready());
            if (scope.steppedReads == 0) {
                batch.entries().forEach(this::set);
                answer(batch);
            } else {
                batches.add(batch);
            }
        }
        for (Output.Refused refused : output.refused()) {
            effects.quorumRefusals += refused.ticket() == QUORUM_READ_TICKET ? 1 : 0;
        }
        if (!output.diskTasks().isEmpty()) {
            throw new IllegalStateException("the window holds all entries of this scope");
        }
        if (persist != null && scope.slowDisk) {
            writes.add(persist);
        } else if (persist != null) {
            write(persist, false);
            turn(new Input.Persisted(persist.seq()));
        }
    }

    private void completeWrite() {
        Persist persist = writes.poll();
        write(persist, false);
        turn(new Input.Persisted(persist.seq()));
    }

    private void write(Persist persist, boolean torn) {
        if (persist.truncateFrom() > 0) {
            durableLog
                    .subList((int) persist.truncateFrom() - 1, durableLog.size())
                    .clear();
        }
        if (!persist.entries().isEmpty() && durableLog.size() != persist.firstIndex() - 1) {
            throw new Violation(
                    "PersistsFit",
                    "node " + id + " writes entry " + persist.firstIndex() + " behind " + durableLog.size());
        }
        durableLog.addAll(persist.entries());
        if (persist.hardState() != null && !torn) {
            if (persist.hardState().term() < hardState.term()) {
                throw new Violation("TermAndCommitMonotone", "node " + id + " goes back to " + persist.hardState());
            }
            hardState = persist.hardState();
        }
    }

    private void crash(Event.Crash crash) {
        long noted = crash.noted() ? raft.commitIndex() : 0;
        for (int i = 0; i < crash.writes(); i++) {
            write(writes.poll(), false);
        }
        if (crash.torn()) {
            write(writes.poll(), true);
        }
        writes.clear();
        batches.clear();
        entriesSet = 0;
        read = null;
        published = null;
        publishedReadLease = null;
        Object stamps = CanonicalForm.get(CanonicalForm.get(core, "node"), "stamps");
        firstStamp = Math.max(firstStamp, (long) CanonicalForm.get(stamps, "last") + 1);
        // The numbers of ReadIndex requests start from the same value, and must not repeat either.
        firstStamp = Math.max(firstStamp, (long) CanonicalForm.get(CanonicalForm.get(core, "reads"), "lastNumber") + 1);
        phase = Phase.IDLE;
        start(Math.min(noted, durableLog.size()));
    }

    private void start(long commitIndex) {
        RaftLog log = new RaftLog();
        durableLog.forEach(log::append);
        Configuration committed = null;
        for (long index = 1; index <= commitIndex; index++) {
            Configuration found = log.entry(index).configuration();
            committed = found == null ? committed : found.at(new EntryId(index, log.term(index)));
        }
        core = new Raft(
                scope.parametersOf(id),
                new Recovered(hardState, commitIndex, log, notedTime, committed, null),
                LineEncoder.FOR_CORE,
                new Draw(firstStamp),
                now);
        raft = core.view();
        // Skip the rule that a new cluster's first election must hear from every member, which is not explored.
        scope.parametersOf(id).founding().ids().forEach(peer -> core.step(now, new Input.KnownEmpty(peer)));
        core.step(now, new Input.Deadlines(scope.deadlines));
        applied = commitIndex;
        reportApplied();
        value = 0;
        for (int index = 1; index <= commitIndex; index++) {
            set(durableLog.get(index - 1));
        }
        output = core.finishTurn();
        handOver();
    }

    private void set(Entry entry) {
        if (Entries.isWrite(entry)) {
            value = (int) entry.number();
        }
    }

    private void answer(Batch batch) {
        applied += batch.entries().size();
        reportApplied();
        for (Output.Ready ready : batch.ready()) {
            if (ready.index() > applied) {
                throw new Violation(
                        "VisibleBeforeAnswer", "node " + id + " answers for " + ready.index() + " at " + applied);
            }
            if (ready.ticket() == QUORUM_READ_TICKET) {
                effects.quorumAnswers.add(scope.conditions ? evaluatedValue : value);
                evaluatedValue = 0;
            } else {
                effects.acknowledged.add(ready.index());
            }
        }
    }

    /**
     * Reports the applied index, which makes the core send timestamps for read leases. Timestamps of nodes without a
     * read lease would only add states.
     */
    private void reportApplied() {
        // With early commit, follower reads are checked too, so a leader must know when its applier lags.
        if ((scope.holder && id == Scope.HOLDER) || (scope.offers && scope.steppedReads > 0)) {
            core.step(now, new Input.Applied(applied, 0, Long.MAX_VALUE));
        }
    }

    /** Whether readers may use a read lease at this moment. */
    boolean holdsReadLease() {
        return publishedReadLease != null && publishedReadLease.endNanos() - now > 0;
    }

    /** Whether the longest lease that was ever published has not run out by this node's clock. */
    boolean isClaimed() {
        return claimTerm >= 0 && claimEndNanos - now > 0;
    }

    private final class Store implements StoreReader {
        @Override
        public long appliedIndex() {
            return applied;
        }

        @Override
        public byte[] find(byte[] key) {
            return value == 0 ? null : KeyValue.of(KEY, Entries.valueOf(value));
        }
    }

    LeaseTimes leaseTimes() {
        return new LeaseTimes(this, scope.clockDriftMax);
    }
}
