package io.tenure.explore;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How {@link CanonicalForm} normalizes a field of the core. */
enum Treatment {
    PLAIN,
    LEFT_OUT,
    /** A time relative to now. All past times are equal. */
    TIME,
    /** A time relative to now, or 0 if it is not set. */
    TIME_AS_IT_IS,
    /** A time relative to now. All times more than a lease ago are equal. */
    TIME_WITHIN_LEASE,
    /** A time relative to now. All times more than a read lease ago are equal. */
    TIME_WITHIN_READ_LEASE,
    /** A sequence number relative to the next disk write. All completed writes are equal. */
    WRITE_NUMBER;

    /** The fields that are not written as they are, by {@code Class.field}. */
    static Map<String, Treatment> byField() {
        Map<String, Treatment> treatments = new HashMap<>();
        leftOut().forEach(name -> treatments.put(name, LEFT_OUT));
        leftOutOfLeaderParts().forEach(name -> treatments.put(name, LEFT_OUT));
        leftOutOfReadLeases().forEach(name -> treatments.put(name, LEFT_OUT));
        leftOutOfFollowerReads().forEach(name -> treatments.put(name, LEFT_OUT));
        leftOutOfTiming().forEach(name -> treatments.put(name, LEFT_OUT));
        leftOutOfEarlyCommit().forEach(name -> treatments.put(name, LEFT_OUT));
        leftOutOfFastFailover().forEach(name -> treatments.put(name, LEFT_OUT));
        for (String name : List.of(
                "Leader.heartbeatDueNanos",
                "StepDownRules.firstLeaseDueNanos",
                "LeadershipTransfer.retryAtNanos",
                "Transfer.deadlineNanos",
                "LeaderLease.ackEndNanos",
                "Promises.unknownUntilNanos",
                "Promise.deadlineNanos",
                "ReadLease.endNanos",
                "Grant.endNanos",
                "Grant.suspendedUntilNanos",
                "Wait.deadlineNanos")) {
            treatments.put(name, TIME);
        }
        for (String name : List.of(
                "Voter.lastHeardNanos",
                "StepDownRules.askedSinceNanos",
                "Progress.addedNanos",
                "Progress.answeredNanos",
                "Progress.goalNanos",
                "Progress.caughtUpNanos",
                "LeaderLease.ackSendNanos",
                "LeaderLease.sentNanos")) {
            treatments.put(name, TIME_WITHIN_LEASE);
        }
        for (String name : List.of("ReceivedStamps.echoableReceivedNanos", "Reached.sinceNanos")) {
            treatments.put(name, TIME_WITHIN_READ_LEASE);
        }
        for (String name : List.of(
                "Lease.endNanos", "LeaseRead.readNanos", "ClusterTime.countedNanos", "ClusterTime.leaseEndNanos")) {
            treatments.put(name, TIME_AS_IT_IS);
        }
        for (String name : List.of(
                "Durability.pendingSeq",
                "Durability.durableSeq",
                "Durability.hardStateSeq",
                "Outstanding.seq",
                "Held.seq",
                "Persist.seq")) {
            treatments.put(name, WRITE_NUMBER);
        }
        return treatments;
    }

    private static List<String> leftOutOfFollowerReads() {
        return List.of(
                "FollowerReads.node",
                "FollowerReads.requests", // this and the next only index the one read in flight
                "FollowerReads.byIndex",
                "FollowerOfferReads.node",
                "Waiting.sinceNanos", // this and the next two: no scope lasts for an election timeout
                "Waiting.deadlineNanos",
                "Unverified.sinceNanos");
    }

    /** Every scope has a fixed timing. */
    private static List<String> leftOutOfTiming() {
        return List.of("NodeState.timingChoice", "QuickElection.timing", "StepDownRules.earlierTimingUntilNanos");
    }

    private static List<String> leftOut() {
        return List.of(
                "Raft.view", // has no state
                "NodeState.parameters",
                "NodeState.random",
                "NodeState.stamps", // written as a part of the read lease
                "NodeState.appliedIndex", // duplicates the store's applied index
                "NodeState.unapplied", // no scope comes near the limit on it
                "NodeState.acknowledgedInTerm", // matters only if an applier lags
                "Progress.coldUntilNanos", // no scope reconnects a link
                "NodeState.truncatedFrom",
                "Echo.commitIndex", // only for bounded reads and rejoining, which are out of scope
                "LeaderReads.node",
                "NodeState.entries",
                "ConfigurationLog.log", // duplicates a field of NodeState
                "ConfigurationLog.view", // derived from the rest
                "LeaderLease.quorum", // derived from the newest configuration
                "Followers.node",
                "Followers.voters",
                "NodeState.now",
                "NodeState.uncommittedBytes",
                "QuickElection.gone", // moves timers only, which may fire at any time
                "QuickElection.candidaciesLeft",
                "LeaderLease.clock",
                "Progress.lastAnsweredSendNanos", // only reported
                "Leader.notice", // only triggers heartbeats, as every tick does anyway
                "Progress.sentCommitIndex",
                "Progress.inflight",
                "Progress.inflightBytes",
                "Follower.node",
                "Follower.electionDeadlineNanos",
                "Follower.suspectAtNanos",
                "Follower.isPostponed",
                "Candidate.node",
                "Candidate.deadlineNanos",
                "Candidate.sinceNanos", // for fast failover only
                "Leader.node",
                "Leader.parameters",
                "Leader.replication", // duplicates state of the leader
                "Leader.disks",
                "Leader.commitWatchdog", // only steps down, which may happen at any time
                "Progress.reportedNanos", // this and the next two matter only to the watchdog
                "Progress.arrivedBytes",
                "Progress.hasAdvanced",
                "Voter.node",
                "QuickElection.self",
                "QuickElection.members",
                "QuickElection.random",
                "LeadershipTransfer.node",
                "Voter.bootstrap", // every scope begins after the first election of a cluster
                "OldLeaseWait.releases", // duplicates a field of NodeState
                "OldLeaseWait.self",
                "OldLeaseWait.clock",
                "Promises.releases",
                "Promises.clock",
                "NodeState.promised", // leases have one length in every scope
                "NodeState.memory", // no scope has a memory limit
                "Durability.pendingSinceNanos",
                "Durability.countsFromNanos",
                "Durability.hardStateSinceNanos",
                "Raft.slowElection", // no write is slow, because the maximum election timeout is endless
                "Outstanding.sinceNanos",
                "LeaseRead.published",
                "LeaseRead.store",
                "LeaseRead.clock",
                "LeaseRead.keyHash");
    }

    private static List<String> leftOutOfLeaderParts() {
        return List.of(
                "Leader.readRequests", // has no state
                "StepDownRules.diskCheckDueNanos",
                "StepDownRules.node", // this and the rest duplicate fields of the leader
                "StepDownRules.leader",
                "StepDownRules.lease",
                "StepDownRules.replication",
                "StepDownRules.disks",
                "StepDownRules.commitWatchdog");
    }

    private static List<String> leftOutOfEarlyCommit() {
        return List.of(
                "LeaderReads.offers", // duplicates state of the leader
                "NodeState.earlyCommits", // only metrics
                "Offers.node",
                "Offers.followers",
                "Offers.holders",
                "Offers.searchedIndex", // only caches what the log says
                "OfferedEntries.node",
                "OfferWaits.node",
                "OfferWait.sinceNanos", // no scope lasts for an election timeout
                "SyncReports.node");
    }

    private static List<String> leftOutOfReadLeases() {
        return List.of(
                "HeldLease.members", // duplicates a field of NodeState
                "HeldLease.limbo", // this and the next two only cache what the log says
                "HeldLease.limboCommitIndex",
                "HeldLease.limboLast",
                "ReadHolders.node",
                "ReadHolders.followers",
                "ReadGrants.matchIndexOf",
                "ReadGrants.allowedBy",
                "HeldLease.log",
                "HeldLease.keys",
                "HeldLease.concerning", // this and the next two: no scope has prefixes
                "ReadHolders.concerning",
                "Lease.startNanos", // derived from its end
                "ReceivedStamps.waitingReceivedNanos", // a second clock vouches for every message
                "Lease.prefixes");
    }

    /** No scope has fast failover. */
    private static List<String> leftOutOfFastFailover() {
        return List.of(
                "Raft.lostTerms",
                "Follower.suspectsEarly",
                "StepDownRules.patientUntilNanos",
                "StepDownRules.awaitedVoters");
    }
}
