package io.tenure.replica;

import io.tenure.kv.store.SessionTable;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotRequest;
import io.tenure.raft.EntryId;
import io.tenure.raft.EntryList;
import io.tenure.raft.EntryRange;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.replica.users.UserLines;
import io.tenure.replica.write.ReplicaState;
import java.util.List;

/**
 * Keeps the session table and the positions of {@code USER} entries in step with the log, including its uncommitted
 * end. Confined to the Raft agent's thread.
 */
final class SessionTracker {
    private final RaftView raft;
    private final SessionTable sessions;
    private final SessionMeter meter;
    private final UserLines userLines;
    private final LogQueues log;
    private final SnapshotSchedule snapshots;

    /** The session table includes the log entries up to this index. */
    private long trackedIndex;

    private EntryId installedLast;

    SessionTracker(ReplicaState state, LogQueues log, SnapshotSchedule snapshots) {
        this.raft = state.raft();
        this.sessions = state.sessions();
        this.meter = new SessionMeter(sessions);
        this.userLines = state.userLines();
        this.log = log;
        this.snapshots = snapshots;
        trackedIndex = raft.log().lastIndex();
    }

    /**
     * Must follow every step of the core, so that the next request is looked up in a current table.
     *
     * @param truncatedFrom the lowest index that the step has truncated, or 0
     */
    void afterStep(long truncatedFrom) {
        if (raft.role() != Role.LEADER) {
            sessions.dropHashes();
        }
        trackInstalledSnapshot();
        trackLogChanges(truncatedFrom);
    }

    void endTurn(long now) {
        sessions.onCommit(raft.commitIndex());
        meter.endTurn(now, raft.commitIndex());
    }

    SessionMeter meter() {
        return meter;
    }

    /** If a snapshot has replaced the log, restores the session table from it. */
    private void trackInstalledSnapshot() {
        EntryId installed = raft.installed();
        if (installed == null || installed.equals(installedLast)) {
            return;
        }
        installedLast = installed;
        ReceivedSnapshot received = log.received.get();
        if (!received.header().last().equals(installed)) {
            throw new IllegalStateException("installed " + installed + ", received " + received.header());
        }
        sessions.reset(received.header());
        received.sessions().forEach(sessions::restore);
        log.received.compareAndSet(received, null);
        trackedIndex = installed.index();
        userLines.onInstalled(trackedIndex);
        snapshots.onInstalled(installed, received.bytes());
    }

    private void trackLogChanges(long truncatedFrom) {
        if (truncatedFrom > 0) {
            sessions.onTruncate(truncatedFrom);
            userLines.onTruncate(truncatedFrom);
            trackedIndex = Math.min(trackedIndex, truncatedFrom - 1);
        }
        if (trackedIndex < raft.log().lastIndex()) {
            EntryList appended = raft.log().entries(trackedIndex + 1, raft.log().lastIndex());
            for (int number = 0; number < appended.rangeCount(); number++) {
                EntryRange range = appended.range(number);
                sessions.onAppend(trackedIndex + 1, range);
                userLines.onAppend(trackedIndex + 1, range);
                trackedIndex += range.size();
            }
        }
    }

    /** Returns the header and the sessions for a snapshot at the commit index, and records that it has begun. */
    SnapshotRequest beginSnapshot() {
        SnapshotHeader header = header();
        snapshots.onStarted(header.last());
        return new SnapshotRequest(header, sessions.recordsUpTo(raft.commitIndex()), null);
    }

    /** Returns the request for the image that a backup waits for, or null. A restore needs no sessions. */
    SnapshotRequest takeWantedImage() {
        return log.wantedImage.get() == null
                ? null
                : new SnapshotRequest(header(), List.of(), log.wantedImage.getAndSet(null));
    }

    private SnapshotHeader header() {
        long index = raft.commitIndex();
        return new SnapshotHeader(
                new EntryId(index, raft.log().term(index)),
                raft.leasePromisedMillisMax(),
                Math.min(sessions.evictedUpTo(), index),
                Math.min(sessions.tagsLostUpTo(), index),
                raft.durableTime().millis(),
                sessions.restoredAt(),
                ClusterState.NONE);
    }
}
