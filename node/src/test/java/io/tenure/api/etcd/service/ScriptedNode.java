package io.tenure.api.etcd.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.state.StandInNode;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.TxnResultCodec;
import io.tenure.kv.store.Applier;
import io.tenure.kv.store.KeyChange;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.store.Versions;
import io.tenure.kv.txn.LeaseCheck;
import io.tenure.kv.txn.LeaseEnding;
import io.tenure.kv.txn.PendingState;
import io.tenure.kv.txn.RenewalNotes;
import io.tenure.kv.txn.TooLargeException;
import io.tenure.kv.txn.TransactionEvaluator;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.Reply;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.tls.Tokens;
import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.Member;
import io.tenure.raft.MemberView;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.RaftLog;
import io.tenure.raft.Role;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.security.Access;
import io.tenure.security.Audit;
import io.tenure.security.Caller;
import io.tenure.security.LeaseRights;
import io.tenure.security.User;
import io.tenure.security.UserText;
import io.tenure.security.Users;
import io.tenure.stage.Inbox;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.SessionTag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A follower with a real store, beside a leader that evaluates transactions with the real code. A test decides when the
 * follower applies the log, when the leader's replies arrive, and how time passes.
 */
final class ScriptedNode implements StandInNode {
    /** The limit of the member with the least memory. */
    static final long LEAST_DATA_BYTES_MAX = 20 << 20;

    private static final int VALUE_BYTES_MAX = 3 << 19;

    private record Timer(long atNanos, long number, Runnable task) {}

    final EtcdService service;

    /** The barriers that the service has sent. */
    final List<ClientRequest> reads = new ArrayList<>();

    /** The reads of the files that the service has begun, and how many of them it has not ended. */
    final List<List<OldChanges.Wanted>> oldReads = new ArrayList<>();

    int openOldReads;

    /** The most revisions of a page of old changes. */
    long pageRevisions = Integer.MAX_VALUE;

    /** While it is set, the follower applies nothing by itself. */
    boolean lags;

    /** While it is set, the leader acts on requests, but its replies wait. */
    boolean holdsReplies;

    /** While it is set, renewals never reach the leader, and time out. */
    boolean dropsRenewals;

    /** While it is set, the leader acts on transactions, but they time out. */
    boolean losesReplies;

    /** While it is set, the leader refuses the renewals that need a log entry. */
    boolean isDiskFull;

    /** Changes each reply of the leader. */
    UnaryOperator<Result> replies = UnaryOperator.identity();

    boolean isInSync = true;
    int leader = 0;
    KeyPrefixes readLease;
    long purgedIndex;
    long leaderMillis = 1_000;

    private final RaftLog log = new RaftLog();

    /** The keys that each entry changes. */
    private final TreeMap<Long, List<byte[]>> changedKeys = new TreeMap<>();

    /** The users from each index on. */
    private final TreeMap<Long, Users> users = new TreeMap<>(Map.of(0L, Users.NONE));

    private final Map<String, String> userLines = new TreeMap<>();
    private final Access access = new Access(this::appliedUsers, Audit.NONE);
    private final StateMachine leaderStore = new StateMachine(MemoryBounds.NONE.withVersionBytesMax(1L << 40));
    private final Applier leaderApplier = applierOf(leaderStore);
    private final StateMachine store;
    private final Applier applier;
    private final RenewalNotes notes = new RenewalNotes(() -> leaderMillis, 1 << 20);
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final ArrayDeque<Runnable> heldReplies = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::number));
    private final SplittableRandom random = new SplittableRandom(1);

    private final Map<WriteId, Result> lostReplies = new HashMap<>();
    private long nowNanos;
    private long timerCount;
    private long awaitedIndex = Long.MAX_VALUE;
    private Runnable appliedTask;

    ScriptedNode() {
        this(64 << 20, Format.LATEST);
    }

    ScriptedNode(long ringBytes, int format) {
        this(MemoryBounds.NONE.withVersionBytesMax(ringBytes), format);
    }

    ScriptedNode(MemoryBounds bounds, int format) {
        store = new StateMachine(bounds);
        applier = applierOf(store);
        IntStream.rangeClosed(2, format).forEach(this::upgrade);
        service = new EtcdService(this, new MetricsPage(false, () -> ""));
        service.start(() -> {});
        run();
        reads.clear();
    }

    private static Applier applierOf(StateMachine store) {
        return new Applier(store, () -> 0, unused(), unused(), unused(), (firstIndex, entries, leader) -> {});
    }

    private static <T> Inbox<T> unused() {
        return new Inbox<>(2, () -> {});
    }

    void upgrade(int format) {
        append(LineEncoder.formatUpgrade(format, 1));
    }

    /** Logs an entry that changes no key, and returns its index. */
    long noOp() {
        return append(LineEncoder.noOp(1));
    }

    /** Logs a user whose token is its name, and who may write these prefixes. Without any, the user is removed. */
    void setUser(String name, String... prefixes) {
        UserRecord.Builder record = UserRecord.newBuilder().setName(name).addTokenHashes(Tokens.hash(name));
        Stream.of(prefixes).map(EtcdMessages::bytes).forEach(record::addWritePrefixes);
        userLines.put(name, UserText.of(new User(name.charAt(0), users.size(), record.build(), prefixes.length == 0)));
        users.put(noOp(), Users.NONE.updatedTo(userLines.values()));
    }

    private Users appliedUsers() {
        return users.floorEntry(Math.max(0, store.appliedIndex())).getValue();
    }

    private long append(Entry entry) {
        log.append(entry);
        leaderApplier.apply(log.lastIndex(), List.of(entry));
        return log.lastIndex();
    }

    private long append(List<Change> changes) {
        LineEncoder encoder = new LineEncoder();
        encoder.begin();
        encoder.append(changes, SessionTag.LEADER, 0, 1);
        changedKeys.put(
                log.lastIndex() + 1,
                changes.stream().map(each -> KeyValue.keyBytes(each.keyValue())).toList());
        return append(encoder.finish().get(0));
    }

    /** Writes keys in one entry, as a client of another node does, and returns the revision. */
    long write(String value, String... keys) {
        TransactionRequest.Builder sets = TransactionRequest.newBuilder();
        for (String key : keys) {
            sets.addSteps(KeyStep.newBuilder()
                    .setKind(StepKind.SET)
                    .setKey(EtcdMessages.bytes(key))
                    .setValue(EtcdMessages.bytes(value)));
        }
        return commit(sets);
    }

    long delete(String key) {
        return commit(TransactionRequest.newBuilder()
                .addSteps(KeyStep.newBuilder().setKind(StepKind.DELETE).setKey(EtcdMessages.bytes(key))));
    }

    long commit(TransactionRequest.Builder transaction) {
        return ((Result.Evaluated) evaluate(transaction.build())).index();
    }

    /** Deletes the next keys of a lease, as the leader's sweep does. */
    long sweep(long lease) {
        PendingState state = pendingState(new TurnBudget(() -> 0));
        return append(LeaseEnding.changes(state, LeaseKeys.of(lease), false, new TurnBudget(() -> 0)));
    }

    private PendingState pendingState(TurnBudget budget) {
        PendingState state = new PendingState(log, leaderStore, budget, notes, LeaseEnding.KEY_BYTES_MAX);
        assertThat(state.prepareAll() && state.catchUp()).isTrue();
        return state;
    }

    private Result evaluate(TransactionRequest request) {
        String wrong = Transactions.wrongWith(request, Limits.KEY_BYTES_MAX, VALUE_BYTES_MAX);
        if (wrong != null) {
            return failure(Result.Failure.INVALID, Outcome.INVALID, wrong);
        }
        TurnBudget budget = new TurnBudget(() -> 0);
        TransactionEvaluator evaluator =
                new TransactionEvaluator(request, pendingState(budget), VALUE_BYTES_MAX, leaderMillis);
        try {
            do {
                budget.beginTurn();
            } while (!evaluator.proceed(budget));
        } catch (TooLargeException e) {
            return failure(Result.Failure.INVALID, Outcome.INVALID, e.getMessage());
        }
        if (!request.getLeaseUser().isEmpty() && isDenied(request.getLeaseUser(), evaluator.changes())) {
            return failure(Result.Failure.INVALID, Outcome.DENIED, "");
        }
        evaluator.noteRenewals(notes);
        long index = evaluator.changes().isEmpty() ? log.lastIndex() : append(evaluator.changes());
        return new Result.Evaluated(0, 1, index, TxnResultCodec.encode(evaluator.result(), index));
    }

    private boolean isDenied(String user, List<Change> changes) {
        TurnBudget budget = new TurnBudget(() -> 0);
        Users newest = users.lastEntry().getValue();
        LeaseCheck check = new LeaseCheck(
                pendingState(budget), changes, (owner, keys) -> new LeaseRights(newest, owner, keys).mayUse(user));
        do {
            budget.beginTurn();
        } while (!check.proceed(budget));
        return check.deniedLease() != 0;
    }

    static Result failure(Result.Failure failure, Outcome outcome, String reason) {
        return new Result.Failed(failure, 0, 1, reason, null, outcome);
    }

    long lastIndex() {
        return log.lastIndex();
    }

    void applyUpTo(long index) {
        for (long next = store.appliedIndex() + 1; next <= index; next++) {
            applier.apply(next, List.of(log.entry(next)));
        }
    }

    /** Runs the port's loop until it has nothing to do at this moment. */
    void run() {
        while (step()) {}
    }

    /** Runs one task, and returns false if there is none. */
    boolean step() {
        if (!lags) {
            applyUpTo(log.lastIndex());
        }
        while (!holdsReplies && !heldReplies.isEmpty()) {
            tasks.add(heldReplies.remove());
        }
        if (store.appliedIndex() >= awaitedIndex) {
            awaitedIndex = Long.MAX_VALUE;
            tasks.add(appliedTask);
        }
        if (tasks.isEmpty() && !timers.isEmpty() && timers.peek().atNanos() <= nowNanos) {
            tasks.add(timers.remove().task());
        }
        if (tasks.isEmpty()) {
            return false;
        }
        tasks.remove().run();
        return true;
    }

    void pass(long millis) {
        for (long left = millis; left > 0; left -= 10) {
            run();
            nowNanos += TimeUnit.MILLISECONDS.toNanos(Math.min(10, left));
        }
        run();
    }

    RecordedCall open(EtcdMethod method) {
        return open(method, new RecordedCall(this));
    }

    RecordedCall open(EtcdMethod method, RecordedCall call) {
        call.listener = service.open(method, call);
        return call;
    }

    /** Sends a request, and lets the loop run. */
    RecordedCall call(EtcdMethod method, Message.Builder request) {
        return open(method).request(request);
    }

    private void reply(Result result, Consumer<Result> then) {
        Result changed = replies.apply(result);
        heldReplies.add(() -> then.accept(changed));
    }

    @Override
    public void set(Caller caller, ByteString key, ByteString value, int timeoutMillis, Consumer<Result> then) {
        Result done = evaluate(TransactionRequest.newBuilder()
                .addSteps(KeyStep.newBuilder().setKind(StepKind.SET).setKey(key).setValue(value))
                .build());
        reply(done instanceof Result.Evaluated set ? new Result.Written(0, 1, set.index()) : done, then);
    }

    @Override
    public void transact(Caller caller, TransactionRequest transaction, int timeoutMillis, Consumer<Result> then) {
        if (leader == Reply.NO_LEADER) {
            schedule(timeoutMillis, () -> then.accept(failure(Result.Failure.NOT_DONE, Outcome.NOT_LEADER, "")));
        } else if (losesReplies) {
            WriteId id = new WriteId(1, 0, lostReplies.size() + 1L);
            lostReplies.put(id, evaluate(transaction));
            retry(caller, transaction, id, timeoutMillis, then);
        } else {
            String user = EtcdSteps.mayAttach(transaction) ? caller.identity().user() : transaction.getLeaseUser();
            reply(evaluate(transaction.toBuilder().setLeaseUser(user).build()), then);
        }
    }

    @Override
    public void retry(
            Caller caller, TransactionRequest transaction, WriteId id, int timeoutMillis, Consumer<Result> then) {
        if (losesReplies) {
            schedule(timeoutMillis, () -> then.accept(new Result.Failed(Result.Failure.UNKNOWN, 0, 1, "", id)));
        } else {
            reply(lostReplies.get(id), then);
        }
    }

    @Override
    public void renew(Caller caller, TransactionRequest renewal, int timeoutMillis, Consumer<Result> then) {
        if (dropsRenewals) {
            schedule(timeoutMillis, () -> then.accept(failure(Result.Failure.NOT_DONE, Outcome.NOT_LEADER, "")));
        } else if (isDiskFull && !Transactions.keeps(renewal.getSteps(0))) {
            schedule(timeoutMillis, () -> then.accept(failure(Result.Failure.NOT_DONE, Outcome.DISK_FULL, "")));
        } else {
            reply(evaluate(renewal), then);
        }
    }

    /** As with early commit or a read lease, a barrier without a quorum covers only the writes of its own keys. */
    @Override
    public void readSpan(Caller caller, ClientRequest request, int timeoutMillis, Consumer<Result> then) {
        reads.add(request);
        ClientReply.Builder reply = ClientReply.newBuilder();
        if (request.getScan().getMode() == ReadMode.QUORUM) {
            reply.setIndex(log.lastIndex());
        } else {
            reply.setIndex(Math.max(
                    users.lastKey(),
                    changesOf(request.getScan().getSpan()).max().orElse(0)));
        }
        reply(new Result.RangeRead(reply.build()), then);
    }

    /** The leader's ring stands in for the files. A page has only what was asked for. */
    @Override
    public Runnable readOldChanges(List<OldChanges.Wanted> wanted, Consumer<OldChanges.Page> then) {
        oldReads.add(wanted);
        assertThat(++openOldReads).isOne();
        long after = wanted.stream()
                .mapToLong(OldChanges.Wanted::afterRevision)
                .min()
                .orElseThrow();
        long last = after < purgedIndex ? after : Math.min(store.appliedIndex(), after + pageRevisions);
        Versions all = leaderStore.versions();
        List<KeyChange> changes = new ArrayList<>();
        for (long position = all.positionAfter(after); position < all.positionAfter(last); position++) {
            KeyChange change = all.from(position).get(0);
            if (wanted.stream()
                    .anyMatch(each ->
                            each.afterRevision() < change.index() && KeyValue.isIn(change.record(), each.keys()))) {
                changes.add(change);
            }
        }
        OldChanges.Page page =
                new OldChanges.Page(Versions.of(after, changes), last, after < purgedIndex ? purgedIndex : 0, false);
        heldReplies.add(() -> then.accept(page));
        return () -> openOldReads--;
    }

    private LongStream changesOf(KeySpan span) {
        KeyInterval keys = new KeyInterval(
                span.getStart().toByteArray(), span.hasEnd() ? span.getEnd().toByteArray() : null);
        return changedKeys.entrySet().stream()
                .filter(entry -> entry.getValue().stream().anyMatch(keys::contains))
                .mapToLong(Map.Entry::getKey);
    }

    @Override
    public StateMachine store() {
        return store;
    }

    @Override
    public NodeStatus status() {
        MemoryUse memory = new MemoryUse(0, LEAST_DATA_BYTES_MAX, 0);
        return new NodeStatus(
                Role.FOLLOWER, 1, leader, false, 0, log.lastIndex(), log.lastIndex(), DiskSpace.UNKNOWN, memory, null);
    }

    @Override
    public ClusterView cluster() {
        Member self = member(1);
        List<Member> members = List.of(member(0), readLease == null ? self : self.withReadLease(readLease));
        return new ClusterView("test", 1, () -> MemberView.of(Configuration.founding(members)));
    }

    private static Member member(int id) {
        return new Member(id, Member.Role.VOTER, "n" + id + ":7000", "n" + id + ":7100", "", 0, 0, false);
    }

    @Override
    public Access access() {
        return access;
    }

    @Override
    public long clusterId() {
        return 77;
    }

    @Override
    public HostPort etcdAddress(int memberId) {
        return memberId == 1 ? new HostPort("n1", 2379) : null;
    }

    @Override
    public boolean isInSync() {
        return isInSync;
    }

    @Override
    public void whenApplied(long index, Runnable task) {
        awaitedIndex = index;
        appliedTask = task;
    }

    @Override
    public void afterPass(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {
        timers.add(new Timer(nowNanos + TimeUnit.MILLISECONDS.toNanos(delayMillis), timerCount++, task));
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }
}
