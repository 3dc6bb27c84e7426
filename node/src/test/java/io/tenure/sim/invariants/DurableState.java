package io.tenure.sim.invariants;

import io.tenure.raft.HardState;
import io.tenure.sim.world.SimNode;
import java.util.Arrays;

/**
 * Reads each node's term, vote and longest promise from its disk. A cached value is used if it already satisfies the
 * caller, since terms only grow and votes do not change. The promise length is read again if the node has lowered it.
 */
final class DurableState {
    private final HardState[] seen;

    DurableState(int nodes) {
        seen = new HardState[nodes];
        Arrays.fill(seen, HardState.INITIAL);
    }

    HardState atLeastTerm(SimNode node, long term) {
        return seen[node.id].term() >= term ? seen[node.id] : read(node);
    }

    HardState withVote(SimNode node, long term, int candidate) {
        HardState state = seen[node.id];
        boolean enough = state.term() > term || (state.term() == term && state.votedFor() == candidate);
        return enough ? state : read(node);
    }

    HardState withPromise(SimNode node, long millis) {
        long known = seen[node.id].leasePromisedMillisMax();
        return known >= millis && node.raft.leasePromisedMillisMax() >= known ? seen[node.id] : read(node);
    }

    /** Clears the cache after the node's data directory was replaced. */
    void forget(SimNode node) {
        seen[node.id] = HardState.INITIAL;
    }

    private HardState read(SimNode node) {
        String metadata = node.durableMetadata();
        seen[node.id] = metadata.isEmpty() ? HardState.INITIAL : parse(metadata);
        return seen[node.id];
    }

    private static HardState parse(String text) {
        String vote = field(text, "votedFor");
        return new HardState(
                Long.parseLong(field(text, "term")),
                switch (vote) {
                    case "none" -> HardState.NO_VOTE;
                    case "forgotten" -> HardState.FORGOTTEN_VOTE;
                    default -> Integer.parseInt(vote);
                },
                Long.parseLong(field(text, "leasePromisedMillisMax")));
    }

    private static String field(String text, String name) {
        int at = text.indexOf("\n" + name + " ");
        int from = at + name.length() + 2;
        return text.substring(from, text.indexOf('\n', from));
    }
}
