package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.script.RoundExecution.Draft;
import io.tenure.api.redis.script.RoundKeys.ReadFailedException;
import io.tenure.client.logic.Result;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScriptPart;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.security.Refusal;
import io.tenure.transport.Network;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the scripts of one node through their rounds: it reads their keys, runs them on the script thread, and commits their effects. A
 * script runs again only if it certainly had no effect, and gets its reply only after its commit. Confined to the network thread.
 */
public final class ScriptRunner {
    private static final Logger LOGGER = LoggerFactory.getLogger(ScriptRunner.class);

    /** The memory of a submission, and of each of its keys, arguments and parts, apart from their bytes. */
    private static final int SUBMISSION_BYTES = 1024;

    private static final int ITEM_BYTES = 128;

    private final Network network;
    private final ScriptCluster cluster;
    private final Access access;
    private final ScriptLimits limits;
    private final ScriptEngine engine;
    private final Executor scriptThread;
    private final long startNanos;
    private final KeyQueues queues = new KeyQueues();
    private final ContendedKeys contended = new ContendedKeys();

    /** A script stays until it ends, even if its client has gone, so the client's memory account does not cover it. */
    private final long heldBytesMax;

    private long heldBytes;
    private long commits;
    private long conflicts;
    private long handedOver;

    /** Creates a runner. {@code scriptThread} must run one task at a time. */
    public ScriptRunner(
            Network network,
            ScriptCluster cluster,
            Access access,
            ScriptLimits limits,
            ScriptEngine engine,
            Executor scriptThread) {
        this.network = network;
        this.cluster = cluster;
        this.access = access;
        this.limits = limits;
        this.engine = engine;
        this.scriptThread = scriptThread;
        startNanos = network.clock().nanoTime();
        heldBytesMax = network.memory().bytesMax() / 2;
    }

    /**
     * Runs a request, and calls {@code onReply} once, possibly before it returns.
     *
     * @param mayBeHandedOver false for a request that another node has handed over already
     */
    public void run(
            Caller caller,
            ScriptRequest request,
            ScriptCommands.Factory commands,
            boolean mayBeHandedOver,
            Consumer<ScriptReply> onReply) {
        Refusal refusal = access.check(caller, "EVAL", Needs.of(Privilege.SCRIPTS));
        if (refusal != null || heldBytes > heldBytesMax) {
            onReply.accept(refusal == null ? outOfMemory() : Submission.failure(Outcome.DENIED, refusal.reason()));
            return;
        }
        long bytes = bytesOf(request);
        heldBytes += bytes;
        long timeoutMillis = Math.min(limits.timeoutMillis(), Integer.toUnsignedLong(request.getTimeoutMillis()));
        Submission submission = new Submission(
                caller, request, commands, now() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis), reply -> {
                    heldBytes -= bytes;
                    onReply.accept(reply);
                });
        submission.mayBeHandedOver = mayBeHandedOver;
        submit(submission, contended.containsAny(submission.keys, now()));
    }

    /** For SCRIPT KILL. Returns whether a script of this owner was running. */
    public boolean kill(String owner) {
        return engine.kill(owner);
    }

    /** The counters for INFO, each as {@code name:value}. */
    public List<String> statistics() {
        return List.of(
                "script_commits:" + commits, "script_conflicts:" + conflicts, "scripts_sent_to_leader:" + handedOver);
    }

    private static long bytesOf(ScriptRequest request) {
        long items = (long) request.getExpectedKeysCount() + request.getWatchedCount();
        for (ScriptPart part : request.getPartsList()) {
            items += 1
                    + part.getStepsCount()
                    + part.getScript().getKeysCount()
                    + part.getScript().getArgumentsCount();
        }
        return SUBMISSION_BYTES + ITEM_BYTES * items + request.getSerializedSize();
    }

    private static ScriptReply outOfMemory() {
        return Submission.failure(Outcome.BUSY, "the scripts in flight have reached their memory limit");
    }

    /** This clock does not count the interpreter's start, so a script does not time out just because it is the first. Any thread. */
    private long now() {
        return network.clock().nanoTime() - startNanos - engine.startupNanos();
    }

    private boolean isLate(Submission submission) {
        return now() >= submission.deadlineNanos;
    }

    /** Rounded up, so that a request that times out ends after the deadline. */
    private int millisUntil(long deadlineNanos) {
        return (int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - now())) + 1;
    }

    private void submit(Submission submission, boolean prefersLeader) {
        if (prefersLeader && submission.mayBeHandedOver && !cluster.leads()) {
            handOver(submission);
            return;
        }
        Round round = queues.add(submission);
        if (round != null) {
            start(round);
        }
    }

    private void handOver(Submission submission) {
        submission.mayBeHandedOver = false;
        int leftMillis = millisUntil(submission.deadlineNanos);
        ScriptRequest request = submission.request.toBuilder()
                .clearExpectedKeys()
                .addAllExpectedKeys(submission.keys)
                .setTimeoutMillis(leftMillis)
                .build();
        whenDone(cluster.handOver(submission.caller, request, leftMillis + commitMillisMin()), result -> {
            if (result instanceof Result.Failed failed && failed.failure() != Result.Failure.UNKNOWN) {
                retry(submission, Submission.failure(failed, false), false);
            } else {
                handedOver++;
                submission.onReply.accept(
                        result instanceof Result.Failed failed
                                ? Submission.failure(failed, true)
                                : ((Result.Scripted) result).reply());
            }
        });
    }

    /** A commit that is given less time would often end as unknown. */
    private int commitMillisMin() {
        return limits.timeoutMillis() / 3;
    }

    /** The submission must certainly have had no effect. It gets {@code failure} if its time is up. */
    private void retry(Submission submission, ScriptReply failure, boolean prefersLeader) {
        if (isLate(submission)) {
            submission.onReply.accept(failure);
        } else {
            submit(submission, prefersLeader);
        }
    }

    private void start(Round round) {
        // A script may name a key that it must not read, as long as it does not use that key.
        List<ByteString> keys = round.keys.stream()
                .filter(key -> access.refusal(round.caller().identity(), visitor -> visitor.reads(key)) == null)
                .toList();
        if (keys.isEmpty()) {
            execute(round, keys, null);
            return;
        }
        whenDone(read(round, keys), result -> {
            if (result instanceof Result.Failed failed && failed.failure() != Result.Failure.INVALID) {
                fail(round, failed);
            } else if (result instanceof Result.Judged read && heldBytes <= heldBytesMax) {
                hold(round, read.reply().getSerializedSize());
                execute(round, keys, read.reply());
            } else {
                // The values are too large to be held all at once, so each is read when a script needs it.
                execute(round, List.of(), null);
            }
        });
    }

    private CompletableFuture<Result> read(Round round, List<ByteString> keys) {
        return cluster.transact(round.caller(), RoundKeys.readOf(keys), millisUntil(round.firstDeadlineNanos()));
    }

    private void hold(Round round, long bytes) {
        round.heldBytes += bytes;
        heldBytes += bytes;
    }

    /** A round that has started does not change, so the script thread may read it. */
    private void execute(Round round, List<ByteString> readKeys, TransactionReply read) {
        scriptThread.execute(() -> {
            Runnable next;
            try {
                RoundKeys keys = new RoundKeys(limits, network.clock(), missing -> readAndWait(round, missing));
                if (read != null) {
                    keys.add(readKeys, read);
                }
                List<Draft> drafts =
                        new RoundExecution(engine, access, limits, keys).run(round.submissions, this::isLate);
                TransactionRequest commit = keys.needsCommit()
                        ? keys.transaction().commit().setForScript(true).build()
                        : null;
                next = () -> commit(round, drafts, commit);
            } catch (ReadFailedException e) {
                next = () -> fail(round, e.failed);
            } catch (RuntimeException | Error e) {
                LOGGER.error("could not run a script", e);
                next = () -> replyToAll(
                        round,
                        Submission.failure(
                                Outcome.INVALID, "the script had no effect, because of an internal error: " + e));
            }
            inTurn(next);
        });
    }

    /** For the script thread. */
    private void inTurn(Runnable work) {
        network.loop().execute(() -> network.turns().run(work));
    }

    /** For the script thread, which is interrupted when the node stops. */
    private Result readAndWait(Round round, List<ByteString> keys) {
        BlockingQueue<Result> result = new ArrayBlockingQueue<>(1);
        inTurn(() -> whenDone(read(round, keys), result::add));
        try {
            return result.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result.Failed(Result.Failure.NOT_DONE, -1, -1, "the node is stopping", null);
        }
    }

    private void commit(Round round, List<Draft> drafts, TransactionRequest commit) {
        if (commit == null) {
            reply(round, drafts, 0);
            return;
        }
        long replyBytes = drafts.stream()
                .mapToLong(draft -> draft.reply().getSerializedSize())
                .sum();
        if (replyBytes > (long) SUBMISSION_BYTES * drafts.size() && heldBytes - round.heldBytes > heldBytesMax) {
            replyToAll(round, outOfMemory());
            return;
        }
        hold(round, replyBytes);
        commits++;
        boolean writes = commit.getStepsCount() > 0;
        int timeoutMillis = Math.max(millisUntil(round.firstDeadlineNanos()), commitMillisMin());
        whenDone(cluster.transact(round.caller(), commit, timeoutMillis), result -> {
            if (result instanceof Result.Failed failed && writes && failed.failure() == Result.Failure.UNKNOWN) {
                reply(
                        round,
                        drafts.stream()
                                .map(draft -> draft.asUnknown(failed.reason()))
                                .toList(),
                        0);
            } else if (result instanceof Result.Failed failed) {
                fail(round, failed);
            } else if (result instanceof Result.Judged judged && judged.reply().getHeld()) {
                reply(round, drafts, writes ? judged.index() : 0);
            } else {
                onConflict(round, drafts, commit, ((Result.Judged) result).reply());
            }
        });
    }

    private void reply(Round round, List<Draft> drafts, long index) {
        end(round, (submission, place) -> {
            if (place < drafts.size()) {
                submission.onReply.accept(
                        drafts.get(place).reply().toBuilder().setIndex(index).build());
            } else {
                submit(submission, false);
            }
        });
    }

    /** The forwarder reports a failed condition only when no copy of the commit can succeed any more. */
    private void onConflict(Round round, List<Draft> drafts, TransactionRequest commit, TransactionReply conflict) {
        conflicts++;
        List<ByteString> changed = conflict.getForgotten()
                ? List.of()
                : List.of(commit.getConditions(conflict.getFailedAt()).getKey());
        changed.forEach(key -> contended.add(key, now()));
        ScriptReply failure =
                Submission.failure(Outcome.BUSY, "other clients kept changing the keys that the script reads");
        end(round, (submission, place) -> {
            // A script may use a key that it has not declared. From now on it takes its turn on that key.
            submission.expect(changed);
            submission.runsAlone |= place < drafts.size() && drafts.get(place).wasAborted();
            retry(submission, failure, true);
        });
    }

    /** The round has certainly written nothing. */
    private void fail(Round round, Result.Failed failed) {
        ScriptReply failure = Submission.failure(failed, false);
        // The refusal may be the fault of one submission, and the timeout was that of the oldest one.
        boolean isSplit = failed.failure() == Result.Failure.INVALID && round.submissions.size() > 1;
        boolean hasTimedOut = now() >= round.firstDeadlineNanos();
        if (!isSplit && !hasTimedOut) {
            replyToAll(round, failure);
            return;
        }
        end(round, (submission, place) -> {
            submission.runsAlone |= isSplit;
            retry(submission, failure, false);
        });
    }

    private void replyToAll(Round round, ScriptReply reply) {
        end(round, (submission, place) -> submission.onReply.accept(reply));
    }

    /** The round keeps its keys until its submissions are queued again, so that they gather in one round. */
    private void end(Round round, ObjIntConsumer<Submission> each) {
        for (int place = 0; place < round.submissions.size(); place++) {
            each.accept(round.submissions.get(place), place);
        }
        heldBytes -= round.heldBytes;
        queues.remove(round).forEach(this::start);
    }

    /** The forwarder may complete thousands of requests at once, so each continues within the clients' time slice. */
    @SuppressWarnings("FutureReturnValueIgnored") // These futures do not fail, and the work runs in a task of its own.
    private void whenDone(CompletableFuture<Result> future, Consumer<Result> then) {
        future.thenAccept(result -> network.turns().runLater(() -> then.accept(result)));
    }
}
