package io.tenure.cli.keys;

import io.tenure.cli.common.ExitCode;
import io.tenure.cli.terminal.ProcessTree;
import io.tenure.cli.terminal.StopSignals;
import io.tenure.client.recipes.HeldKey;
import io.tenure.command.Processes;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Supervises the command of {@code kv lock}, and stops it if the lock is lost or kv is asked to stop.
 *
 * <p>A lock that cannot be renewed counts as lost after 80% of its TTL. The command then gets SIGTERM, and SIGKILL at
 * most 10% of the TTL later, which is before the key can expire. That time counts from when the lock was last seen to
 * be held, so a kv that was paused kills the command at once.
 */
final class LockedProcess {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SCAN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long GRACE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long to wait after Ctrl-C before sending SIGTERM. A terminal sends Ctrl-C to the command too. A SIGTERM right
     * after it would disturb the command's own cleanup.
     */
    private static final Duration CTRL_C_HEAD_START = Duration.ofSeconds(2);

    private static final long KILL_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final Process process;
    private final ProcessTree tree;
    private final HeldKey lock;
    private final StopSignals signals;
    private final long graceNanos;
    private final long pollNanos;
    private long lastHeldNanos = System.nanoTime();
    private long nextScanNanos = lastHeldNanos;

    LockedProcess(Process process, HeldKey lock, Duration timeToLive, StopSignals signals) {
        this.process = process;
        this.lock = lock;
        this.signals = signals;
        tree = new ProcessTree(process.toHandle());
        graceNanos = Math.min(timeToLive.toNanos() / 10, GRACE_NANOS_MAX);
        pollNanos = Math.min(POLL_NANOS, graceNanos / 5);
        Thread supervisor = Thread.currentThread();
        var _ = process.onExit().thenRun(() -> LockSupport.unpark(supervisor));
    }

    /**
     * Waits until the command has ended, and returns the exit code for kv. Call it on the thread that created this
     * object.
     */
    int await(Duration killAfter, String key, PrintWriter err) {
        while (isHeld() && process.isAlive() && !signals.hasArrived()) {
            pause();
        }
        boolean hasExited = !process.isAlive();
        // Ctrl-C may end the command before kv notices its own signal.
        if (hasExited && process.exitValue() <= StopSignals.EXIT_CODE_BASE && !signals.hasArrived() && isHeld()) {
            return process.exitValue();
        }
        List<Long> survivors = stop(killAfter);
        if (!survivors.isEmpty()) {
            err.println("kv: these processes could not be stopped and now run without the lock: " + survivors);
        }
        if (!isHeld()) {
            err.println(
                    "kv: the lock " + KeyAnswers.quote(key) + " was lost: it could not be renewed in time, or its key"
                            + " was changed or deleted; "
                            + (hasExited
                                    ? "the command had exited with code " + process.exitValue()
                                    : "the command was stopped"));
            return ExitCode.UNKNOWN;
        }
        return survivors.isEmpty() ? Processes.exitCodeOf(process) : ExitCode.UNKNOWN;
    }

    /** Returns the IDs of the processes that are still running, such as those of another user. */
    private List<Long> stop(Duration killAfter) {
        if (signals.isCtrlC()) {
            awaitEndWhileHeld(CTRL_C_HEAD_START);
        }
        tree.terminate();
        awaitEndWhileHeld(killAfter);
        awaitEnd(() -> !isHeld() && System.nanoTime() - lastHeldNanos < graceNanos);
        long killNanos = System.nanoTime();
        do {
            tree.kill();
            pause();
        } while (tree.isRunning() && System.nanoTime() - killNanos < KILL_NANOS_MAX);
        return tree.runningIds();
    }

    private void awaitEndWhileHeld(Duration longest) {
        long startNanos = System.nanoTime();
        awaitEnd(() -> isHeld() && longest.compareTo(Duration.ofNanos(System.nanoTime() - startNanos)) > 0);
    }

    private void awaitEnd(BooleanSupplier mayWait) {
        while (mayWait.getAsBoolean() && tree.isRunning()) {
            pause();
        }
    }

    private boolean isHeld() {
        long nowNanos = System.nanoTime();
        boolean isHeld = lock.isHeld();
        if (isHeld) {
            lastHeldNanos = nowNanos;
        }
        return isHeld;
    }

    /** Only the direct child can be waited for; its descendants must be polled. */
    private void pause() {
        LockSupport.parkNanos(pollNanos);
        if (System.nanoTime() - nextScanNanos >= 0) {
            tree.scan();
            nextScanNanos = System.nanoTime() + SCAN_NANOS;
        }
    }
}
