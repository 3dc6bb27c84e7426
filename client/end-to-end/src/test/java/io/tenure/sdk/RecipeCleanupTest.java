package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.client.CallInterruptedException;
import io.tenure.client.KeyRange;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.transport.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Closing or interrupting a recipe leaves no key behind, and keeps the thread's interrupt flag. */
final class RecipeCleanupTest extends SingleNode {
    @Test
    void closingARecipeOnAnInterruptedThreadStillReleasesItsKey() {
        KeepAlive alive = keepAlive(client, LONG);
        for (int i = 0; i < 10; i++) {
            HeldKey lock = new FencedLock(alive, "lock", "me").acquire(LONG).orElseThrow();
            Registry.Registration listed = new Registry(alive, "up/").register("a", "here");
            Thread.currentThread().interrupt();
            lock.close();
            listed.close();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(keys(KeyRange.all())).isEmpty();
        }
        assertThat(alive.claim("last", "me")).isPresent();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> alive.claim("never", "me")).isInstanceOf(CallInterruptedException.class);
        alive.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(keys(KeyRange.all())).isEmpty();
    }

    @Test
    void anInterruptAtAnyMomentLeavesNoKey() throws Exception {
        KeepAlive alive = keepAlive(client, LONG);
        client.set("taken", "by somebody else");
        List<Callable<AutoCloseable>> recipes = List.of(
                () -> new FencedLock(alive, "free", "me").acquire(LONG).orElseThrow(),
                () -> new Election(alive, "taken").campaign("me"),
                () -> new Registry(alive, "up/").register("a", "here"));
        for (int round = 0; round < 120; round++) {
            Callable<AutoCloseable> recipe = recipes.get(round % recipes.size());
            CompletableFuture<Thread> started = new CompletableFuture<>();
            Future<Boolean> keptFlag = inThread(() -> {
                started.complete(Thread.currentThread());
                assertThat(catchThrowable(() -> {
                            while (true) {
                                recipe.call().close();
                            }
                        }))
                        .isInstanceOf(CallInterruptedException.class);
                return Thread.interrupted();
            });
            Thread thread = started.get();
            LockSupport.parkNanos(round * 40_000L); // Spreads the interrupts over all steps of the recipe.
            thread.interrupt();

            assertThat(keptFlag.get()).isTrue();
            Await.until("no key is left", () -> keys(KeyRange.all()).equals(List.of("taken")));
        }
    }

    @Test
    void aCampaignThatTimesOutLeavesNoCandidate() throws Exception {
        Election election = new Election(keepAlive(client, LONG), "leader");
        HeldKey first = election.campaign("first", Duration.ZERO).orElseThrow();

        assertThat(election.campaign("impatient", Duration.ZERO)).isEmpty();
        assertThat(election.campaign("late", Duration.ofMillis(300))).isEmpty();

        Await.until("only the leader is left", () -> keys(KeyRange.all()).equals(List.of("leader")));
        Future<HeldKey> next = inThread(() -> election.campaign("next", LONG).orElseThrow());
        awaitWaiters(1);
        first.close();
        assertThat(next.get().isHeld()).isTrue();
        assertThat(election.leader()).contains("next");
    }

    @Test
    void closingAKeepAliveEndsItsWaitersAndDeletesTheirQueueKeys() throws Exception {
        KeepAlive alive = keepAlive(client, LONG);
        client.set("taken", "by somebody else");
        Future<HeldKey> waiter = inThread(() -> new Election(alive, "taken").campaign("me"));
        awaitWaiters(1);

        alive.close();

        assertThat(keys(QUEUES)).isEmpty();
        assertThatThrownBy(waiter::get).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void aKeepAliveDeletesItsOwnKeysInBatches() throws Exception {
        KeepAlive alive = keepAlive(client, LONG);
        for (Future<HeldKey> claim : IntStream.range(0, 300)
                .mapToObj(i -> inThread(() ->
                        alive.claim("key/" + i + "x".repeat(i % 50), "me").orElseThrow()))
                .toList()) {
            claim.get();
        }
        long before = client.set("key/0", "taken over").index();

        alive.close();

        assertThat(client.set("end", "").index() - before).as("log entries").isLessThan(20);
        assertThat(keys(KeyRange.prefix("key/"))).containsExactly("key/0");
    }
}
