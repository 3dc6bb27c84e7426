package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.storage.entry.LineEncoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One core with a disk and a clock that the test controls. A test feeds it hand-written messages, or connects several
 * in a {@link Cluster}. Each input method runs a whole turn and collects its output.
 */
final class TestNode {
    final int id;
    final Parameters parameters;
    private final RandomGenerator random;
    private Raft core;
    private RaftView raft;

    /** This node's own monotonic clock. */
    long now;
    /** Whether writes are synced as soon as they are taken; otherwise {@link #sync} does it. */
    boolean diskIsFast = true;
    /** Whether the node may campaign with an empty log at once. Tests of the first election turn this off. */
    boolean peersAreKnownEmpty = true;
    /** Whether fetches are answered at once from the disk. */
    boolean fetchesAreFast = true;

    private HardState durableHardState = HardState.INITIAL;
    /** The last entry that the snapshot covers. The log on disk starts after it. */
    private EntryId durableBase = EntryId.NONE;

    private final List<Entry> durableLog = new ArrayList<>();
    private final Deque<Persist> writing = new ArrayDeque<>();
    private long durableCommit;
    private long syncedSeq;

    final List<Output.Send> sent = new ArrayList<>();
    final List<Entry> applied = new ArrayList<>();
    final List<Output.Ready> ready = new ArrayList<>();
    final List<Output.Refused> refused = new ArrayList<>();
    final List<Output.Fetch> fetches = new ArrayList<>();
    final List<Output.DiskTask> snapshotTasks = new ArrayList<>();
    final List<EntryId> installed = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    /** The indexes from which the log was truncated. */
    final List<Long> truncations = new ArrayList<>();

    private long appliedIndex;
    private Lease lease;
    private long ticket;

    TestNode(int id, Tuning tuning, RandomGenerator random, long bootNanos) {
        this.id = id;
        this.parameters = tuning.parametersOf(id);
        this.random = random;
        boot(bootNanos);
    }

    /** A node of a cluster of {@code tuning}, whose election timeouts are always the shortest. */
    static TestNode of(int id, Tuning tuning) {
        return new TestNode(id, tuning, new Draw(0), Tuning.nanos(1_000));
    }

    /** Starts a new core from the state on disk. */
    void boot(long bootNanos) {
        RaftLog log = new RaftLog(durableBase);
        durableLog.forEach(log::append);
        long commit = Math.min(durableCommit, log.lastIndex());
        log.evict(commit, parameters.logWindowBytesMax());
        now = bootNanos;
        core = new Raft(
                parameters,
                new Recovered(durableHardState, commit, log, TimeReading.ZERO, null, null),
                LineEncoder.FOR_CORE,
                random,
                bootNanos);
        raft = core.view();
        if (peersAreKnownEmpty) {
            parameters.founding().ids().forEach(peer -> core.step(now, new Input.KnownEmpty(peer)));
        }
        applied.clear();
        applied.addAll(durableLog.subList(0, (int) (commit - durableBase.index())));
        appliedIndex = commit;
        lease = null;
    }

    /** Writes a log to the disk, and starts from it. */
    TestNode with(HardState hardState, long commitIndex, Entry... log) {
        durableHardState = hardState;
        durableLog.clear();
        durableLog.addAll(List.of(log));
        durableCommit = commitIndex;
        boot(now);
        return this;
    }

    /** Simulates a crash, which loses unsynced writes but keeps the commit index. */
    void crash() {
        durableCommit = Math.min(raft.commitIndex(), raft.durableIndex());
        writing.clear();
        sent.clear();
        raft = null;
        lease = null;
    }

    /** Returns how long a lease lasts, measured from the sending of the message that requests it. */
    long leaseNanos() {
        return parameters.clockDrift().trustedNanos(parameters.timing().leaseMillis());
    }

    boolean isUp() {
        return raft != null;
    }

    RaftView raft() {
        return raft;
    }

    void turn(Input... inputs) {
        for (Input input : inputs) {
            core.step(now, input);
            long truncatedFrom = core.takeTruncation();
            if (truncatedFrom > 0) {
                truncations.add(truncatedFrom);
            }
        }
        Output output = core.finishTurn();
        lease = raft.lease();
        take(output);
        while (diskIsFast && isUp() && takeWrite()) {
            sync();
        }
        if (fetchesAreFast && !fetches.isEmpty()) {
            List<Output.Fetch> asked = List.copyOf(fetches);
            fetches.clear();
            asked.forEach(fetch -> turn(fetched(fetch)));
        }
    }

    void receive(int from, Message message) {
        turn(new Input.Receive(from, message, true));
    }

    void tick() {
        turn(new Input.Tick());
    }

    /** Lets time pass on this node alone, waking it whenever it asks for it. */
    void advanceMillis(long millis) {
        advanceTo(now + Tuning.nanos(millis));
    }

    void advanceTo(long target) {
        while (raft.wakeAtNanos() <= target) {
            now = Math.max(now, raft.wakeAtNanos());
            tick();
        }
        now = target;
    }

    /** Advances the clock to this node's next timer. */
    void wake() {
        advanceTo(Math.max(now, raft.wakeAtNanos()));
    }

    /** Submits a write, and returns its ticket. */
    long propose(String key, String value) {
        turn(new Input.Propose(++ticket, Lines.set(key, value, raft.currentTerm())));
        return ticket;
    }

    long await(long index) {
        turn(new Input.Await(++ticket, index));
        return ticket;
    }

    /** Submits a quorum read. */
    long read() {
        turn(new Input.Read(++ticket, Entry.NO_KEY));
        return ticket;
    }

    /** Submits a read that found no valid lease. */
    long read(String key) {
        turn(new Input.Read(++ticket, Lines.hash(key)));
        return ticket;
    }

    /** Starts the next disk write, unless one is in progress. */
    boolean takeWrite() {
        Persist persist = writing.isEmpty() ? core.takePersist() : null;
        if (persist != null) {
            writing.add(persist);
        }
        return persist != null;
    }

    /** Starts another disk write while one is still in progress. */
    Persist takeAnotherWrite() {
        Persist persist = core.takePersist();
        if (persist != null) {
            writing.add(persist);
        }
        return persist;
    }

    boolean isWriting() {
        return !writing.isEmpty();
    }

    /** The oldest write reaches the disk, and the core is notified. */
    void sync() {
        if (writing.isEmpty()) {
            takeWrite();
        }
        syncWithoutNotice();
        turn(new Input.Persisted(syncedSeq));
    }

    /** Completes all pending disk writes. */
    void syncAll() {
        while (isWriting() || takeWrite()) {
            sync();
        }
    }

    /** Completes the oldest disk write without notifying the core. */
    void syncWithoutNotice() {
        Persist persist = writing.remove();
        if (persist.install() != null) {
            durableBase = persist.install();
            durableLog.clear();
        }
        if (persist.truncateFrom() > 0) {
            cut(persist.truncateFrom());
        }
        if (!persist.entries().isEmpty() && persist.firstIndex() != durableBase.index() + durableLog.size() + 1) {
            throw new AssertionError(
                    "write at " + persist.firstIndex() + " of a log that ends at " + durableLog.size());
        }
        durableLog.addAll(persist.entries());
        if (persist.hardState() != null) {
            durableHardState = persist.hardState();
        }
        syncedSeq = persist.seq();
    }

    private void cut(long index) {
        durableLog
                .subList((int) (index - durableBase.index()) - 1, durableLog.size())
                .clear();
    }

    HardState durableHardState() {
        return durableHardState;
    }

    List<String> durableLines() {
        return durableLog.stream().map(Lines::text).toList();
    }

    /** This node's own snapshot ends at {@code base}, and the log files begin after it. */
    TestNode compactTo(long index) {
        EntryId base = new EntryId(index, raft.log().term(index));
        durableLog.subList(0, (int) (index - durableBase.index())).clear();
        durableBase = base;
        turn(new Input.SnapshotWritten(base, 100, base));
        return this;
    }

    /** Reads at most ten entries from disk for a fetch. */
    Input.Fetched fetched(Output.Fetch fetch) {
        int first = (int) (fetch.firstIndex() - durableBase.index());
        List<Entry> entries = durableLog.subList(first - 1, Math.min(durableLog.size(), first + 9));
        return new Input.Fetched(fetch.peer(), fetch.firstIndex(), List.copyOf(entries));
    }

    long appliedIndex() {
        return appliedIndex;
    }

    private void take(Output output) {
        sent.addAll(output.messages());
        if (output.installed() != null) {
            installed.add(output.installed());
            appliedIndex = output.installed().index();
            applied.clear();
        }
        if (appliedIndex + output.committed().size() != raft.commitIndex()) {
            throw new AssertionError("applies " + output.committed().size() + " entries after " + appliedIndex
                    + " up to " + raft.commitIndex());
        }
        applied.addAll(output.committed());
        appliedIndex += output.committed().size();
        ready.addAll(output.ready());
        refused.addAll(output.refused());
        for (Output.DiskTask task : output.diskTasks()) {
            if (task instanceof Output.Fetch fetch) {
                fetches.add(fetch);
            } else {
                snapshotTasks.add(task);
            }
        }
        events.addAll(output.events());
    }

    /** The lease as it was last published, whatever the time is; null if there is none. */
    Lease publishedLease() {
        return lease;
    }

    /** The lease that a reader can use now: published, and by the clock still valid. */
    Lease usableLease() {
        return lease != null && now < lease.endNanos() ? lease : null;
    }

    boolean isLeased() {
        return usableLease() != null;
    }

    boolean isLeader() {
        return isUp() && raft.role() == Role.LEADER;
    }

    /** Messages sent since the last call, of one kind. */
    <M extends Message> List<M> takeSent(Class<M> kind) {
        List<M> found = sentOf(kind);
        sent.clear();
        return found;
    }

    <M extends Message> List<M> sentOf(Class<M> kind) {
        return sent.stream()
                .map(Output.Send::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    <M extends Message> List<M> sentTo(int peer, Class<M> kind) {
        return sent.stream()
                .filter(send -> send.to() == peer)
                .map(Output.Send::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    List<Event.Kind> eventKinds() {
        return events.stream().map(Event::kind).toList();
    }

    List<String> lines() {
        List<String> lines =
                new ArrayList<>(durableLines().subList(0, (int) raft.log().firstInWindow() - 1));
        for (long index = raft.log().firstInWindow(); index <= raft.log().lastIndex(); index++) {
            lines.add(Lines.text(raft.log().entry(index)));
        }
        return lines;
    }

    List<String> appliedLines() {
        return applied.stream().map(Lines::text).toList();
    }

    /** Returns the outcome of a request: {@code ready}, a refusal, or nothing yet. Fails if there is more than one. */
    String outcomeOf(long asked) {
        List<String> outcomes = new ArrayList<>();
        ready.stream().filter(each -> each.ticket() == asked).forEach(each -> outcomes.add("READY"));
        refused.stream()
                .filter(each -> each.ticket() == asked)
                .forEach(each -> outcomes.add(each.outcome().name()));
        if (outcomes.size() > 1) {
            throw new AssertionError("ticket " + asked + " answered " + outcomes);
        }
        return outcomes.isEmpty() ? "WAITING" : outcomes.get(0);
    }
}
