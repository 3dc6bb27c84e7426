package io.tenure.sim.world;

import io.tenure.sim.faults.CopyFaults;
import io.tenure.sim.faults.EarlyCommitFaults;
import io.tenure.sim.faults.Operators;
import io.tenure.sim.faults.StateLossFaults;
import io.tenure.sim.invariants.PastIsExact;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The statistics of one run.
 *
 * @param checks how often a consistency check compared a node with others
 * @param installs how many snapshots were installed from a leader
 * @param refusals how many writes were refused for a full disk
 * @param corruptions how many bits were flipped or sectors destroyed
 * @param repairs how often a node repaired its files from its peers
 * @param foundRunning how often a running node detected corruption
 * @param changes the completed changes of members, by kind
 * @param etcd how often each kind of result of the etcd port was checked
 * @param successes the names of the steps, conditions and calls that have succeeded
 * @param ledNanos the time from the end of the faults until a leader had a lease and a commit in its term
 * @param recoveredNanos the time from the end of the faults until the first acknowledged write
 * @param digest the fingerprint of the trace, which is equal for equal runs
 */
public record Report(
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
        int corruptions,
        int repairs,
        int foundRunning,
        StateLossFaults.Tally stateLosses,
        CopyFaults.Tally copies,
        EarlyCommitFaults.Tally earlyCommits,
        PastIsExact.Tally past,
        Map<Operators.Action, Long> changes,
        Map<String, Long> etcd,
        Set<String> successes,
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
                        + " %d compactions, %d snapshots installed, %d writes refused for full disks, %d corruptions, %d repairs, %d corruptions found while running, %s, %s, %s, %s, member changes %s, etcd %s, %d bytes lost, had a leader after %.0f ms, recovered in %.0f ms, %d events, fingerprint %016x",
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
                corruptions,
                repairs,
                foundRunning,
                stateLosses,
                copies,
                earlyCommits,
                past,
                changes,
                etcd,
                bytesLost,
                ledNanos / 1e6,
                recoveredNanos / 1e6,
                events,
                digest);
    }
}
