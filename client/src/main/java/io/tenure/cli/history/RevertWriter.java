package io.tenure.cli.history;

import io.tenure.cli.history.RevertReport.Action;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Page;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;

/** Applies a plan in pipelined transactions, or compares it with the current keys for a preview. Each key is in one batch. One thread uses it. */
final class RevertWriter {
    /** With two conditions each, every version accepts so many steps. */
    private static final int BATCH_KEYS_MAX = Limits.KEYS_A_REQUEST_MAX / 2;

    private static final int BATCH_BYTES_MAX = 128 << 10;
    private static final int IN_FLIGHT_MAX = 4;

    private record Batch(List<SavedKey> writes, CompletableFuture<WriteResult> result) {}

    private final TenureClient client;
    private final RevertReport report;
    private final boolean isPreview;
    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private volatile boolean mayHaveWritten;

    RevertWriter(TenureClient client, RevertReport report, boolean isPreview) {
        this.client = client;
        this.report = report;
        this.isPreview = isPreview;
    }

    /** Is false if the revert has certainly changed nothing. */
    boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /** Also after a failure, no request is in flight when this returns. */
    void run(RevertPlan plan, Progress progress) throws IOException {
        long total = plan.remaining();
        try {
            for (SavedKey next = plan.next(); next != null; ) {
                List<SavedKey> writes = new ArrayList<>();
                int bytes = 0;
                do {
                    writes.add(next);
                    bytes += next.bytes();
                    next = plan.next();
                } while (next != null && writes.size() < BATCH_KEYS_MAX && bytes + next.bytes() <= BATCH_BYTES_MAX);
                submit(writes);
                progress.show(isPreview ? "checked" : "reverted", total - plan.remaining(), total);
            }
            while (!inFlight.isEmpty()) {
                finish(inFlight.remove(), true);
            }
        } finally {
            inFlight.forEach(
                    batch -> batch.result().exceptionally(laterFailure -> null).join());
        }
    }

    private void submit(List<SavedKey> writes) {
        if (isPreview) {
            reportByCurrentState(writes, (write, current) -> write.mayReplace(current));
            return;
        }
        if (inFlight.size() == IN_FLIGHT_MAX) {
            finish(inFlight.remove(), true);
        }
        inFlight.add(send(writes));
    }

    private Batch send(List<SavedKey> writes) {
        Transaction transaction =
                Transaction.of(writes.stream().map(SavedKey::step).toList());
        return new Batch(writes, client.executeAsync(transaction).whenComplete((result, failure) -> {
            if (result == null ? failure instanceof OutcomeUnknownException : result.changed()) {
                mayHaveWritten = true;
            }
        }));
    }

    private void finish(Batch batch, boolean mayRepeat) {
        List<SavedKey> writes = batch.writes();
        try {
            reportResult(writes, batch.result().join());
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof TenureException failure)) {
                throw e;
            }
            if (failure instanceof InvalidRequestException
                    && !(failure instanceof DeniedException)
                    && writes.size() > 1) {
                // The cluster may have a lower limit for the size of a request.
                finish(send(writes.subList(0, writes.size() / 2)), true);
                finish(send(writes.subList(writes.size() / 2, writes.size())), true);
            } else if (mayRepeat
                    && failure instanceof OutcomeUnknownException unknown
                    && unknown.isRequestIdForgotten()) {
                finish(send(writes), false); // The conditions make it safe to repeat under a new request ID.
            } else {
                throw failure;
            }
        }
    }

    private void reportResult(List<SavedKey> writes, WriteResult result) {
        if (result.steps().isEmpty()) {
            // The first response was lost, and the cluster does not store the results of the steps.
            reportByCurrentState(
                    writes,
                    (write, current) -> result.changed()
                            && (current == null ? write.value() == null : current.revision() == result.revision()));
            return;
        }
        List<SavedKey> skipped = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            if (result.steps().get(i).skipped()) {
                skipped.add(writes.get(i));
            } else {
                report.add(Action.of(writes.get(i)), writes.get(i));
            }
        }
        reportByCurrentState(skipped, (write, current) -> false);
    }

    /** Uses scans, because they report TTLs, limit their size, and do not trigger the format upgrade. */
    private void reportByCurrentState(List<SavedKey> writes, BiPredicate<SavedKey, KeyEntry> isApplied) {
        NavigableMap<byte[], KeyEntry> found = new TreeMap<>(Arrays::compareUnsigned);
        boolean hasMore = true;
        for (SavedKey write : writes) {
            if (hasMore && found.ceilingKey(write.key()) == null) {
                byte[] last = writes.get(writes.size() - 1).key();
                KeyRange rest = KeyRange.between(write.key(), Arrays.copyOf(last, last.length + 1));
                Page page = client.scan(Scan.of(rest).withLimit(writes.size()));
                found.clear();
                page.entries().forEach(entry -> found.put(entry.keyBytes(), entry));
                hasMore = page.next().isPresent();
            }
            KeyEntry current = found.get(write.key());
            if (isApplied.test(write, current)) {
                report.add(Action.of(write), write);
            } else {
                report.add(write.matches(current) ? Action.NONE : Action.CONFLICT, write);
            }
        }
    }
}
