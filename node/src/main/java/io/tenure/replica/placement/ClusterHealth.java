package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport;
import io.tenure.protocol.LinkState;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Compares voters as leaders: by the voters that they reach, then by their health, then by the learners that they
 * reach.
 *
 * @param reports the current reports by member, including this node's own
 */
record ClusterHealth(List<Integer> voters, List<Integer> learners, Map<Integer, HealthReport> reports) {
    /** A disk is slow only if it takes this many times as long as the fastest voter's. */
    private static final int SLOW_FACTOR = 4;

    /** How a voter compares with the leader. */
    enum Standing {
        UNKNOWN,
        WORSE,
        EQUAL,
        REACHES_MORE,
        HEALTHIER;

        boolean isBetter() {
            return this == REACHES_MORE || this == HEALTHIER;
        }

        boolean isNoWorse() {
            return this == EQUAL || isBetter();
        }
    }

    Standing compare(int rival, int leader) {
        if (!reports.containsKey(rival)) {
            return Standing.UNKNOWN;
        }
        int more = extraReach(rival, leader, voters);
        if (more == 0 && isHealthy(rival) != isHealthy(leader)) {
            return isHealthy(rival) ? Standing.HEALTHIER : Standing.WORSE;
        }
        if (more == 0) {
            more = extraReach(rival, leader, learners);
        }
        return more > 0 ? Standing.REACHES_MORE : more < 0 ? Standing.WORSE : Standing.EQUAL;
    }

    /**
     * Returns how many more members the rival reaches than the leader. An extra member needs a good link, because a bad
     * link may soon fail.
     */
    private int extraReach(int rival, int leader, List<Integer> members) {
        int more = 0;
        for (int member : members) {
            if (link(leader, member).reaches()) {
                more -= link(rival, member).reaches() ? 0 : 1;
            } else {
                more += link(rival, member).isGood() ? 1 : 0;
            }
        }
        return more;
    }

    boolean isHealthy(int voter) {
        return hasGoodMajority(voter, voters) && !hasSlowDisk(voter);
    }

    private boolean hasGoodMajority(int voter, List<Integer> among) {
        return among.stream().filter(each -> link(voter, each).isGood()).count() > voters.size() / 2;
    }

    boolean hasSlowDisk(int member) {
        long nanos = fsyncNanos(member);
        return nanos > FsyncTimes.SLOW_NANOS
                && voters.stream()
                        .mapToLong(this::fsyncNanos)
                        .anyMatch(other -> other != HealthReport.UNKNOWN && nanos > SLOW_FACTOR * other);
    }

    boolean hasSlowFsyncs() {
        return voters.stream().anyMatch(voter -> fsyncNanos(voter) > FsyncTimes.SLOW_NANOS);
    }

    /** Whether the other voters could elect a healthy leader by themselves, which would reach as many voters. */
    boolean canDoWithout(int leader) {
        List<Integer> able = voters.stream()
                .filter(voter -> voter != leader && compare(voter, leader).isNoWorse())
                .filter(voter -> isHealthy(voter) && reports.get(voter).mayLead())
                .toList();
        return able.stream().anyMatch(voter -> hasGoodMajority(voter, able));
    }

    /** The members that the rival reaches, and the leader does not. */
    List<Integer> reachedOnlyBy(int rival, int leader) {
        return Stream.concat(voters.stream(), learners.stream())
                .filter(member ->
                        link(rival, member).isGood() && !link(leader, member).reaches())
                .toList();
    }

    /**
     * Returns the worse of the link states that the two ends report. If only one end sees the link flap, the other has
     * restarted or paused.
     */
    private LinkState link(int from, int to) {
        if (from == to) {
            return LinkState.GOOD;
        }
        LinkState there = reported(from, to, LinkState.CUT);
        LinkState back = reported(to, from, there);
        if (there == LinkState.FLAPPING || back == LinkState.FLAPPING) {
            return there == LinkState.FLAPPING ? back : there;
        }
        return there.compareTo(back) >= 0 ? there : back;
    }

    private LinkState reported(int from, int to, LinkState otherwise) {
        return reports.containsKey(from) ? reports.get(from).links().getOrDefault(to, otherwise) : otherwise;
    }

    private long fsyncNanos(int member) {
        return reports.containsKey(member) ? reports.get(member).fsyncNanos() : HealthReport.UNKNOWN;
    }
}
