package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Configuration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether the other members can be a majority without this node, whose log is truncated. Its own files cannot
 * tell: the lost entries may have added voters, and a full disk can leave {@code configuration.txt} outdated. A peer's
 * commit index can be outdated too, so the survey reads each peer's log to its end. Confined to the repair's thread.
 */
final class VoterSurvey {
    private final int self;
    private final Configuration founding;
    private final Map<Integer, PeerLog> logs = new HashMap<>();

    private static final class PeerLog {
        private long nextIndex;
        private boolean isRead;
        private Configuration members;

        PeerLog(Configuration founding) {
            members = founding;
        }
    }

    VoterSurvey(int self, Configuration founding) {
        this.self = self;
        this.founding = founding;
    }

    /** Returns the entry to request from this peer, or {@code otherwise} if any entry will do. */
    long indexToAsk(int peer, long otherwise) {
        PeerLog log = logs.get(peer);
        return log == null || log.isRead ? otherwise : log.nextIndex;
    }

    /**
     * Returns whether more of the peer's log must be read. A peer that is repairing or rejoining may have lost entries
     * itself.
     */
    boolean onReply(int peer, RepairMessage.Reply reply) {
        if (reply.copy().repairing() || reply.copy().damaged() || isRead(peer)) {
            return false;
        }
        PeerLog log = logs.computeIfAbsent(peer, id -> new PeerLog(founding));
        if (reply.commitIndex() >= log.nextIndex) {
            log.nextIndex = reply.commitIndex() + 1;
            log.members = reply.members() == null ? founding : reply.members();
        }
        RepairMessage.Entries page = reply.log();
        log.isRead = page.firstIndex() == log.nextIndex && page.entries().isEmpty();
        for (; page.at(log.nextIndex) != null; log.nextIndex++) {
            Configuration logged = page.at(log.nextIndex).configuration();
            log.members = logged == null ? log.members : logged;
        }
        return !log.isRead;
    }

    /**
     * Whether all other voters have logs with a configuration in which every majority includes this node. A later
     * change of members would have needed one of them. If {@code known} has no other voter, any of its learners may
     * have become a voter.
     */
    boolean areOthersDependent(Configuration known) {
        List<Integer> asked = known.voters().equals(List.of(self)) ? known.ids() : known.voters();
        return asked.size() > 1
                && asked.stream()
                        .filter(id -> id != self)
                        .allMatch(id -> isDependent(id)
                                && logs.get(id).members.voters().stream()
                                        .allMatch(voter -> voter == self || isDependent(voter)));
    }

    /** Whether the peers that have responded can elect a leader, which will then report the new members. */
    boolean mayElect() {
        return logs.values().stream().anyMatch(log -> log.members.isQuorum(this::isRead));
    }

    private boolean isDependent(int peer) {
        return isRead(peer) && !logs.get(peer).members.isQuorum(id -> id != self);
    }

    private boolean isRead(int peer) {
        return logs.containsKey(peer) && logs.get(peer).isRead;
    }
}
