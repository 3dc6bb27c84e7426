package io.tenure.replica.placement;

import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change of leader. Confined to the Raft agent's thread. */
final class LeadershipLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipLog.class);

    private static final int LEADERLESS_SECONDS_MAX = 30;

    private int leader = Raft.NO_LEADER;
    private long term = -1;
    private boolean hasStarted;
    private boolean hasWarned;
    private long lastLeaderNanos;

    /** Logs a change of leader, or a long time without one. Call it once in each turn. */
    void turn(long now, RaftView raft) {
        warnIfLeaderless(now, raft);
        if (raft.leader() == leader && (raft.currentTerm() == term || leader == Raft.NO_LEADER)) {
            return;
        }
        if (raft.leader() == Raft.NO_LEADER) {
            LOGGER.info("no leader is known; node {} was the leader in term {}", leader, term);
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

    private void warnIfLeaderless(long now, RaftView raft) {
        if (!hasStarted || raft.leader() != Raft.NO_LEADER) {
            hasStarted = true;
            hasWarned = false;
            lastLeaderNanos = now;
        } else if (!hasWarned
                && now - lastLeaderNanos > TimeUnit.SECONDS.toNanos(LEADERLESS_SECONDS_MAX)
                && !raft.members().isRemoved()) {
            hasWarned = true;
            LOGGER.warn(
                    "this node has known no leader for {} s. Check its connections, and start the members that are down."
                            + " If the majority is lost for good, see docs/backup.md#recover-from-a-survivor",
                    LEADERLESS_SECONDS_MAX);
        }
    }
}
