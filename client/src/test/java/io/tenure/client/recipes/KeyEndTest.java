package io.tenure.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class KeyEndTest {
    private final AtomicBoolean hasThreads = new AtomicBoolean(true);
    private final CallbackThreads callbacks = new CallbackThreads(work -> {
        if (!hasThreads.get()) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        return Worker.daemon("test-callbacks", work);
    });
    private final KeyEnd end = new KeyEnd(callbacks);

    @BeforeEach
    void retain() {
        callbacks.retain();
    }

    @AfterEach
    void release() {
        callbacks.release();
    }

    @Test
    void theEndIsReportedWhileNoThreadCanBeStarted() throws Exception {
        CompletableFuture<Void> own = end.future().thenRun(() -> {});
        CompletableFuture<Void> shared = pollUntilShared().thenRun(() -> {});
        hasThreads.set(false);
        assertThatCode(() -> assertThat(end.reach()).isTrue()).doesNotThrowAnyException();
        own.get();
        shared.get();
    }

    @Test
    void aCallbackThatBlocksTheSpareThreadDelaysOthersOnlyUntilThreadsReturn() throws Exception {
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> blocked = end.future().thenRun(() -> {
            begun.complete(null);
            unblock.join();
        });
        CompletableFuture<Void> other = end.future().thenRun(() -> {});
        hasThreads.set(false);
        end.reach();
        begun.get();
        assertThat(other).isNotDone();
        hasThreads.set(true);
        callbacks.retry();
        other.get();
        unblock.complete(null);
        blocked.get();
    }

    @Test
    void noCancelledCallbackRunsHoweverManyCallersThereAre() throws Exception {
        CompletableFuture.runAsync(this::exhaustOwnFutures, task -> new Thread(task).start())
                .get();
        List<CompletableFuture<Void>> futures = new ArrayList<>();
        List<CompletableFuture<Void>> attached = new ArrayList<>();
        while (futures.size() < 5_000) {
            futures.add(end.future());
            attached.add(futures.get(futures.size() - 1).thenRun(() -> {}));
        }
        assertThat(futures).allMatch(future -> future.cancel(false));
        assertThat(attached).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancel", "cancel a copy", "poll", "anyOf"})
    void futuresThatAreNoLongerNeededAreFreed(String use) {
        List<WeakReference<?>> futures = new ArrayList<>();
        while (futures.size() < 20 * KeyEnd.UNUSED_PER_THREAD_MAX) {
            CompletableFuture<Void> future =
                    use.equals("cancel a copy") ? end.future().copy() : end.future();
            futures.add(new WeakReference<>(future));
            if (use.startsWith("cancel")) {
                assertThat(future.cancel(false)).isTrue();
            } else if (use.equals("anyOf")) {
                CompletableFuture<Void> task = new CompletableFuture<>();
                CompletableFuture<Object> either = CompletableFuture.anyOf(future, task);
                task.complete(null);
                assertThat(either).isDone();
            }
        }
        System.gc();
        assertThat(futures.stream()
                        .map(WeakReference::get)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count())
                .isLessThan(3L * KeyEnd.UNUSED_PER_THREAD_MAX);
    }

    @Test
    void anUnusedFutureStillReportsTheEndAfterMuchPolling() throws Exception {
        CompletableFuture<Void> early = end.future();
        exhaustOwnFutures();
        CompletableFuture<Object> either = CompletableFuture.anyOf(early, new CompletableFuture<>());
        end.reach();
        either.get();
    }

    private CompletableFuture<Void> pollUntilShared() {
        exhaustOwnFutures();
        return end.future();
    }

    private void exhaustOwnFutures() {
        Stream.generate(end::future).limit(KeyEnd.UNUSED_PER_THREAD_MAX).forEach(CompletableFuture::isDone);
        assertThat(end.future()).isSameAs(end.future());
    }
}
