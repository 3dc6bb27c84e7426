package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.Registry;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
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
        assertThat(polled).hasSize(1_024 + 1);

        lock.ended().cancel(true);
        lock.ended().complete(null);
        lock.ended().obtrudeValue(null);
        lock.ended().obtrudeException(new IllegalStateException());
        assertThat(lock.ended().copy().cancel(true)).isTrue();
        lock.ended().completeExceptionally(new IllegalStateException());
        lock.ended().completeAsync(() -> null).get();
        lock.ended().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS).get();
        assertThatThrownBy(lock.ended().orTimeout(1, TimeUnit.MILLISECONDS)::get)
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(polled).noneMatch(future -> future.copy().isDone());

        CountDownLatch called = new CountDownLatch(3);
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        for (int i = 0; i < 3; i++) {
            var _ = lock.ended().thenRun(() -> {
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

    /** A long grace period stands in for the time that a cold leader gives. */
    @Test
    @Tag("full")
    void aLockThatWasGivenUpDuringAnOutageIsDeletedAfterIt() throws Exception {
        List<HeldKey> locks = new ArrayList<>();
        GrowingTime.fromMillis(2_000, time -> {
            Optional<HeldKey> lock = keepAlive(client, time).claim("lock" + time.toMillis(), "me");
            GrowingTime.needsTime(() -> assertThat(lock).isPresent());
            locks.add(lock.orElseThrow());
        });
        client.setExpiring("witness", "", Duration.ofSeconds(20));
        stopNode();
        locks.get(0).ended().get();
        restartNodeWith("expiryGraceMillis: 60000");

        Await.until("the lock is deleted", () -> keys(KeyRange.prefix("lock")).isEmpty());
        assertThat(client.timeToLive("witness").orElseThrow())
                .as("the grace has not run out")
                .isPositive();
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
    void aRestartedInstanceWaitsWhileItsOldKeyIsOverdue() {
        GrowingTime.fromMillis(500, time -> {
            client.setExpiring("up/a", "old", time);
            restartNodeWith("expiryGraceMillis: " + Math.min(50_000, 6 * time.toMillis()));
            Await.until(
                    "the TTL ends",
                    () -> client.timeToLive("up/a").orElse(Duration.ZERO).isZero());
            GrowingTime.needsTime(() -> assertThat(client.timeToLive("up/a")).contains(Duration.ZERO));
            Registry registry = new Registry(keepAlive(client, Duration.ofMillis(500)), "up/");

            try (Registry.Registration listed = registry.register("a", "new")) {
                Await.until(
                        "it is listed", () -> "new".equals(registry.instances().get("a")));
                assertThat(listed.denial()).isEmpty();
            }
        });
    }

    @Test
    @Tag("full")
    void aRestartedInstanceWaitsThroughAnOutageThatPausesItsOldKey() {
        GrowingTime.fromMillis(1_000, time -> {
            TenureClient impatient = connect(options().withTimeout(time.dividedBy(2)));
            Registry registry = new Registry(keepAlive(impatient, time), "up/");
            String name = "a" + time.toMillis();
            client.setExpiring("up/" + name, "old", time);
            FutureTask<Registry.Registration> listed = new FutureTask<>(() -> registry.register(name, "new"));
            Thread waiter = new Thread(listed);
            waiter.start();
            Await.until(
                    "it watches the old key",
                    () -> listed.isDone()
                            || Stream.of(waiter.getStackTrace())
                                    .anyMatch(frame -> frame.getClassName().equals(Watch.class.getName())));
            GrowingTime.needsTime(() -> assertThat(listed).isNotDone());
            stopNode();
            waiter.join(3 * time.toMillis());
            boolean hasWaited = !listed.isDone();
            startNode();

            listed.get().close();
            GrowingTime.needsTime(() -> assertThat(hasWaited).isTrue());
        });
    }

    @Test
    @Tag("full")
    void aLiveInstanceIsReportedWithoutTheExtraWait() {
        client.setExpiring("up/long", "other", LONG);
        client.set("up/lasting", "other");
        GrowingTime.fromMillis(300, time -> {
            Registry registry = new Registry(keepAlive(client, time), "up/");
            String renewed = "a" + time.toMillis();
            registry.register(renewed, "other");
            for (String name : List.of(renewed, "long", "lasting")) {
                long startNanos = System.nanoTime();
                GrowingTime.needsTime(() -> assertThatThrownBy(() -> registry.register(name, "new"))
                        .hasMessageContaining("another instance"));
                assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                        .isLessThan(time.multipliedBy(2).plusSeconds(50));
            }
        });
    }
}
