package io.tenure.explore;

import io.tenure.sim.invariants.Violation;
import java.util.List;
import java.util.Map;

/**
 * The result of an exploration.
 *
 * @param violation the failed invariant, or null
 * @param trace the steps that lead to the violation
 * @param states the states that no earlier state covered, ignoring permutations of node IDs
 * @param expanded the states whose successors were computed
 * @param waiting the states that were not expanded because a limit was reached
 * @param configurations the distinct states, ignoring messages
 * @param represented the configurations, counting permutations of node IDs separately
 * @param transitions the steps taken
 * @param depth the steps from the start to the farthest state
 * @param left how many steps each bound of the scope ruled out
 * @param localStates the distinct states of single nodes
 * @param runs how often the core was run
 * @param histories the distinct values of {@link History}
 */
record ExplorerResult(
        Violation violation,
        List<String> trace,
        int states,
        int expanded,
        int waiting,
        int configurations,
        long represented,
        long transitions,
        int depth,
        Map<Explorer.Bound, Long> left,
        int localStates,
        int runs,
        int histories,
        long nanos) {

    boolean isExhausted() {
        return violation == null && waiting == 0;
    }

    @Override
    public String toString() {
        double seconds = nanos / 1e9;
        StringBuilder text = new StringBuilder();
        text.append(String.format(
                "%d states, %d expanded, %d transitions, depth %d, %.1f s, %.0f states/s; %d configurations of nodes (%d with"
                        + " all permutations of node IDs), %d states of single nodes, %d runs of the core, %d histories%n",
                states,
                expanded,
                transitions,
                depth,
                seconds,
                expanded / seconds,
                configurations,
                represented,
                localStates,
                runs,
                histories));
        long cut = left.values().stream().mapToLong(Long::longValue).sum();
        text.append(String.format(
                "left out by the bounds of the scope: %.1f %% of all steps %s%n",
                100.0 * cut / (cut + transitions), left));
        if (violation != null) {
            text.append(violation.getMessage());
        } else if (isExhausted()) {
            text.append("exhausted: every state within the scope was found, and every invariant holds in it");
        } else {
            text.append(String.format(
                    "not exhausted: %d states (%.1f %%) wait to be expanded; every invariant holds in those found",
                    waiting, 100.0 * waiting / states));
        }
        return text.toString();
    }
}
