package io.tenure.replica.timeline;

import io.tenure.protocol.proto.TimingRecord;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.Timing;
import io.tenure.raft.TimingInForce;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change of this node's timing, and records those that it makes for the whole cluster as the leader. */
final class TimingRecorder {
    private static final Logger LOGGER = LoggerFactory.getLogger(TimingRecorder.class);

    private static final int RECORDS_MAX = 16;

    private final RaftView raft;
    private final int self;
    private final List<TimingRecord> records = new ArrayList<>();
    private long loggedLeaseMillis;

    /** The lease of the last known leader. What a node chooses while it knows none affects no other node. */
    private long ledLeaseMillis;

    TimingRecorder(RaftView raft, int self) {
        this.raft = raft;
        this.self = self;
        ledLeaseMillis = raft.timing().leaseMillis();
        boolean isFixed = raft.timingInForce().cause() == TimingInForce.Cause.SETTINGS;
        loggedLeaseMillis = isFixed ? ledLeaseMillis : Timing.LAN.leaseMillis();
    }

    /** Returns whether it has added a record. */
    boolean update(long millis) {
        TimingInForce inForce = raft.timingInForce();
        long leaseMillis = inForce.timing().leaseMillis();
        if (leaseMillis != loggedLeaseMillis) {
            loggedLeaseMillis = leaseMillis;
            LOGGER.info("this node now uses {}", describe(inForce));
        }
        if (raft.leader() == Raft.NO_LEADER || leaseMillis == ledLeaseMillis) {
            return false;
        }
        ledLeaseMillis = leaseMillis;
        if (raft.role() != Role.LEADER) {
            return false;
        }
        if (records.size() == RECORDS_MAX) {
            records.removeFirst();
        }
        return records.add(TimingRecord.newBuilder()
                .setStartMillis(millis)
                .setIsGeo(inForce.isGeo())
                .setDescription("Node " + self + " chose " + describe(inForce) + ".")
                .build());
    }

    List<TimingRecord> records() {
        return records;
    }

    private static String describe(TimingInForce inForce) {
        long leaseMillis = inForce.timing().leaseMillis();
        boolean isOfProfile = leaseMillis == (inForce.isGeo() ? Timing.GEO : Timing.LAN).leaseMillis();
        String timing = isOfProfile
                ? "the timing of " + (inForce.isGeo() ? "geo" : "lan")
                : "a timing for leases of " + leaseMillis + " ms";
        String away = String.format(Locale.ROOT, "%.1f ms away", inForce.distanceNanos() / 1e6);
        String reason = switch (inForce.cause()) {
            case SETTINGS -> "its settings say so";
            case LAST_LEASE -> "that suits its last lease, and no measured distance speaks against it";
            case LEADER -> "its leader, node " + inForce.peer() + ", does";
            case DISTANT_VOTER -> "voter " + inForce.peer() + " is " + away;
            case NEAR_VOTERS ->
                inForce.peer() == Raft.NO_LEADER ? "it is the only voter" : "the farthest voter is only " + away;
        };
        return timing + ", because " + reason;
    }
}
