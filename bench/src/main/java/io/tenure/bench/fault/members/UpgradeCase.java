package io.tenure.bench.fault.members;

import java.util.ArrayList;
import java.util.List;

/** One cluster of {@link Upgrades}, and how its nodes get the new version. */
enum UpgradeCase {
    /** One at a time, as the manual says. */
    LEADER_LAST,
    /** One at a time, but the first new node takes the leadership, and leads old followers. */
    NEW_LEADER_FIRST,
    /** After a stop of all nodes, during which operations may fail. */
    ALL_STOPPED,
    /** The new version founds the cluster, so there is only the rollback. */
    NEW_CLUSTER,
    /** As {@link #LEADER_LAST}, across regions and with the default timing of each version. */
    REGIONS,
    /** As {@link #NEW_LEADER_FIRST}, across regions and with the default timing of each version. */
    REGIONS_NEW_LEADER,
    /** As {@link #NEW_LEADER_FIRST}, across regions and with the profile for that. */
    REGIONS_GEO;

    static final List<UpgradeCase> SHORT = List.of(NEW_LEADER_FIRST, REGIONS, REGIONS_GEO);

    List<String> settings() {
        // With frequent snapshots, each version has to read snapshots that the other wrote.
        List<String> lines = new ArrayList<>(
                List.of("limits: {segmentBytes: 32 KiB}", "snapshots: {everyLogBytes: 32 KiB, keepLogBytes: 256 KiB}"));
        if (this == REGIONS_GEO) {
            lines.add("profile: geo");
        } else if (!spansRegions()) {
            // The long timeouts keep a busy machine from causing one election after another.
            lines.addAll(List.of("profile: lan", "leaseMillis: 1500", "electionTimeoutMillis: {min: 1700, max: 2500}"));
        }
        return lines;
    }

    boolean spansRegions() {
        return this == REGIONS || this == REGIONS_NEW_LEADER || this == REGIONS_GEO;
    }

    boolean hasNewLeaderFirst() {
        return this == NEW_LEADER_FIRST || this == REGIONS_NEW_LEADER || this == REGIONS_GEO;
    }
}
