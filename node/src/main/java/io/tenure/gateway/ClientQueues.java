package io.tenure.gateway;

import io.tenure.model.HistoryFeed;
import io.tenure.model.request.BackupRead;
import io.tenure.model.request.Response;
import io.tenure.model.status.CommitTimes;
import io.tenure.raft.Input;
import io.tenure.stage.Inbox;
import io.tenure.stage.Wakeable;
import java.util.function.Predicate;

/**
 * The queues between the gateway and the other stages of its replica.
 *
 * @param requests requests that the Raft core must decide
 * @param core wakes the consumer of {@code requests}
 * @param transfers passes a leadership transfer to the core ahead of {@code requests}, and returns false if its queue
 *     is full
 * @param history committed entries, for watches
 * @param commitTimes timings of sampled writes, each queued before that write's response
 */
public record ClientQueues(
        ClientRing requests,
        Wakeable core,
        Predicate<Input.Transfer> transfers,
        Inbox<Response> responses,
        HistoryFeed history,
        Inbox<CommitTimes> commitTimes,
        Inbox<BackupRead> backups,
        Inbox<AdminCall> admin,
        Inbox<HistoryCall> pastReads) {}
