package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.transport.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Neither the application's load nor its callbacks stop a recipe. */
@Tag("full")
final class RecipeIsolationTest extends SingleNode {
    /**
     * Runs the action on the client's thread: a watch's empty response takes a second, so the callback is attached
     * before it.
     */
    private static CompletableFuture<Void> inCallback(TenureClient of, Runnable action) {
        var watch = of.watch(KeyRange.key("trigger"));
        CompletableFuture<Void> done = watch.nextAsync().thenRun(action);
        of.set("trigger", "");
        return done;
    }

    @Test
    void aLockIsRenewedAndReleasedWhileItsClientIsBlockedAndAtItsRequestLimit() throws Exception {
        Duration timeToLive = Duration.ofSeconds(3);
        TenureClient busy = connect(options().withOutstanding(4, 1 << 20));
        HeldKey held = keepAlive(busy, timeToLive).claim("lock", "me").orElseThrow();
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        var _ = busy.watch(KeyRange.key("trigger")).nextAsync().thenRun(() -> {
            blocked.complete(null);
            unblock.join();
        });
        try {
            client.setExpiring("trigger", "", timeToLive.plusMillis(200));
            blocked.get();
            List<?> pending = IntStream.range(0, 4)
                    .mapToObj(i -> busy.setAsync("row", "x"))
                    .toList();
            assertThatThrownBy(() -> busy.set("row", "x")).hasMessageContaining("too many outstanding");

            Await.until(
                    "a whole time to live has passed",
                    () -> client.get("trigger").isEmpty());

            assertThat(held.isHeld()).isTrue();
            held.close();
            assertThat(client.get("lock")).isEmpty();
            assertThat(pending).noneMatch(write -> ((CompletableFuture<?>) write).isDone());
        } finally {
            unblock.complete(null);
        }
    }

    @Test
    void aCallbackMayReleaseALockButNotWaitForOne() throws Exception {
        KeepAlive alive = keepAlive(client, LONG);
        FencedLock lock = new FencedLock(alive, "lock", "me");
        HeldKey held = lock.acquire(LONG).orElseThrow();

        assertThatThrownBy(inCallback(client, () -> lock.acquire(LONG))::get)
                .hasMessageContaining("a blocking call in a callback");
        inCallback(client, held::close).get();

        Await.until("the key is deleted", () -> client.get("lock").isEmpty());
    }

    @Test
    void aBlockingCallbackForAnEndedRecipeDelaysNoOtherCallback() throws Exception {
        KeepAlive alive = keepAlive(client, LONG);
        int count = Runtime.getRuntime().availableProcessors() + 2;
        CountDownLatch called = new CountDownLatch(count);
        CountDownLatch unblock = new CountDownLatch(1);
        for (int i = 0; i < count; i++) {
            var _ = alive.claim("key/" + i, "me").orElseThrow().ended().thenRun(() -> {
                alive.close();
                called.countDown();
                awaitLatch(unblock);
            });
        }

        alive.close();

        try {
            assertThat(called.await(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            unblock.countDown();
        }
    }

    @Test
    void aCachedViewSurvivesAListenerThatThrowsBlocksOrInterrupts() throws Exception {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        CountDownLatch unblock = new CountDownLatch(1);
        CompletableFuture<CachedView> made = new CompletableFuture<>();
        try (CachedView view = new CachedView(client, "order", changes -> {
            String order = changes.get(0).value();
            heard.add(order);
            switch (order) {
                case "error" -> throw new AssertionError("thrown by the test's listener");
                case "interrupt" -> Thread.currentThread().interrupt();
                case "block" -> awaitLatch(unblock);
                case "close" -> made.join().close();
                default -> heard.add(client.get("order").orElseThrow());
            }
        })) {
            made.complete(view);
            for (String order : List.of("error", "interrupt", "block")) {
                client.set("order", order);
                assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo(order);
            }
            client.set("order", "read");
            Await.until("the view moves on", () -> view.get("order").equals(Optional.of("read")));
            unblock.countDown();
            assertThat(List.of(heard.take(), heard.take())).containsOnly("read");
            client.set("order", "close");
            assertThat(heard.take()).isEqualTo("close");
        }
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
