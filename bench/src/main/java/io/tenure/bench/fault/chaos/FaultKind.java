package io.tenure.bench.fault.chaos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The faults that a chaos run can inject. */
public enum FaultKind {
    /** The leader is killed with SIGKILL, and restarted after another node has been elected. */
    KILL_LEADER,
    /** {@code kill -9} of a follower. */
    KILL_FOLLOWER,
    /** {@code kill -9} of the leader and a follower. */
    KILL_TWO,
    /** {@code kill -9} of every node at once. */
    KILL_ALL,
    /** SIGSTOP of the leader for several lease durations, while clients keep asking it. */
    PAUSE_LEADER,
    /** SIGSTOP of a follower for several lease durations. */
    PAUSE_FOLLOWER,
    /** SIGSTOP of every node for several lease durations. */
    PAUSE_ALL,
    /** The leader is stopped with SIGTERM and restarted. */
    RESTART_LEADER,
    /** A follower is stopped with SIGTERM and restarted. */
    RESTART_FOLLOWER,
    /** SIGTERM of each node in turn. */
    RESTART_ROLLING,
    /** Nothing from the leader to a follower arrives; the other way works. */
    CUT_FROM_LEADER,
    /** Nothing from a follower to the leader arrives; the other way works. */
    CUT_TO_LEADER,
    /** The leader and one follower are partitioned from each other, but not from the other nodes. */
    PARTIAL_PARTITION,
    /** The leader is partitioned from all other nodes, but not from the clients. */
    ISOLATE_LEADER,
    /** A follower is partitioned from all other nodes. */
    ISOLATE_FOLLOWER,
    /** Each direction has a delay, jitter and bandwidth of its own. */
    SLOW_LINKS,
    /** A killed node's log ends in a torn write: a partial line, a partial or missing index record, or zeros. */
    TORN_TAIL,
    /** A stopped node's log is truncated, so that it loses entries that it has acknowledged. */
    CUT_LOG,
    /** An index file of a stopped node is truncated. */
    CUT_INDEX,
    /** A rolled log segment of a stopped node is truncated. */
    CUT_ROLLED,
    /** The snapshot of a stopped node is truncated. */
    CUT_SNAPSHOT,
    /** A bit is flipped in the log of a stopped node. */
    FLIP_LOG,
    /** A bit is flipped in an index file of a stopped node. */
    FLIP_INDEX,
    /** A bit is flipped in one copy of a stopped node's metadata. */
    FLIP_METADATA,
    /** A bit is flipped in the snapshot of a stopped node. */
    FLIP_SNAPSHOT,
    /** A bit is flipped in the log of a running node, whose scrub must find it. */
    FLIP_LIVE,
    /** The leader's disk is full for a while. */
    FULL_DISK_LEADER,
    /** A follower's disk is full for a while. */
    FULL_DISK_FOLLOWER,
    /** Every node's disk is full for a while. */
    FULL_DISK_ALL,
    /** The leader is replaced by a new node, while other nodes are killed, stopped or isolated. */
    REPLACE_LEADER,
    /** A follower is replaced by a new node, while other nodes fail. */
    REPLACE_FOLLOWER,
    /** A node is killed permanently and replaced by a new node, while other nodes fail. */
    REPLACE_DEAD,
    /**
     * A follower's read lease is switched off and on again, each time while that follower is isolated, stopped, or
     * healthy.
     */
    SWITCH_READ_LEASE,
    /**
     * The prefixes of a member's read lease change twice, each time while that member is isolated, stopped, or healthy.
     */
    CHANGE_PREFIXES;

    /** Returns the name for the command line and the report, such as {@code kill-leader}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean fillsDisk() {
        return label().startsWith("full-disk");
    }

    /** Returns whether this fault changes the members. */
    public boolean changesMembers() {
        return label().startsWith("replace");
    }

    public static String labels() {
        return Arrays.stream(values()).map(FaultKind::label).collect(Collectors.joining(", "));
    }

    /**
     * Reads a list of labels, separated by commas.
     *
     * @throws IllegalArgumentException if one is unknown; the message names it
     */
    public static List<FaultKind> parse(String labels) {
        List<FaultKind> kinds = new ArrayList<>();
        for (String label : labels.split(",", -1)) {
            FaultKind kind = Arrays.stream(values())
                    .filter(candidate -> candidate.label().equals(label.strip()))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "no fault is called \"" + label.strip() + "\"; there are " + labels()));
            if (!kinds.contains(kind)) {
                kinds.add(kind);
            }
        }
        return kinds;
    }
}
