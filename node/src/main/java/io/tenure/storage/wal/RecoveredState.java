package io.tenure.storage.wal;

import io.tenure.cluster.KnownPeer;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.RaftLog;
import java.util.List;

/**
 * The state that a journal held when it was opened.
 *
 * @param hardState its term is at least that of the last entry
 * @param commitIndex the entries up to here are known to be committed; later ones may be too
 * @param log all entries after its base; committed ones beyond the memory limit are only on disk
 * @param snapshot the snapshot's last entry, at least the log's base; {@link EntryId#NONE} if there is no snapshot
 * @param tagsLostUpTo the last index whose request ID was lost in a power failure, here or on the node that wrote the
 *     snapshot; 0 if none
 * @param bootCount how often the data directory was opened under this incarnation, including this time
 * @param incarnation the random ID of the data directory, never 0
 * @param peers each peer's last known data directory and boot
 */
public record RecoveredState(
        HardState hardState,
        long commitIndex,
        RaftLog log,
        EntryId snapshot,
        long tagsLostUpTo,
        long bootCount,
        long incarnation,
        List<KnownPeer> peers) {}
