package io.tenure.sim.world;

import io.tenure.replica.Replica.Part;
import io.tenure.stage.Stage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A simulated thread that runs tasks and the turns of its stages, a few microseconds after a wake-up or timer. A turn
 * takes no virtual time, but the thread may stay busy afterwards.
 */
public final class SimThread {
    private static final long LATENCY_NANOS_MAX = 20_000;
    private static final long HICCUP_NANOS_MAX = 3_000_000;

    private final Timeline timeline;
    private final SimProcess process;
    private final RandomGenerator random;
    private final List<Part> parts;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    /** Which stages have thrown an exception. As in production, they get no more turns. */
    private final boolean[] ended;

    private Timeline.Event turn;
    private Timeline.Event wake;
    private boolean running;
    private boolean isWoken;
    private long busyUntil;

    SimThread(Timeline timeline, SimProcess process, RandomGenerator random, List<Part> parts) {
        this.timeline = timeline;
        this.process = process;
        this.random = random;
        this.parts = parts;
        this.ended = new boolean[parts.size()];
    }

    /** Connects the stages' wake-ups to this thread, and schedules the first turn. */
    void start() {
        for (Part part : parts) {
            part.wakeup().connect(() -> process.onWakeup(this, part));
        }
        wakeUp();
    }

    /** Schedules a turn. */
    void wakeUp() {
        isWoken = true;
        if (!running && turn == null) {
            schedule();
        }
    }

    /** Queues a task for this thread. */
    public void submit(Runnable task) {
        tasks.add(task);
        wakeUp();
    }

    boolean isRunning() {
        return running;
    }

    /** Blocks the thread until {@code time}, for example while it waits for the disk. */
    void stayBusyUntil(long time) {
        busyUntil = Math.max(busyUntil, time);
    }

    /** Runs a turn immediately if the thread is free, to simulate a race with the thread that woke it. */
    void turnAtOnce() {
        if (!running && timeline.now() >= busyUntil && process.isRunnable()) {
            takeTurn();
        }
    }

    private void schedule() {
        long latency =
                random.nextInt(200) == 0 ? random.nextLong(HICCUP_NANOS_MAX) : random.nextLong(LATENCY_NANOS_MAX);
        long time = Math.max(Math.max(timeline.now(), busyUntil), process.pausedUntil()) + latency;
        boolean isGateway = process.gatewayThread() == this;
        turn = timeline.at(isGateway ? process.node().putOffToEndOfLease(time) : time, this::onTurnDue);
    }

    private void onTurnDue() {
        turn = null;
        if (!process.isAlive() || running) {
            return;
        }
        if (timeline.now() < Math.max(busyUntil, process.pausedUntil())) {
            schedule();
        } else {
            takeTurn();
        }
    }

    private void takeTurn() {
        if (turn != null) {
            turn.cancel();
            turn = null;
        }
        running = true;
        isWoken = false;
        boolean goesOn = process.inTurn(this::work);
        running = false;
        if (!goesOn) {
            return;
        }
        if (isWoken) {
            schedule();
        }
        armWake();
    }

    private void work() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        for (int i = 0; i < ended.length; i++) {
            if (!ended[i]) {
                ended[i] = true;
                if (process.work(this, parts.get(i))) {
                    isWoken = true;
                }
                ended[i] = false;
            }
        }
    }

    private void armWake() {
        long local = Stage.NEVER;
        for (int i = 0; i < ended.length; i++) {
            if (!ended[i]) {
                local = Math.min(local, parts.get(i).stage().wakeAtNanos());
            }
        }
        long real = local == Stage.NEVER ? Timeline.NEVER : process.clock().realTimeOf(local);
        if (real == Timeline.NEVER || (wake != null && wake.time() <= real)) {
            return;
        }
        if (wake != null) {
            wake.cancel();
        }
        wake = timeline.at(real, this::onWake);
    }

    private void onWake() {
        wake = null;
        if (process.isAlive()) {
            wakeUp();
        }
    }
}
