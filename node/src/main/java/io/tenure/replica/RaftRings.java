package io.tenure.replica;

import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerRepairs;
import io.tenure.cluster.PeerSender;
import io.tenure.config.SettingsLimits;
import io.tenure.gateway.ClientRing;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.CommitTimes;
import io.tenure.model.DiskSpace;
import io.tenure.model.NodeStatus;
import io.tenure.model.PendingClusterTime;
import io.tenure.model.ReceivedSnapshot;
import io.tenure.model.Response;
import io.tenure.raft.Freshness;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.raft.Persist;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Inbox;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Everything that lies between the raft agent and the others. Peers and clients come in apart, and so does
 * each peer, so that neither client load nor one member's flood can cause elections.
 *
 * @param peers messages of peers
 * @param clients requests of clients
 * @param completions entries read from disk, lost links
 * @param persistedSeq sequence number up to which writes are forced
 * @param journal writes to do
 * @param diskTasks what to read from disk for peers, and pieces of a snapshot to keep
 * @param repairs what peers want to repair their files with
 * @param sender the way to the peers
 * @param applier what is committed
 * @param replies answers that need no applying
 * @param commitIndex the commit index, for the journal to note
 * @param received what was verified last of snapshots from leaders
 * @param freshness how new the data are, for readers
 * @param store what readers see, and what it takes of memory
 * @param disk how much room the disk has, as last told
 * @param time cluster time, for the journal to note
 * @param commitTimes for the flight recorder; what finds no room is left out
 */
public record RaftRings(
        PeerInbox peers,
        ClientRing clients,
        Inbox<Input> completions,
        AtomicLong persistedSeq,
        Inbox<Persist> journal,
        Inbox<Output.DiskTask> diskTasks,
        PeerRepairs repairs,
        PeerSender sender,
        Inbox<ApplyBatch> applier,
        Inbox<Response> replies,
        AtomicReference<Lease> lease,
        AtomicReference<NodeStatus> status,
        AtomicLong commitIndex,
        AtomicReference<ReceivedSnapshot> received,
        AtomicReference<Freshness> freshness,
        StateMachine store,
        AtomicReference<DiskSpace> disk,
        PendingClusterTime time,
        Inbox<CommitTimes> commitTimes) {
    /** Messages of one peer that wait; a leader has at most half as many with entries in flight. */
    static final int PEER_MESSAGES_MAX = 512;

    /** Things told to the core by its own node that wait. */
    static final int COMPLETIONS_MAX = 256;

    /** Places of these for what the core has asked for, however many links are lost. */
    public static final int COMPLETIONS_RESERVED = COMPLETIONS_MAX / 2;

    /** Writes that wait for the disk, each all that piled up in a turn or more. */
    static final int PERSISTS_MAX = 8;

    /** Reads for peers that wait, at most two each, and pieces of one snapshot. */
    static final int DISK_TASKS_MAX = 128;

    /** Snapshots to write and load that wait. */
    static final int SNAPSHOT_TASKS_MAX = 64;

    /** Batches that wait to be applied, one a turn. */
    static final int APPLY_BATCHES_MAX = 1024;

    /**
     * Answers that wait for the network. The core has at most a quarter as many requests under way, and takes none in while
     * this is half full: so there is always a place, even if leadership ends and all are refused at once.
     */
    static final int REPLIES_MAX = 4 * SettingsLimits.OUTSTANDING_REQUESTS_HIGHEST;

    /** That readers see everything up to {@code index}, with what that takes of memory, or a little more. */
    Input.Applied applied(long index) {
        return new Input.Applied(index, store.dataBytes(), store.dataBytesMax());
    }
}
