package io.tenure.sim.invariants;

import io.tenure.raft.Entry;
import io.tenure.sim.world.SimNode;
import io.tenure.storage.entry.Format;
import java.util.List;

/**
 * No entry of a newer format is written before all members allow it, or into a data directory that an older version
 * would open.
 */
final class FormatUpgradeIsSafe extends Invariant {
    private final List<SimNode> nodes;

    /** The index of the upgrade to format 2 in each node's log, or 0. */
    private final long[] upgradeIndex;

    private final boolean[] wasMarked;

    FormatUpgradeIsSafe(List<SimNode> nodes) {
        this.nodes = nodes;
        upgradeIndex = new long[nodes.size()];
        wasMarked = new boolean[nodes.size()];
    }

    @Override
    void onStart(SimNode node) {
        read(node, 1);
        checkDirectory(node);
    }

    @Override
    void onTurn(SimNode node, long firstChanged) {
        read(node, firstChanged);
        if (wasMarked[node.id] != (upgradeIndex[node.id] > 0) && node.raft.durableIndex() == node.log.lastIndex()) {
            checkDirectory(node);
        }
    }

    private void read(SimNode node, long from) {
        upgradeIndex[node.id] = from <= upgradeIndex[node.id] ? 0 : upgradeIndex[node.id];
        for (long index = from; index <= node.log.lastIndex(); index++) {
            Entry entry = node.log.entry(index);
            if (entry == null ? index == node.store.switchIndex() : Format.isUpgradeToSecond(entry)) {
                require(upgradeIndex[node.id] == 0, "{} has a second format upgrade at {}", node, index);
                require(isAllowed(Format.SECOND), "{} has a format upgrade that a member does not allow", node);
                upgradeIndex[node.id] = index;
            }
            require(
                    entry == null || Format.upgradeOf(entry) < Format.THIRD || isAllowed(Format.upgradeOf(entry)),
                    "{} has a format upgrade that a member does not allow",
                    node);
            require(
                    entry == null || upgradeIndex[node.id] > 0 || Format.of(entry) == Format.FIRST,
                    "{} has {} before the format upgrade",
                    node,
                    entry);
        }
    }

    /** The storage format upgrade does not wait for a member that is to be removed. */
    private boolean isAllowed(int format) {
        return nodes.stream().allMatch(each -> each.settings.formatMax() >= format || each.isNamedForRemoval);
    }

    private void checkDirectory(SimNode node) {
        String metadata = node.durableMetadata();
        wasMarked[node.id] = upgradeIndex[node.id] > 0;
        require(
                metadata.isEmpty() || metadata.contains("\ncluster simulated\n") != wasMarked[node.id],
                "{} has its format upgrade at {}, and metadata {}",
                node,
                upgradeIndex[node.id],
                metadata);
    }
}
