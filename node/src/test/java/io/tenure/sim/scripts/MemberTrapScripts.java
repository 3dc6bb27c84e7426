package io.tenure.sim.scripts;

import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimChange;
import io.tenure.sim.world.SimJoin;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Scripts in which simpler ways to change members lose data or stop for good. */
final class MemberTrapScripts {
    private MemberTrapScripts() {}

    /** Snapshots are frequent, and the log before them is dropped. */
    static Scenario withSnapshots() {
        return Scenario.faultFree(3, 1, 300, "keyBytesMax: 64, valueBytesMax: 256KiB, segmentBytes: 4KiB")
                .slow(150, "everyLogBytes: 4KiB, keepLogBytes: 0KiB, bytesPerSecondMax: 64MiB");
    }

    /** The leader dies while the configuration is joint, and nobody repeats the command. */
    static void leaderDiesWhileJoint(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        cluster.appendJoint(List.of(3), List.of(2), List.of(1, 2, 3));
        cluster.kill(0);
        cluster.elect(1);
        cluster.awaitVoters(0, 1, 3);
    }

    /** No pre-vote passes, so the change completes only if the leader transfers leadership. */
    static void leaderRemovesItself(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        world.filter((from, to, message) -> !(message instanceof Message.RequestVote request && request.preVote()));
        cluster.change(List.of(3), List.of(0));
        cluster.write(1);
    }

    /** Of two voters, the one that is leaving has the longer log. No other node can be elected. */
    static void outgoingVoterIsElected(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        cluster.appendJoint(List.of(2), List.of(0), List.of());
        cluster.await(
                "node 0 has stored it",
                () -> Script.stores(world, 0, cluster.node(0).log.lastIndex()));
        cluster.restart(0);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.letAnyoneCampaign();
        cluster.awaitVoters(1, 2);
    }

    /** No membership change begins during a leadership transfer, and no transfer goes to a node that is leaving. */
    static void transferDuringAChange(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        world.filter((from, to, message) ->
                !(message instanceof Message.TimeoutNow || message instanceof Message.RequestVote));
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, 1, Long.MAX_VALUE));
        cluster.reconfigure(0, List.of(3), List.of(1));
        cluster.never(
                "a change has begun during a transfer",
                () -> cluster.node(0).roster().newHalf() != 0b111,
                500);
        cluster.write(1);
        cluster.settle();
        cluster.letAnyoneCampaign();
        cluster.appendJoint(List.of(3), List.of(1), List.of(1));
        cluster.advanceMillis(10);
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, 1, Long.MAX_VALUE));
        cluster.advanceMillis(10);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.never("leadership has gone to a node that is leaving", () -> Script.leads(world, 1), 200);
    }

    /** Node 2 is replaced while it is down. Then all nodes restart from snapshots, with settings that still list it. */
    static void removedMemberReturns(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        cluster.kill(2);
        cluster.change(List.of(3), List.of(2));
        while (cluster.node(0).raft.log().base().index() < cluster.committed().index()) {
            cluster.write(2000);
        }
        List.of(0, 1, 2, 3).forEach(cluster::restart);
        cluster.letAnyoneCampaign();
        cluster.await(
                "node 2 knows that it was removed",
                () -> cluster.node(2).members.get().isRemoved());
        cluster.write(1);
        cluster.kill(2);
        world.start(2);
        ScriptedCluster.check(world.process(2) == null, "a removed node has started again");
    }

    /** The member with the highest ID is removed, and an empty node asks for that ID. */
    static void emptyNodeTakesAnOldId(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        cluster.change(List.of(), List.of(3));
        world.retire(3);
        MembersRequest.Builder request = cluster.joinOf(4).request(true);
        request.getJoinBuilder().setNodeId(3);
        SimChange change = cluster.begin(request);
        cluster.await("the command has ended", () -> change.isDone() || change.refusal() != null);
        ScriptedCluster.check(!change.isDone(), "an ID was used again");
        cluster.join(4, List.of());
    }

    /**
     * Node 2 is down while node 3 replaces node 1. Then node 0 dies, and node 2 must admit a node that it has never
     * heard of.
     */
    static void newMemberIsAStranger(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        cluster.kill(2);
        cluster.join(3, List.of(1));
        cluster.change(List.of(3), List.of(1));
        world.retire(1);
        cluster.kill(0);
        cluster.restart(2);
        cluster.elect(3);
        cluster.awaitOwnCommit(3);
    }

    /**
     * The final configuration can reach only the node that it removes, whose vote the others need once the leader is
     * dead.
     */
    static void onlyOutgoingNodeIsReached(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        long joint = cluster.node(0).log.lastIndex() + 1;
        world.transport().limitEntries((from, to) -> from != 0 || to == 1 ? Long.MAX_VALUE : joint);
        cluster.reconfigure(0, List.of(3), List.of(1));
        cluster.await("node 0 has the final configuration", () -> Script.stores(world, 0, joint + 1));
        cluster.advanceMillis(50);
        cluster.kill(0);
        cluster.elect(2);
        cluster.awaitVoters(0, 2, 3);
    }

    /** A new learner commits old configurations that lack it, long before it gets the one that adds it. */
    static void learnerReplaysOldConfigurations(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        cluster.change(List.of(3), List.of(2));
        long last = cluster.node(0).log.lastIndex();
        world.transport().limitEntries((from, to) -> to == 4 ? last : Long.MAX_VALUE);
        cluster.join(4, List.of());
        cluster.await(
                "node 4 has committed the old configurations",
                () -> cluster.node(4).raft.commitIndex() == last);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.change(List.of(4), List.of());
    }

    /**
     * The leader writes a snapshot while its newest configuration is uncommitted, and the next leader replaces that
     * entry.
     */
    static void snapshotBeforeATruncation(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        SimNode node = cluster.node(0);
        long last = node.log.lastIndex();
        world.transport().limitEntries((from, to) -> last);
        world.client(0).write(0, 20_000);
        cluster.await("node 0 has a large write", () -> node.log.lastIndex() > last);
        cluster.appendJoint(List.of(3), List.of(2), List.of());
        cluster.await(
                "node 0 has a snapshot",
                () -> node.disk.durableNames(node.directory).contains("snapshot.txt"));
        cluster.partition(List.of(0), List.of(1, 2, 3));
        cluster.elect(1);
        cluster.awaitOwnCommit(1);
        world.network().healAll();
        cluster.settle();
        cluster.restart(0);
        cluster.awaitVoters(0, 1, 2);
    }

    /**
     * Node 2 votes for node 4 and loses its disk. Its settings list only nodes 0 and 1, and node 0 still believes that
     * it leads.
     */
    static void rejoinAfterGrowing(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        cluster.change(List.of(3, 4), List.of());
        cluster.partition(List.of(0, 1), List.of(2, 3, 4));
        cluster.elect(4);
        cluster.await("node 4 has a lease", () -> cluster.node(4).validLease() != null);
        cluster.letAnyoneCampaign();
        world.stateLoss().loseDirectory(2, 0);
        world.network().healAll();
        cluster.partition(List.of(0, 1, 2), List.of(3, 4));
        long commitIndex = cluster.node(0).raft.commitIndex();
        world.client(0).write(0, 1);
        cluster.never(
                "node 2 has helped a deposed leader to commit",
                () -> cluster.node(0).raft.commitIndex() > commitIndex,
                500);
        ScriptedCluster.check(Script.leads(world, 0), "node 0 has stepped down too soon for this script");
    }

    /** The founder's settings list only itself. It loses its metadata, and with it its votes. */
    static void founderLosesItsMetadata(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        cluster.change(List.of(1, 2), List.of());
        cluster.letAnyoneCampaign();
        world.stateLoss().loseMetadata(0, 0);
        cluster.await("node 0 is back", cluster.node(0)::isAlive);
        ScriptedCluster.check(
                cluster.node(0).raft.isRejoining(), "node 0 takes part though it has forgotten its votes");
    }

    /**
     * A node loses its metadata while its configuration.txt, as after a full disk, lacks the third voter. It must still
     * rejoin.
     */
    static void metadataLostWithAnOutdatedConfiguration(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        SimNode node = cluster.node(0);
        cluster.change(List.of(1), List.of());
        cluster.settle();
        byte[] twoVoters = node.disk.copyDirectory(node.directory).get("configuration.txt");
        cluster.change(List.of(2), List.of());
        cluster.settle();
        cluster.letAnyoneCampaign();
        world.stateLoss().loseMetadata(0, 0);
        Map<String, byte[]> files = new HashMap<>(node.disk.copyDirectory(node.directory));
        files.put("configuration.txt", twoVoters);
        node.disk.replaceDirectory(node.directory, files);
        cluster.await("node 0 has rejoined", () -> !world.stateLoss().isInProgress());
    }

    /**
     * Node 1 has only the joint configuration that adds a third voter when it loses its metadata. The others have
     * completed the change.
     */
    static void metadataLostWhileJoint(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        cluster.change(List.of(1), List.of());
        long joint = cluster.node(0).log.lastIndex() + 1;
        world.transport().limitEntries((from, to) -> to == 1 ? joint : Long.MAX_VALUE);
        cluster.reconfigure(0, List.of(2), List.of());
        cluster.awaitVoters(0, 1, 2);
        cluster.letAnyoneCampaign();
        world.stateLoss().loseMetadata(1, 0);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.await("node 1 has rejoined", () -> !world.stateLoss().isInProgress());
    }

    /** Nodes 0 and 1 have a write. Node 1 loses it with its log, and must not form a majority with node 2. */
    static void logEmptiedWithAnOutdatedConfiguration(World world, boolean isJoint) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        SimNode node = cluster.node(1);
        cluster.change(List.of(1), List.of());
        if (isJoint) {
            cluster.appendJoint(List.of(2), List.of(), List.of(1, 2));
        }
        cluster.advanceMillis(20);
        byte[] outdated = node.disk.copyDirectory(node.directory).get("configuration.txt");
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        if (!isJoint) {
            cluster.change(List.of(2), List.of());
        }
        cluster.awaitVoters(0, 1, 2);
        cluster.settle();
        // Only logs.idx will show that the log had entries, and it is synced in the background.
        cluster.advanceMillis(200);
        cluster.kill(2);
        cluster.write(1);
        cluster.kill(0);

        world.stateLoss().emptyLog(1, 0);
        Map<String, byte[]> files = new HashMap<>(node.disk.copyDirectory(node.directory));
        files.put("configuration.txt", outdated);
        node.disk.replaceDirectory(node.directory, files);
        world.start(2);
        cluster.letAnyoneCampaign();
        cluster.never("a node leads without the write", () -> world.leader() >= 0, 5000);
        world.start(0);
        cluster.await("node 1 has rejoined", () -> !world.stateLoss().isInProgress());
    }

    /** The other voter shows that there is no third one, so the repair does not wait for the learner. */
    static void logEmptiedAmongTwoVoters(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        cluster.change(List.of(1), List.of());
        cluster.kill(2);
        cluster.write(1);
        cluster.kill(0);
        world.stateLoss().emptyLog(1, 0);
        world.start(0);
        cluster.letAnyoneCampaign();
        cluster.await("node 1 is repaired", () -> !world.stateLoss().isInProgress());
        cluster.write(1);
        world.start(2);
    }

    /** The data outgrow the memory of a learner. Writes go on, and the learner is not promoted. */
    static void learnerWithASmallHeap(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        for (int i = 0; i < 3; i++) {
            cluster.write(2000);
        }
        SimChange change = cluster.begin(List.of(3), List.of());
        cluster.never("a learner without room was promoted", change::isDone, 500);
        ScriptedCluster.check(change.reply().getWaitingFor().contains("too little"), change.toString());
        cluster.change(List.of(), List.of(3));
    }

    /**
     * The data fit into the memory of a learner only until a write in flight is applied. As a voter, it would never
     * catch up.
     */
    static void promotionDuringALargeWrite(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        long last = cluster.node(0).log.lastIndex();
        world.transport().limitEntries((from, to) -> last);
        world.client(0).write(0, 2000);
        cluster.await("the write is in flight", () -> cluster.node(0).log.lastIndex() > last);
        SimChange change = cluster.begin(List.of(3), List.of());
        cluster.never(
                "a learner without room was promoted",
                () -> cluster.node(0).roster().votes(3),
                100);
        ScriptedCluster.check(change.reply().getWaitingFor().contains("too little"), change.toString());
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.change(List.of(), List.of(3));
    }

    /** All disks are full before the first change, and a larger machine replaces a member. */
    static void joinWithFullDisks(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        world.inService().forEach(id -> cluster.node(id).disk.fill(Scenario.DISK_RESERVE_BYTES / 2));
        cluster.advanceMillis(2000);
        world.client(0).write(0, 1);
        cluster.await("a write is refused", () -> world.refusals() > 0);
        cluster.join(3, List.of());
        cluster.change(List.of(3), List.of(2));
    }

    /**
     * Node 1 has a full disk, so writes need node 2. Its removal waits for free space, whether node 1 has fallen behind
     * or not.
     */
    static void removalNeedsAFullDisk(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        cluster.node(1).disk.fill(Scenario.DISK_RESERVE_BYTES / 2);
        cluster.advanceMillis(1500);
        SimChange removal = cluster.begin(SimChange.of(List.of(), List.of(2)).setAllowFewVoters(true));
        long before = cluster.node(0).raft.configuration().position().index();
        for (int write = 1; write <= 2; write++) {
            cluster.never(
                    "the removal has begun",
                    () -> cluster.node(0).raft.configuration().position().index() > before,
                    300);
            cluster.write(write);
        }
        requireWaitsFor(removal, "the disk or memory of node 1 is full");
        cluster.node(1).disk.freeSpace();
        cluster.complete(removal);
    }

    /**
     * Followers with full disks have dropped writes that the leader has appended. A larger machine can still replace a
     * follower.
     */
    static void joinBehindDroppedWrites(World world) {
        ScriptedCluster cluster = fillDisksUnderWrites(world, Scenario.DISK_RESERVE_BYTES - 1);
        cluster.join(3, List.of());
        cluster.change(List.of(3), List.of(2));
    }

    /** The NO-OP of a new term commits although it follows writes that the followers have dropped. */
    static void electionBehindDroppedWrites(World world) {
        ScriptedCluster cluster = fillDisksUnderWrites(world, Scenario.DISK_RESERVE_BYTES - 1);
        cluster.restart(0);
        long noOp = cluster.node(0).log.lastIndex() + 1;
        ScriptedCluster.check(
                world.runUntil(() -> cluster.node(0).raft.commitIndex() >= noOp, 3_000_000_000L),
                "the NO-OP is not committed");
        cluster.join(3, List.of());
    }

    /**
     * The followers keep their last reserved disk space for votes, and the membership command reports their full disks.
     */
    static void joinWithoutAReserve(World world) {
        ScriptedCluster cluster = fillDisksUnderWrites(world, Scenario.DISK_RESERVE_BYTES / 4);
        long stored = cluster.node(1).log.lastIndex();
        SimJoin join = cluster.joinOf(3);
        SimChange change = cluster.begin(join.request(false));
        cluster.never(
                "a write has used the last of the reserve",
                () -> cluster.node(1).log.lastIndex() > stored,
                1000);
        requireWaitsFor(change, "the disk or memory of nodes 1, 2 is full");
        cluster.node(1).disk.freeSpace();
        cluster.complete(change);
        join.complete(change.reply(), () -> {});
        cluster.await("node 3 runs", cluster.node(3)::isAlive);
    }

    private static ScriptedCluster fillDisksUnderWrites(World world, long leftBytes) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        long last = cluster.node(0).log.lastIndex();
        List.of(1, 2).forEach(id -> cluster.node(id).disk.fill(leftBytes));
        // The followers see that their disks are full when they store the first write.
        world.transport().limitEntries((from, to) -> last + 1);
        for (int write = 0; write < 4; write++) {
            world.client(0).write(0, 700);
        }
        cluster.await("the leader has stored the writes", () -> Script.stores(world, 0, last + 4));
        cluster.node(0).disk.fill(Scenario.DISK_RESERVE_BYTES - 1);
        cluster.advanceMillis(1500);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.never(
                "a full disk has accepted a write", () -> cluster.node(0).raft.commitIndex() > last + 1, 500);
        return cluster;
    }

    private static void requireWaitsFor(SimChange change, String text) {
        String waitingFor = change.reply().getWaitingFor();
        ScriptedCluster.check(waitingFor.contains(text), "the command says: " + waitingFor);
    }
}
