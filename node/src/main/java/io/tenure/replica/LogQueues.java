package io.tenure.replica;

import io.tenure.cluster.PeerRepairs;
import io.tenure.model.PendingClusterTime;
import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.model.status.DiskSpace;
import io.tenure.raft.Output;
import io.tenure.raft.Persist;
import io.tenure.raft.TimeReading;
import io.tenure.stage.Inbox;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** The queues and counters between the Raft agent and the log stage. */
final class LogQueues {
    /**
     * The capacity of the queue of log writes. It can be small, because each disk write takes everything that has
     * accumulated.
     */
    private static final int PERSISTS_MAX = 8;

    /** The capacity of the queue of disk tasks: enough for two log reads per peer and the chunks of one snapshot. */
    private static final int DISK_TASKS_MAX = 128;

    final Inbox<Persist> persists;
    final Inbox<Output.DiskTask> diskTasks;
    final PeerRepairs repairs;
    final PendingClusterTime time;
    final AtomicLong commitIndex = new AtomicLong();

    /**
     * The index that a backup or a purge needs the next snapshot to include. The Raft agent resets the value to 0 on
     * taking the request.
     */
    final AtomicLong wantedSnapshot = new AtomicLong();

    /** Waits for an image of the store, from which a backup is streamed. The Raft agent resets it to null likewise. */
    final AtomicReference<CompletableFuture<SnapshotTask>> wantedImage = new AtomicReference<>();

    final CommitDelays delays = new CommitDelays();

    /** All writes up to this sequence number are synced. */
    final AtomicLong persistedSeq = new AtomicLong();

    /** The last snapshot from a leader that was verified. */
    final AtomicReference<ReceivedSnapshot> received = new AtomicReference<>();

    final AtomicReference<DiskSpace> disk = new AtomicReference<>(DiskSpace.UNKNOWN);

    /** How many fsyncs the journal has completed. A change wakes nobody, because it only postpones a deadline. */
    final AtomicLong fsyncs;

    LogQueues(Wakeups wakeups, AtomicLong fsyncs, TimeReading storedTime) {
        this.fsyncs = fsyncs;
        persists = new Inbox<>(PERSISTS_MAX, wakeups.log, wakeups.raft);
        diskTasks = new Inbox<>(DISK_TASKS_MAX, wakeups.log);
        repairs = new PeerRepairs(wakeups.log, wakeups.raft);
        time = new PendingClusterTime(storedTime, wakeups.log);
    }
}
