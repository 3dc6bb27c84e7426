package io.tenure.sim.scripts;

import io.tenure.config.Settings;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Role;
import io.tenure.sim.invariants.LogMirror;
import io.tenure.sim.scripts.QuorumReadScripts.Cause;
import io.tenure.sim.world.MessageFilter;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Hand-written schedules for situations that random faults rarely produce. */
public enum Script {
    /**
     * A write commits, but the leader dies and the response is lost. Another client overwrites the value. The first
     * client's retry at the next leader succeeds without writing again.
     */
    REPEAT_AT_THE_NEXT_LEADER {
        @Override
        public Scenario scenario() {
            return Scenario.faultFree(3, 100, Scenario.SMALL);
        }

        @Override
        public void run(World world) {
            startAndElect0(world);
            SimClient first = world.client(0);
            SimClient second = world.client(1);
            first.write(0, 1);
            await(world, "the first client has its session", () -> first.done() == 1);

            // Drop the response, and keep the client away from the other nodes.
            world.network().cut(0, world.endpointOf(first));
            world.network().partition(1, world.endpointOf(first));
            world.network().partition(2, world.endpointOf(first));
            long index = log(world, 0).lastIndex() + 1;
            first.write(0, 1);
            await(
                    world,
                    "its write is committed",
                    () -> log(world, 0).lastIndex() >= index && committedEverywhere(world));
            second.read(0);
            await(world, "the other client has seen it", () -> second.done() == 1);
            world.filter((from, to, message) -> true);
            world.crash(0, false, FOR_EVER);
            await(world, "another node leads", () -> leads(world, 1) || leads(world, 2));
            second.write(0, 1);
            await(world, "the other client has overwritten it", () -> second.done() == 2);

            world.network().healAll();
            await(world, "the first client is told that it is done", () -> first.done() == 2);
            world.clients().forEach(SimClient::begin);
        }
    },

    /**
     * A leader sends an entry to one follower, and stops because its own fsync fails. After a restart it leads without
     * that entry, and writes a different one at the same index.
     */
    FORCE_FAILS_AT_THE_LEADER {
        @Override
        public Scenario scenario() {
            return Scenario.faultFree(3, 100, Scenario.SMALL);
        }

        @Override
        public void run(World world) {
            startAndElect0(world);
            SimClient client = world.client(0);
            client.write(0, 1);
            await(world, "a first write is done", () -> client.done() == 1 && committedEverywhere(world));

            long index = log(world, 0).lastIndex() + 1;
            MessageFilter elect0 = onlyElects(0);
            world.filter((from, to, message) ->
                    elect0.passes(from, to, message) && !(PeerMessages.hasEntries(message) && to == 2));
            world.node(0).disk.failSync(1);
            client.write(0, 1);
            await(world, "the entry is on node 1", () -> stores(world, 1, index));
            await(world, "the leader is gone", () -> world.crashes() > 0);
            world.filter((from, to, message) -> from != 1 && to != 1 && elect0.passes(from, to, message));
            world.start(0);
            await(
                    world,
                    "node 0 leads again",
                    () -> leads(world, 0) && log(world, 0).lastIndex() >= index);
            // A power failure may have lost the first write's request ID, so the second write's outcome may stay
            // unknown.
            await(world, "the write has ended", client::isIdle);
            world.clients().forEach(SimClient::begin);
        }
    },

    /**
     * The leader's disk stalls while its network works. Another node takes over after the disk deadline and an election
     * timeout.
     */
    DISK_STANDS_STILL_UNDER_THE_LEADER(
            () -> Scenario.faultFree(3, 100, "keyBytesMax: 64, valueBytesMax: 2048, diskDeadlineMillis: 150"),
            LeaseScripts::diskStalls),

    /**
     * Figure 8 of the Raft paper: an entry of an earlier term is on a majority, but the next leader replaces it.
     * Committing it by counting replicas would lose a write.
     */
    FIGURE_8 {
        @Override
        public Scenario scenario() {
            // The entry is longer than a batch, so that it travels alone.
            return Scenario.faultFree(5, 2000, "keyBytesMax: 64, valueBytesMax: 2048, batchBytesMax: 1KiB");
        }

        @Override
        public void run(World world) {
            startAndElect0(world);
            SimClient client = world.client(0);
            client.write(1);
            await(world, "a first write is done", () -> client.isIdle() && committedEverywhere(world));

            // (a) The leader's next entry reaches one follower, and the leader dies.
            long index = log(world, 0).lastIndex() + 1;
            world.filter((from, to, message) -> !PeerMessages.hasEntries(message) || to == 1);
            client.write(1200);
            await(world, "the entry is on two nodes", () -> stores(world, 0, index) && stores(world, 1, index));
            long term = log(world, 0).term(index);
            world.crash(0, false, FOR_EVER);

            // (b) Another node is elected by those who don't have it, appends its own, and dies.
            MessageFilter elect4 = onlyElects(4);
            world.filter((from, to, message) -> to != 1
                    && from != 1
                    && elect4.passes(from, to, message)
                    && !(message instanceof Message.AppendEntry));
            await(world, "node 4 has an entry of its own", () -> leads(world, 4) && stores(world, 4, index));
            world.crash(4, false, FOR_EVER);

            // (c) Node 0 returns, and replicates the old entry to a majority, but not the NO-OP of its new term.
            MessageFilter elect0 = onlyElects(0);
            world.filter((from, to, message) -> elect0.passes(from, to, message)
                    && !(hasEntriesAfter(term, message) && wouldBeAccepted(world, to, message)));
            world.start(0);
            await(
                    world,
                    "node 0 leads again",
                    () -> leads(world, 0) && world.node(0).raft.currentTerm() > term);
            await(
                    world,
                    "the old entry is on a majority",
                    () -> stores(world, 2, index) && log(world, 2).term(index) == term);
            world.runUntil(() -> world.node(0).raft.commitIndex() >= index, 300 * MILLI);
            world.crash(0, false, FOR_EVER);

            // (d) Node 4 is back; its last entry is of a later term, so it wins and replaces the old entry.
            world.filter(elect4);
            world.start(4);
            await(world, "node 4 leads again", () -> leads(world, 4));
            world.clients().forEach(SimClient::begin);
        }
    },

    /** A follower loses its data directory just after it has completed the majority for an entry. */
    REJOIN {
        @Override
        public Scenario scenario() {
            // The entry is longer than a batch, so that it travels alone.
            return Scenario.faultFree(3, 300, "keyBytesMax: 64, valueBytesMax: 2048, batchBytesMax: 1KiB");
        }

        @Override
        public void run(World world) {
            StateLossScripts.rejoin(world);
            world.clients().forEach(SimClient::begin);
        }
    },

    /** A node is restored from a copy of the same boot, so only its missing entries reveal the loss. */
    OLD_COPY_OF_THE_SAME_LIFE(
            () -> Scenario.faultFree(3, 300, "keyBytesMax: 64, valueBytesMax: 2048, batchBytesMax: 1KiB"),
            StateLossScripts::oldCopy),
    /** A node that one peer has refused as an old copy stays out of elections, even after a restart. */
    REFUSED_COPY_MEETS_UNINFORMED_PEER(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL), CopyScripts::refusedCopyMeetsUninformedPeer),
    /** An old copy that is also corrupt is refused instead of repaired, and then rejoins. */
    CORRUPT_OLD_COPY(() -> Scenario.faultFree(3, 300, Scenario.SMALL), CopyScripts::corruptOldCopy),
    /** Clones of members exit, and the originals keep working. */
    CLONES_OF_TWO_MEMBERS(() -> Scenario.faultFree(3, 300, Scenario.SMALL), CopyScripts::clonesOfTwoMembers),
    /** An outdated clone must not get a member banned. Only the process at the member's own address can cause a ban. */
    OLD_CLONE_OF_AN_ABSENT_MEMBER(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL), CopyScripts::oldCloneOfAnAbsentMember),
    /** One peer with outdated records cannot get a healthy member excluded. */
    OLD_COPY_ACCUSES_HEALTHY_MEMBER(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL), CopyScripts::oldCopyAccusesHealthyMember),

    /** The first peer that responds to a repair has a different, uncommitted entry at the corrupt index. */
    REPAIR_FROM_A_STALE_PEER(() -> Scenario.faultFree(3, 100, Scenario.SMALL), RepairScripts::stalePeer),

    /** A reply arrives after its slot in the ring of send times has been reused. */
    ANSWER_IN_A_REUSED_PLACE(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL).withSendTimeSlots(16),
            LateMessageScripts::answerInAReusedPlace),

    /** A new leader with a fast clock waits for the lease of an old leader with a tight drift bound. */
    FAST_SUCCESSOR(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL)
                    .clock(0, 0.001, 0.9991)
                    .clock(1, 0.1, 1.099),
            LeaseScripts::fastSuccessor),

    /** The leader's messages arrive only if they carry no entries. */
    ENTRIES_NEVER_ARRIVE(() -> Scenario.faultFree(3, 100, Scenario.SMALL), LeaseScripts::entriesNeverArrive),

    /** A lease promise arrives after its epoch has ended. */
    PROMISE_TO_AN_OLD_EPOCH(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), LateMessageScripts::promiseToAnOldEpoch),

    /** A request for a lease promise arrives after its epoch has ended. */
    MESSAGE_OF_AN_OLD_EPOCH(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), LateMessageScripts::messageOfAnOldEpoch),

    /** A snapshot replaces a longer log. */
    SNAPSHOT_OF_A_SHORTER_LOG(
            () -> Scenario.faultFree(3, 100, "keyBytesMax: 64, valueBytesMax: 256KiB, segmentBytes: 4KiB")
                    .slow(150, "everyLogBytes: 4KiB, keepLogBytes: 0KiB, bytesPerSecondMax: 64MiB"),
            LateMessageScripts::snapshotOfAShorterLog),

    /** An old request is repeated after the deduplication window has been enlarged. */
    REPEAT_IN_A_LARGER_WINDOW(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL + ", requestWindow: 8, segmentBytes: 4KiB")
                    .slow(150, "everyLogBytes: 4KiB, keepLogBytes: 0KiB, bytesPerSecondMax: 64MiB")
                    .withLimitsAfterRestart(Scenario.SMALL + ", requestWindow: 4096, segmentBytes: 4KiB"),
            LateMessageScripts::repeatInALargerWindow),

    /** A node that has lost its state leads a term whose leases it had released before. */
    RELEASE_OF_A_LATER_TERM(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), StateLossScripts::releaseOfALaterTerm),

    /** If the same entry is corrupt on every member, all stop with a clear message. */
    ROT_OF_ALL_COPIES(() -> Scenario.faultFree(3, 100, Scenario.SMALL), RepairScripts::allCopies),

    /** The same entry is corrupt on two of three nodes, and both repair it from the third. */
    ROT_OF_A_MAJORITY(() -> Scenario.faultFree(3, 100, Scenario.SMALL), RepairScripts::majority),

    /**
     * If the logs of all members or of a majority are emptied, the nodes change no file until the operator restores the
     * logs.
     */
    ROTATED_LOGS(() -> Scenario.faultFree(3, 100, Scenario.SMALL), EmptiedFileScripts::rotatedLogs),

    ROTATED_LOGS_OF_A_MAJORITY(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL), EmptiedFileScripts::rotatedLogsOfAMajority),

    ROTATED_LOGS_OF_TWO_VOTERS(
            () -> Scenario.faultFree(2, 100, Scenario.SMALL), EmptiedFileScripts::rotatedLogsOfTwoVoters),

    EMPTIED_TEXT_FILES(() -> Scenario.faultFree(3, 100, Scenario.SMALL), EmptiedFileScripts::allTextFiles),

    /** A repair fetches a snapshot over a link with a round trip of 400 ms, and requests each chunk about once. */
    REPAIR_OVER_A_SLOW_LINK(
            () -> Scenario.faultFree(3, 1000, "keyBytesMax: 64, valueBytesMax: 256KiB, segmentBytes: 64KiB")
                    .slow(1500, "everyLogBytes: 1MiB, keepLogBytes: 0KiB, bytesPerSecondMax: 64MiB"),
            RepairScripts::slowLink),

    /** A read reaches a leader whose lease has expired during a pause. */
    ASKED_AFTER_A_PAUSE(() -> Scenario.faultFree(3, 100, Scenario.SMALL), LeaseScripts::askedAfterAPause),

    /** A read reaches a new leader that has committed a write but not yet applied it. */
    ASKED_BEFORE_IT_IS_APPLIED(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL).dedicated(), LeaseScripts::askedBeforeItIsApplied),

    /** Leadership is transferred under load, and its lease goes with it. */
    TRANSFER(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), TransferScripts::transfer),

    /** The leader releases its lease in the middle of a lease read. */
    TRANSFER_OVERTAKES_A_READ(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL).dedicated(), TransferScripts::overtakesARead),

    /** TimeoutNow arrives after the leader has aborted the transfer and acquired a new lease. */
    LATE_WORD(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), TransferScripts::lateTimeoutNow),

    /** Leadership returns to the preferred node after a crash. */
    PREFERRED_NODE_IS_BACK(PlacementScripts::world, PlacementScripts::returns),

    /** Leadership does not go back and forth with a preferred node that keeps dying. */
    PREFERRED_NODE_IS_FLAKY(PlacementScripts::world, PlacementScripts::flaky),

    /** Leadership goes where clients wait least, and stays there. */
    LEADER_IS_FAR_AWAY(PlacementScripts::remoteWorld, PlacementScripts::farAway),

    /** With no settings, etcd's clients get the latencies of a central leader within 45 s. */
    LEADER_FINDS_THE_CENTER(() -> CenterScripts.world(0).withEtcd(), CenterScripts::findsTheCenter),
    /** Latency does not undo its own move at once. */
    LATENCY_CHOOSES_THE_LEADER(() -> CenterScripts.world(0), CenterScripts::latencyChooses),
    /** Nor does it undo a move away from packet loss. */
    CENTER_LOSES_PACKETS(() -> CenterScripts.world(0), CenterScripts::centerLosesPackets),
    /** Latency does not undo an operator's transfer. */
    OPERATOR_CHOOSES_THE_LEADER(() -> CenterScripts.world(0), CenterScripts::operatorChooses),
    /** It does if the settings ask for it. */
    LATENCY_OVERRULES_THE_OPERATOR(CenterScripts::worldThatAsksForLatency, CenterScripts::hasNoHolds),
    /** Latency chooses no node of version 0.11.0. */
    CENTER_RUNS_THE_OLD_VERSION(() -> CenterScripts.world(0), CenterScripts::centerIsOld),

    /** Leadership moves to the voter that reaches everyone, and returns only after the cut link has recovered. */
    LEADER_HAS_A_CUT_LINK(HealthScripts::threeVoters, HealthScripts::cutLink),
    /** The leader cannot send to one follower, but receives from it. */
    LEADER_CANNOT_SEND_TO_ONE(HealthScripts::threeVoters, world -> HealthScripts.oneWayLink(world, 0, 2)),
    /** The leader cannot receive from one follower, but sends to it. */
    LEADER_CANNOT_HEAR_ONE(HealthScripts::threeVoters, world -> HealthScripts.oneWayLink(world, 2, 0)),
    /** A flapping link moves leadership once. */
    LEADER_HAS_A_FLAPPING_LINK(HealthScripts::threeVoters, HealthScripts::flappingLink),
    /** So does a link that is down for 1.2 s in every 3 s, which is never long enough to be cut. */
    LEADER_HAS_SHORT_OUTAGES(HealthScripts::threeVoters, HealthScripts::shortOutages),
    /** Leadership moves to the voter that reaches the most members. */
    ONE_OF_FIVE_REACHES_ALL(() -> HealthScripts.world(5, 0), HealthScripts::severalCutLinks),
    /** Leadership moves to a voter that can reach the learner. */
    LEADER_CANNOT_REACH_THE_LEARNER(() -> HealthScripts.world(3, 1), HealthScripts::learnerIsCutOff),
    /** The outages of a follower are not blamed on its link to the leader. */
    FOLLOWER_IS_ISOLATED_TWICE(HealthScripts::threeVoters, HealthScripts::followerIsIsolatedTwice),
    /** A pause that is shorter than the election timeout is not blamed on the network. */
    PAUSE_OUTLASTS_THE_LEASE(HealthScripts::threeVoters, HealthScripts::pauseOutlastsTheLease),
    /** Leadership leaves a node with a slow disk. */
    LEADER_HAS_A_SLOW_DISK(HealthScripts::threeVoters, HealthScripts::slowDisk),
    /** Applications in a crowd are served again in time, whatever addresses they have. */
    FAILOVER_MEETS_DROPPED_CONNECTIONS(
            LivenessScripts::lanWithApplications, LivenessScripts::failoverMeetsDroppedConnections),
    /** A slow leader stays if every election would need its disk. */
    SLOW_LEADER_IS_NEEDED(LivenessScripts::geo, LivenessScripts::slowLeaderIsNeeded),
    /** The same holds while its last link keeps stalling briefly. */
    SLOW_LEADER_IS_NEEDED_WHILE_A_FAULT_RECURS(
            LivenessScripts::geo, LivenessScripts::slowLeaderIsNeededWhileAFaultRecurs),
    /** Leadership does not return to a preferred node that keeps pausing. */
    PREFERRED_NODE_KEEPS_PAUSING(LivenessScripts::geo, LivenessScripts::preferredNodeKeepsPausing),
    /** Leadership settles although one voter keeps pausing and another has a slow disk. */
    RECURRING_FAULT_MEETS_A_SLOW_DISK(LivenessScripts::geo, LivenessScripts::recurringFaultMeetsASlowDisk),
    /** A leader that keeps failing waits until two voters with slow disks have elected one of themselves. */
    LEADER_KEEPS_FAILING_BESIDE_SLOW_DISKS(LivenessScripts::geo, LivenessScripts::leaderKeepsFailingBesideSlowDisks),
    /** A deposed leader does not wait for others that cannot elect a leader without it. */
    LAST_MAJORITY_KEEPS_LOSING_ITS_LINK(LivenessScripts::geo, LivenessScripts::lastMajorityKeepsLosingItsLink),
    /** A leader that was cut off is sent only the entries that it has missed. */
    LEADER_RETURNS_TO_A_LONG_LOG(
            () -> LivenessScripts.geo().withSmallWindow().withSnapshots(), LivenessScripts::leaderReturnsToALongLog),
    /** A voter with a slow disk does not take over, although it reaches more members. */
    SLOW_RIVAL_REACHES_MORE(LivenessScripts::geo, world -> LivenessScripts.slowRivalReachesMore(world, false)),
    /** The same holds if no write has revealed the slow disk. */
    IDLE_SLOW_RIVAL_REACHES_MORE(LivenessScripts::geo, world -> LivenessScripts.slowRivalReachesMore(world, true)),
    /** With fsyncs of 800 ms everywhere, the leader stays, and is replaced after a crash. */
    SLOW_DISKS_SERVE_AND_ELECT(LivenessScripts::geo, LivenessScripts::allDisksAreSlow),
    /** Five voters with slow disks do not split their votes again and again. */
    SLOW_VOTERS_SPLIT(() -> Scenario.shipped(1, Settings.Profile.GEO, 5, 0), LivenessScripts::slowVotersSplit),
    /** A leader with a full disk gives way to a majority of which it reaches only a part. */
    FULL_LEADER_REACHES_ONE_VOTER(LivenessScripts::lan, LivenessScripts::fullLeaderReachesOneVoter),
    /** Transfers on request do not lengthen the wait for a handover by health. */
    REQUESTED_TRANSFERS_THEN_CUT_LINK(
            () -> Scenario.shipped(Settings.Profile.GEO, 3, 0), LivenessScripts::requestedTransfersThenCutLink),
    /** Priority does not move leadership to a slow disk, even in an idle cluster without placement by health. */
    PREFERRED_NODE_IS_SLOW(() -> LivenessScripts.lan().prefer(1, 10_000), LivenessScripts::preferredNodeIsSlow),
    /** The successor commits within 1.5 s. */
    LEADERS_REGION_VANISHES(LivenessScripts::geo, LivenessScripts::regionVanishes),
    /** A leader that wakes up during the election does not prolong it. */
    LEADER_WAKES_DURING_THE_ELECTION(
            () -> LivenessScripts.geo().prefer(0, 3_600_000), world -> LivenessScripts.leaderPauses(world, true)),
    /** The same pauses, while the followers no longer suspect the leader early. */
    REELECTED_LEADER_PAUSES(
            () -> LivenessScripts.geo().prefer(0, 3_600_000), world -> LivenessScripts.leaderPauses(world, false)),
    /** Leadership leaves a node whose links cannot carry the other regions' writes. */
    ONLY_THE_LEADERS_LINKS_ARE_NARROW(LivenessScripts::geo, world -> LivenessScripts.narrowLinks(world, false, 1, 1)),
    /** Leadership tries one other node, and then rests. */
    ALL_LINKS_ARE_NARROW(LivenessScripts::geo, world -> LivenessScripts.narrowLinks(world, true, 2, 1)),
    /** Writes from the leader's own region would cross the narrow links under any leader. */
    OWN_REGION_FILLS_NARROW_LINKS(LivenessScripts::geo, world -> LivenessScripts.narrowLinks(world, false, 0, 0)),
    /** Leadership stays if no disk is better. */
    ALL_DISKS_ARE_SLOW(HealthScripts::threeVoters, HealthScripts::allDisksAreSlow),
    /** A member with lossy links does not lead. */
    LEADER_LOSES_MESSAGES(HealthScripts::threeVoters, HealthScripts::lossyLeader),
    /** An unhealthy leader resigns if it cannot transfer leadership. */
    EVERY_TRANSFER_FAILS(HealthScripts::threeVoters, HealthScripts::everyTransferFails),
    /** Neither idleness nor a restart of followers moves leadership. */
    HEALTHY_LEADER_STAYS(HealthScripts::threeVoters, HealthScripts::followersRestart),
    /** Pongs that are late because of load do not move leadership. */
    SATURATED_LEADER_STAYS(HealthScripts::threeVoters, HealthScripts::saturatedLinks),
    /** Pongs that are late because their sender has paused do not move leadership. */
    PAUSING_LEADER_STAYS(HealthScripts::threeVoters, HealthScripts::leaderPauses),

    /** A cluster without settings loses the region between two distant ones, and has one short outage. */
    US_IS_CUT_OFF(TimingScripts::threeVoters, TimingScripts::usIsCutOff),
    /** On a LAN, it fails over quickly, sends no offers, and has its quiet clients dial nobody. */
    LAN_PAYS_NOTHING(TimingScripts::withQuietClient, TimingScripts::lanPaysNothing),
    /** A connected client learns that early commit has come on. */
    EARLY_COMMIT_FOLLOWS_THE_TIMING(TimingScripts::threeVoters, TimingScripts::earlyCommitFollows),
    /** Placement by health comes on with the timing of geo. */
    HEALTH_FOLLOWS_THE_TIMING(TimingScripts::threeVoters, TimingScripts::slowDiskMovesTheLeader),
    /** Heartbeats stay short for a voter with the fixed timing of lan. */
    VOTER_IS_FIXED_TO_LAN(() -> TimingScripts.threeVoters().withLanAt(2), TimingScripts::voterIsFixedToLan),
    /** A distant voter counts while it is down, and a distant learner never does. */
    ONLY_THE_DISTANT_VOTER_COUNTS(() -> TimingScripts.voters(3, 1), TimingScripts::onlyTheDistantVoterCounts),
    /** The lease grows just before a restart and an election. */
    GEO_MEETS_RESTART_AND_ELECTION(
            TimingScripts::threeVoters, world -> TimingScripts.changeMeetsRestartAndElection(world, true)),
    /** The lease shrinks just before a restart and an election. */
    LAN_MEETS_RESTART_AND_ELECTION(
            TimingScripts::threeVoters, world -> TimingScripts.changeMeetsRestartAndElection(world, false)),

    /** Keys and values fill the memory of the member that has least. */
    FULL_MEMORY(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL).memory(2, MemoryScripts.MEMORY_BYTES),
            MemoryScripts::full),

    /** Data outgrow the memory of a member that is away, and become smaller again. */
    OUTGROWN_MEMORY(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL).memory(2, MemoryScripts.MEMORY_BYTES),
            MemoryScripts::outgrown),

    /** A request for a lock arrives after its own retry. */
    LATE_LOCK(() -> Scenario.faultFree(3, 100, Scenario.SMALL).withSnapshots(), TransactionScripts::lateLock),

    /** A failover keeps the first half of the writes of one frame. */
    HALF_A_BATCH_SURVIVES(() -> Scenario.faultFree(3, 100, Scenario.SMALL), BatchScripts::halfABatchSurvives),

    /** A follower confirms the writes of its nearby client. */
    CONFIRMED_IN_ONE_ROUND_TRIP(ConfirmationScripts::scenario, ConfirmationScripts::oneRoundTrip),

    /** A leader near the client does not use early commit. */
    NO_CONFIRMATION_ON_A_LAN(ConfirmationScripts::scenario, ConfirmationScripts::nearLeader),

    /** Only the appended part of a batch gets a provisional response. */
    PROVISIONAL_PART_OF_A_BATCH(ConfirmationScripts::scenario, ConfirmationScripts::partlyRefusedBatch),

    /** A new leader replaces an entry for which the client already has a provisional (pre-commit) response. */
    PROVISIONAL_ENTRY_IS_REPLACED(ConfirmationScripts::scenario, ConfirmationScripts::anotherEntryAtTheIndex),

    /** A deposed leader evaluates a condition on stale data. */
    CONFLICT_AT_AN_OLD_LEADER(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL).clock(0, 0.1, 0.9),
            TransactionScripts::conflictAtAnOldLeader),

    /** Two requests for the same lock reach the leader in one turn. */
    TWO_LOCKS_IN_ONE_TURN(() -> Scenario.faultFree(3, 100, Scenario.SMALL), TransactionScripts::twoLocksInOneTurn),

    /** Two compare-and-sets of the same revision reach the leader in one turn. */
    TWO_COMPARE_AND_SETS_IN_ONE_TURN(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL), TransactionScripts::twoCompareAndSetsInOneTurn),

    /** A condition fails because of an entry that is not committed yet. */
    CONFLICT_WITH_AN_UNCOMMITTED_ENTRY(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL), TransactionScripts::conflictWithAnUncommittedEntry),

    /** A leader's entries are replaced, and it evaluates a condition on their key in a later term. */
    CONDITION_AFTER_A_TRUNCATION(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL), TransactionScripts::conditionAfterATruncation),

    /** A follower that is cut off is asked for a linearizable scan. */
    SCAN_AT_AN_ISOLATED_FOLLOWER(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL), TransactionScripts::scanAtAnIsolatedFollower),

    /** A key expires though leaders keep changing. */
    EXPIRY_IN_A_RESTLESS_CLUSTER(() -> Scenario.faultFree(3, 100, Scenario.SMALL), ExpiryScripts::restlessCluster),

    /** A new leader learns the cluster time, which drives key expiry, from a voter. */
    EXPIRY_AT_A_LEADER_THAT_WAS_AWAY(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL), ExpiryScripts::leaderThatWasAway),

    /** A leader whose clock has stopped gets a renewal of a key that is gone. */
    RENEWAL_AT_A_DEPOSED_LEADER(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).clockStops(), KeptKeyScripts::renewalAtADeposedLeader),

    /** A renewal without an entry depends on an entry that is lost. */
    RENEWAL_BEFORE_ITS_KEEP_IS_COMMITTED(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::renewalBeforeItsKeepIsCommitted),

    /** Full disks take renewals, but no new TTL and no deletion. */
    RENEWALS_ON_FULL_DISKS(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL + ", diskReserveBytes: " + Scenario.DISK_RESERVE_BYTES),
            KeptKeyScripts::renewalsOnFullDisks),

    /** A delayed copy of a renewal must not set its TTL again. */
    DELAYED_RENEWAL(() -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::delayedRenewal),

    /** The retry of a repeatable renewal succeeds on full disks. */
    RETRY_OF_A_REPEATABLE_RENEWAL(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL + ", diskReserveBytes: " + Scenario.DISK_RESERVE_BYTES),
            KeptKeyScripts::repeatableRenewalIsRetried),

    /** A write that was offered for early commit, and that no follower stores, delays no renewal. */
    RENEWAL_BESIDE_A_STUCK_OFFER(() -> EarlyCommitScripts.scenario(3, 1000), KeptKeyScripts::renewalBesideAStuckOffer),

    /** A renewal reports no index below one that its holder has learned through early commit. */
    HOLDER_AHEAD_OF_THE_LEADER(() -> EarlyCommitScripts.scenario(3, 1000), KeptKeyScripts::holderIsAheadOfTheLeader),

    /** A node leads again, and its old note of a renewal is outdated. */
    LEADER_RETURNS_TO_A_KEPT_KEY(() -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::leaderReturns),

    /** A node leads again, and a key that it has settled before is kept again. */
    LEADER_RETURNS_TO_A_KEY_THAT_IT_HAS_SETTLED(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::leaderSettlesAgain),

    /** Leaders change more often than the TTL of a kept key. */
    DEAD_HOLDER_AMONG_ELECTIONS(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::deadHolderAmongElections),

    /** A node that has run for long inherits many kept keys. */
    KEPT_KEYS_AT_A_WARM_LEADER(() -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::warmLeader),

    /** A node that has just started inherits many kept keys. */
    KEPT_KEYS_AT_A_COLD_LEADER(() -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::coldLeader),

    /** All nodes restart just after a new leader has settled the kept keys. */
    SETTLED_KEYS_AT_A_COLD_LEADER(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::coldLeaderAfterSettling),

    /** A scan, a condition and a copy see a kept key. */
    READERS_OF_A_KEPT_KEY(() -> Scenario.faultFree(3, 100, Scenario.SMALL), KeptKeyScripts::readersOfAKeptKey),

    /** A node has persisted a cluster time that is ahead of the next leader's. */
    TIME_GOES_BACK(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), ExpiryScripts::timeGoesBack),

    /** A node learns of the deletion of a watched key only through a snapshot. */
    DELETION_IN_A_SNAPSHOT(
            () -> Scenario.faultFree(3, 100, "keyBytesMax: 64, valueBytesMax: 256KiB, segmentBytes: 4KiB")
                    .slow(150, "everyLogBytes: 4KiB, keepLogBytes: 0KiB, bytesPerSecondMax: 64MiB"),
            WatchScripts::deletionInASnapshot),

    /** A node recovers the cluster time from its snapshot. */
    TIME_OF_A_SNAPSHOT(
            () -> Scenario.faultFree(1, 100, Scenario.SMALL).withSnapshots(), ExpiryScripts::timeOfASnapshot),

    /** A birth entry replaces the uncommitted first entry of an old version. */
    BIRTH_REPLACES_AN_OLD_ENTRY(FormatScripts::scenario, FormatScripts::birthReplacesAnOldEntry),

    /** The first entry of an old version replaces an uncommitted birth entry. */
    OLD_ENTRY_REPLACES_A_BIRTH(FormatScripts::scenario, FormatScripts::oldEntryReplacesABirth),

    /** The power fails at each step of storing a birth entry. */
    POWER_FAILS_DURING_THE_BIRTH(FormatScripts::scenario, FormatScripts::powerFailsDuringTheBirth),

    /** The founders lose power before any of them knows that the first entry is committed. */
    POWER_FAILS_BEFORE_THE_FIRST_COMMIT(FormatScripts::scenario, FoundingScripts::powerFailsBeforeTheFirstCommit),

    /** Two leaders draw a founding ID, and the entry of the second is committed. */
    SECOND_FOUNDER_WINS(FormatScripts::scenario, FoundingScripts::secondFounderWins),

    /** Two leaders draw a founding ID, and the entry of the first is committed after all. */
    FIRST_FOUNDER_WINS(FormatScripts::scenario, FoundingScripts::firstFounderWins),

    /** A leader that has rebuilt its index file fills a node that has lost its data. */
    LEADER_HAS_LOST_ITS_INDEX(FormatScripts::scenario, FormatScripts::leaderHasLostItsIndex),

    /** A node loses its metadata and its index file, so nothing shows the format of its log. */
    METADATA_AND_FIRST_RECORD_ARE_LOST(FormatScripts::scenario, FormatScripts::metadataAndFirstRecordAreLost),

    /** A founder that never ran gets the log of an old cluster, is elected, and converts it. */
    LATE_FOUNDER_CONVERTS(FormatScripts::scenario, FormatScripts::lateFounderConverts),

    /** Each leader dies after one more line of the conversion has reached a follower. */
    CONVERSION_IS_INTERRUPTED(
            () -> FormatScripts.scenario().fromFormat(1).withSnapshots(), FormatScripts::conversionIsInterrupted),

    /** A member with a snapshot in format 1 returns after the conversion. */
    OLD_SNAPSHOT_RETURNS(() -> FormatScripts.scenario().fromFormat(3), FormatScripts::oldSnapshotReturns),

    /** An old cluster has keys that the latest format hides. */
    CONVERSION_MOVES_RESERVED_KEYS(FormatScripts::scenario, FormatScripts::conversionMovesReservedKeys),

    /** The versions that the conversion adds exceed the memory limit. */
    CONVERSION_FILLS_THE_MEMORY(FormatScripts::withFullMemory, FormatScripts::conversionFillsTheMemory),

    /** Deletions are accepted when memory is full, and free it. */
    RANGE_LEAVES_IN_PARTS(DeletionScripts::scenario, DeletionScripts::othersWaitOrContinue),
    RANGE_DELETION_LOSES_ITS_LEADER_AT_ONCE(DeletionScripts::scenario, DeletionScripts::leaderDiesAtTheStart),
    RANGE_DELETION_LOSES_ITS_LEADER(DeletionScripts::scenario, DeletionScripts::leaderDiesBetweenParts),
    RANGE_DELETION_AT_A_DEPOSED_LEADER(DeletionScripts::scenario, DeletionScripts::leaderIsCutOff),
    RANGE_DELETION_MEETS_A_POWER_FAILURE(DeletionScripts::scenario, DeletionScripts::powerFails),
    DELETIONS_FREE_MEMORY(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL).memory(2, MemoryScripts.MEMORY_BYTES),
            TransactionScripts::fullMemory),

    /** Adding TTLs is refused when memory is full. */
    DEADLINES_TAKE_MEMORY(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL).memory(2, MemoryScripts.MEMORY_BYTES),
            TransactionScripts::deadlinesInFullMemory),

    /** Deletions are accepted when all disks are full, and free space. */
    DELETIONS_FREE_DISKS(
            () -> Scenario.faultFree(3, 100, Scenario.SMALL + ", diskReserveBytes: " + Scenario.DISK_RESERVE_BYTES),
            TransactionScripts::fullDisks),

    /** A repair on a full disk waits for free space, and then continues. */
    REPAIR_ON_A_FULL_DISK(() -> Scenario.faultFree(3, 100, Scenario.SMALL), RepairScripts::fullDisk),

    /** A follower read sees every write that was acknowledged before. */
    READ_AT_A_FOLLOWER(() -> Scenario.faultFree(3, 1000, Scenario.SMALL).dedicated(), ReadScripts::atAFollower),

    /** An isolated follower serves reads until its data exceeds the staleness bound. */
    READ_IN_AN_ISOLATED_REGION(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), ReadScripts::inAnIsolatedRegion),

    /** An isolated former leader serves reads until its data exceeds the staleness bound. */
    READ_IN_THE_ISOLATED_REGION_OF_THE_LEADER(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL), ReadScripts::atALeaderCutOff),

    /** A delayed confirmation from the leader does not make a follower's data seem fresh. */
    READ_AFTER_A_LATE_ECHO(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), ReadScripts::afterALateEcho),

    /** A client reads at a node that lacks the client's own write. */
    READ_OF_A_SESSION(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), ReadScripts::ofASession),

    /** No follower serves a write that reads at the leader could still miss. */
    READ_OF_WHAT_THE_LEADER_HAS_NOT_APPLIED(
            () -> Scenario.faultFree(3, 1000, Scenario.SMALL).dedicated(), ReadScripts::ofWhatTheLeaderHasNotApplied),

    /** A follower knows how much is committed, and does not have it yet. */
    READ_AT_A_FOLLOWER_THAT_LAGS(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), ReadScripts::atAFollowerThatLags),

    /** A ReadIndex reply arrives after the follower has sent its next request. */
    READ_AFTER_A_LATE_ANSWER(() -> Scenario.faultFree(3, 1000, Scenario.SMALL), ReadScripts::afterALateAnswer),

    /** A follower reaches only an old leader that has released its lease but not stepped down. */
    READ_UNDER_A_LEADER_WITHOUT_A_LEASE(
            () -> Scenario.faultFree(5, 2000, Scenario.SMALL), ReadScripts::underALeaderWithoutALease),

    /** A joint configuration needs a majority of both the old and the new voters. */
    OLD_HALF_ALONE(() -> Scenario.faultFree(3, 2, 300, Scenario.SMALL), MemberRuleScripts::oldHalfAlone),

    /** Added nodes elect a leader while a majority of the old ones still promises the lease. */
    NEW_MAJORITY_ELECTS(() -> Scenario.faultFree(3, 2, 1000, Scenario.SMALL), MemberRuleScripts::newMajorityElects),

    /** Two leaders in a row are asked for different membership changes. */
    ADD_AGAINST_REMOVE(() -> Scenario.faultFree(4, 1, 300, Scenario.SMALL), MemberRuleScripts::addAgainstRemove),

    TWO_ADDS(() -> Scenario.faultFree(4, 2, 300, Scenario.SMALL), MemberRuleScripts::twoAdds),

    TWO_REMOVES(() -> Scenario.faultFree(4, 1, 300, Scenario.SMALL), MemberRuleScripts::twoRemoves),

    /** One of several learners is silent when they are to be promoted. */
    SILENT_LEARNER(() -> Scenario.faultFree(3, 3, 300, Scenario.SMALL), MemberRuleScripts::silentLearner),

    /** A node that the others take for a learner has been elected. */
    LEARNER_HOLDS_THE_LEASE(
            () -> Scenario.faultFree(3, 1, 2000, Scenario.SMALL), MemberRuleScripts::learnerHoldsTheLease),

    /** A deposed leader is removed while promises to it still last. */
    FORMER_HOLDER_IS_REMOVED(
            () -> Scenario.faultFree(4, 0, 5000, Scenario.SMALL), MemberRuleScripts::formerHolderIsRemoved),

    /** The leader dies during a joint configuration, and the next leader completes the membership change. */
    LEADER_DIES_WHILE_JOINT(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL), MemberTrapScripts::leaderDiesWhileJoint),

    /** A leader transfers leadership before it is removed. */
    LEADER_REMOVES_ITSELF(() -> Scenario.faultFree(3, 1, 300, Scenario.SMALL), MemberTrapScripts::leaderRemovesItself),

    /** Only the voter that is leaving can be elected. */
    OUTGOING_VOTER_IS_ELECTED(
            () -> Scenario.faultFree(2, 1, 300, Scenario.SMALL), MemberTrapScripts::outgoingVoterIsElected),

    /** A leadership transfer and a membership change overlap. */
    TRANSFER_DURING_A_CHANGE(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL), MemberTrapScripts::transferDuringAChange),

    /** The settings still list a removed member. */
    REMOVED_MEMBER_RETURNS(MemberTrapScripts::withSnapshots, MemberTrapScripts::removedMemberReturns),

    /** The ID of a removed member is never reused. */
    EMPTY_NODE_TAKES_AN_OLD_ID(
            () -> Scenario.faultFree(3, 2, 300, Scenario.SMALL), MemberTrapScripts::emptyNodeTakesAnOldId),

    /** A node that has missed a membership change is needed for an election. */
    NEW_MEMBER_IS_A_STRANGER(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL), MemberTrapScripts::newMemberIsAStranger),

    /** A member must not get the entry that removes it. */
    ONLY_OUTGOING_NODE_IS_REACHED(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL), MemberTrapScripts::onlyOutgoingNodeIsReached),

    /** Old configurations do not remove a new member. */
    LEARNER_REPLAYS_OLD_CONFIGURATIONS(
            () -> Scenario.faultFree(3, 2, 300, Scenario.SMALL), MemberTrapScripts::learnerReplaysOldConfigurations),

    /** A configuration is truncated after a snapshot. */
    SNAPSHOT_BEFORE_A_TRUNCATION(MemberTrapScripts::withSnapshots, MemberTrapScripts::snapshotBeforeATruncation),

    /** A rejoining node has voted for a member that its settings lack. */
    REJOIN_AFTER_GROWING(() -> Scenario.faultFree(3, 2, 2000, Scenario.SMALL), MemberTrapScripts::rejoinAfterGrowing),

    /** A founder that loses its metadata must rejoin, although its settings list no other member. */
    FOUNDER_LOSES_ITS_METADATA(
            () -> Scenario.faultFree(1, 2, 300, Scenario.SMALL), MemberTrapScripts::founderLosesItsMetadata),

    /** The log can show more voters than configuration.txt does. */
    METADATA_LOST_WITH_AN_OUTDATED_CONFIGURATION(
            () -> Scenario.faultFree(1, 2, 300, Scenario.SMALL),
            MemberTrapScripts::metadataLostWithAnOutdatedConfiguration),

    /** The peers can know of a third voter that a node's own log does not show yet. */
    METADATA_LOST_WHILE_JOINT(
            () -> Scenario.faultFree(1, 2, 300, Scenario.SMALL), MemberTrapScripts::metadataLostWhileJoint),

    /** configuration.txt shows a joint configuration, and the lost log may have completed that change. */
    LOG_EMPTIED_WITH_A_JOINT_CONFIGURATION(
            () -> Scenario.faultFree(1, 2, 300, Scenario.SMALL),
            world -> MemberTrapScripts.logEmptiedWithAnOutdatedConfiguration(world, true)),

    /** A truncated log may have contained a whole membership change that configuration.txt lacks. */
    LOG_EMPTIED_WITH_TWO_VOTERS_ON_FILE(
            () -> Scenario.faultFree(1, 2, 300, Scenario.SMALL),
            world -> MemberTrapScripts.logEmptiedWithAnOutdatedConfiguration(world, false)),

    /** If there really are two voters, a truncated log is restored without a rejoin. */
    LOG_EMPTIED_AMONG_TWO_VOTERS(
            () -> Scenario.faultFree(1, 2, 300, Scenario.SMALL), MemberTrapScripts::logEmptiedAmongTwoVoters),

    /** A learner's memory does not limit the size of the data. */
    LEARNER_WITH_A_SMALL_HEAP(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL).memory(3, 1500),
            MemberTrapScripts::learnerWithASmallHeap),

    /** A learner is promoted only if its memory also has room for the writes in flight. */
    PROMOTION_DURING_A_LARGE_WRITE(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL).memory(3, 1500),
            MemberTrapScripts::promotionDuringALargeWrite),

    /** Members can change while all disks are full. */
    JOIN_WITH_FULL_DISKS(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL + ", diskReserveBytes: " + Scenario.DISK_RESERVE_BYTES),
            MemberTrapScripts::joinWithFullDisks),
    /** A membership change waits if the new majority would need a node with a full disk. */
    REMOVAL_NEEDS_A_FULL_DISK(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL + ", diskReserveBytes: 64KiB, batchBytesMax: 1KiB"),
            MemberTrapScripts::removalNeedsAFullDisk),
    /** Writes that precede a membership change in the log may use the reserved disk space. */
    JOIN_BEHIND_DROPPED_WRITES(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL + ", diskReserveBytes: 64KiB, batchBytesMax: 1KiB"),
            MemberTrapScripts::joinBehindDroppedWrites),
    /** Writes that precede a new leader's NO-OP in the log may use the reserved disk space. */
    ELECTION_BEHIND_DROPPED_WRITES(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL + ", diskReserveBytes: 64KiB, batchBytesMax: 1KiB"),
            MemberTrapScripts::electionBehindDroppedWrites),
    /** Writes that precede a membership change in the log leave a part of the reserved disk space free. */
    JOIN_WITHOUT_A_RESERVE(
            () -> Scenario.faultFree(3, 1, 300, Scenario.SMALL + ", diskReserveBytes: 64KiB, batchBytesMax: 1KiB"),
            MemberTrapScripts::joinWithoutAReserve),

    /** A leader offers an entry for early commit only after it has synced the entry. */
    OFFER_BEFORE_THE_FSYNC(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::leaderHasNotSynced),

    /** A leader allows no early commit before the first commit of its term. */
    OFFER_UNDER_AN_OLD_LEASE(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::oldLeaderStillReads),

    /** A follower may commit early only once all other nodes with read leases have the entry. */
    OFFER_PASSES_A_HOLDER(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::holderLacksTheWrite),

    /** For an early commit, a follower counts its own copy only once it is synced. */
    OFFER_TO_A_SLOW_DISK(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::followerHasNotSynced),

    /** Only the copies on voters count for an early commit. */
    OFFER_TO_A_LEARNER(
            () -> Scenario.faultFree(3, 1, 1000, Scenario.SMALL).withLongClientTimeout(),
            EarlyCommitScripts::learnerHasTheWrite),

    /** An early commit needs a quorum. */
    OFFER_AMONG_FIVE(() -> EarlyCommitScripts.scenario(5, 1000), EarlyCommitScripts::twoOfFiveHaveTheWrite),

    /** An offer for early commit is valid only in its term. */
    OFFER_OF_AN_OLD_TERM(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::offersOfAnOldTerm),

    /** A follower reports no synced entries beyond those that it was offered for early commit. */
    OFFER_AFTER_A_REJOIN(() -> EarlyCommitScripts.scenario(5, 300), EarlyCommitScripts::reporterLosesItsDirectory),

    /** A rejoining node catches up to the last entry that may have been committed early. */
    OFFER_BEFORE_A_REJOIN(() -> EarlyCommitScripts.scenario(3, 300), EarlyCommitScripts::committerLosesItsDirectory),

    /** A read at the leader waits for writes to its keys that a follower may have committed early. */
    OFFER_AND_LEADER_READS(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::readsAtTheLeader),

    /** The index of an empty transaction covers all writes that were offered for early commit. */
    OFFER_AND_EMPTY_TRANSACTION(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::emptyTransaction),

    /** The leader blocks reads of the keys of all unapplied entries up to the one offered for early commit. */
    OFFER_OF_EARLIER_WRITES(
            () -> EarlyCommitScripts.scenario(3, 1000).dedicated(), EarlyCommitScripts::earlierWritesAreOfferedToo),

    /** A read at a follower waits for writes that another follower may have committed early. */
    OFFER_AND_FOLLOWER_READS(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::readsAtAnotherFollower),

    /** Data counts as stale while it lacks a write that may have been committed early. */
    OFFER_AND_BOUNDED_READS(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::boundedReads),

    /** A read times out if it waits for a write that was offered for early commit but never commits. */
    OFFER_IS_NEVER_COMMITTED(() -> EarlyCommitScripts.scenario(3, 1000), EarlyCommitScripts::offerIsNeverCommitted),

    /** Only a leader with a lease grants read leases. */
    DEPOSED_LEADER_KEEPS_SENDING(
            () -> Scenario.faultFree(5, 1000, Scenario.SMALL).clock(0, 0.1, 1).withLongClientTimeout(),
            ReadLeaseScripts::deposedLeaderKeepsSending),
    /** Only a message that reaches the leader's last index grants a read lease. */
    HOLDER_CATCHES_UP(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL + ", batchBytesMax: 4KiB")
                    .withLongClientTimeout(),
            ReadLeaseScripts::holderCatchesUp),
    /** A read lease counts from when the holder sent its timestamp, not from when the grant arrives. */
    GRANT_ARRIVES_LATE(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::grantArrivesLate),
    /** Commits wait until the read leases of isolated nodes have expired, at any allowed clock drift. */
    HOLDERS_ARE_CUT_OFF(
            () -> Scenario.faultFree(5, 300, Scenario.SMALL)
                    .clock(0, 0.1, 1.1)
                    .clock(1, 0.1, 0.9)
                    .clock(2, 0.001, 0.999)
                    .withLongClientTimeout(),
            ReadLeaseScripts::holdersAreCutOff),
    /** A new leader assumes that its predecessor has granted read leases. */
    SUCCESSOR_CANNOT_REACH_THE_HOLDER(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::successorCannotReachTheHolder),
    /** A new leader presumes no read lease for the leader of the previous term. */
    LEADING_HOLDER_DIES(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::leadingHolderDies),
    /** It does presume one for the leader of an earlier term. */
    FORMER_LEADER_HOLDS_AGAIN(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::formerLeaderHoldsAgain),
    /** A graceful stop of a holder delays no write. */
    HOLDER_STOPS(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(), ReadLeaseScripts::holderStops),
    /** A new leader assumes that read leases were granted until the old leader's lease ended. */
    OLD_LEADER_GRANTS_TO_THE_END(
            () -> Scenario.faultFree(5, 1500, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::oldLeaderGrantsToTheEnd),
    /** A new leader still waits for a read lease that only an uncommitted entry switches off. */
    SWITCHED_OFF_UNHEARD(
            () -> Scenario.faultFree(5, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::switchedOffUnheard),
    /** A node gets a read lease only after the configuration that enables it is committed. */
    LINE_IS_LOST_WITH_THE_LEADER(
            () -> Scenario.faultFree(5, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::lineIsLostWithTheLeader),
    /** A node drops its read lease when the configuration switches it off. */
    SWITCHED_OFF_AND_CUT_OFF(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::switchedOffAndCutOff),
    /** A holder ignores grants from before its read lease was switched off. */
    OLD_GRANT_AFTER_SWITCHING_ON_AGAIN(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::oldGrantAfterSwitchingOnAgain),
    /** A read-lease holder blocks reads of a key before it acknowledges a write to that key. */
    READS_AT_A_HOLDER(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).dedicated().withLongClientTimeout(),
            ReadLeaseScripts::readsAtAHolder),
    /** A node with a read lease and a stalled disk delays only one write. */
    HOLDER_STORES_NOTHING(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::holderStoresNothing),
    /** A read lease for prefixes neither delays writes nor serves reads of other keys. */
    OTHER_KEY_IS_WRITTEN_AND_READ(
            () -> PrefixLeaseScripts.scenario(3, 0), PrefixLeaseScripts::otherKeyIsWrittenAndRead),
    /** A read lease for prefixes is not suspended because its holder is slow with other keys. */
    SLOW_WITH_OTHER_KEYS(() -> PrefixLeaseScripts.scenario(3, 0), PrefixLeaseScripts::slowWithOtherKeys),
    /** A transaction waits for a read lease if any of its keys is under the lease's prefix. */
    SECOND_KEY_IS_UNDER_THE_PREFIX(
            () -> PrefixLeaseScripts.scenario(3, 0), PrefixLeaseScripts::secondKeyIsUnderThePrefix),
    /** A change of members waits for every read lease, whatever its prefixes are. */
    SWITCHED_OFF_WHILE_CUT_OFF(() -> PrefixLeaseScripts.scenario(3, 0), PrefixLeaseScripts::switchedOffWhileCutOff),
    /** The prefixes of a read lease change only while that lease is switched off. */
    ONLY_THE_HOLDER_LEARNS_OF_NEW_PREFIXES(
            () -> PrefixLeaseScripts.scenario(5, 0), PrefixLeaseScripts::onlyTheHolderLearnsOfNewPrefixes),
    /** A new leader also waits for the read leases that learners may hold. */
    SUCCESSOR_CANNOT_REACH_THE_LEARNER(
            () -> PrefixLeaseScripts.scenario(3, 1), PrefixLeaseScripts::successorCannotReachTheLearner),
    /** Commits wait until the read lease of a removed learner has expired. */
    LEARNER_IS_REMOVED(() -> PrefixLeaseScripts.scenario(3, 1), PrefixLeaseScripts::learnerIsRemoved),
    /** Pulses (heartbeats on the control connection) keep the lease while a large entry is in flight. */
    LARGE_ENTRY_ON_NARROW_LINKS(() -> NarrowLinkScripts.scenario(3), NarrowLinkScripts::largeEntry),
    /** Pulses keep the lease while a large entry travels to four followers. */
    LARGE_ENTRY_FOR_FIVE_VOTERS(() -> NarrowLinkScripts.scenario(5), NarrowLinkScripts::largeEntry),
    /** A leader that can renew its lease but cannot replicate entries steps down. */
    STALLED_MAIN_CONNECTIONS(() -> NarrowLinkScripts.scenario(3), NarrowLinkScripts::stalledMainConnections),
    /** A lease release overtakes queued entries. */
    RESIGNATION_BEHIND_A_BACKLOG(() -> NarrowLinkScripts.scenario(3), NarrowLinkScripts::resignationBehindABacklog),
    /** Probes do not repeat a large entry. */
    CATCH_UP_ON_A_NARROW_LINK(() -> NarrowLinkScripts.scenario(3), NarrowLinkScripts::catchUp),
    /** A slow snapshot chunk is not sent again. */
    SNAPSHOT_ON_A_NARROW_LINK(NarrowLinkScripts::withSnapshots, NarrowLinkScripts::snapshot),
    /** A node that delays a write loses its read lease for a while. */
    SLOW_HOLDER_IS_SUSPENDED(
            () -> Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::slowHolderIsSuspended),
    /** Removing a member that has a read lease delays no write. */
    HOLDER_IS_REMOVED(
            () -> Scenario.faultFree(5, 300, Scenario.SMALL).withLongClientTimeout(),
            ReadLeaseScripts::holderIsRemoved),
    /** With quorum reads, a deposed leader whose clock has stopped serves nothing. */
    QUORUM_READS_AT_A_DEPOSED_LEADER(
            () -> QuorumReadScripts.scenario(3, 1, Cause.SETTING),
            world -> QuorumReadScripts.atADeposedLeader(world, Cause.SETTING)),
    /** Neither does one of five voters that still follows such a leader. */
    QUORUM_READS_AT_ONE_OF_FIVE_VOTERS(
            () -> QuorumReadScripts.scenario(5, 0, Cause.SETTING),
            world -> QuorumReadScripts.atOneOfFiveVoters(world, Cause.SETTING)),
    /** Neither does a learner that still follows such a leader. */
    QUORUM_READS_AT_A_LEARNER(
            () -> QuorumReadScripts.scenario(3, 1, Cause.SETTING),
            world -> QuorumReadScripts.atALearner(world, Cause.SETTING)),
    /** A leader whose wall clock shows that it has slept serves nothing under its old lease. */
    LEADER_HAS_SLEPT(
            () -> QuorumReadScripts.scenario(3, 1, Cause.WALL_CLOCK),
            world -> QuorumReadScripts.atADeposedLeader(world, Cause.WALL_CLOCK)),
    /** Neither does a follower that has slept with it. */
    LEADER_AND_FOLLOWER_HAVE_SLEPT(
            () -> QuorumReadScripts.scenario(5, 0, Cause.WALL_CLOCK),
            world -> QuorumReadScripts.atOneOfFiveVoters(world, Cause.WALL_CLOCK)),
    /** The client's time reveals that all clocks of the leader have stopped. */
    CLIENT_REVEALS_A_PAUSE(
            () -> QuorumReadScripts.scenario(3, 1, Cause.CLIENT_TIME),
            world -> QuorumReadScripts.atADeposedLeader(world, Cause.CLIENT_TIME)),
    /** It also does so at a follower that was paused with the leader. */
    CLIENT_REVEALS_A_PAUSE_OF_TWO(
            () -> QuorumReadScripts.scenario(5, 0, Cause.CLIENT_TIME),
            world -> QuorumReadScripts.atOneOfFiveVoters(world, Cause.CLIENT_TIME)),
    /** A follower's time reveals that all clocks of the leader have stopped. */
    FOLLOWER_REVEALS_A_PAUSE(
            () -> QuorumReadScripts.scenario(5, 0, Cause.FOLLOWER_TIME),
            world -> QuorumReadScripts.atOneOfFiveVoters(world, Cause.FOLLOWER_TIME)),
    /** So does the time of a learner. */
    LEARNER_REVEALS_A_PAUSE(
            () -> QuorumReadScripts.scenario(3, 1, Cause.FOLLOWER_TIME),
            world -> QuorumReadScripts.atALearner(world, Cause.FOLLOWER_TIME)),
    /** A majority confirms the requests of the leader's own ports. */
    OWN_PORTS_OF_A_PAUSED_LEADER(
            () -> QuorumReadScripts.scenario(3, 1, Cause.OWN_PORT),
            world -> QuorumReadScripts.atADeposedLeader(world, Cause.OWN_PORT)),
    /** No client gets an old value from a leader that has paused, however wrong its clock is, and wherever it runs. */
    CLIENTS_OF_A_PAUSED_LEADER(PauseScripts::scenario, PauseScripts::clientsOfAPausedLeader),
    /** A leader serves bounded reads by itself, and does not take its data for new after a pause. */
    BOUNDED_READS_AT_A_PAUSED_LEADER(PauseScripts::scenario, PauseScripts::boundedReadsAtAPausedLeader),
    /** A leader that has paused passes its lease on to no follower that is cut off with it. */
    HOLDER_OF_A_PAUSED_LEADER(PauseScripts::scenario, PauseScripts::holderOfAPausedLeader),
    /** A holder that has paused does not use its read lease for a client whose clock shows the pause. */
    CLIENT_OF_A_PAUSED_HOLDER(PauseScripts::scenario, PauseScripts::clientOfAPausedHolder),
    /** A leader that is configured for a read lease serves its own ports within those prefixes, and nothing else. */
    OWN_PORTS_OF_A_LEADING_HOLDER(PauseScripts::scenario, PauseScripts::ownPortsOfALeadingHolder),
    /** A follower's ports need one round trip to the leader, even if the two are no majority. */
    LEARNER_VOUCHES_FOR_THE_LEASE(PauseScripts::scenario, PauseScripts::learnerVouchesForTheLease);

    private static final long MILLI = 1_000_000;
    private static final long FOR_EVER = 1_000_000_000_000L;

    @SuppressWarnings("ImmutableEnumChecker") // The lambda has no state, so the enum stays immutable.
    private final Supplier<Scenario> scenario;

    @SuppressWarnings("ImmutableEnumChecker") // The lambda has no state, so the enum stays immutable.
    private final Consumer<World> schedule;

    Script() {
        this(null, null);
    }

    /** The schedule runs before the clients start their random workload. */
    Script(Supplier<Scenario> scenario, Consumer<World> schedule) {
        this.scenario = scenario;
        this.schedule = schedule;
    }

    public Scenario scenario() {
        return scenario.get();
    }

    public void run(World world) {
        schedule.accept(world);
        world.clients().forEach(SimClient::begin);
    }

    static void await(World world, String what, BooleanSupplier condition) {
        await(world, what, condition, 5000 * MILLI);
    }

    static void await(World world, String what, BooleanSupplier condition, long nanosMax) {
        if (!world.runUntil(condition, nanosMax)) {
            throw new IllegalStateException("the script is stuck: timed out waiting for \"" + what + "\"");
        }
        world.trace("script: " + what);
    }

    static void startAndElect0(World world) {
        world.filter(onlyElects(0));
        for (SimNode node : world.nodes()) {
            world.start(node.id);
        }
        await(world, "node 0 leads", () -> leads(world, 0));
    }

    /** Elects node 0, and connects the first two clients to it. */
    static void startAndConnectTo0(World world) {
        startAndElect0(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        writer.write(0, 1);
        reader.read(0);
        await(world, "both know the leader", () -> writer.done() == 1 && reader.done() == 1);
    }

    static MessageFilter onlyElects(int node) {
        return (from, to, message) -> !(message instanceof Message.RequestVote) || from == node;
    }

    private static boolean hasEntriesAfter(long term, PeerMessage message) {
        return message instanceof Message.AppendEntry append
                && append.entries().stream().anyMatch(entry -> entry.term() > term);
    }

    static boolean wouldBeAccepted(World world, int to, PeerMessage message) {
        return message instanceof Message.AppendEntry append
                && append.prev().index() <= log(world, to).lastIndex()
                && append.prev().term() == log(world, to).term(append.prev().index());
    }

    static boolean leads(World world, int node) {
        SimNode leader = world.node(node);
        return leader.isAlive() && leader.raft.role() == Role.LEADER;
    }

    static LogMirror log(World world, int node) {
        return world.node(node).log;
    }

    static boolean stores(World world, int node, long index) {
        SimNode storing = world.node(node);
        return storing.isAlive() && storing.raft.durableIndex() >= index;
    }

    static boolean committedEverywhere(World world) {
        return world.nodes().stream()
                .allMatch(node -> node.isAlive()
                        && node.raft.commitIndex() == log(world, 0).lastIndex());
    }
}
