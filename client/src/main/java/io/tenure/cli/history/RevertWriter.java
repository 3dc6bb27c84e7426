package io.tenure.cli.history;

import io.tenure.cli.history.RevertReport.Action;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.ClientInternals;
import io.tenure.client.Condition;
import io.tenure.client.Conflict;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.client.WriteTrace;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Sends the writes of a revert in one transaction or, if that is too small and the user allows it, in pipelined
 * batches. For a preview, it only reports them. One thread uses it.
 */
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
    private final boolean allowsParts;

    /** The writes that wait for the one transaction: keys that are independent, and groups that belong together. */
    private final List<RevertWrite> singles = new ArrayList<>();

    private final List<List<RevertWrite>> wholeGroups = new ArrayList<>();
    private long totalKeys;
    private long totalBytes;
    private volatile boolean usesParts;
    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private final List<List<RevertWrite>> unsent = new ArrayList<>();
    private int unsentKeys;
    private int unsentBytes;
    private volatile boolean mayHaveWritten;
    private volatile boolean hasSentGroup;
    private volatile WriteTrace trace;

    RevertWriter(TenureClient client, RevertReport report, boolean isPreview, boolean allowsParts) {
        this.allowsParts = allowsParts;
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

    /** Whether it has needed several transactions or, in a preview, probably would. */
    boolean needsParts() {
        return isPreview
                ? totalKeys > Limits.ATOMIC_KEYS_MAX || (totalKeys > 1 && totalBytes > Limits.VALUE_BYTES_MAX_DEFAULT)
                : usesParts;
    }

    /** Returns the sessions of the writes so far. Any thread may call it. */
    List<Long> sessions() {
        return trace == null ? List.of() : trace.sessions();
    }

    /** Sends all writes. No request is in flight when this method ends, even after a failure. */
    void run(RevertWrites writes, RevertPlan plan, Progress progress) throws IOException {
        Runnable show = () -> progress.show(isPreview ? "listed" : "reverted", report.writes(), writes.count());
        trace = ClientInternals.traceUndo(client, plan.restoredRevision());
        try {
            writes.forEachSingle(write -> {
                take(List.of(write), false);
                show.run();
            });
            sendUnsent(false);
            writes.forEachGroup(group -> {
                if (plan.isHeldBack(group.get(0))) {
                    group.forEach(write -> report.add(Action.HOLD, write));
                } else {
                    hasSentGroup |= group.size() > 1;
                    take(group, true);
                }
                show.run();
            });
            sendWhole();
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

    private void take(List<RevertWrite> group, boolean isAtomic) {
        totalKeys += group.size();
        totalBytes += group.stream().mapToLong(RevertWrite::bytes).sum();
        if (isPreview) {
            group.forEach(write -> report.add(Action.of(write), write));
        } else if (usesParts) {
            add(group, isAtomic);
        } else {
            if (isAtomic) {
                wholeGroups.add(group);
            } else {
                singles.addAll(group);
            }
            if (totalKeys > Limits.ATOMIC_KEYS_MAX) {
                useParts("it changes more than " + Limits.ATOMIC_KEYS_MAX + " keys", isAtomic);
            } else if (totalKeys > 1 && totalBytes > Limits.VALUE_BYTES_MAX_HIGHEST) {
                useParts("it has more than " + Limits.VALUE_BYTES_MAX_HIGHEST + " bytes", isAtomic);
            }
        }
    }

    /** Moves the waiting writes to batches. {@code hasAllSingles} is whether only groups can follow. */
    private void useParts(String limit, boolean hasAllSingles) {
        if (!allowsParts) {
            throw new TooLargeRevertException(limit);
        }
        usesParts = true;
        singles.forEach(write -> add(List.of(write), false));
        singles.clear();
        if (hasAllSingles) {
            sendUnsent(false);
        }
        wholeGroups.forEach(group -> add(group, true));
        wholeGroups.clear();
    }

    /**
     * Sends the one transaction. If a group's condition fails, nothing is written, and it goes again without that
     * group.
     */
    private void sendWhole() {
        boolean mayRepeat = true;
        while (!singles.isEmpty() || !wholeGroups.isEmpty()) {
            List<RevertWrite> grouped =
                    wholeGroups.stream().flatMap(List::stream).toList();
            List<Condition> conditions = grouped.stream()
                    .flatMap(write -> write.conditions().stream())
                    .toList();
            List<Step> steps = Stream.concat(
                            singles.stream().map(RevertWrite::conditionalStep),
                            grouped.stream().map(RevertWrite::step))
                    .toList();
            WriteResult result;
            try {
                result = client.execute(
                        conditions.isEmpty()
                                ? Transaction.of(steps)
                                : Transaction.when(conditions).then(steps));
            } catch (InvalidRequestException e) {
                if (e instanceof DeniedException || steps.size() == 1) {
                    throw e;
                }
                useParts(e.getMessage(), true);
                return;
            } catch (OutcomeUnknownException e) {
                mayHaveWritten = true;
                if (!mayRepeat || !e.isRequestIdForgotten()) {
                    throw e;
                }
                mayRepeat = false; // The conditions make it safe to repeat under a new request ID.
                continue;
            }
            if (result.held()) {
                if (result.changed()) {
                    mayHaveWritten = true;
                }
                reportSingles(singles, result);
                grouped.forEach(write -> report.add(Action.of(write), write));
                return;
            }
            dropChangedGroups(grouped, result.conflict().map(Conflict::position).orElse(-1));
        }
    }

    /**
     * Only the leader knows whether a kept key was renewed, so the failed condition counts even if its key looks the
     * same.
     */
    private void dropChangedGroups(List<RevertWrite> grouped, int failedCondition) {
        Set<byte[]> changed = new TreeSet<>(Arrays::compareUnsigned);
        int position = 0;
        for (RevertWrite write : grouped) {
            int next = position + write.conditions().size();
            if (position <= failedCondition && failedCondition < next) {
                changed.add(write.key());
            }
            position = next;
        }
        List<RevertWrite> sorted = grouped.stream()
                .sorted(Comparator.comparing(RevertWrite::key, Arrays::compareUnsigned))
                .toList();
        CurrentKeys current =
                new CurrentKeys(client, sorted.get(sorted.size() - 1).key());
        sorted.stream()
                .filter(write -> !write.mayReplace(current.get(write.key())))
                .forEach(write -> changed.add(write.key()));
        for (Iterator<List<RevertWrite>> each = wholeGroups.iterator(); each.hasNext(); ) {
            List<RevertWrite> group = each.next();
            if (group.stream().anyMatch(write -> changed.contains(write.key()))) {
                each.remove();
                reportFailedGroup(group);
            }
        }
    }

    private void add(List<RevertWrite> group, boolean isAtomic) {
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
        if (!batch.isAtomic()) {
            reportSingles(writes, result);
        } else if (result.held()) {
            writes.forEach(write -> report.add(Action.of(write), write));
        } else if (batch.groups().size() > 1) {
            sendHalves(batch);
        } else {
            reportFailedGroup(writes);
        }
    }

    private void reportFailedGroup(List<RevertWrite> group) {
        reportByCurrentState(
                group, (write, current) -> write.mayReplace(current) ? Action.HOLD : unwritten(write, current));
    }

    /** Reports the writes that were the first steps of a transaction, each with its own conditions. */
    private void reportSingles(List<RevertWrite> writes, WriteResult result) {
        if (result.steps().isEmpty()) {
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
