package io.tenure.replica.placement;

import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change of leader. Confined to the Raft agent's thread. */
final class LeadershipLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipLog.class);

    private int leader = Raft.NO_LEADER;
    private long term = -1;

    /** Looks at the core in each turn. */
    void look(Raft raft) {
        if (raft.leader() == leader && (raft.currentTerm() == term || leader == Raft.NO_LEADER)) {
            return;
        }
        if (raft.leader() == Raft.NO_LEADER) {
            LOGGER.info(
                    "no leader is known; node {} was the leader in term {}. If the majority is lost for good, see"
                            + " docs/backup.md#recover-from-a-survivor",
                    leader,
                    term);
        } else {
            LOGGER.info(
                    "node {}{} is the leader in term {}",
                    raft.leader(),
                    raft.role() == Role.LEADER ? " (this node)" : "",
                    raft.currentTerm());
        }
        leader = raft.leader();
        term = raft.currentTerm();
    }
}
