package io.tenure.sim.scripts;

import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Message;
import io.tenure.sim.invariants.LeaseInvariants;
import io.tenure.sim.invariants.Roster;
import io.tenure.sim.world.SimChange;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.World;
import java.util.List;

/** Scripts for the five rules that keep elections and leases safe while members change. */
final class MemberRuleScripts {
    private MemberRuleScripts() {}

    /**
     * The incoming nodes are cut off with the joint configuration. The old voters alone must neither commit nor renew
     * the lease.
     */
    static void oldHalfAlone(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        // The old voters promise nothing at first, so that a wrong lease cannot hide a wrong commit.
        world.transport().askNoPromisesOf(0b110);
        cluster.advanceMillis(50);
        cluster.partition(List.of(0, 1, 2), List.of(3, 4));
        long index = cluster.appendJoint(List.of(3, 4), List.of(1, 2), List.of(1, 2));
        cluster.advanceMillis(50);
        world.transport().askNoPromisesOf(0);
        ScriptedCluster.check(Script.leads(world, 0), "node 0 has stepped down too soon for this script");
        cluster.await("node 0 has lost its lease", () -> !Script.leads(world, 0));
        cluster.letAnyoneCampaign();
        cluster.never("the old half has elected a leader", () -> world.leader() >= 0, 1000);
        ScriptedCluster.check(world.committed().lastIndex() < index, "the old half has committed the change");
    }

    /**
     * CockroachDB's timeline. Nodes 0 and 1 keep a lease alive, nodes 3 and 4 are added, and nodes 2, 3 and 4 elect a
     * leader while the promise of node 1 still holds. So the lease must shrink to what the new majority has promised.
     */
    static void newMajorityElects(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        world.transport().askNoPromisesOf(0b11100);
        cluster.advanceMillis(50);
        cluster.reconfigure(0, List.of(3, 4), List.of());
        cluster.awaitVoters(0, 1, 2, 3, 4);
        cluster.settle();
        cluster.partition(List.of(0, 1), List.of(2, 3, 4));
        cluster.elect(2);
        cluster.awaitOwnCommit(2);
    }

    /**
     * The first case of the bug of 2015 in single-server changes: one leader adds a node, and the next removes that
     * leader.
     */
    static void addAgainstRemove(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        cluster.appendJoint(List.of(4), List.of(), List.of(4));
        compete(cluster, List.of(), List.of(0), List.of(2));
    }

    /** The second case of the 2015 bug in single-server changes: two successive leaders each add a different node. */
    static void twoAdds(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 2);
        cluster.appendJoint(List.of(4), List.of(), List.of(4));
        compete(cluster, List.of(5), List.of(), List.of(2, 5));
    }

    /** The third case of the 2015 bug in single-server changes: two successive leaders each remove a different node. */
    static void twoRemoves(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        // Log the members by a normal request first, because the direct changes below give the cluster no UID.
        cluster.complete(cluster.begin(MembersRequest.newBuilder()
                .setUpdate(MemberUpdate.newBuilder().setNodeId(0).setRegion("first"))));
        cluster.settle();
        cluster.appendJoint(List.of(), List.of(3), List.of());
        compete(cluster, List.of(), List.of(2), List.of(3));
    }

    /**
     * Of four voters, node 0 has an uncommitted change and dies. Node 1 is elected without that change, and is asked
     * for another one while its entries reach only {@code reached}. Then node 0 is back, and asks the remaining nodes
     * for their votes.
     */
    private static void compete(
            ScriptedCluster cluster, List<Integer> add, List<Integer> remove, List<Integer> reached) {
        World world = cluster.world;
        long last = cluster.node(1).log.lastIndex();
        cluster.kill(0);
        world.transport().limitEntries((from, to) -> from != 1 || reached.contains(to) ? Long.MAX_VALUE : last);
        world.network().partition(1, 0);
        Roster.ids(cluster.node(0).roster().newHalf()
                        & ~cluster.node(0).roster().oldHalf())
                .forEach(incoming -> world.network().partition(1, incoming));
        cluster.elect(1);
        for (int attempt = 0; attempt < 20; attempt++) {
            cluster.reconfigure(1, add, remove);
            cluster.advanceMillis(20);
        }
        cluster.kill(1);
        cluster.partition(List.of(0), reached);
        world.filter(Script.onlyElects(0));
        world.start(0);
        cluster.never("node 0 leads with half of the old voters", () -> Script.leads(world, 0), 1000);
    }

    /**
     * Learners do not count towards a commit. An unresponsive learner is not promoted, even if the others would form a
     * majority.
     */
    static void silentLearner(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 3);
        long last = cluster.node(0).log.lastIndex();
        world.transport().limitEntries((from, to) -> to < 3 ? last : Long.MAX_VALUE);
        SimClient client = world.client(0);
        client.write(0, 1);
        cluster.never("learners have committed a write", client::isIdle, 150);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.await("the voters have committed it", client::isIdle);
        world.network().partition(0, 5);
        cluster.advanceMillis(300);
        SimChange change = cluster.begin(List.of(3, 4, 5), List.of());
        cluster.never("a silent learner was promoted", change::isDone, 500);
        world.network().healAll();
        cluster.complete(change);
    }

    /**
     * All voters that node 2 knows have replied, but the lease is held by node 3, which node 2 still considers a
     * learner.
     */
    static void learnerHoldsTheLease(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 1);
        long last = cluster.node(0).log.lastIndex();
        cluster.partition(List.of(2), List.of(3));
        cluster.node(0).disk.latency().stallUntil(world.now() + 100_000_000);
        cluster.appendJoint(List.of(3), List.of(2), List.of(3));
        world.transport().limitEntries((from, to) -> from == 3 ? last : Long.MAX_VALUE);
        world.filter(Script.onlyElects(3));
        world.crash(0, true, 0);
        cluster.await("node 3 has a lease", () -> cluster.node(3).validLease() != null);
        ScriptedCluster.check(cluster.node(0).log.lastIndex() == last, "node 0 has kept the joint configuration");
        cluster.partition(List.of(0, 1), List.of(3));
        cluster.restart(1);
        // Node 0 is not asked for its vote, so it cannot report its own promise to node 3.
        world.filter((from, to, message) -> !(message instanceof Message.RequestVote) || (from == 2 && to == 1));
        cluster.await("node 2 leads", () -> Script.leads(world, 2));
        ScriptedCluster.check(
                cluster.node(3).validLease() != null, "the lease of node 3 has ended too soon for this script");
        cluster.awaitOwnCommit(2);
    }

    /**
     * Node 0 is deposed without a release and removed, and the others restart and forget whom they promised. The next
     * leader does not ask node 0, and need not: the leader that removed it could commit only once that lease had ended.
     */
    static void formerHolderIsRemoved(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        double promisedUntil =
                LeaseInvariants.endReal(cluster.node(0), cluster.node(0).validLease(), world.now());
        cluster.partition(List.of(0), List.of(1, 2, 3));
        cluster.elect(1);
        world.network().healAll();
        cluster.awaitOwnCommit(1);
        cluster.change(List.of(), List.of(0));
        for (int id : List.of(2, 3)) {
            cluster.restart(id);
            cluster.settle();
        }
        cluster.restart(1);
        cluster.elect(2);
        cluster.awaitOwnCommit(2);
        ScriptedCluster.check(world.now() < promisedUntil, "node 2 has waited for the removed node");
    }
}
