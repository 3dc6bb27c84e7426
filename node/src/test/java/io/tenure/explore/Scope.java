package io.tenure.explore;

import io.tenure.raft.Parameters;
import io.tenure.raft.Timing;
import io.tenure.raft.lease.ClockDrift;
import java.util.List;

/** The bounds of an exploration. */
final class Scope {
    static final int NODES = 3;
    /** The node that holds a read lease, if the scope has one. */
    static final int HOLDER = 0;
    /** Stands for an unlimited count. */
    static final int ANY = -1;

    /** The changes of members, indexed by the value of {@code --change}. */
    private static final List<MemberChange> CHANGES = List.of(MemberChange.values());

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NEVER_NANOS = 1_000_000_000_000_000L;

    /** The number of terms, which start at 0. */
    int terms = 2;
    /** Writes that clients may ask for, all of one key. */
    int commands = 1;
    /** Times that an election timer fires; {@link #ANY} for no bound. */
    int elections = ANY;
    /** Crashes with restart. */
    int crashes = 1;
    /** How many messages may be delivered again; {@link #ANY} for no bound. */
    int duplicates = ANY;
    /** How often time may advance. All other events take no time. */
    int ticks = 2;
    /** The lease length in ticks. */
    int leaseTicks = 1;
    /** Clocks are as slow or as fast as the bound allows; otherwise all are right. */
    boolean skew;
    /**
     * Whether pre-votes use messages. Otherwise all are granted, which allows more behavior than a real cluster has.
     */
    boolean preVotes;
    /** Disk writes take time; otherwise they are complete before anything else happens to the node. */
    boolean slowDisk;
    /** Reads by ReadIndex. */
    int quorumReads;

    /** Whether the quorum reads are failed conditions, which are evaluated at the end of the log and then confirmed. */
    boolean conditions;
    /** Whether the clock for key expiry runs, and the first write has a TTL. */
    boolean deadlines;
    /** The number of lease reads whose steps interleave with those of the Raft agent and the applier. */
    int steppedReads;
    /** Whether the nodes use {@code strictLease}. */
    boolean strict;

    /** Whether the nodes have the setting {@code quorumReads}. */
    boolean usesQuorumReads;

    /** Whether time may advance on any subset of the nodes, so that clocks stop and jump relative to each other. */
    boolean clockFaults;

    /** Whether, among those faults, only the clocks of all leaders stop. That leaves far fewer states. */
    boolean onlyLeadersStop;

    /** Whether the ReadIndex reads arrive at followers too. */
    boolean followerReads;

    /** Whether the first configuration names {@link #HOLDER} as the holder of a read lease. */
    boolean holder;

    /** Whether the leader is asked to offer each write, so that followers may commit it first. */
    boolean offers;

    /**
     * Whether pulses (lease-only heartbeats) are delivered. Otherwise all are lost, as with a peer of an older version.
     */
    boolean pulses;

    /** Whether the scope begins at a {@link SettledStart} instead of the first boot. */
    boolean settled;

    /** The first leader of a settled start. */
    int firstLeader = 1;

    /** A leader may begin this change whenever its log lacks it. */
    MemberChange change = MemberChange.NONE;

    double clockDriftMax = 0.1;
    /** Whether to search breadth-first, for a short trace. Otherwise the states with the most messages go first. */
    boolean broad;
    /** Whether states that differ only in node IDs count as different. */
    boolean distinct;

    private static final long TICK_MILLIS = 100;

    /**
     * The tick length when read leases are explored. A read lease outlasts one tick, and after two it has expired at
     * both the holder and the leader.
     */
    private static final long HOLDER_TICK_MILLIS = 600;

    long tickMillis() {
        return holder ? HOLDER_TICK_MILLIS : TICK_MILLIS;
    }

    /** How many of {@link LocalStates#RENAMINGS} lead to equivalent states. The first two keep the holder's name. */
    int renamings() {
        return distinct ? 1 : holder ? 2 : LocalStates.RENAMINGS.length;
    }

    /** Returns the length of a tick on a clock of this rate. */
    long tickNanos(int rate) {
        return countedNanos(tickMillis(), rate);
    }

    /** Converts real time to the time on a clock of this rate. */
    long countedNanos(long millis, int rate) {
        return Math.round(millis * NANOS_PER_MILLI * (1 + rate * clockDriftMax));
    }

    /** Returns the length of a tick on the fastest clock. */
    long tickMillisMax() {
        return tickNanos(skew ? 1 : 0) / NANOS_PER_MILLI;
    }

    long leaseMillis() {
        return leaseTicks * tickMillis();
    }

    Parameters parametersOf(int node) {
        return new Parameters(
                node,
                change.before(holder),
                new Timing(tickNanos(-1), leaseMillis(), 1, NEVER_NANOS),
                Parameters.TimingMode.OTHER,
                false,
                new ClockDrift(clockDriftMax),
                strict,
                usesQuorumReads,
                NEVER_NANOS,
                1 << 16,
                1 << 16,
                1 << 16,
                1 << 16,
                1 << 16,
                100,
                Parameters.SENT_MAX);
    }

    /** Sets a bound from a command-line option. Returns false if the option is invalid. */
    boolean set(String name, int value) {
        switch (name) {
            case "--terms" -> terms = value;
            case "--commands" -> commands = value;
            case "--elections" -> elections = value;
            case "--crashes" -> crashes = value;
            case "--duplicates" -> duplicates = value;
            case "--ticks" -> ticks = value;
            case "--lease-ticks" -> leaseTicks = value;
            case "--skew" -> skew = value != 0;
            case "--pre-votes" -> preVotes = value != 0;
            case "--slow-disk" -> slowDisk = value != 0;
            case "--conditions" -> conditions = value > 0;
            case "--deadlines" -> deadlines = value != 0;
            case "--quorum-reads" -> quorumReads = value;
            case "--stepped-reads" -> steppedReads = value;
            case "--by-quorum" -> usesQuorumReads = value != 0;
            case "--clock-faults" -> {
                clockFaults = value != 0;
                onlyLeadersStop = value == 1;
            }
            case "--follower-reads" -> followerReads = value != 0;
            case "--strict" -> strict = value != 0;
            case "--holder" -> holder = value != 0;
            case "--offers" -> offers = value != 0;
            case "--pulses" -> pulses = value != 0;
            case "--settled" -> settled = value != 0;
            case "--holder-leads" -> firstLeader = value != 0 ? HOLDER : 1;
            case "--change" -> {
                if (value >= CHANGES.size()) {
                    return false;
                }
                change = CHANGES.get(value);
                distinct |= change != MemberChange.NONE;
            }
            case "--broad" -> broad = value != 0;
            case "--distinct" -> distinct = value != 0 || change != MemberChange.NONE;
            default -> {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return NODES + " nodes, " + terms + " terms, " + commands + " commands, "
                + (elections == ANY ? "any" : String.valueOf(elections)) + " elections, " + crashes + " crashes, "
                + (duplicates == ANY ? "any" : String.valueOf(duplicates)) + " duplicates, " + ticks
                + " steps of time (" + leaseTicks + " in a lease), clocks "
                + (skew ? "slow or fast by " + clockDriftMax : clockFaults ? "that stop and jump" : "right")
                + ", pre-votes "
                + (preVotes ? "by message" : "all given") + ", disk " + (slowDisk ? "slow" : "at once") + ", "
                + quorumReads + (conditions ? " conditions, " : " reads by quorum, ") + steppedReads + " reads in steps"
                + (deadlines ? ", deadlines" : "") + (strict ? ", strict lease" : "")
                + (holder ? ", one holder of a read lease" : "")
                + (usesQuorumReads ? ", quorumReads" : "") + (followerReads ? ", reads at followers" : "")
                + (offers ? ", offers" : "") + (pulses ? ", pulses" : "")
                + (settled ? ", from a settled cluster that node " + firstLeader + " leads" : "")
                + (change == MemberChange.NONE ? "" : ", one change of members: " + change);
    }
}
