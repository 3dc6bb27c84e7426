package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport;
import io.tenure.cluster.HealthReport.Majority;
import io.tenure.protocol.LinkState;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares voters as leaders: by the voters that they reach, then by their health, then by the learners that they
 * reach.
 *
 * @param reports the current reports by member, including this node's own
 * @param fastFsyncNanosMax the longest fsync with which an election is quick
 */
record ClusterHealth(
        List<Integer> voters, List<Integer> learners, Map<Integer, HealthReport> reports, long fastFsyncNanosMax) {
    /** A disk is slow only if it takes this many times as long as the fastest voter's. */
    private static final int SLOW_FACTOR = 4;

    /** How a voter compares with the leader. */
    enum Standing {
        UNKNOWN,
        WORSE,
        EQUAL,
        REACHES_MORE,
        HEALTHIER,
        /** It has a majority over links that are not saturated, and the leader has none. */
        LESS_LOADED;

        boolean isBetter() {
            return this == REACHES_MORE || this == HEALTHIER || this == LESS_LOADED;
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
            return isHealthy(leader)
                    ? Standing.WORSE
                    : isOnlyLuckier(rival, leader) ? Standing.EQUAL : Standing.HEALTHIER;
        }
        if (more == 0) {
            more = extraReach(rival, leader, learners);
        }
        return more > 0 ? Standing.REACHES_MORE : more < 0 ? Standing.WORSE : Standing.EQUAL;
    }

    /**
     * Whether the leader's only fault is packet loss, and the rival's majority loses packets too. If all links lose a
     * few, each turns bad now and then, and leadership would wander without helping anybody.
     */
    private boolean isOnlyLuckier(int rival, int leader) {
        List<Integer> lossless = voters.stream()
                .filter(each -> !seesLoss(rival, each) && !seesLoss(each, rival))
                .toList();
        long usable = voters.stream()
                .filter(each -> link(leader, each).isGood() || link(leader, each) == LinkState.BAD)
                .count();
        return usable > voters.size() / 2 && !hasSlowDisk(leader) && !hasGoodMajority(rival, lossless);
    }

    private boolean seesLoss(int from, int to) {
        return reports.containsKey(from) && reports.get(from).lossyPeers().contains(to);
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

    /** Whether any member reports a slow disk, or a link that is not simply good. */
    boolean hasFaults() {
        return reports.values().stream()
                .anyMatch(report -> report.fsyncNanos() > FsyncTimes.SLOW_NANOS
                        || report.links().values().stream().anyMatch(state -> state != LinkState.GOOD));
    }

    /** Returns the best majority that could elect this voter. Its own report stands in for those that are missing. */
    Majority majorityOf(int voter) {
        Majority reported = reports.containsKey(voter) ? reports.get(voter).majority() : Majority.NONE;
        if (reachesMajority(voter, this::votesQuickly, reported == Majority.FAST)) {
            return Majority.FAST;
        }
        return reachesMajority(voter, HealthReport::mayLead, reported != Majority.NONE) ? Majority.SLOW : Majority.NONE;
    }

    private boolean reachesMajority(int voter, Predicate<HealthReport> counts, boolean countsUnknown) {
        Predicate<Integer> isCounted = each -> link(voter, each).reaches()
                && (reports.containsKey(each) ? counts.test(reports.get(each)) : countsUnknown);
        return isCounted.test(voter) && voters.stream().filter(isCounted).count() > voters.size() / 2;
    }

    private boolean votesQuickly(HealthReport report) {
        return report.mayLead()
                && report.fsyncNanos() != HealthReport.UNKNOWN
                && report.fsyncNanos() <= fastFsyncNanosMax;
    }

    /** Whether this voter has a majority over good links, but only with a saturated one. */
    boolean needsSaturatedLink(int voter) {
        return hasGoodMajority(voter, voters)
                && !hasGoodMajority(
                        voter,
                        voters.stream()
                                .filter(each -> !isSaturated(voter, each))
                                .toList());
    }

    boolean isSaturated(int from, int to) {
        return link(from, to) == LinkState.SATURATED;
    }

    /**
     * Whether the other voters could quickly elect a healthy leader by themselves, which would reach as many voters.
     */
    boolean canDoWithout(int leader) {
        List<Integer> able = voters.stream()
                .filter(voter -> voter != leader && compare(voter, leader).isNoWorse())
                .filter(voter -> isHealthy(voter) && votesQuickly(reports.get(voter)))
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
