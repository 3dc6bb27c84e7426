package io.tenure.node;

import io.tenure.folder.Identity;
import io.tenure.folder.JournalException;
import io.tenure.folder.MembersFile;
import io.tenure.folder.TimeFile;
import io.tenure.handoff.Bell;
import io.tenure.handoff.Inbox;
import io.tenure.net.KnownPeers;
import io.tenure.net.NodeIdentity;
import io.tenure.node.settings.Settings;
import io.tenure.peer.PeerInbox;
import io.tenure.raft.HardState;
import io.tenure.raft.Input;
import io.tenure.repair.LostMetadata;
import io.tenure.repair.Repair;
import java.io.IOException;
import java.util.List;

/**
 * A node that repairs its files, put together: a stage and the way to its peers, nothing else. Once {@code done} has run, the
 * folder is free and a {@link NodeAssembly} can be made. As there, production and simulation differ in the seams only.
 */
final class RepairAssembly {
    private final Bell bell = new Bell();
    private final RepairStage stage;

    /**
     * Takes the folder, and looks for what it lacks.
     *
     * @param lastIndex last entry that was durable here when this process came upon the damage; 0 if it does not know
     * @throws io.tenure.folder.JournalException if peers can't help; the message says what to do
     */
    RepairAssembly(Settings settings, Seams seams, long lastIndex, Runnable done) {
        new MembersFile(seams.disk(), settings.nodeFolder(), settings.nodeId())
                .check(settings.memberIds(), settings.source().fileName());
        // Alone, it has nobody to break its word to.
        HardState forgotten =
                settings.members().size() > 1 ? HardState.forgotten(seams.leaseMillisMax()) : HardState.INITIAL;
        Repair repair = Repair.open(
                seams.disk(),
                settings.nodeFolder(),
                new Identity(settings.clusterId(), settings.nodeId()),
                new LostMetadata(
                        seams.random().nextLong(1, Long.MAX_VALUE),
                        forgotten,
                        settings.members().size() > 2,
                        lastIndex));
        if (settings.members().size() == 1 && !repair.isDone() && !repair.isWaitingForRoom()) {
            repair.close();
            throw new JournalException("Corrupt data: " + repair.problems().get(0)
                    + ". This node is the only member, so no peer has an intact copy."
                    + " To recover: restore the data directory from a backup");
        }
        if (settings.members().size() > 1) {
            forgetTime(settings, seams, repair);
        }
        NodeIdentity identity = new NodeIdentity(
                settings.clusterId(),
                settings.nodeId(),
                repair.incarnation(),
                repair.bootCount(),
                0,
                repair.isRejoining());
        KnownPeers known = new KnownPeers(List.of(), peers -> {}, settings.formatMax());
        PeerInbox inbox = new PeerInbox(settings.peerIds(), RaftRings.PEER_MESSAGES_MAX, bell);
        Inbox<Input> completions = new Inbox<>(RaftRings.COMPLETIONS_MAX, bell);
        stage = new RepairStage(
                repair,
                settings.peerIds(),
                seams.clock(),
                inbox,
                seams.links().connect(identity, known, inbox, completions),
                () -> seams.afterDisk().accept(done));
    }

    /** Entries of peers come without the time of their leader, which may have gone back. The next leader or voter tells it. */
    private static void forgetTime(Settings settings, Seams seams, Repair repair) {
        try {
            new TimeFile(seams.disk(), settings.nodeFolder()).delete();
        } catch (IOException e) {
            JournalException.closeAfter(e, repair);
            throw JournalException.unusable(settings.nodeFolder(), e);
        }
    }

    /** The only stage. */
    NodeAssembly.Part repairStage() {
        return new NodeAssembly.Part(stage, bell);
    }
}
