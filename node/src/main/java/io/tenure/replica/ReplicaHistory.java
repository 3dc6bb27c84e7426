package io.tenure.replica;

import io.tenure.config.Settings;
import io.tenure.gateway.HistoryCall;
import io.tenure.model.request.Response;
import io.tenure.replica.history.HistoryStage;
import io.tenure.replica.history.Purge;
import io.tenure.stage.Inbox;
import io.tenure.storage.history.HistoryDirectory;
import io.tenure.storage.history.Retention;
import io.tenure.storage.history.SharedFiles;
import io.tenure.storage.wal.Journal;

/**
 * Connects the parts that serve past revisions: file retention in the log stage, the history stage, and its request
 * queue.
 */
final class ReplicaHistory {
    final Retention retention;
    final Inbox<HistoryCall> requests;
    final HistoryStage stage;

    ReplicaHistory(
            Settings settings,
            Dependencies dependencies,
            Wakeups wakeups,
            Journal journal,
            HistoryStage.Present present,
            Purge.Stages purgeStages,
            Inbox<Response> responses) {
        SharedFiles files = new SharedFiles(
                new HistoryDirectory(
                        dependencies.disk(),
                        settings.nodeFolder(),
                        journal.recovery().incarnation()),
                settings.history().bytesMax(),
                wakeups.log,
                wakeups.history);
        retention = journal.keepHistory(
                files,
                settings.snapshots().everyLogBytes(),
                snapshotBytes -> settings.snapshots().extraLogBytesMax(snapshotBytes, files.bytesMax()));
        requests = new Inbox<>(HistoryStage.REQUESTS_MAX, wakeups.history);
        stage = new HistoryStage(
                files, present, dependencies.clock(), dependencies.history(), purgeStages, requests, responses::add);
    }
}
