package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.client.CallInterruptedException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Watch;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Counter;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** An interrupted call throws nothing that a program would retry. */
final class InterruptsTest extends SingleNode {
    @Test
    void noCallStartsOnAnInterruptedThread() {
        KeepAlive alive = keepAlive(client, LONG);
        client.set("kept", "1");
        Watch watch = client.watch(KeyRange.all());
        Map<String, ThrowingCallable> calls = Map.ofEntries(
                Map.entry("get", () -> client.get("kept")),
                Map.entry("set", () -> client.set("new", "1")),
                Map.entry("deleteAll", () -> client.deleteAll(KeyRange.all())),
                Map.entry("scan", () -> client.scan(Scan.of(KeyRange.all()))),
                Map.entry("next", watch::next),
                Map.entry("status", client::status),
                Map.entry("members", client::members),
                Map.entry("transfer", () -> client.transfer(0)),
                Map.entry("users", () -> client.users().remove("alice")),
                Map.entry("counter", () -> new Counter(client, "count").add(1)),
                Map.entry("lock", () -> new FencedLock(alive, "lock", "me").acquire(LONG)),
                Map.entry("campaign", () -> new Election(alive, "leader").campaign("me", LONG)),
                Map.entry("register", () -> new Registry(alive, "up/").register("a", "here")),
                Map.entry("view", () -> new CachedView(client, "up/").close()));

        calls.forEach((name, call) -> {
            Thread.currentThread().interrupt();
            Throwable failure = catchThrowable(call);
            assertThat(Thread.interrupted()).as(name).isTrue();
            assertThat(failure).as(name).isInstanceOf(CallInterruptedException.class);
        });

        assertThat(keys(KeyRange.all())).containsExactly("kept");
    }

    @Test
    void anInterruptedWatchMissesNoChange() throws Exception {
        Watch watch = client.watch(KeyRange.all());
        CompletableFuture<Thread> started = new CompletableFuture<>();
        Future<Throwable> failure = inThread(() -> catchThrowable(() -> {
            while (true) {
                watch.next();
                started.complete(Thread.currentThread());
            }
        }));

        started.get().interrupt();

        assertThat(failure.get()).isInstanceOf(CallInterruptedException.class);
        client.set("later", "1");
        List<KeyEntry> changes = List.of();
        while (changes.isEmpty()) {
            changes = watch.next().entries();
        }
        assertThat(changes).extracting(KeyEntry::key).containsExactly("later");
    }
}
