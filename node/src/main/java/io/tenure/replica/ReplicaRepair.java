package io.tenure.replica;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.Quarantine;
import io.tenure.config.Settings;
import io.tenure.raft.HardState;
import io.tenure.raft.Input;
import io.tenure.replica.members.StoredMembers;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeup;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FoundingFile;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.repair.LostMetadata;
import io.tenure.storage.repair.Repair;
import io.tenure.storage.repair.RepairMembers;
import io.tenure.storage.repair.RepairStage;
import java.util.List;
import java.util.Optional;

/**
 * A replica while it repairs its data directory: one stage and its links to the peers. After {@code done} has run, the
 * directory is unlocked and a {@link Replica} can open it.
 */
public final class ReplicaRepair {
    private final Wakeup wakeup = new Wakeup();
    private final Stage stage;

    /**
     * Locks the data directory, and finds its corrupt or missing data.
     *
     * @param lastIndex the last durable index when this process found the corruption, or 0 if unknown
     * @throws io.tenure.storage.format.StorageException if peers cannot repair it; the message says what to do
     */
    public ReplicaRepair(Settings settings, Dependencies dependencies, long lastIndex, Runnable done) {
        RepairMembers members = new RepairMembers(settings.nodeId(), StoredMembers.read(settings, dependencies.disk()));
        RefusalFile refusal = new RefusalFile(dependencies.disk(), settings.nodeFolder());
        refusal.read().ifPresent(cause -> {
            throw refusal.failure(cause, settings.nodeId());
        });
        boolean isAlone = members.others().isEmpty();
        // A single member has given no votes or lease promises to others, so losing them is safe.
        HardState forgotten = isAlone
                ? HardState.INITIAL
                : HardState.forgotten(dependencies.bounds().leaseMillisMax());
        Repair repair = Repair.open(
                dependencies.disk(),
                settings.nodeFolder(),
                new DirectoryIdentity(settings.clusterId(), settings.nodeId()),
                new LostMetadata(
                        dependencies.random().nextLong(1, Long.MAX_VALUE),
                        forgotten,
                        members.othersLead(),
                        members.othersMayLead(),
                        isAlone ? 0 : lastIndex,
                        !isAlone && !members.othersLead()));
        if (isAlone && !repair.isDone() && !repair.isWaitingForSpace()) {
            repair.close();
            throw new StorageException("Corrupt data: " + repair.problems().get(0)
                    + ". This node is the only member, so no peer has an intact copy. " + StorageException.RESTORE);
        }

        NodeIdentity identity = new NodeIdentity(
                settings.clusterId(),
                settings.nodeId(),
                repair.incarnation(),
                repair.bootCount(),
                0,
                repair.isRejoining());
        Quarantine quarantine = new Quarantine(Optional.empty(), () -> false, wakeup);
        KnownPeers known = new KnownPeers(List.of(), changed -> {}, quarantine);
        known.belongTo(new FoundingFile(dependencies.disk(), settings.nodeFolder()).read()::id);
        PeerInbox inbox = new PeerInbox(members.others(), RaftQueues.PEER_MESSAGES_MAX, wakeup);
        PeerSender sender = dependencies.links().connect(identity, known, inbox, event -> {
            if (event instanceof Input.Removed) {
                members.onRemoved();
            }
            wakeup.wake();
        });
        sender.follow(members.view());
        Stage repairing = new RepairStage(
                repair,
                members,
                dependencies.clock(),
                inbox,
                sender,
                () -> dependencies.afterDisk().accept(done));
        stage = new QuarantineRecorder(repairing, quarantine, refusal, settings, repair.incarnation(), () -> true);
    }

    public Replica.Part repairStage() {
        return new Replica.Part(stage, wakeup);
    }
}
