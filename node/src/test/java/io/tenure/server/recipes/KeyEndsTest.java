package io.tenure.server.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.Registry;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an application sees when its keys end. */
final class KeyEndsTest extends SingleNode {
    @Test
    void pollingKeepsFewFuturesAndNoCallerAffectsAnother() throws Exception {
        HeldKey lock = keepAlive(client, LONG).claim("lock", "me").orElseThrow();
        assertThat(lock.ended().cancel(true)).isTrue();
        List<CompletableFuture<Void>> polled =
                Stream.generate(lock::ended).limit(3_600).distinct().toList();
        assertThat(polled.size()).isLessThan(20);

        lock.ended().cancel(true);
        lock.ended().complete(null);
        lock.ended().completeExceptionally(new IllegalStateException());
        lock.ended().completeAsync(() -> null).get();
        lock.ended().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS).get();
        assertThatThrownBy(lock.ended().orTimeout(1, TimeUnit.MILLISECONDS)::get)
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(polled).noneMatch(future -> future.copy().isDone());

        CountDownLatch called = new CountDownLatch(3);
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        for (int i = 0; i < 3; i++) {
            var unused = lock.ended().thenRun(() -> {
                called.countDown();
                unblock.join();
            });
        }
        lock.close();
        try {
            assertThat(lock.ended()).isCompleted();
            polled.forEach(future -> assertThat(future).succeedsWithin(Await.TIMEOUT));
            assertThat(called.await(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            unblock.complete(null);
        }
    }

    @Test
    void aDeletedLockIsLoggedOnceAndAReleasedOneIsNot() {
        GrowingTime.fromMillis(1_000, timeToLive -> {
            try (LoggedLines log = new LoggedLines()) {
                keepAlive(client, LONG).claim("released", "me").orElseThrow().close();
                HeldKey lock = new Election(keepAlive(client, timeToLive), "lock").campaign("me");
                client.delete("lock");
                log.await("lost the lock");
                lock.close();

                List<String> lost = log.lines().stream()
                        .filter(line -> line.contains("lost the lock"))
                        .toList();
                assertThat(lost).hasSize(1);
                GrowingTime.needsTime(
                        () -> assertThat(lost)
                                .containsExactly(
                                        "WARN lost the lock or leadership 'lock': its key was deleted or overwritten, or has expired"));
            }
        });
    }

    @Test
    @Tag("full")
    void aRestartedInstanceWaitsWhileItsOldKeyIsOverdueButNotForALiveOne() {
        client.setExpiring("up/alive", "other", LONG);
        client.setExpiring("up/a", "old", Duration.ofMillis(500));
        restartNodeWith("expiryGraceMillis: 3000");
        Registry registry = new Registry(keepAlive(client, Duration.ofMillis(500)), "up/");

        try (Registry.Registration listed = registry.register("a", "new")) {
            Await.until("it is listed", () -> "new".equals(registry.instances().get("a")));
            assertThat(listed.denial()).isEmpty();
        }
        assertThatThrownBy(() -> registry.register("alive", "new")).hasMessageContaining("another instance");
    }
}
