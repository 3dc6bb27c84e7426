package io.tenure.cli.directory;

import java.time.Duration;

/** Decides when an export's command runs, and what the host reports. It uses no clock, file or process. */
final class ReloadState {
    private static final int DOUBLINGS_MAX = 5;

    private sealed interface Phase {}

    /** The failure is that of the last run, or null. */
    private record Idle(String failure) implements Phase {}

    /** A change of the files resets the retries, but not the failures in a row. */
    private record Due(long atNanos, int retries, int failuresInARow) implements Phase {}

    /** The files are those at the start of the run, or null if they are unknown. A change outdates the run. */
    private record Running(Due run, HostReport files, boolean isOutdated) implements Phase {}

    private final int retriesMax;
    private Phase phase = new Idle(null);

    /** The state of the files now, and the latest state whose outcome is known. Each is null at first. */
    private HostReport shown;

    private HostReport result;

    ReloadState(int retriesMax) {
        this.retriesMax = retriesMax;
    }

    /** The pause before a retry doubles from 1 second to 32. */
    static Duration pauseAfter(int retries) {
        return Duration.ofSeconds(1L << Math.min(retries, DOUBLINGS_MAX));
    }

    void request(long nowNanos) {
        phase = phase instanceof Running running
                ? new Running(running.run, running.files, true)
                : new Due(nowNanos, 0, phase instanceof Due due ? due.failuresInARow : 0);
    }

    /** Records that the command of an earlier export still runs. Another run must follow it. */
    void inheritRun() {
        phase = new Running(new Due(0, 0, 0), null, true);
    }

    void onShown(HostReport files) {
        shown = files;
        if (phase instanceof Idle idle) {
            conclude(files, idle.failure);
        }
    }

    /** Returns whether the caller must start a run now, and call {@link #onEnd} after it. */
    boolean startIfDue(long nowNanos) {
        if (phase instanceof Due due && nowNanos - due.atNanos >= 0) {
            phase = new Running(due, shown, false);
            return true;
        }
        return false;
    }

    /** Takes the reason why the run has failed, or null. */
    void onEnd(String failure, long nowNanos) {
        Running ended = (Running) phase;
        int retries = ended.run.retries;
        int failures = ended.run.failuresInARow + 1;
        if (ended.isOutdated) {
            // Under steady changes, the next run is always due, and takes the place of a retry.
            boolean isFinal = failure == null || failures > retriesMax;
            phase = new Due(nowNanos, 0, isFinal ? 0 : failures);
            if (isFinal) {
                conclude(ended.files, failure);
            }
        } else if (failure != null && retries < retriesMax) {
            phase = new Due(nowNanos + pauseAfter(retries).toNanos(), retries + 1, failures);
        } else {
            phase = new Idle(failure);
            conclude(shown, failure);
        }
    }

    private void conclude(HostReport files, String failure) {
        if (files != null) {
            result = failure == null ? files : files.with(HostReport.FAILED, failure);
        }
    }

    boolean isIdle() {
        return phase instanceof Idle;
    }

    boolean hasSucceeded() {
        return phase instanceof Idle idle && idle.failure == null;
    }

    HostReport result() {
        return result;
    }
}
