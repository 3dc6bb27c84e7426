package io.tenure.bench.measure.builds;

import io.tenure.bench.measure.builds.FigureResult.Round;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The CPU time and the heap allocation of a cluster of three nodes and its client. A follower's figures are the mean of
 * the two.
 */
record WriteCost(
        double leaderNanos, double followerNanos, double clientNanos, double leaderBytes, double followerBytes) {
    static final int FOLLOWERS = 2;

    /** Returns the mean cost of the {@code writes} made between the totals in {@code before} and these totals. */
    WriteCost perWriteSince(WriteCost before, int writes) {
        return new WriteCost(
                (leaderNanos - before.leaderNanos) / writes,
                (followerNanos - before.followerNanos) / writes,
                (clientNanos - before.clientNanos) / writes,
                (leaderBytes - before.leaderBytes) / writes,
                (followerBytes - before.followerBytes) / writes);
    }

    private double totalNanos() {
        return leaderNanos + FOLLOWERS * followerNanos + clientNanos;
    }

    /** Returns the lines of the report. Both lists have one element for each round. */
    static List<FigureResult> compare(List<WriteCost> baseline, List<WriteCost> current) {
        return List.of(
                line("CPU ns/SET, nodes and client", WriteCost::totalNanos, baseline, current),
                line("CPU ns/SET, leader", WriteCost::leaderNanos, baseline, current),
                line("CPU ns/SET, follower", WriteCost::followerNanos, baseline, current),
                line("CPU ns/SET, client", WriteCost::clientNanos, baseline, current),
                line("Bytes allocated/SET, leader", WriteCost::leaderBytes, baseline, current),
                line("Bytes allocated/SET, follower", WriteCost::followerBytes, baseline, current));
    }

    private static FigureResult line(
            String label, ToDoubleFunction<WriteCost> part, List<WriteCost> baseline, List<WriteCost> current) {
        List<Round> rounds = IntStream.range(0, baseline.size())
                .mapToObj(i -> new Round(part.applyAsDouble(baseline.get(i)), part.applyAsDouble(current.get(i))))
                .toList();
        return new FigureResult(label, false, rounds);
    }
}
