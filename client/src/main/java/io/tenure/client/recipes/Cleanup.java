package io.tenure.client.recipes;

import io.tenure.client.Condition;
import io.tenure.client.RequestId;
import io.tenure.client.Step;
import io.tenure.client.Transaction;
import io.tenure.client.driver.ClientLog;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Deletes the keys that a {@link KeepAlive} no longer wants, always by revision, and retries while the KeepAlive is
 * open. The returned futures complete normally when the first attempt is over, whatever its outcome. Any thread.
 */
final class Cleanup {
    private static final ClientLog log = new ClientLog(Cleanup.class);

    /**
     * The most attempts at one deletion. Some outcomes stay unknown forever. With the default timeout, this many
     * attempts outlast an outage of 50 minutes.
     */
    private static final int ATTEMPTS_MAX = 300;

    private final KeepAlive keepAlive;

    private final Set<CompletableFuture<Void>> unfinished =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    Cleanup(KeepAlive keepAlive) {
        this.keepAlive = keepAlive;
    }

    /** Makes {@link #finished} wait for some work, until that work is passed to {@link #finish}. */
    CompletableFuture<Void> begin() {
        CompletableFuture<Void> work = new CompletableFuture<>();
        unfinished.add(work);
        return work;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // The set compares by identity.
    void finish(CompletableFuture<Void> work) {
        unfinished.remove(work);
        work.complete(null);
    }

    /** Completes when no work is left. */
    CompletableFuture<Void> finished() {
        return unfinished.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : allOf(List.copyOf(unfinished)).thenCompose(nothing -> finished());
    }

    CompletableFuture<Void> delete(List<HeldKey> keys) {
        return allOf(KeyBatches.of(keys).stream()
                .map(batch -> batch.stream()
                        .map(key -> key.ifOwned(Step.delete(key.key)))
                        .toList())
                .map(this::execute)
                .toList());
    }

    /**
     * Undoes a claim whose outcome is unknown. A read could not tell whether the claim is yet to be applied, nor whose
     * key it finds. A retry under the same request ID answers both questions, and returns the revision to delete.
     */
    CompletableFuture<Void> undoClaim(String key, RequestId claim) {
        Supplier<CompletableFuture<?>> undo = () -> keepAlive
                .background
                .askAsync(claim)
                .thenCompose(result -> result.held()
                        ? execute(List.of(Step.delete(key).onlyIf(Condition.hasRevision(key, result.revision()))))
                        : CompletableFuture.completedFuture(null));
        return attempt(undo, begin(), 1);
    }

    private CompletableFuture<Void> execute(List<Step> deletions) {
        return attempt(() -> keepAlive.background.executeAsync(Transaction.of(deletions)), begin(), 1);
    }

    private CompletableFuture<Void> attempt(
            Supplier<CompletableFuture<?>> request, CompletableFuture<Void> work, int number) {
        long sentNanos = System.nanoTime();
        return request.get().handle((result, failure) -> {
            if (failure == null) {
                keepAlive.outage.onSuccess();

                finish(work);
                return null;
            }
            keepAlive.outage.onFailure(sentNanos);

            boolean isRefused = KeepAlive.isDenial(failure) && !KeepAlive.isCertificateFailure(failure);
            if (number == ATTEMPTS_MAX || isRefused || keepAlive.isClosed()) {
                log.warn("keys could not be released and will expire instead: {}", failure.getMessage());
                finish(work);
            } else {
                if (number == 1) {
                    log.warn("keys could not be released yet; retrying: {}", failure.getMessage());
                }
                keepAlive.after(KeepAlive.RETRY_NANOS, () -> {
                    var _ = attempt(request, work, number + 1);
                });
            }
            return null;
        });
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<Void>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }
}
