package io.tenure.sim.invariants;

import io.tenure.protocol.proto.TermRecord;
import io.tenure.protocol.proto.TermRecord.End;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Role;
import io.tenure.sim.faults.LastingFaults;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.World;
import java.util.Set;

/**
 * A leader that can commit starts no handover whose election needs a slow disk, and its handovers stop reads only
 * briefly (docs/guarantees.md). Every leader also records why it has stepped down.
 */
public final class HandoverDoesNoHarm extends Invariant {
    private static final long MILLI = 1_000_000;

    /** A fault counts as new for this long, which the members need to measure and report it. */
    private static final long NEW_FAULT_NANOS = 5000 * MILLI;

    private static final Set<End> HANDOVERS = Set.of(
            End.END_LATENCY,
            End.END_PLACEMENT,
            End.END_CUT_LINK,
            End.END_BAD_LINKS,
            End.END_SLOW_DISK,
            End.END_SATURATED_LINKS);

    private final World world;
    private final LastingFaults faults;
    private final long gapNanosMax;
    private SimProcess leader;
    private long term;
    private long handoverNanos = Long.MAX_VALUE;

    public HandoverDoesNoHarm(World world, LastingFaults faults, long roundTripNanos) {
        this.world = world;
        this.faults = faults;
        gapNanosMax = 2 * MILLI * world.scenario().electionMillisMax + 4 * roundTripNanos;
    }

    /** Call it for each message between nodes. */
    public void onMessage(int from, int to, PeerMessage message) {
        if (message instanceof Message.TimeoutNow && !isNew(faults.newestFaultNanos()) && faults.canCommit(from)) {
            // A recurring fault can prolong a handover, but does not hide which disks are slow.
            require(faults.hasFastMajority(to), "node {} hands over to node {}, which needs a slow disk", from, to);
            handoverNanos = Math.min(handoverNanos, world.now());
        }
    }

    /** Call it every few milliseconds. */
    public void check() {
        int now = world.leader();
        if (leader != null && (!leader.isServing() || leader.node().raft.role() != Role.LEADER)) {
            onStepDown();
            leader = null;
        }
        if (leader == null && now >= 0) {
            leader = world.process(now);
            term = world.node(now).raft.currentTerm();
        }
        if (isFaultNew() || (now >= 0 && world.node(now).validLease() != null)) {
            handoverNanos = Long.MAX_VALUE;
        }
        if (world.now() - gapNanosMax > handoverNanos) {
            throw broken("a handover has stopped reads for " + millis((double) gapNanosMax));
        }
    }

    private void onStepDown() {
        for (TermRecord record : leader.terms()) {
            if (record.getTerm() == term && record.hasEndMillis()) {
                world.trace(leader.node() + " has stepped down: " + record.getEnd());
                require(record.getEnd() != End.END_UNKNOWN, "{} steps down without a reason", leader.node());
                if (HANDOVERS.contains(record.getEnd()) && applies(leader.node().id)) {
                    handoverNanos = Math.min(handoverNanos, world.now());
                }
            }
        }
    }

    private boolean applies(int from) {
        return !isFaultNew() && faults.canCommit(from);
    }

    private boolean isFaultNew() {
        return isNew(Math.max(faults.newestFaultNanos(), faults.recurredUntilNanos()));
    }

    private boolean isNew(long faultNanos) {
        return world.now() - faultNanos < NEW_FAULT_NANOS;
    }
}
