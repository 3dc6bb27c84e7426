package io.tenure.sim.invariants;

import io.tenure.sim.world.SimNode;

/** No node ever states another founding ID than the first that any node has stated. */
final class FoundingIsAgreed extends Invariant {
    private long first;

    @Override
    void onTurn(SimNode node, long firstChanged) {
        long stated = node.foundingId.getAsLong();
        first = first == 0 ? stated : first;
        if (stated != 0 && stated != first) {
            throw broken(node + " states the founding ID " + stated + ", but the cluster has " + first);
        }
    }
}
