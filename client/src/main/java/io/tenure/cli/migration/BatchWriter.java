package io.tenure.cli.migration;

import io.tenure.cli.common.InvalidInputException;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.protocol.Limits;
import io.tenure.protocol.MapKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes keys in pipelined transactions. Concurrent requests have no order, so a key is never in two of them: that is
 * why the last entry for a key wins, even through retries. One thread uses it, and must not add to it after an
 * exception.
 */
final class BatchWriter {
    /** Batches are small, so that the writes of other clients do not wait long behind them. */
    private static final int BATCH_KEYS_MAX = Limits.orShrunk(500, 3);

    private static final int BATCH_BYTES_MAX = 128 << 10;
    private static final int IN_FLIGHT_KEYS_MAX = 8 * BATCH_KEYS_MAX;
    private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

    /** A request in flight, and the number of requests that had succeeded when it was sent. */
    private record Batch(List<Entry> entries, CompletableFuture<WriteResult> result, long successesBefore) {}

    private final TenureClient client;
    private final Overwrites overwrites;
    private final boolean isDryRun;
    private final Map<MapKey, Entry> unsent = new LinkedHashMap<>();
    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private final Set<MapKey> inFlightKeys = new HashSet<>();
    private final AtomicLong successes = new AtomicLong();
    private long unsentBytes;
    private long inFlightBytes;
    /**
     * The size limit of a batch. It shrinks until the cluster accepts the batches, because the SDK does not report the
     * cluster's limits.
     */
    private long batchBytesMax = BATCH_BYTES_MAX;

    private long added;
    private long written;
    private boolean isAnyOutcomeUnknown;

    /** In a dry run, it reads the existing keys, and counts each batch as written without sending it. */
    BatchWriter(TenureClient client, boolean isDryRun) {
        this.client = client;
        this.isDryRun = isDryRun;
        overwrites = new Overwrites(client);
    }

    Overwrites overwrites() {
        return overwrites;
    }

    /** Blocks while too much is in flight. */
    void add(Entry entry) throws InvalidInputException {
        if (unsent.size() == BATCH_KEYS_MAX || unsentBytes + entry.bytes() > batchBytesMax) {
            sendUnsent();
        }
        Entry replaced = unsent.put(MapKey.of(entry.key()), entry);
        unsentBytes += entry.bytes() - (replaced == null ? 0 : replaced.bytes());
        added++;
    }

    /** Returns when all entries are written. */
    void finish() throws InvalidInputException {
        sendUnsent();
        while (!inFlight.isEmpty()) {
            awaitOldest();
        }
        written = added; // This includes the entries that a later one replaced before they were sent.
    }

    /** The number of entries that are certainly written. */
    long written() {
        return written;
    }

    boolean mayHaveWritten() {
        return !isDryRun && (written > 0 || isAnyOutcomeUnknown);
    }

    private void sendUnsent() throws InvalidInputException {
        while (!inFlight.isEmpty()
                && (inFlightKeys.size() + unsent.size() > IN_FLIGHT_KEYS_MAX
                        || inFlightBytes + unsentBytes > IN_FLIGHT_BYTES_MAX
                        || unsent.keySet().stream().anyMatch(inFlightKeys::contains))) {
            awaitOldest();
        }
        inFlightKeys.addAll(unsent.keySet());
        inFlightBytes += unsentBytes;
        if (!unsent.isEmpty()) {
            List<Entry> entries = List.copyOf(unsent.values());
            inFlight.add(track(entries, overwrites.count(entries).thenCompose(counted -> send(entries))));
        }
        unsent.clear();
        unsentBytes = 0;
    }

    private void sendInBatches(Collection<Entry> entries) {
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries) {
            if (!batch.isEmpty() && bytes + entry.bytes() > batchBytesMax) {
                inFlight.add(track(batch, send(batch)));
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(entry);
            bytes += entry.bytes();
        }
        if (!batch.isEmpty()) {
            inFlight.add(track(batch, send(batch)));
        }
    }

    private CompletableFuture<WriteResult> send(List<Entry> entries) {
        if (isDryRun) {
            return CompletableFuture.completedFuture(null);
        }
        Entry first = entries.get(0);
        // A plain SET is the fast path.
        return entries.size() == 1 && first.ttlMillis() == 0
                ? client.setBytesAsync(first.key().toByteArray(), first.value().toByteArray())
                : client.executeAsync(
                        Transaction.of(entries.stream().map(Entry::step).toList()));
    }

    private Batch track(List<Entry> entries, CompletableFuture<WriteResult> result) {
        long before = successes.get();
        return new Batch(
                entries,
                result.thenApply(done -> {
                    successes.incrementAndGet();
                    return done;
                }),
                before);
    }

    private void awaitOldest() throws InvalidInputException {
        Batch batch = inFlight.remove();
        List<Entry> entries = batch.entries();
        TenureException failure = await(batch);
        if (failure == null) {
            entries.forEach(entry -> inFlightKeys.remove(MapKey.of(entry.key())));
            inFlightBytes -= bytes(entries);
        } else if (failure instanceof DeniedException || failure.getCause() instanceof DeniedException) {
            giveUp(failure);
            throw failure;
        } else if (failure instanceof InvalidRequestException) {
            if (entries.size() == 1) {
                giveUp(failure);
                throw rejected(entries.get(0), failure);
            }
            batchBytesMax = Math.min(batchBytesMax, bytes(entries) / 2);
            sendInBatches(entries);
        } else if (successes.get() > batch.successesBefore()) {
            // Other batches succeeded meanwhile, so this batch may only have timed out behind them. Retry it.
            inFlight.addFirst(track(entries, retry(entries, failure)));
        } else {
            giveUp(failure);
            throw failure;
        }
    }

    /**
     * Retries a batch, keeping its request ID if the outcome is unknown. A new request ID would let a delayed copy of
     * the old request overwrite a later entry for the same key.
     */
    private CompletableFuture<WriteResult> retry(List<Entry> entries, TenureException failure) {
        return failure instanceof OutcomeUnknownException unknown
                ? unknown.requestId().map(client::askAsync).orElseGet(() -> CompletableFuture.failedFuture(failure))
                : send(entries);
    }

    /** Waits for the other requests, so that the report of what was written is true. */
    private void giveUp(TenureException failure) {
        isAnyOutcomeUnknown |= failure instanceof OutcomeUnknownException;
        while (!inFlight.isEmpty()) {
            isAnyOutcomeUnknown |= await(inFlight.remove()) instanceof OutcomeUnknownException;
        }
    }

    /** Returns why the batch failed, or null if it was written. */
    private TenureException await(Batch batch) {
        try {
            batch.result().join();
            written += batch.entries().size();
            return null;
        } catch (CompletionException e) {
            if (e.getCause() instanceof TenureException failure) {
                return failure;
            }
            throw e;
        }
    }

    private static long bytes(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::bytes).sum();
    }

    private static InvalidInputException rejected(Entry entry, TenureException reason) {
        return new InvalidInputException(entry.where() + ": the cluster rejects it: " + reason.getMessage(), reason);
    }
}
