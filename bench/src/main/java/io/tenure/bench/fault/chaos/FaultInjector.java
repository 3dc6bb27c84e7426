package io.tenure.bench.fault.chaos;

import java.io.IOException;

/** Injects and heals each {@link FaultKind}. Not thread-safe. */
final class FaultInjector {
    private final ProcessFaults processes;
    private final LinkFaults links;
    private final FileFaults files;
    private final DiskFaults disks;
    private final MemberFaults members;

    FaultInjector(ChaosEnvironment context) {
        processes = new ProcessFaults(context);
        links = new LinkFaults(context);
        files = new FileFaults(context);
        disks = new DiskFaults(context);
        members = new MemberFaults(context, processes, links);
    }

    MemberFaults members() {
        return members;
    }

    /**
     * Injects a fault and heals it. The cluster may still be recovering when this returns.
     *
     * @return a description of the affected nodes
     * @throws IllegalStateException if the cluster does not react in time
     */
    String inject(FaultKind kind) throws IOException, InterruptedException {
        return switch (kind) {
            case KILL_LEADER -> processes.killLeader();
            case KILL_FOLLOWER -> processes.killFollower();
            case KILL_TWO -> processes.killTwo();
            case KILL_ALL -> processes.killAll();
            case PAUSE_LEADER -> processes.pauseLeader();
            case PAUSE_FOLLOWER -> processes.pauseFollower();
            case PAUSE_ALL -> processes.pauseAll();
            case RESTART_LEADER -> processes.restartLeader();
            case RESTART_FOLLOWER -> processes.restartFollower();
            case RESTART_ROLLING -> processes.restartRolling();
            case CUT_FROM_LEADER -> links.cutFromLeader();
            case CUT_TO_LEADER -> links.cutToLeader();
            case PARTIAL_PARTITION -> links.partialPartition();
            case ISOLATE_LEADER -> links.isolateLeader();
            case ISOLATE_FOLLOWER -> links.isolateFollower();
            case SLOW_LINKS -> links.slowLinks();
            case TORN_TAIL -> files.tornTail();
            case CUT_LOG -> files.cutLog();
            case CUT_INDEX -> files.cutIndex();
            case CUT_ROLLED -> files.cutRolled();
            case CUT_SNAPSHOT -> files.cutSnapshot();
            case FLIP_LOG -> files.flipLog();
            case FLIP_INDEX -> files.flipIndex();
            case FLIP_METADATA -> files.flipMetadata();
            case FLIP_SNAPSHOT -> files.flipSnapshot();
            case FLIP_LIVE -> files.flipLive();
            case FULL_DISK_LEADER -> disks.fullLeader();
            case FULL_DISK_FOLLOWER -> disks.fullFollower();
            case FULL_DISK_ALL -> disks.fullAll();
            case REPLACE_LEADER -> members.replaceLeader();
            case REPLACE_FOLLOWER -> members.replaceFollower();
            case REPLACE_DEAD -> members.replaceDead();
            case SWITCH_READ_LEASE -> members.switchReadLease();
            case CHANGE_PREFIXES -> members.changePrefixes();
        };
    }
}
