package io.tenure.sim.invariants;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.Role;
import io.tenure.sim.world.SimNode;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.SessionTag;

/**
 * All replicas give each entry the same meaning. A new log begins with a birth entry, which every copy and its metadata
 * keep. An old log gets every {@code FORMAT} entry in order, and before the last one only plain SETs from clients.
 */
final class FormatIsAgreed extends Invariant {
    private final CommittedLog committed;
    private final StoreIsReplay replay;

    /** The format of each node's store when its keys were last compared with the model. */
    private final int[] comparedFormat;

    /**
     * Whether each node's log began with a birth entry when its metadata was last checked; null if it must be checked.
     */
    private final Boolean[] checkedBirth;

    FormatIsAgreed(int nodes, CommittedLog committed, StoreIsReplay replay) {
        this.committed = committed;
        this.replay = replay;
        comparedFormat = new int[nodes];
        checkedBirth = new Boolean[nodes];
    }

    @Override
    void onStart(SimNode node) {
        checkedBirth[node.id] = null;
        checkFirstEntry(node);
    }

    @Override
    void onTurn(SimNode node, long firstChanged) {
        for (long index = firstChanged; node.raft.role() == Role.LEADER && index <= node.log.lastIndex(); index++) {
            checkAppended(node, index, node.log.entry(index));
        }
        checkFirstEntry(node);
        checkStore(node);
    }

    private void checkAppended(SimNode node, long index, Entry entry) {
        if (entry == null || entry.term() != node.raft.currentTerm()) {
            return;
        }
        require(index > 1 || Format.isBirth(index, entry), "{} begins a log without a birth entry", node);
        boolean isClientTransaction =
                SessionTag.isTransactional(entry.session()) && entry.session() != SessionTag.LEADER;
        require(
                committed.model().sixthIndex() > 0 || !(isClientTransaction || entry.configuration() != null),
                "{} appends {} before the conversion is committed",
                node,
                entry);
    }

    private void checkFirstEntry(SimNode node) {
        Entry first = node.log.lastIndex() == 0 ? null : node.log.entry(1);
        if (first == null && node.log.lastIndex() > 0) {
            return;
        }
        boolean isBorn = first != null && Format.isBirth(1, first);
        if (first != null && committed.lastIndex() > 0 && committed.get(1).term() == first.term()) {
            require(isBorn == (committed.model().sixthIndex() == 1), "{} has another entry 1 than was committed", node);
        }
        boolean isStored =
                first == null ? checkedBirth[node.id] == null : node.raft.durableIndex() == node.log.lastIndex();
        if (isStored && !Boolean.valueOf(isBorn).equals(checkedBirth[node.id])) {
            checkedBirth[node.id] = isBorn;
            String metadata = node.durableMetadata();
            require(
                    metadata.contains("from\\sentry\\s1)\n") == isBorn,
                    "{} has the first entry {}, and the metadata {}",
                    node,
                    first,
                    metadata);
        }
    }

    private void checkStore(SimNode node) {
        StorageFormat format = node.store.format();
        long index = node.store.appliedIndex();
        if (index >= format.sinceIndex() && format.number() != comparedFormat[node.id]) {
            comparedFormat[node.id] = format.number();
            replay.check(node);
        }
        long sixthIndex = committed.model().sixthIndex();
        require(
                node.store.hasLatestFormat() == (sixthIndex > 0 && index >= sixthIndex),
                "{} has {} as of entry {}",
                node,
                format,
                index);
    }
}
