package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.transport.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Recipes outlast a cluster that is down for longer than their keys can be trusted, and longer than the client's
 * timeout.
 */
@Tag("full")
final class RecipeOutagesTest extends SingleNode {
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(4);

    private TenureClient impatientClient() {
        return connect(options().withTimeout(Duration.ofSeconds(1)));
    }

    @Test
    void aRegistrationAndAQueuePositionSurviveAnOutageButALostLockStaysLost() throws Exception {
        KeepAlive alive = keepAlive(client, TIME_TO_LIVE);
        Registry.Registration listed = new Registry(alive, "up/").register("a", "here");
        long registered = revision("up/a");
        HeldKey lock = alive.claim("lock", "me").orElseThrow();
        Future<HeldKey> waiter = inThread(
                () -> new FencedLock(alive, "lock", "next").acquire(LONG).orElseThrow());
        awaitWaiters(1);
        HeldKey blocker = keepAlive(client, LONG).claim("other", "me").orElseThrow();
        Future<HeldKey> queued = inThread(
                () -> new FencedLock(alive, "other", "next").acquire(LONG).orElseThrow());
        awaitWaiters(2);
        List<String> queue = keys(QUEUES);

        stopNode();
        lock.ended().get();
        startNode();

        // Wait for the lost lock's key to expire. By then, any other key that was not renewed would have expired too.
        assertThat(waiter.get().token()).isGreaterThan(lock.token());
        assertThat(lock.isHeld()).isFalse();
        assertThat(revision("up/a")).isEqualTo(registered);
        awaitWaiters(1);
        assertThat(keys(QUEUES)).isSubsetOf(queue);
        blocker.close();
        assertThat(queued.get().isHeld()).isTrue();
        listed.close();
        assertThat(client.get("up/a")).isEmpty();
    }

    @Test
    void theElectionLoopLeadsAgainAfterAnOutage() throws Exception {
        TenureClient impatient = impatientClient();
        Election election = new Election(keepAlive(impatient, Duration.ofSeconds(2)), "leader");
        BlockingQueue<HeldKey> terms = new LinkedBlockingQueue<>();
        CountDownLatch resigned = new CountDownLatch(1);
        Future<?> loop = inThread(() -> {
            while (true) {
                try (HeldKey leadership = election.campaign("a")) {
                    terms.add(leadership);
                    leadership.ended().get();
                }
                resigned.countDown();
            }
        });
        HeldKey first = terms.take();

        stopNode();
        Await.until("the loop has resigned or failed", () -> resigned.getCount() == 0 || loop.isDone());
        // Let two requests time out, so that the election loop's next campaign request has timed out as well.
        assertThatThrownBy(election::leader).isInstanceOf(NotDoneException.class);
        assertThatThrownBy(election::leader).isInstanceOf(NotDoneException.class);
        startNode();

        Await.until("it leads again or has failed", () -> terms.stream().anyMatch(HeldKey::isHeld) || loop.isDone());
        assertThat(loop).isNotDone();
        assertThat(terms.take().token()).isGreaterThan(first.token());
    }

    @Test
    void aLockReleaseDuringAnOutageIsCompletedAfterwards() throws Exception {
        KeepAlive alive = keepAlive(impatientClient(), LONG);
        HeldKey held = new FencedLock(alive, "lock", "me").acquire(LONG).orElseThrow();

        stopNode();
        held.close();
        startNode();

        Await.until("the key is deleted", () -> keys(KeyRange.all()).isEmpty());
    }

    @Test
    void anInstanceWhoseKeyIsDeletedRegistersAgain() throws Exception {
        Registry registry = new Registry(keepAlive(client, Duration.ofSeconds(1)), "up/");
        Registry.Registration listed = registry.register("a", "here");

        client.delete("up/a");

        Await.until("it is listed again", () -> registry.instances().containsKey("a"));
        listed.close();
        assertThat(registry.instances()).isEmpty();
    }
}
