package io.tenure.sim.scripts;

import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.Member;
import io.tenure.sim.invariants.Roster;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimChange;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimJoin;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The steps that the scripts about members share. Node 0 is the first leader. */
final class ScriptedCluster {
    private static final long MILLI = 1_000_000;
    private static final long FOR_EVER = 1_000_000_000_000L;

    final World world;
    private final RandomGenerator random = new SplittableRandom(1);

    /**
     * Starts the founding members, and has the given number of spare machines join as learners. Only node 0 can be
     * elected until that is changed.
     */
    ScriptedCluster(World world, int learners) {
        this.world = world;
        Script.startAndElect0(world);
        write(1);
        for (int i = 0; i < learners; i++) {
            join(world.scenario().nodes + i, List.of());
        }
        settle();
        // A script may ask for a promotion only once, so the leader must have heard that the learners have caught up.
        await(
                "the leader has heard from the learners",
                () -> committed().learners().stream()
                        .allMatch(id -> node(0).raft.healthOf(id).lagEntries() == 0));
    }

    SimNode node(int id) {
        return world.node(id);
    }

    Roster committed() {
        return world.committed().roster();
    }

    void await(String what, BooleanSupplier condition) {
        Script.await(world, what, condition);
    }

    void advanceMillis(long millis) {
        world.runUntil(() -> false, millis * MILLI);
    }

    /** Fails if the condition becomes true within {@code millis}. */
    void never(String what, BooleanSupplier condition, long millis) {
        check(!world.runUntil(condition, millis * MILLI), what);
    }

    static void check(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("Members", problem);
        }
    }

    /** Waits until all running members have committed the whole log of the leader. */
    void settle() {
        await("the members have caught up", () -> {
            int leader = world.leader();
            return leader >= 0
                    && Roster.ids(committed().members()).stream()
                            .map(this::node)
                            .allMatch(node -> !node.isAlive()
                                    || node.raft.commitIndex()
                                            == node(leader).log.lastIndex());
        });
    }

    /** Writes a value of that length, and waits for the acknowledgement. */
    void write(int length) {
        SimClient client = world.client(0);
        long done = client.done();
        client.write(0, length);
        await("a write is done", () -> client.done() > done);
    }

    SimJoin joinOf(int id) {
        return new SimJoin(world, node(id), random);
    }

    void join(int id, List<Integer> replaced) {
        SimJoin join = joinOf(id);
        SimChange change = begin(join.request(false).addAllRemove(replaced));
        complete(change);
        join.complete(change.reply(), () -> {});
        await("node " + id + " runs", node(id)::isAlive);
    }

    SimChange begin(MembersRequest.Builder request) {
        return new SimChange(world, world.client(1), request.build(), change -> {});
    }

    SimChange begin(List<Integer> add, List<Integer> remove) {
        return begin(SimChange.of(add, remove));
    }

    void complete(SimChange change) {
        await("the command has ended", () -> change.isDone() || change.refusal() != null);
        check(change.isDone(), "the command is refused: " + change.refusal());
    }

    void change(List<Integer> add, List<Integer> remove) {
        complete(begin(add, remove));
        settle();
    }

    /**
     * Asks a leader's core for the change once, without the checks that precede it for a client. Nobody repeats the
     * request.
     */
    void reconfigure(int leader, List<Integer> add, List<Integer> remove) {
        Configuration current = node(leader).raft.configuration();
        world.checker()
                .changes()
                .onRequest(SimChange.of(add, remove)
                        .setBasedOn(current.position().index())
                        .build());
        List<Member> members = current.members().stream()
                .map(member -> add.contains(member.id()) ? member.as(Member.Role.INCOMING) : member)
                .map(member -> remove.contains(member.id()) ? member.as(Member.Role.OUTGOING) : member)
                .toList();
        world.process(leader).offer(new Input.Reconfigure(current.withMembers(members)));
    }

    /**
     * Makes node 0 append a joint configuration. Only those nodes get it, and nobody gets a later entry of node 0.
     * Returns its index.
     */
    long appendJoint(List<Integer> add, List<Integer> remove, List<Integer> reached) {
        long index = node(0).log.lastIndex() + 1;
        world.transport()
                .limitEntries((from, to) -> from != 0 ? Long.MAX_VALUE : reached.contains(to) ? index : index - 1);
        reconfigure(0, add, remove);
        await(
                "nodes " + reached + " have the joint configuration",
                () -> node(0).log.lastIndex() >= index
                        && reached.stream().allMatch(id -> Script.stores(world, id, index)));
        return index;
    }

    void kill(int id) {
        world.crash(id, false, FOR_EVER);
    }

    void restart(int id) {
        kill(id);
        world.start(id);
        await("node " + id + " is back", node(id)::isAlive);
    }

    void elect(int id) {
        world.filter(Script.onlyElects(id));
        await("node " + id + " leads", () -> Script.leads(world, id));
    }

    void letAnyoneCampaign() {
        world.filter((from, to, message) -> true);
    }

    void awaitOwnCommit(int id) {
        SimNode node = node(id);
        await(
                "node " + id + " has committed in its term",
                () -> node.log.term(node.raft.commitIndex()) == node.raft.currentTerm());
    }

    void awaitVoters(Integer... voters) {
        await(
                "the voters are " + List.of(voters),
                () -> !committed().isJoint()
                        && Roster.ids(committed().newHalf()).equals(List.of(voters)));
    }

    /** Cuts the network between two groups of nodes. */
    void partition(List<Integer> some, List<Integer> others) {
        some.forEach(one -> others.forEach(other -> world.network().partition(one, other)));
    }
}
