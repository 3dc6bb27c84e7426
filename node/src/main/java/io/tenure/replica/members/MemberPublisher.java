package io.tenure.replica.members;

import io.tenure.cluster.PeerSender;
import io.tenure.model.status.Published;
import io.tenure.protocol.ShellWords;
import io.tenure.raft.Member;
import io.tenure.raft.MemberView;
import io.tenure.stage.Wakeable;
import io.tenure.storage.entry.PrefixText;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each change of members, and passes it to the other stages and the peer connections. Confined to the Raft agent's
 * thread.
 */
public final class MemberPublisher {
    private static final Logger LOGGER = LoggerFactory.getLogger(MemberPublisher.class);

    private final Member inSettings;
    private final Published published;
    private final PeerSender sender;
    private final Wakeable logStage;
    private MemberView last;

    /**
     * {@code inSettings} is this node as its settings describe it. {@code logStage} writes {@code configuration.txt}.
     */
    public MemberPublisher(Member inSettings, Published published, PeerSender sender, Wakeable logStage) {
        this.inSettings = inSettings;
        this.published = published;
        this.sender = sender;
        this.logStage = logStage;
    }

    /** Publishes the membership, and returns whether it has changed. */
    @SuppressWarnings(
            "ReferenceEquality") // The core makes a new instance for each change, and this runs in every turn.
    public boolean publish(MemberView view) {
        if (view == last) {
            return false;
        }
        MemberView before = last;
        last = view;
        published.setMembers(view);
        sender.follow(view);
        logStage.wake();
        if (view.isRemoved() && (before == null || !before.isRemoved())) {
            LOGGER.warn(
                    "node {} has been removed from the cluster. It redirects clients until you stop it",
                    inSettings.id());
        } else if (!view.current().isFounding()
                && (before == null || !before.current().equals(view.current()))) {
            LOGGER.info(
                    "the members are {} (entry {})",
                    view.current(),
                    view.current().position().index());
            warnIfSettingsDiffer(view.current().member(inSettings.id()));
        }
        return true;
    }

    private void warnIfSettingsDiffer(Member inLog) {
        if (inLog == null) {
            return;
        }
        if (published.quorumReads() && inLog.holdsReadLease()) {
            LOGGER.warn(
                    "this node has quorumReads, so it does not use its read lease. Run \"kv members update {} --read-lease off\"",
                    inLog.id());
        }
        String flags = flagsToMatch(inSettings, inLog);
        if (!flags.isEmpty()) {
            LOGGER.warn(
                    "the settings of this node differ from the cluster's member list, which clients and leader placement follow."
                            + " Change the settings, or, unless this is a clone of a running member, run \"kv members update {}{}\"",
                    inLog.id(),
                    flags);
        }
    }

    /**
     * Returns the options of {@code kv members update} that make the member list match the settings. Settings without a
     * region, priority or read lease leave those to the list.
     */
    static String flagsToMatch(Member inSettings, Member inLog) {
        Member stated = inSettings.withPlacement(
                inSettings.region().isEmpty() ? inLog.region() : inSettings.region(),
                inSettings.priority() == 0 ? inLog.priority() : inSettings.priority());
        return flag("--peer", stated.peerAddress(), inLog.peerAddress())
                + flag("--client", stated.clientAddress(), inLog.clientAddress())
                + flag("--region", stated.region(), inLog.region())
                + flag("--priority", Integer.toString(stated.priority()), Integer.toString(inLog.priority()))
                + readLeaseFlags(stated, inLog);
    }

    private static String readLeaseFlags(Member inSettings, Member inLog) {
        if (!inSettings.holdsReadLease() || (inLog.holdsReadLease() && !inLog.holdsOtherKeysThan(inSettings))) {
            return "";
        }
        return inSettings.readLeasePrefixes().isAll()
                ? " --read-lease on"
                : PrefixText.of(inSettings.readLeasePrefixes()).stream()
                        .map(prefix -> " --read-lease-prefix=" + ShellWords.quoted(prefix))
                        .collect(Collectors.joining());
    }

    private static String flag(String name, String inSettings, String inLog) {
        return inSettings.equals(inLog) ? "" : " " + name + " " + ShellWords.quoted(inSettings);
    }
}
