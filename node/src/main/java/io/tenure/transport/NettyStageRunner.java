package io.tenure.transport;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.stage.WakeupFlag;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs one {@link Stage} on a Netty event loop, when it is woken or its timer is due. At most one turn is running or
 * queued. The runner is created before its stage, whose inboxes need it; wake-ups before {@link #start} are not lost.
 * Any thread may wake, start and stop it.
 */
public final class NettyStageRunner implements Wakeable {
    /** After this many consecutive turns of a busy stage, the event loop polls its sockets. */
    static final int TURNS_IN_A_ROW_MAX = 4;

    private final EventLoop loop;
    private final Clock clock;
    private final Consumer<Throwable> fatal;
    private final Runnable turn = this::turn;
    private final WakeupFlag wakeupFlag = new WakeupFlag();

    private volatile boolean running;
    private Stage stage;
    private int turnsInARow;
    private Future<?> alarm;
    private long alarmNanos = Stage.NEVER;

    /**
     * Makes a runner without a stage.
     *
     * @param clock the clock that {@link Stage#wakeAtNanos} refers to
     * @param fatal gets whatever a turn throws; the stage gets no turn after that. Called on the event loop
     */
    public NettyStageRunner(EventLoop loop, Clock clock, Consumer<Throwable> fatal) {
        this.loop = loop;
        this.clock = clock;
        this.fatal = fatal;
    }

    /** Starts the stage, whose first turn comes at once. Once only. */
    public void start(Stage stageToRun) {
        loop.execute(() -> {
            stage = stageToRun;
            running = true;
            try {
                stage.onStart();
            } catch (RuntimeException | Error e) {
                fail(e);
                return;
            }
            turn();
        });
    }

    /** Stops the turns, and closes the stage on the event loop. The future completes once it is closed. */
    public CompletableFuture<Void> stop() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        loop.execute(() -> {
            boolean wasRunning = running;
            running = false;
            cancelAlarm();
            try {
                if (wasRunning) {
                    stage.onClose();
                }
                stopped.complete(null);
            } catch (RuntimeException | Error e) {
                stopped.completeExceptionally(e);
            }
        });
        return stopped;
    }

    @Override
    public void wake() {
        if (wakeupFlag.set() && running) {
            loop.execute(turn);
        }
    }

    private void turn() {
        if (!running) {
            return;
        }
        // Clear the flag before the work, so that anything queued from now on wakes the stage again.
        wakeupFlag.clear();
        try {
            if (stage.doWork() > 0) {
                goOn();
            } else {
                turnsInARow = 0;
                wakeAt(stage.wakeAtNanos());
            }
        } catch (Exception | Error e) {
            fail(e);
        }
    }

    private void goOn() {
        if (++turnsInARow < TURNS_IN_A_ROW_MAX) {
            wake();
        } else if (wakeupFlag.set()) {
            turnsInARow = 0;
            // Use a timer, not a task, so that the event loop polls its sockets before the next turn.
            var _ = loop.schedule(turn, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void wakeAt(long nanos) {
        if (nanos == Stage.NEVER) {
            // Let a scheduled timer fire needlessly once, which is cheaper than cancelling it each time.
            return;
        }
        long delayNanos = nanos - clock.nanoTime();
        if (delayNanos <= 0) {
            wake();
        } else if (alarm == null || nanos - alarmNanos < 0) {
            cancelAlarm();
            alarmNanos = nanos;
            alarm = loop.schedule(this::onAlarm, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void onAlarm() {
        alarm = null;
        if (!running) {
            return;
        }
        try {
            long wakeAtNanos = stage.wakeAtNanos();
            if (wakeAtNanos == Stage.NEVER || wakeAtNanos - clock.nanoTime() > 0) {
                // The wake-up time was postponed after the timer was set.
                wakeAt(wakeAtNanos);
                return;
            }
        } catch (RuntimeException | Error e) {
            fail(e);
            return;
        }
        turn();
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
            alarm = null;
        }
    }

    private void fail(Throwable thrown) {
        running = false;
        cancelAlarm();
        fatal.accept(thrown);
    }
}
