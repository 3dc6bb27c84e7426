package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.protocol.Transport;
import io.tenure.stage.Stage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NettyStageRunnerTest {
    private final EventLoopGroup group = Transport.best().newGroup(1, new DefaultThreadFactory("stage", true));
    private final EventLoop loop = group.next();
    private final AtomicReference<Throwable> fatal = new AtomicReference<>();
    private final NettyStageRunner runner = new NettyStageRunner(loop, System::nanoTime, fatal::set);
    private final AtomicInteger turns = new AtomicInteger();
    private final AtomicInteger closes = new AtomicInteger();
    private volatile int turnsWanted;

    /** A stage that counts how often it runs and how often it is closed. */
    private final class Counting implements Stage {
        private final Runnable work;
        private final LongSupplier wakeAtNanos;

        Counting(Runnable work, LongSupplier wakeAtNanos) {
            this.work = work;
            this.wakeAtNanos = wakeAtNanos;
        }

        @Override
        public int doWork() {
            assertThat(loop.inEventLoop()).isTrue();
            turns.incrementAndGet();
            work.run();
            return turns.get() < turnsWanted ? 1 : 0;
        }

        @Override
        public long wakeAtNanos() {
            return wakeAtNanos.getAsLong();
        }

        @Override
        public void onClose() {
            assertThat(loop.inEventLoop()).isTrue();
            closes.incrementAndGet();
        }

        @Override
        public String roleName() {
            return "counting";
        }
    }

    @AfterEach
    void shutDown() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void aStageRunsOnceAtStartAndAgainWhenWoken() throws Exception {
        runner.wake();
        runner.start(new Counting(() -> {}, () -> Stage.NEVER));
        Await.until("the first turn", () -> turns.get() == 1);

        runner.wake();
        Await.until("the second turn", () -> turns.get() == 2);
        onLoop(() -> {});
        assertThat(turns).hasValue(2);
    }

    @Test
    void simultaneousWakeUpsRunTheStageOnce() throws Exception {
        runner.start(new Counting(() -> {}, () -> Stage.NEVER));
        onLoop(() -> {
            for (int i = 0; i < 100; i++) {
                runner.wake();
            }
        });
        onLoop(() -> {});

        assertThat(turns).hasValue(2);
    }

    @Test
    void aWakeUpWhileTheStageRunsMakesItRunAgain() throws Exception {
        runner.start(new Counting(
                () -> {
                    if (turns.get() < 5) {
                        runner.wake();
                    }
                },
                () -> Stage.NEVER));

        Await.until("five turns", () -> turns.get() == 5);
    }

    @Test
    void aStageThatLeavesWorkUnfinishedRunsAgain() throws Exception {
        turnsWanted = 5;
        runner.start(new Counting(() -> {}, () -> Stage.NEVER));

        Await.until("five turns", () -> turns.get() == 5);
        onLoop(() -> {});
        assertThat(turns).hasValue(5);
    }

    /**
     * The stage that applies entries has a long backlog after a large snapshot, and must not delay the heartbeat timer.
     * The delay is measured in turns, so that a busy machine does not affect it.
     */
    @ParameterizedTest
    @CsvSource({"false, " + NettyStageRunner.TURNS_IN_A_ROW_MAX, "true, 22"})
    void aStageWithEndlessWorkKeepsNoTimerWaiting(boolean isWokenMeanwhile, int turnsMax) {
        turnsWanted = Integer.MAX_VALUE;
        AtomicInteger turnsBeforeTimer = new AtomicInteger();
        runner.start(new Counting(
                () -> {
                    if (turns.get() == 1) {
                        var _ = loop.schedule(() -> turnsBeforeTimer.set(turns.get()), 0, TimeUnit.MILLISECONDS);
                    }
                    if (isWokenMeanwhile && turnsWanted > 0) {
                        runner.wake();
                    }
                    long end = System.nanoTime() + TimeUnit.MICROSECONDS.toNanos(50);
                    while (System.nanoTime() - end < 0) {
                        Thread.onSpinWait();
                    }
                },
                () -> Stage.NEVER));
        Await.until("the timer", () -> turnsBeforeTimer.get() > 0);
        turnsWanted = 0;
        assertThat(turnsBeforeTimer).hasValueLessThanOrEqualTo(turnsMax);
    }

    @Test
    void noWakeUpFromConcurrentThreadsIsLost() throws Exception {
        AtomicInteger put = new AtomicInteger();
        AtomicInteger seen = new AtomicInteger();
        runner.start(new Counting(() -> seen.set(put.get()), () -> Stage.NEVER));
        Thread[] wakers = new Thread[3];
        for (int i = 0; i < wakers.length; i++) {
            wakers[i] = new Thread(() -> {
                for (int j = 0; j < 20_000; j++) {
                    put.incrementAndGet();
                    runner.wake();
                }
            });
            wakers[i].start();
        }
        for (Thread waker : wakers) {
            waker.join();
        }

        Await.until("the turn after the last wake-up", () -> seen.get() == 60_000);
    }

    @Test
    void aStageIsWokenAtItsRequestedTimeAndNotBefore() {
        long wakeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50);
        AtomicReference<Long> woken = new AtomicReference<>();
        runner.start(new Counting(
                () -> {
                    if (turns.get() == 2) {
                        woken.set(System.nanoTime());
                    }
                },
                () -> woken.get() == null ? wakeNanos : Stage.NEVER));

        Await.until("the wake-up", () -> woken.get() != null);
        assertThat(woken.get() - wakeNanos).isGreaterThanOrEqualTo(0);
        assertThat(turns).hasValue(2);
    }

    @Test
    void aStageThatRequestsImmediateWakeUpsRunsOncePerRequest() throws Exception {
        runner.start(new Counting(() -> {}, () -> turns.get() < 10 ? System.nanoTime() : Stage.NEVER));

        Await.until("ten turns", () -> turns.get() == 10);
        onLoop(() -> {});
        assertThat(turns).hasValue(10);
    }

    @Test
    void anEarlierWakeUpReplacesALaterOne() {
        long farNanos = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
        long nearNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20);
        runner.start(new Counting(() -> {}, () -> switch (turns.get()) {
            case 1 -> farNanos;
            case 2 -> nearNanos;
            default -> Stage.NEVER;
        }));
        Await.until("the first turn", () -> turns.get() == 1);
        runner.wake();

        Await.until("the wake-up", () -> turns.get() == 3);
    }

    @Test
    void anExceptionInAStageIsFatalAndStopsTheStage() throws Exception {
        IllegalStateException broken = new IllegalStateException("broken");
        runner.start(new Counting(
                () -> {
                    throw broken;
                },
                () -> Stage.NEVER));

        Await.until("the report", () -> fatal.get() != null);
        assertThat(fatal.get()).isSameAs(broken);
        runner.wake();
        onLoop(() -> {});
        assertThat(turns).hasValue(1);
    }

    @Test
    void aStageThatIsStoppedIsClosedOnceAndNeverRunsAgain() throws Exception {
        runner.start(new Counting(() -> {}, () -> Stage.NEVER));
        runner.stop().get(1, TimeUnit.MINUTES);
        runner.stop().get(1, TimeUnit.MINUTES);

        runner.wake();
        onLoop(() -> {});

        assertThat(turns).hasValue(1);
        assertThat(closes).hasValue(1);
        assertThat(fatal.get()).isNull();
    }

    private void onLoop(Runnable task) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        loop.execute(() -> {
            task.run();
            // Queue the signal, so that it fires after any tasks that the action has queued.
            loop.execute(done::countDown);
        });
        assertThat(done.await(1, TimeUnit.MINUTES)).isTrue();
    }
}
