package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client of a Tenure cluster. Connects when it is first used, finds the leader, and sends again until it is answered
 * or its time-out has passed; every write takes effect at most once, however often it was sent.
 *
 * <p>A call that does not succeed says what is known: {@link NotDoneException}, {@link OutcomeUnknownException} or
 * {@link InvalidRequestException}; the asynchronous methods complete their future with it. Calls under way at the same
 * time have no order among themselves. Nothing takes longer than {@link ClientOptions#timeout()}.
 *
 * <p>Any number of threads may share a client; one suffices for a process. Futures complete on the client's only thread:
 * a callback that blocks delays the client's other calls until it returns. The blocking methods refuse to be called there, and so do
 * {@code join} and {@code get} of the client's incomplete futures. Cancelling a future does not cancel its call.
 */
public final class TenureClient implements AutoCloseable {
    /**
     * Beyond the deadline, for a thread that is held up by somebody's callback. Counted in pieces: when the whole process was stopped,
     * or its host slept, only one of them is over, and the client's thread has time to say what it knows.
     */
    private static final Duration GRACE = Duration.ofMillis(50);

    private static final int GRACES_MAX = 20;

    private final ClientOptions options;
    private final ClientLoop loop;

    private final Object backgroundLock = new Object();
    /** Null until it is needed. */
    private TenureClient background;

    private boolean isClosing;

    private TenureClient(ClientOptions options, ClientThread thread, ClientLoop parent) {
        this.options = options;
        loop = new ClientLoop(options, thread, parent);
    }

    /** Makes a client, without waiting for a connection. */
    public static TenureClient connect(ClientOptions options) {
        Objects.requireNonNull(options, "options is null");
        return new TenureClient(options, new ClientThread(ClientThread.NAME, options.nativeTransport()), null);
    }

    /**
     * Makes a client with a session and connections of its own that shares this one's thread: many of them in one
     * process cost fewer wake-ups. Each is closed by itself, in any order. A callback that is slow holds up all of them, and the blocking
     * methods of each refuse to be called there. If {@link ClientOptions#nativeTransport} asks for another transport, the new client gets
     * a thread of its own.
     *
     * @throws IllegalStateException if all clients of the thread are closed
     */
    public TenureClient connectAnother(ClientOptions otherOptions) {
        Objects.requireNonNull(otherOptions, "otherOptions is null");
        return new TenureClient(otherOptions, loop.thread().withTransport(otherOptions.nativeTransport()), null);
    }

    /**
     * Returns the client through which the recipes take, renew and release keys. It has its own thread and connections and no limit on
     * calls in flight, so neither this client's load nor its callbacks delay it. It shares this client's other options and its {@link
     * #sessionIndex}, starts at the first call of this method, and is closed with this client. Use it only for small, urgent calls: load
     * or slow callbacks on it can cost the process its locks.
     */
    public TenureClient backgroundClient() {
        synchronized (backgroundLock) {
            if (isClosing) {
                return this;
            }
            if (background == null || background.isClosed()) {
                background = new TenureClient(
                        options.withOutstanding(Integer.MAX_VALUE, Long.MAX_VALUE),
                        new ClientThread(ClientThread.NAME + "-background", options.nativeTransport()),
                        loop);
            }
            return background;
        }
    }

    /** The options that this client was made with. */
    public ClientOptions options() {
        return options;
    }

    /** Whether the calling thread is the one that runs this client's callbacks, where blocking methods are refused. */
    public boolean isCallbackThread() {
        return loop.isCallbackThread();
    }

    /** Makes a client with the usual options for {@code "host:port,host:port"}. */
    public static TenureClient connect(String addresses) {
        return connect(ClientOptions.of(addresses));
    }

    /** Writes, and waits until a majority has the write on disk. */
    public WriteResult set(String key, String value) {
        return await(plainSet(key, value, null));
    }

    /** Writes if the condition holds; see {@link WriteResult#held}. */
    public WriteResult set(String key, String value, Condition condition) {
        return await(transact(Transaction.conditional(condition, Step.set(key, value))));
    }

    /** Writes a key that is deleted after that time, and never sooner; see {@link Step#expiringIn}. */
    public WriteResult setExpiring(String key, String value, Duration timeToLive) {
        return execute(Transaction.of(Step.set(key, value).expiringIn(timeToLive)));
    }

    /** Has a key expire after that time from now. Does not hold if it is absent. */
    public WriteResult expire(String key, Duration timeToLive) {
        return execute(expiring(key, timeToLive));
    }

    /** What is left to a key at least; empty if it is absent or does not expire. */
    public Optional<Duration> timeToLive(String key) {
        return execute(Transaction.of(Step.get(key))).steps().get(0).timeToLive();
    }

    /** Writes any bytes. */
    public WriteResult setBytes(byte[] key, byte[] value) {
        return await(setOfBytes(key, value));
    }

    /** Writes up to 1,000 keys, all at once. */
    public WriteResult setAll(Map<String, String> values) {
        return await(transact(settingAll(values)));
    }

    /** Deletes a key; {@link WriteResult#changed} tells whether it was there. */
    public WriteResult delete(String key) {
        return await(transact(Transaction.of(Step.delete(key))));
    }

    /** Deletes a key if the condition holds; see {@link WriteResult#held}. */
    public WriteResult delete(String key, Condition condition) {
        return await(transact(Transaction.conditional(condition, Step.delete(key))));
    }

    /** Deletes a key of any bytes. */
    public WriteResult deleteBytes(byte[] key) {
        return await(transact(Transaction.of(Step.delete(key))));
    }

    /**
     * Adds to a counter: a signed number of 64 bits in decimal digits, 0 if the key is absent. {@link WriteResult#sum} tells what it came to. Does
     * not hold if the value is anything else, or the sum is out of range.
     */
    public WriteResult add(String key, long amount) {
        return await(transact(Transaction.of(Step.add(key, amount))));
    }

    /** Takes all steps at once if all conditions hold; see {@link WriteResult#held}. */
    public WriteResult execute(Transaction transaction) {
        return await(transact(transaction));
    }

    /** Reads; empty if the key is absent. */
    public Optional<String> get(String key) {
        return get(key, options.readMode());
    }

    /** Reads in the given mode; empty if the key is absent. */
    public Optional<String> get(String key, ReadMode mode) {
        Call.Read call = startRead(key, ReadOptions.of(mode));
        return await(call.value, call::leave);
    }

    /** Reads, and tells how old the data were. */
    public ReadResult read(String key, ReadOptions readOptions) {
        Call.Read call = startRead(key, readOptions);
        return await(call.future, call::leave);
    }

    /** Reads any bytes; empty if the key is absent. */
    public Optional<byte[]> getBytes(byte[] key) {
        return await(readOfBytes(key));
    }

    /** Reads up to 1,000 keys from one state; the answers are in their order. */
    public List<Versioned> getAll(List<String> keys) {
        return await(readOfAll(keys, Utf8::encode, ReadOptions.of(options.readMode())));
    }

    /** The same in the given mode; for several keys, {@link ReadMode#BOUNDED} asks the leader as {@link ReadMode#FOLLOWER} does. */
    public List<Versioned> readAll(List<String> keys, ReadOptions readOptions) {
        return await(readOfAll(keys, Utf8::encode, readOptions));
    }

    /** The same for keys of any bytes. */
    public List<Versioned> readAllBytes(List<byte[]> keys, ReadOptions readOptions) {
        return await(readOfAll(keys, Utf8::copy, readOptions));
    }

    /** Reads one page of keys in order. */
    public Page scan(Scan scan) {
        return await(readOfPage(scan));
    }

    /** All keys of a scan. Pages are read as the stream is consumed, each with a time-out of its own, and need not be of one state. */
    public Stream<KeyEntry> scanAll(Scan scan) {
        return Stream.iterate(
                        scan(scan),
                        Objects::nonNull,
                        page -> page.next().map(this::scan).orElse(null))
                .flatMap(page -> page.entries().stream());
    }

    /** How many keys the range has; as quick for a million as for one. */
    public long count(KeyRange range) {
        return scan(Scan.of(range).withLimit(0)).count();
    }

    /**
     * Deletes the keys that the range has now, and returns how many; what is written meanwhile stays. Goes in steps of up to 250 keys, each
     * with a time-out of its own. After any exception some may be gone: call it again.
     */
    public long deleteAll(KeyRange range) {
        return RangeDeletion.run(this, range);
    }

    /** Follows the changes that are made once this has returned. */
    public Watch watch(KeyRange range) {
        return watch(
                range,
                scan(Scan.of(range).withLimit(0).withReadOptions(ReadOptions.of(ReadMode.FOLLOWER)))
                        .position());
    }

    /** Follows the changes after that position. Does not wait. */
    public Watch watch(KeyRange range, WatchPosition after) {
        return new Watch(this, options, range, after, false);
    }

    /**
     * Tells all keys of the range, then their changes. It keeps keys and revisions in memory, and so never {@link Changes#startsOver}: after
     * a long absence it tells the differences, deletions included. Does not wait.
     */
    public Watch listAndWatch(KeyRange range) {
        return new Watch(this, options, range, WatchPosition.START, true);
    }

    /**
     * Where the session of {@link ReadMode#SESSION} stands: up to here what this client was told reflects the log. Handed to another
     * client's {@link #continueSession}, in another process say, it makes that one see no less.
     */
    public long sessionIndex() {
        return loop.sessionIndex();
    }

    /** Has the session of this client see no less than one that stood at {@code sessionIndex}. */
    public void continueSession(long sessionIndex) {
        loop.continueSession(sessionIndex);
    }

    /** Does the write of unknown outcome, of any kind, unless it is over already, and tells what came of it. May be unknown again. */
    public WriteResult ask(RequestId requestId) {
        return await(again(requestId));
    }

    /** Asks every node how it sees itself. Unreachable nodes are listed as such. */
    public ClusterStatus status() {
        return await(statusAsync(), (because, cause) -> new NotDoneException("not done: " + because, -1, -1, cause));
    }

    /**
     * Asks every node where the time of its slowest writes went. Each keeps the slowest of each of the last 600 seconds in which it had
     * any, and tells 20 at most; one that is unreachable, or of a release that keeps none, is left out.
     *
     * @return the slowest first
     * @throws NotDoneException if no node answers
     */
    public List<SlowWrite> slowWrites() {
        return await(
                StatusRound.slowWrites(loop, options.addresses()),
                (because, cause) -> new NotDoneException("not done: " + because, -1, -1, cause));
    }

    /**
     * Has this node lead, and waits until it does. Other calls wait meanwhile, and none of them fails because of it.
     *
     * @throws NotDoneException if leadership stays where it is; the message says why
     * @throws OutcomeUnknownException if no answer came in time
     * @throws InvalidRequestException if there is no such node
     */
    public TransferResult transfer(int node) {
        return await(new Call.Transfer(requireNode(node), loop.deadlineNanos()));
    }

    /** Has the follower lead that can best take over. */
    public TransferResult transfer() {
        return await(new Call.Transfer(-1, loop.deadlineNanos()));
    }

    /** Like {@link #transfer(int)}, without waiting. */
    public CompletableFuture<TransferResult> transferAsync(int node) {
        try {
            return startTransfer(requireNode(node)).future;
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Like {@link #transfer()}, without waiting. */
    public CompletableFuture<TransferResult> transferAsync() {
        return startTransfer(-1).future;
    }

    private static int requireNode(int node) {
        if (node < 0) {
            throw new InvalidRequestException("there is no node " + node, -1, -1);
        }
        return node;
    }

    private Call.Transfer startTransfer(int target) {
        Call.Transfer call = new Call.Transfer(target, loop.deadlineNanos());
        loop.submit(call);
        return call;
    }

    /** Like {@link #set(String, String)}, without waiting. */
    public CompletableFuture<WriteResult> setAsync(String key, String value) {
        return submit(() -> plainSet(key, value, null));
    }

    /** Like {@link #set(String, String, Condition)}, without waiting. */
    public CompletableFuture<WriteResult> setAsync(String key, String value, Condition condition) {
        return submit(() -> transact(Transaction.conditional(condition, Step.set(key, value))));
    }

    /** Like {@link #setBytes(byte[], byte[])}, without waiting. */
    public CompletableFuture<WriteResult> setBytesAsync(byte[] key, byte[] value) {
        return submit(() -> setOfBytes(key, value));
    }

    /** Like {@link #setAll(Map)}, without waiting. */
    public CompletableFuture<WriteResult> setAllAsync(Map<String, String> values) {
        return submit(() -> transact(settingAll(values)));
    }

    /** Like {@link #delete(String)}, without waiting. */
    public CompletableFuture<WriteResult> deleteAsync(String key) {
        return submit(() -> transact(Transaction.of(Step.delete(key))));
    }

    /** Like {@link #delete(String, Condition)}, without waiting. */
    public CompletableFuture<WriteResult> deleteAsync(String key, Condition condition) {
        return submit(() -> transact(Transaction.conditional(condition, Step.delete(key))));
    }

    /** Like {@link #deleteBytes(byte[])}, without waiting. */
    public CompletableFuture<WriteResult> deleteBytesAsync(byte[] key) {
        return submit(() -> transact(Transaction.of(Step.delete(key))));
    }

    /** Like {@link #add(String, long)}, without waiting. */
    public CompletableFuture<WriteResult> addAsync(String key, long amount) {
        return submit(() -> transact(Transaction.of(Step.add(key, amount))));
    }

    /** Like {@link #execute(Transaction)}, without waiting. */
    public CompletableFuture<WriteResult> executeAsync(Transaction transaction) {
        return submit(() -> transact(transaction));
    }

    /** Like {@link #getBytes(byte[])}, without waiting. */
    public CompletableFuture<Optional<byte[]>> getBytesAsync(byte[] key) {
        return submit(() -> readOfBytes(key));
    }

    /** Like {@link #getAll(List)}, without waiting. */
    public CompletableFuture<List<Versioned>> getAllAsync(List<String> keys) {
        return submit(() -> readOfAll(keys, Utf8::encode, ReadOptions.of(options.readMode())));
    }

    /** Like {@link #readAll(List, ReadOptions)}, without waiting. */
    public CompletableFuture<List<Versioned>> readAllAsync(List<String> keys, ReadOptions readOptions) {
        return submit(() -> readOfAll(keys, Utf8::encode, readOptions));
    }

    /** Like {@link #readAllBytes(List, ReadOptions)}, without waiting. */
    public CompletableFuture<List<Versioned>> readAllBytesAsync(List<byte[]> keys, ReadOptions readOptions) {
        return submit(() -> readOfAll(keys, Utf8::copy, readOptions));
    }

    /** Like {@link #setExpiring}, without waiting. */
    public CompletableFuture<WriteResult> setExpiringAsync(String key, String value, Duration timeToLive) {
        return submit(() -> transact(Transaction.of(Step.set(key, value).expiringIn(timeToLive))));
    }

    /** Like {@link #expire}, without waiting. */
    public CompletableFuture<WriteResult> expireAsync(String key, Duration timeToLive) {
        return submit(() -> transact(expiring(key, timeToLive)));
    }

    /** Like {@link #scan}, without waiting. */
    public CompletableFuture<Page> scanAsync(Scan scan) {
        return submit(() -> readOfPage(scan));
    }

    /** Like {@link #ask}, without waiting. */
    public CompletableFuture<WriteResult> askAsync(RequestId requestId) {
        return submit(() -> again(requestId));
    }

    private Call.Write plainSet(String key, String value, RequestId asked) {
        return new Call.PlainSet(Utf8.encode("key", key), Utf8.encode("value", value), asked, loop.deadlineNanos());
    }

    /** What is text needs nothing that an older node lacks. */
    private Call.Write setOfBytes(byte[] key, byte[] value) {
        Step step = Step.set(key, value);
        return step.wire.getKey().isValidUtf8() && step.wire.getValue().isValidUtf8()
                ? new Call.PlainSet(step.wire.getKey(), step.wire.getValue(), null, loop.deadlineNanos())
                : transact(Transaction.of(step));
    }

    private static Transaction expiring(String key, Duration timeToLive) {
        return Transaction.when(Condition.present(key)).then(Step.expire(key, timeToLive));
    }

    private Call<Page> readOfPage(Scan scan) {
        return new Call.ReadSpan<>(
                Objects.requireNonNull(scan, "scan is null").request(options.readMode()),
                reply -> new Page(scan, reply),
                loop.deadlineNanos());
    }

    ClientReply readSpan(ClientRequest request) {
        return await(new Call.ReadSpan<>(request, reply -> reply, loop.deadlineNanos()));
    }

    CompletableFuture<ClientReply> readSpanAsync(ClientRequest request) {
        return submit(() -> new Call.ReadSpan<>(request, reply -> reply, loop.deadlineNanos()));
    }

    private static Transaction settingAll(Map<String, String> values) {
        return Transaction.of(values.entrySet().stream()
                .map(each -> Step.set(each.getKey(), each.getValue()))
                .toList());
    }

    private Call.Write transact(Transaction transaction) {
        return new Call.Transact(
                Objects.requireNonNull(transaction, "transaction is null"), null, loop.deadlineNanos());
    }

    private Call.Write again(RequestId requestId) {
        Objects.requireNonNull(requestId, "requestId is null");
        return requestId.transaction() == null
                ? plainSet(requestId.key(), requestId.value(), requestId)
                : new Call.Transact(requestId.transaction(), requestId, loop.deadlineNanos());
    }

    private Call<Optional<byte[]>> readOfBytes(byte[] key) {
        return new Call.ReadVersions<>(
                List.of(Utf8.copy("key", key)),
                ReadOptions.of(options.readMode()),
                found -> found.get(0).bytes(),
                loop.deadlineNanos());
    }

    private <K> Call<List<Versioned>> readOfAll(
            List<K> keys, BiFunction<String, K, ByteString> toBytes, ReadOptions readOptions) {
        return new Call.ReadVersions<>(
                keys.stream().map(key -> toBytes.apply("key", key)).toList(),
                readOptions,
                found -> found,
                loop.deadlineNanos());
    }

    private <T> CompletableFuture<T> submit(Supplier<Call<T>> making) {
        try {
            Call<T> call = making.get();
            loop.submit(call);
            return call.future;
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Like {@link #get(String)}, without waiting. */
    public CompletableFuture<Optional<String>> getAsync(String key) {
        return getAsync(key, options.readMode());
    }

    /** Like {@link #get(String, ReadMode)}, without waiting. */
    public CompletableFuture<Optional<String>> getAsync(String key, ReadMode mode) {
        try {
            return startRead(key, ReadOptions.of(mode)).value;
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Like {@link #read}, without waiting. */
    public CompletableFuture<ReadResult> readAsync(String key, ReadOptions readOptions) {
        try {
            return startRead(key, readOptions).future;
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Call.Read startRead(String key, ReadOptions readOptions) {
        Objects.requireNonNull(readOptions, "readOptions is null");
        Call.Read call = new Call.Read(Utf8.encode("key", key), readOptions, loop.deadlineNanos());
        loop.submit(call);
        return call;
    }

    /** Like {@link #status}, without waiting. */
    public CompletableFuture<ClusterStatus> statusAsync() {
        return StatusRound.status(loop, options.addresses());
    }

    /** Ends every call under way, each with what is known of it, closes all connections, and stops the thread unless it is shared. */
    @Override
    public void close() {
        TenureClient started;
        synchronized (backgroundLock) {
            isClosing = true;
            started = background;
        }
        if (started != null) {
            started.close();
        }
        loop.close();
    }

    /** Whether all calls are refused from now on. */
    public boolean isClosed() {
        return loop.isClosed();
    }

    private void refuseInCallback() {
        if (loop.isCallbackThread()) {
            throw ClientFuture.blockingInCallback();
        }
    }

    private <T> T await(Call<T> call) {
        // First: who is refused must not have added to a counter all the same.
        refuseInCallback();
        loop.submit(call);
        return await(call.future, call::leave);
    }

    /**
     * Waits for the outcome.
     *
     * @param leave what to tell if it does not come, by the reason and its cause
     */
    private <T> T await(CompletableFuture<T> future, BiFunction<String, Throwable, TenureException> leave) {
        refuseInCallback();
        try {
            return outcome(future);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw leave.apply("interrupted while waiting", e);
        } catch (TimeoutException e) {
            throw leave.apply(
                    "the client's own thread is held up, by a callback that blocks or an overloaded machine", e);
        }
    }

    private <T> T outcome(CompletableFuture<T> future) throws InterruptedException, TimeoutException {
        try {
            for (int graces = 0; ; graces++) {
                try {
                    Duration longest = graces == 0 ? options.timeout() : GRACE;
                    return future.get(longest.toNanos(), TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    if (graces == GRACES_MAX) {
                        throw e;
                    }
                }
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TenureException outcome) {
                outcome.addSuppressed(new Throwable("waited for here"));
                throw outcome;
            }
            throw new IllegalStateException("a call ended without outcome", e.getCause());
        }
    }
}
