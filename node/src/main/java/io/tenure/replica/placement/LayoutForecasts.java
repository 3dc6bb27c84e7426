package io.tenure.replica.placement;

import io.tenure.model.status.Placement;
import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import java.util.ArrayList;
import java.util.List;

/**
 * Predicts client latency for the current arrangement of members and for the alternatives in docs/regions.md, with the
 * current leader.
 */
final class LayoutForecasts {
    private static final String ALL_KEYS = "all";
    private static final String LEASED_KEYS = "leased";
    private static final String OTHER_KEYS = "other";

    private final Configuration members;
    private final Distances distances;
    private final int leader;
    private final boolean quorumReads;
    private final List<Placement.LayoutForecast> forecasts = new ArrayList<>();

    private LayoutForecasts(Configuration members, Distances distances, int leader, boolean quorumReads) {
        this.quorumReads = quorumReads;
        this.members = members;
        this.distances = distances;
        this.leader = leader;
    }

    /** Returns one forecast per arrangement of members, or none for a single-node cluster. */
    static List<Placement.LayoutForecast> of(
            Configuration members, Distances distances, int leader, boolean earlyCommit, boolean quorumReads) {
        List<Integer> all = members.ids();
        if (all.size() == 1) {
            return List.of();
        }
        List<Integer> voters = members.voters();
        List<Integer> none = List.of();
        LayoutForecasts table = new LayoutForecasts(members, distances, leader, quorumReads);
        table.add(
                "current",
                voters,
                earlyCommit,
                members.idsOf(Member::holdsReadLease),
                Layout.holdersOfAllKeys(members));
        table.add("default", voters, earlyCommit, none, none);
        if (quorumReads) {
            return List.copyOf(table.forecasts); // The other layouts need read leases.
        }
        table.add("read leases", voters, earlyCommit, all, all);
        table.add("prefix leases", voters, earlyCommit, all, none);
        // Voters in the leader's region add no network time, so the leader stands for all of them.
        table.add("local voters, far learners", List.of(leader), false, all, none);
        return List.copyOf(table.forecasts);
    }

    private void add(
            String name,
            List<Integer> voters,
            boolean earlyCommit,
            List<Integer> holders,
            List<Integer> holdersOfAllKeys) {
        boolean hasPrefixes = !quorumReads && !holders.equals(holdersOfAllKeys);
        add(
                name,
                hasPrefixes ? LEASED_KEYS : ALL_KEYS,
                new Layout(distances, voters, leader, holders, earlyCommit, quorumReads));
        if (hasPrefixes) {
            add(name, OTHER_KEYS, new Layout(distances, voters, leader, holdersOfAllKeys, earlyCommit));
        }
    }

    private void add(String name, String keys, Layout layout) {
        List<Placement.Latency> latencies = members.ids().stream()
                .map(id -> new Placement.Latency(id, layout.readNanos(id), layout.writeNanos(id)))
                .filter(latency -> latency.writeNanos() != Distances.UNKNOWN)
                .toList();
        forecasts.add(new Placement.LayoutForecast(name, keys, latencies, layout.readWaitNanosMax(members.ids())));
    }
}
