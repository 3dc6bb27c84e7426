package io.tenure.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.FakeCluster;
import io.tenure.client.TenureClient;
import io.tenure.protocol.SleepClock;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks on a machine whose wall clock jumps, as it does after a sleep. No regular renewal falls into a test. */
@Timeout(30)
final class SleepTest {
    private static final Duration TIME_TO_LIVE = Duration.ofHours(1);

    private final AtomicLong aheadMillis = new AtomicLong();
    private final SleepClock clock =
            new SleepClock(System::nanoTime, () -> System.currentTimeMillis() + aheadMillis.get());
    private final FakeCluster cluster = new FakeCluster(1);
    private final TenureClient client = TenureClient.connect(cluster.options());
    private final KeepAlive keepAlive = new KeepAlive(client, TIME_TO_LIVE, clock);
    private final Semaphore renewals = new Semaphore(0);
    private final List<String> deletedKeys = new CopyOnWriteArrayList<>();
    private volatile Supplier<ClientReply.Builder> onRenewal = () -> reply(true);
    private volatile Runnable onOtherWrite = () -> {};

    @BeforeEach
    void respondToTransactions() {
        cluster.script = (node, request) -> {
            if (!request.hasTransaction()) {
                return null;
            } else if (request.getTransaction().getSteps(0).getKind() == StepKind.EXPIRE) {
                renewals.release();
                return onRenewal.get();
            } else if (request.getTransaction().getSteps(0).getKind() == StepKind.DELETE) {
                deletedKeys.add(request.getTransaction().getSteps(0).getKey().toStringUtf8());
            }
            onOtherWrite.run();
            return reply(true);
        };
    }

    @AfterEach
    void close() {
        keepAlive.close();
        client.close();
        cluster.close();
    }

    @Test
    void aLockIsRenewedAtOnceAndEndsIfAnotherProcessHasIt() throws Exception {
        HeldKey lock = claim();
        onRenewal = () -> reply(false);
        jump(Duration.ofMinutes(1));

        lock.ended().get();
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void aLockThatExpiredDuringTheSleepIsNotHeldEvenForAMoment() {
        HeldKey lock = claim();
        onRenewal = () -> reply(false);
        jump(Duration.ofDays(1));

        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void aStepOfTheWallClockCostsNoLock() throws Exception {
        HeldKey lock = claim();
        jump(Duration.ofDays(1));

        assertThat(lock.isHeld()).isTrue();
        assertThat(renewals.tryAcquire()).isTrue();
        jump(Duration.ofDays(-2));
        assertThat(Duration.ofNanos(lock.leftNanos())).isBetween(TIME_TO_LIVE.dividedBy(2), TIME_TO_LIVE);
    }

    @Test
    void aLockEndsIfOnlyARenewalFromBeforeTheSleepIsAnswered() throws Exception {
        HeldKey lock = claim();
        onRenewal = () -> {
            onRenewal = () -> FakeCluster.SILENCE;
            jump(Duration.ofDays(1));
            return reply(true);
        };
        jump(Duration.ofMinutes(1));

        lock.ended().get();
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void aLockThatWasGivenUpIsNotDeletedWhileItsHolderStillHasTimeToStop() throws Exception {
        HeldKey lock = claim();
        onRenewal = () -> FakeCluster.SILENCE;
        jump(TIME_TO_LIVE.multipliedBy(85).dividedBy(100));
        lock.ended().get();

        // The first task follows the one that has ended the lock, and the second follows all that this has made due.
        Semaphore timerIsIdle = new Semaphore(0);
        keepAlive.after(0, () -> keepAlive.after(0, timerIsIdle::release));
        timerIsIdle.acquire();
        keepAlive.claim("later", "mine").orElseThrow().close();

        assertThat(deletedKeys).containsOnly("later");
    }

    @Test
    void aClaimFromBeforeTheSleepIsCheckedBeforeItIsReturned() {
        onOtherWrite = () -> jump(Duration.ofDays(1));
        onRenewal = () -> reply(false);

        assertThat(keepAlive.claim("lock", "mine")).isEmpty();
    }

    private HeldKey claim() {
        return keepAlive.claim("lock", "mine").orElseThrow();
    }

    private void jump(Duration length) {
        aheadMillis.addAndGet(length.toMillis());
    }

    private static ClientReply.Builder reply(boolean isOurs) {
        return ClientReply.newBuilder()
                .setOutcome(Outcome.DONE)
                .setIndex(5)
                .setTransaction(TransactionReply.newBuilder()
                        .setHeld(isOurs)
                        .setChanged(isOurs)
                        .setSettled(true)
                        .addSteps(StepReply.newBuilder().setSkipped(!isOurs)));
    }
}
