package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.Condition;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lock waiters are served in order, and the queue never decides who holds the lock. */
@Tag("full")
final class LockQueueTest extends SingleNode {
    private KeepAlive alive;

    @BeforeEach
    void startKeepAlive() {
        alive = keepAlive(client, LONG);
    }

    private Future<HeldKey> enqueue(KeepAlive of, String key) throws Exception {
        int before = (int) client.count(QUEUES);
        Future<HeldKey> waiter =
                inThread(() -> new FencedLock(of, key, "waiter").acquire(LONG).orElseThrow());
        awaitWaiters(before + 1);
        return waiter;
    }

    @Test
    void lockWaitersAreServedInOrderAndAReleaseWakesOnlyOneWaiter() throws Exception {
        int count = 40;
        HeldKey first = alive.claim("lock", "first").orElseThrow();
        List<Future<HeldKey>> waiters = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            waiters.add(enqueue(alive, "lock"));
        }
        long startNanos = System.nanoTime();
        long before = requests();

        first.close();
        for (Future<HeldKey> waiter : waiters) {
            waiter.get(1, TimeUnit.MINUTES).close();
        }

        long requests = requests() - before;
        long idlePollsEach = 1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        assertThat(requests).isBetween((long) count, count * (10 + idlePollsEach));
        assertThat(keys(KeyRange.all())).isEmpty();
    }

    @Test
    void aWaiterWarnsOnceIfTheKeyOfTheLockHasNoTtl() throws Exception {
        try (LoggedLines logged = new LoggedLines()) {
            HeldKey held = alive.claim("lock", "first").orElseThrow();
            Future<HeldKey> quiet = enqueue(alive, "lock");
            client.set("imported", "");
            Future<HeldKey> warned = enqueue(alive, "imported");
            logged.await("\"imported\" has no TTL");
            for (int i = 0; i < 20; i++) {
                client.set("imported", "change " + i);
            }
            client.delete("imported");
            held.close();
            warned.get().close();
            quiet.get().close();
            assertThat(logged.lines())
                    .filteredOn(line -> line.contains("will not expire"))
                    .hasSize(1);
        }
    }

    @Test
    void aLockHolderThatAcquiresAgainGoesToTheEndOfTheQueue() throws Exception {
        FencedLock lock = new FencedLock(alive, "lock", "first");
        HeldKey first = lock.acquire(LONG).orElseThrow();
        Future<HeldKey> waiter = enqueue(alive, "lock");

        first.close();

        assertThat(lock.acquire(Duration.ofMillis(1))).isEmpty();
        assertThat(waiter.get().token()).isGreaterThan(first.token());
    }

    @Test
    void waitersThatCrashOrGiveUpDoNotBlockOthersNorLetThemOvertake() throws Exception {
        HeldKey first = alive.claim("lock", "first").orElseThrow();
        Future<HeldKey> second = enqueue(alive, "lock");
        Future<HeldKey> cancelled = enqueue(alive, "lock");
        TenureClient crashing = connect(options());
        Future<HeldKey> crashed = enqueue(keepAlive(crashing, Duration.ofSeconds(2)), "lock");
        Future<HeldKey> last = enqueue(alive, "lock");

        crashing.close();
        cancelled.cancel(true);
        assertThat(new FencedLock(alive, "lock", "impatient").acquire(Duration.ofMillis(200)))
                .isEmpty();
        awaitWaiters(2);
        first.close();

        assertThatThrownBy(crashed::get).hasRootCauseMessage("the KeepAlive or its client is closed");
        second.get().close();
        last.get().close();
        assertThat(keys(KeyRange.all())).isEmpty();
    }

    @Test
    void aWaiterWhoseQueueKeyIsDeletedJoinsAgain() throws Exception {
        HeldKey first = alive.claim("lock", "first").orElseThrow();
        Future<HeldKey> second = enqueue(alive, "lock");
        Future<HeldKey> third = enqueue(alive, "lock");
        List<String> queue = keys(QUEUES);

        client.execute(Transaction.of(queue.stream().map(Step::delete).toList()));

        Await.until("the third waiter has joined again", () -> client.count(QUEUES) > 0);
        first.close();
        Await.until("one of them has the lock", () -> second.isDone() || third.isDone());
        List<Future<HeldKey>> inOrder = second.isDone() ? List.of(second, third) : List.of(third, second);
        for (Future<HeldKey> waiter : inOrder) {
            waiter.get().close();
        }
        assertThat(keys(KeyRange.all())).isEmpty();
    }

    @Test
    void locksWithLongOrNestedNamesHaveSeparateQueues() throws Exception {
        List<String> names = List.of("", "a", "a/", "a/b", "k".repeat(4095), "k".repeat(4096));
        List<HeldKey> holders = new ArrayList<>();
        List<Future<HeldKey>> waiters = new ArrayList<>();
        for (String name : names) {
            holders.add(alive.claim(name, "first").orElseThrow());
            waiters.add(enqueue(alive, name));
        }

        for (int i = names.size() - 1; i >= 0; i--) {
            holders.get(i).close();
            assertThat(waiters.get(i).get().token()).isEqualTo(revision(names.get(i)));
        }

        assertThatThrownBy(() -> new FencedLock(alive, "k".repeat(4097), "me").acquire(LONG))
                .isInstanceOf(InvalidRequestException.class);
        awaitWaiters(0);
    }

    @Test
    void queueKeysStayOutOfPrefixScansRegistriesAndViews() throws Exception {
        List<KeyEntry> reported = new CopyOnWriteArrayList<>();
        try (CachedView view = new CachedView(client, "", reported::addAll)) {
            assertThat(alive.claim("app/lock", "first")).isPresent();
            var _ = enqueue(alive, "app/lock");
            client.set("app/z", "1");
            Await.until("the listener has both keys", () -> reported.size() >= 2);

            assertThat(reported).map(KeyEntry::key).containsExactly("app/lock", "app/z");
            assertThat(view.snapshot().values()).containsOnlyKeys("app/lock", "app/z");
            assertThat(new Registry(alive, "").instances()).containsOnlyKeys("app/lock", "app/z");
            assertThat(keys(KeyRange.prefix("app/"))).containsExactly("app/lock", "app/z");
        }
    }

    @Test
    void aServiceRegistrationWaitsForATakenNameWithoutJoiningAQueue() throws Exception {
        client.setExpiring("up/a", "earlier process", Duration.ofMillis(300));
        var watch = client.watch(QUEUES);

        Registry.Registration listed = new Registry(alive, "up/").register("a", "now");

        assertThat(client.get("up/a")).contains("now");
        assertThat(watch.next().entries()).isEmpty();
        listed.close();
    }

    @Test
    void queueingAndNonQueueingClientsNeverHoldTheLockTogether() throws Exception {
        int turns = 15;
        List<Long> tokens = new CopyOnWriteArrayList<>();
        Callable<Void> queueing = () -> {
            for (int i = 0; i < turns; i++) {
                try (HeldKey held =
                        new FencedLock(alive, "lock", "new").acquire(LONG).orElseThrow()) {
                    incrementUnderLock(held.token(), tokens);
                }
            }
            return null;
        };
        Callable<Void> old = () -> {
            for (int i = 0; i < turns; i++) {
                long token = acquireWithoutQueue();
                incrementUnderLock(token, tokens);
                client.delete("lock", Condition.hasRevision("lock", token));
            }
            return null;
        };

        for (Future<Void> done : IntStream.range(0, 5)
                .mapToObj(i -> inThread(i % 2 == 0 ? queueing : old))
                .toList()) {
            done.get();
        }

        assertThat(client.get("count")).contains(Integer.toString(5 * turns));
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    /** Acquires the lock as older SDKs do, which have no queue. */
    private long acquireWithoutQueue() {
        while (true) {
            WriteResult claim = client.execute(Transaction.when(Condition.absent("lock"))
                    .then(Step.set("lock", "old").expiringIn(LONG)));
            if (claim.held()) {
                return claim.revision();
            }
        }
    }

    /** Loses an increment if two threads are in here at once. */
    private void incrementUnderLock(long token, List<Long> tokens) {
        Optional<String> count = client.get("count");
        tokens.add(token);
        assertThat(revision("lock")).isEqualTo(token);
        client.set("count", Integer.toString(Integer.parseInt(count.orElse("0")) + 1));
    }
}
