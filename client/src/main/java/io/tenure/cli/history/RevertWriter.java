package io.tenure.cli.history;

import io.tenure.cli.history.RevertReport.Action;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.client.WriteTrace;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/** Sends the writes of a revert in pipelined transactions, or only reports them. One thread uses it. */
final class RevertWriter {
    /** The most keys in a batch. Every node version accepts this many steps with two conditions each. */
    private static final int BATCH_KEYS_MAX = Limits.KEYS_A_REQUEST_MAX / 2;

    private static final int BATCH_BYTES_MAX = 128 << 10;
    private static final int IN_FLIGHT_MAX = 4;

    /** An atomic batch is applied only if all its conditions succeed. In any other, each group is a single key. */
    private record Batch(List<List<RevertWrite>> groups, boolean isAtomic, CompletableFuture<WriteResult> result) {
        List<RevertWrite> writes() {
            return groups.stream().flatMap(List::stream).toList();
        }
    }

    private final TenureClient client;
    private final RevertReport report;
    private final boolean isPreview;
    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private final List<List<RevertWrite>> unsent = new ArrayList<>();
    private int unsentKeys;
    private int unsentBytes;
    private volatile boolean mayHaveWritten;
    private volatile boolean hasSentGroup;
    private volatile WriteTrace trace;

    RevertWriter(TenureClient client, RevertReport report, boolean isPreview) {
        this.client = client;
        this.report = report;
        this.isPreview = isPreview;
    }

    /** Is false if the revert has certainly changed nothing. */
    boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /** Whether any keys of its batches belong together, so that undoing them one by one could split a transaction. */
    boolean hasSentGroup() {
        return hasSentGroup;
    }

    /** Returns the sessions of the writes so far. Any thread may call it. */
    List<Long> sessions() {
        return trace == null ? List.of() : trace.sessions();
    }

    /** Sends all writes. No request is in flight when this method ends, even after a failure. */
    void run(RevertWrites writes, RevertPlan plan, Progress progress) throws IOException {
        Runnable show = () -> progress.show(isPreview ? "listed" : "reverted", report.writes(), writes.count());
        trace = client.traceUndo(plan.restoredRevision());
        try {
            writes.forEachSingle(write -> {
                add(List.of(write), false);
                show.run();
            });
            sendUnsent(false);
            writes.forEachGroup(group -> {
                if (plan.isHeldBack(group.get(0))) {
                    group.forEach(write -> report.add(Action.HOLD, write));
                } else {
                    hasSentGroup |= group.size() > 1;
                    add(group, true);
                }
                show.run();
            });
            sendUnsent(true);
            while (!inFlight.isEmpty()) {
                finish(inFlight.remove(), true);
            }
        } finally {
            inFlight.forEach(
                    batch -> batch.result().exceptionally(laterFailure -> null).join());
            trace.close();
        }
    }

    private void add(List<RevertWrite> group, boolean isAtomic) {
        if (isPreview) {
            group.forEach(write -> report.add(Action.of(write), write));
            return;
        }
        int bytes = group.stream().mapToInt(RevertWrite::bytes).sum();
        if (unsentKeys + group.size() > BATCH_KEYS_MAX || unsentBytes + bytes > BATCH_BYTES_MAX) {
            sendUnsent(isAtomic);
        }
        unsent.add(group);
        unsentKeys += group.size();
        unsentBytes += bytes;
    }

    private void sendUnsent(boolean isAtomic) {
        if (unsent.isEmpty()) {
            return;
        }
        if (inFlight.size() == IN_FLIGHT_MAX) {
            finish(inFlight.remove(), true);
        }
        inFlight.add(send(List.copyOf(unsent), isAtomic));
        unsent.clear();
        unsentKeys = 0;
        unsentBytes = 0;
    }

    private Batch send(List<List<RevertWrite>> groups, boolean isAtomic) {
        List<RevertWrite> writes = groups.stream().flatMap(List::stream).toList();
        Transaction transaction = isAtomic
                ? Transaction.when(writes.stream()
                                .flatMap(write -> write.conditions().stream())
                                .toList())
                        .then(writes.stream().map(RevertWrite::step).toList())
                : Transaction.of(
                        writes.stream().map(RevertWrite::conditionalStep).toList());
        return new Batch(groups, isAtomic, client.executeAsync(transaction).whenComplete((result, failure) -> {
            if (result == null ? failure instanceof OutcomeUnknownException : result.changed()) {
                mayHaveWritten = true;
            }
        }));
    }

    private void finish(Batch batch, boolean mayRepeat) {
        try {
            reportResult(batch, batch.result().join());
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof TenureException failure)) {
                throw e;
            }
            if (failure instanceof InvalidRequestException
                    && !(failure instanceof DeniedException)
                    && batch.writes().size() > 1) {
                // The cluster may have a lower limit for the size of a request.
                sendHalves(batch);
            } else if (mayRepeat
                    && failure instanceof OutcomeUnknownException unknown
                    && unknown.isRequestIdForgotten()) {
                // The conditions make it safe to repeat under a new request ID.
                finish(send(batch.groups(), batch.isAtomic()), false);
            } else {
                throw failure;
            }
        }
    }

    /** Retries a batch in two halves. A group of keys is split only if it is the whole batch. */
    private void sendHalves(Batch batch) {
        List<List<RevertWrite>> groups = batch.groups().size() > 1 ? batch.groups() : halves(batch.writes());
        halves(groups).forEach(half -> finish(send(half, batch.isAtomic()), true));
    }

    private static <T> List<List<T>> halves(List<T> all) {
        return List.of(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()));
    }

    private void reportResult(Batch batch, WriteResult result) {
        List<RevertWrite> writes = batch.writes();
        if (batch.isAtomic()) {
            if (result.held()) {
                writes.forEach(write -> report.add(Action.of(write), write));
            } else if (batch.groups().size() > 1) {
                sendHalves(batch);
            } else {
                reportByCurrentState(
                        writes,
                        (write, current) -> write.mayReplace(current) ? Action.HOLD : unwritten(write, current));
            }
        } else if (result.steps().isEmpty()) {
            // The first response was lost, and the cluster does not store the results of the steps.
            reportByCurrentState(writes, (write, current) -> {
                boolean isApplied =
                        current == null ? write.wanted().value() == null : current.revision() == result.revision();
                return result.changed() && isApplied ? Action.of(write) : unwritten(write, current);
            });
        } else {
            List<RevertWrite> skipped = new ArrayList<>();
            for (int i = 0; i < writes.size(); i++) {
                if (result.steps().get(i).skipped()) {
                    skipped.add(writes.get(i));
                } else {
                    report.add(Action.of(writes.get(i)), writes.get(i));
                }
            }
            reportByCurrentState(skipped, RevertWriter::unwritten);
        }
    }

    private static Action unwritten(RevertWrite write, KeyEntry current) {
        return write.wanted().matches(current) ? Action.NONE : Action.CONFLICT;
    }

    /** Reports the outcome of each write from its key's current state. The writes must be in key order. */
    private void reportByCurrentState(List<RevertWrite> writes, BiFunction<RevertWrite, KeyEntry, Action> outcome) {
        if (!writes.isEmpty()) {
            CurrentKeys current =
                    new CurrentKeys(client, writes.get(writes.size() - 1).key());
            writes.forEach(write -> report.add(outcome.apply(write, current.get(write.key())), write));
        }
    }
}
