package io.tenure.replica.check;

import io.tenure.kv.store.Applier;
import io.tenure.kv.store.HashJob;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;

/**
 * Hashes point-in-time views of the store on its own thread. It pauses for as long as it works, so it uses about half a
 * CPU.
 */
public final class HashStage implements Stage {
    /**
     * The capacity of the job queue. It can be small, because all but the newest job are cancelled and end in their
     * first step.
     */
    private static final int JOBS_MAX = 4;
    /** Limits the pause after a step. A step that took longer than this was probably waiting for a CPU, not working. */
    private static final long PAUSE_NANOS_MAX = 10_000_000;

    private final Applier applier;
    private final Clock clock;
    private final Inbox<HashJob> jobs;
    private final Wakeable applierWakeup;
    private final Wakeable raftWakeup;
    private HashJob job;
    private long resumeAtNanos;

    public HashStage(Applier applier, Clock clock, Wakeable ownWakeup, Wakeable applierWakeup, Wakeable raftWakeup) {
        this.applier = applier;
        this.clock = clock;
        this.jobs = new Inbox<>(JOBS_MAX, ownWakeup);
        this.applierWakeup = applierWakeup;
        this.raftWakeup = raftWakeup;
    }

    /**
     * Requests a hash of the state at this index. Call it on the Raft agent's thread, before the applier gets any later
     * entry.
     */
    public HashJob hashAt(long index) {
        HashJob ordered = new HashJob(index, jobs::offer);
        applier.orderHash(ordered);
        applierWakeup.wake();
        return ordered;
    }

    @Override
    public int doWork() {
        if (job == null) {
            return jobs.drain(this::take, 1);
        }
        long startNanos = clock.nanoTime();
        if (startNanos - resumeAtNanos < 0) {
            return 0;
        }
        if (job.hashSome()) {
            long endNanos = clock.nanoTime();
            resumeAtNanos = endNanos + Math.min(endNanos - startNanos, PAUSE_NANOS_MAX);
            return 0;
        }
        job = null;
        applierWakeup.wake(); // The applier can now free the memory that the hash job has pinned.
        raftWakeup.wake();
        return 1;
    }

    private void take(HashJob next) {
        job = next;
        resumeAtNanos = clock.nanoTime();
    }

    @Override
    public long wakeAtNanos() {
        return job == null ? NEVER : resumeAtNanos;
    }

    @Override
    public String roleName() {
        return "check";
    }
}
