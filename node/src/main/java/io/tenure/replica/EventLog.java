package io.tenure.replica;

import io.tenure.raft.Event;
import io.tenure.raft.RaftView;
import io.tenure.replica.dump.NodeListener;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends each event of the core to {@code dump.txt} or to the server log. Confined to the Raft agent's thread. */
final class EventLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(EventLog.class);

    /** The warning about silent members waits for this many election timeouts, because they may just be starting. */
    private static final int AWAITED_TIMES_MIN = 5;

    private final RaftView raft;
    private final NodeListener dump;

    /** The silent members that the last warning named. */
    private List<Integer> awaited = List.of();
    /** How many elections did not start because members had not responded. */
    private int awaitedTimes;

    EventLog(RaftView raft, NodeListener dump) {
        this.raft = raft;
        this.dump = dump;
    }

    void record(Event event) {
        if (event.kind().isStatement()) {
            dump.event(event);
        } else {
            log(event);
        }
    }

    /** The switch has no default, so that the build fails for a new kind without a message. */
    private void log(Event event) {
        switch (event.kind()) {
            case REJOINED ->
                LOGGER.info(
                        "node {} has rejoined: it has caught up in term {}, and votes again",
                        event.node(),
                        event.term());
            case COMMITS_NOTHING ->
                LOGGER.warn("heartbeats arrive, but no majority has acknowledged the pending writes for a long time."
                        + " Check the other members' disks, and whether the network drops large packets (MTU)");
            case DISK_STALLED ->
                LOGGER.warn("a write to this node's disk has exceeded limits.diskDeadlineMillis. Check the disk");
            case DISK_FULL ->
                LOGGER.warn("this node's disk is full, so it leaves leadership to the members with free space");
            case HOLDER_SUSPENDED ->
                LOGGER.warn(
                        "node {} holds a read lease and has delayed a commit by 500 ms, so it gets no read lease for 5 s."
                                + " Check its disk and network, or run \"kv members update {} --read-lease off\"",
                        event.node(),
                        event.node());
            case AWAITS_MEMBERS -> logAwaited(raft.awaitedMembers());
            case FOLLOWER_LOST_ENTRIES ->
                LOGGER.warn("node {} has lost entries that it acknowledged in term {}", event.node(), event.term());
            case HEARTBEAT,
                    LEASE_RENEWAL_FAILED,
                    WAITING_FOR_OLD_LEASE,
                    ELECTION_TIMEOUT,
                    BECAME_LEADER,
                    APPEND_ACCEPTED,
                    APPEND_REJECTED,
                    VOTE_GRANTED,
                    VOTE_DENIED,
                    STEPPING_DOWN -> throw new IllegalArgumentException(event + " belongs in dump.txt");
        }
    }

    private void logAwaited(List<Integer> silent) {
        awaitedTimes++;
        if (awaitedTimes < AWAITED_TIMES_MIN || silent.equals(awaited)) {
            return;
        }
        awaited = silent;
        if (raft.isRejoining()) {
            LOGGER.warn(
                    "this node cannot rejoin until members {} have responded, even if they are learners. Start them, or remove them with \"kv members remove\"",
                    silent);
        } else {
            LOGGER.warn(
                    "no leader yet: this node has no data, and members {} have not responded. Start them,"
                            + " because they may have data. If one of them has never stored any, you can instead stop"
                            + " this node, run \"tenure begin --conf FILE --without ID\", and start it again",
                    silent);
        }
    }
}
