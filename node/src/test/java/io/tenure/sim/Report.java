package io.tenure.sim;

import java.util.Locale;
import java.util.Map;

/**
 * What a run amounted to.
 *
 * @param checks how often a consistency check compared a node with others
 * @param compactions how often a log dropped what its snapshot holds
 * @param installs how often a leader's snapshot took the place of a log
 * @param refusals how often a write was refused for a full disk
 * @param bitsTurned how many single bits turned, or sectors got lost, in one file or another
 * @param repairs how often a node had peers mend its files
 * @param foundRunning how often a node came upon damage while it ran
 * @param forgotten how often a node forgot its votes, and what came of it
 * @param changes the completed changes of members, by kind
 * @param ledNanos how long after the end of all faults a leader had committed an entry of its own, and a lease
 * @param recoveredNanos how long after the end of all faults the first write was acknowledged
 * @param digest the whole story in a number: equal for equal runs
 */
record Report(
        long seed,
        int nodes,
        long writes,
        long batchedWrites,
        long earlyConfirmations,
        long reads,
        long transactions,
        long expired,
        long watched,
        long checks,
        long leaseReads,
        long earlyLeaseReads,
        long holderReads,
        int leaderships,
        int crashes,
        int compactions,
        int installs,
        int refusals,
        int bitsTurned,
        int repairs,
        int foundRunning,
        Forgetting.Tally forgotten,
        Copies.Tally copies,
        EarlyCommits.Tally earlyCommits,
        PastIsExact.Tally past,
        Map<Operators.Deed, Long> changes,
        long bytesLost,
        long ledNanos,
        long recoveredNanos,
        long events,
        long digest) {
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "seed %d: %d nodes, %d writes acknowledged, %d sent in batches, %d early confirmations, %d reads answered (%d by lease, %d of"
                        + " those before the leader's first commit; %d by read lease), %d leaders elected, %d crashes,"
                        + " %d compactions, %d snapshots installed, %d writes refused for full disks, %d bits turned, %d repairs, %d of damage found while running, %s, %s, %s, %s, member changes %s, %d bytes lost, led again after %.0f ms, recovered in %.0f ms, %d events, story %016x",
                seed,
                nodes,
                writes,
                batchedWrites,
                earlyConfirmations,
                reads,
                leaseReads,
                earlyLeaseReads,
                holderReads,
                leaderships,
                crashes,
                compactions,
                installs,
                refusals,
                bitsTurned,
                repairs,
                foundRunning,
                forgotten,
                copies,
                earlyCommits,
                past,
                changes,
                bytesLost,
                ledNanos / 1e6,
                recoveredNanos / 1e6,
                events,
                digest);
    }
}
