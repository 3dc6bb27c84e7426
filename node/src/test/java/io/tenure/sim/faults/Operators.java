package io.tenure.sim.faults;

import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.sim.invariants.Roster;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimChange;
import io.tenure.sim.world.SimJoin;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimTransactions;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Changes the members at moments that the seed draws. Several commands may compete, and old requests come again. The
 * operators keep to the manual: they leave three voters while a node is damaged or lost, and they stop a node only once
 * its removal is committed.
 */
public final class Operators {
    /** The kinds of operator actions that the report counts. */
    public enum Action {
        JOIN,
        ADD,
        ADD_SEVERAL,
        REPLACE,
        REMOVE_VOTER,
        REMOVE_LEARNER,
        REMOVE_LEADER,
        REMOVE_DEAD_MEMBER,

        UPDATE,
        READ_LEASE_ON,
        READ_LEASE_OFF,
        READ_LEASE_FOR_PREFIXES,
        READ_LEASE_ON_LEARNER,

        REFUSED,
        COMPETING,
        LATE_REQUEST,

        DOWN_TO_ONE_VOTER,
        UP_TO_FIVE_VOTERS
    }

    private static final long MILLI = 1_000_000;
    private static final int NOBODY = -1;
    private static final int COMMANDS_MAX = 3;
    private static final int SAFE_VOTERS = 3;
    private static final int[] GOALS = {1, 1, 2, 3, 3, 3, 4, 5, 5, 6};

    /** These prefixes cover some keys of {@code SimClient} and {@link SimTransactions}, including keys with escapes. */
    private static final List<List<String>> PREFIXES = List.of(
            List.of("k0"), List.of("k"), List.of("t", "UNTIL"), List.of("key t", "t0"), List.of("sch\u00fc", "t"));

    private final World world;
    private final Scenario scenario;
    private final RandomGenerator random;
    private final RandomGenerator forHolders;

    private final List<SimChange> running = new ArrayList<>();
    private final List<MembersRequest> past = new ArrayList<>();
    private final Map<Action, Long> tally = new EnumMap<>(Action.class);

    /** The number of voters that the operators are working towards. */
    private int goal;

    private int nextSpare;
    private boolean isJoining;

    /** The member that is dead for good. It must be removed. */
    private int mustBeRemoved = NOBODY;

    private int updates;
    private boolean ended;

    public Operators(World world, RandomGenerator random) {
        this.world = world;
        this.scenario = world.scenario();
        this.random = random;
        this.forHolders = new SplittableRandom(scenario.seed ^ 0x484f_4c44);
        nextSpare = scenario.nodes;

        goal = GOALS[random.nextInt(GOALS.length)];
    }

    public void begin() {
        if (scenario.changesMembers()) {
            world.timeline().in(scenario.changesFromNanos, this::act);
            if (forHolders.nextBoolean() || scenario.geoWrites) {
                world.timeline().in(scenario.changesFromNanos / 4, this::switchReadLease);
            }
        }
    }

    /** From now on, the operators only finish their commands and remove the members that cannot stay. */
    public void end() {
        ended = true;
        if (mustBeRemoved != NOBODY) {
            world.retire(mustBeRemoved);
        }
    }

    public Map<Action, Long> tally() {
        return tally;
    }

    /** Describes what is still unfinished, or returns null if nothing is. */
    public String unfinished() {
        if (!running.isEmpty() || isJoining) {
            return running.isEmpty() ? "a node is joining" : running.get(0).toString();
        }
        if (roster().isJoint()) {
            return "the committed configuration has " + roster();
        }
        return unfit().isEmpty() ? null : "nodes " + unfit() + " are still members";
    }

    /**
     * Returns whether the cluster keeps a majority if any one node is damaged, now and after pending membership
     * changes.
     */
    boolean toleratesDamage() {
        Roster committed = roster();
        return mustBeRemoved == NOBODY
                && committed.votersMin() >= SAFE_VOTERS
                && running.stream().noneMatch(change -> change.request().getAllowFewVoters());
    }

    private Roster roster() {
        return world.committed().roster();
    }

    private void act() {
        long nanos = (long) (-Math.log(1 - random.nextDouble()) * scenario.changeNanosMean);
        world.timeline().in(ended ? 50 * MILLI : nanos, this::act);
        if (mustBeRemoved != NOBODY && roster().hasRemoved(mustBeRemoved)) {
            mustBeRemoved = NOBODY;
        }
        stopRemovedNodes();
        if (ended) {
            removeUnfit();
        } else if (!past.isEmpty() && random.nextInt(6) == 0) {
            count(Action.LATE_REQUEST);
            anyOf(world.clients()).askAboutMembers(anyOf(past), 0, result -> {});
        } else if (running.isEmpty() || (running.size() < COMMANDS_MAX && random.nextInt(4) == 0)) {
            command();
        }
    }

    /** Stops removed nodes at random, so that some keep running long after their removal. */
    private void stopRemovedNodes() {
        for (int id : world.inService()) {
            boolean isDamaged = world.corruption().isOn(id) || world.stateLoss().isOn(id);
            if (roster().hasRemoved(id) && (ended ? isDamaged : random.nextInt(4) == 0)) {
                world.retire(id);
            }
        }
    }

    /** The data may outgrow the memory of a learner, which then never catches up. */
    private List<Integer> unfit() {
        if (mustBeRemoved != NOBODY && roster().has(mustBeRemoved)) {
            return List.of(mustBeRemoved);
        }
        return scenario.changesMembers() && scenario.memoryBytes[0] > 0 ? learners() : List.of();
    }

    private void removeUnfit() {
        List<Integer> unfit = unfit();
        boolean isAsked = running.stream()
                .anyMatch(change -> change.request().getAddCount() == 0
                        && !change.request().hasJoin()
                        && change.request().getRemoveList().equals(unfit));
        if (!unfit.isEmpty() && !isAsked) {
            changeVoters(List.of(), unfit, unfit.contains(mustBeRemoved));
        }
    }

    private void command() {
        List<Integer> voters = Roster.ids(roster().newHalf());
        List<Integer> learners = learners();
        if (voters.size() == goal && random.nextInt(3) == 0) {
            goal = GOALS[random.nextInt(GOALS.length)];
        }
        int choice = random.nextInt(16);
        if (mustBeRemoved != NOBODY && choice < 10) {
            replaceLostMember(learners, voters.size());
        } else if (choice == 15) {
            update(anyOf(Roster.ids(roster().members())));
        } else if (choice == 14 && !learners.isEmpty()) {
            changeVoters(List.of(), List.of(anyOf(learners)), false);
        } else if (choice == 13
                && toleratesDamage()
                && !isDamaged()
                && world.committed().lastIndex() > 0) {
            mustBeRemoved = anyOf(voters);
            world.retire(mustBeRemoved);
        } else if (voters.size() > goal) {
            List<Integer> leaving = leaving(voters, voters.size() - goal);
            changeVoters(List.of(), leaving, voters.size() - leaving.size() < SAFE_VOTERS && !isDamaged());
        } else if (learners.isEmpty() || (voters.size() + learners.size() < goal && choice < 8 && maySpareJoin())) {
            join(List.of());
        } else if (voters.size() < goal) {
            changeVoters(someOf(learners, learners.size()), List.of(), false);
        } else {
            List<Integer> coming = someOf(learners, voters.size());
            changeVoters(coming, leaving(voters, coming.size()), false);
        }
    }

    private boolean isDamaged() {
        return mustBeRemoved != NOBODY
                || world.hasCorruption()
                || world.stateLoss().isInProgress();
    }

    private void replaceLostMember(List<Integer> learners, int voters) {
        if (!learners.isEmpty()) {
            changeVoters(List.of(anyOf(learners)), List.of(mustBeRemoved), false);
        } else if (voters > SAFE_VOTERS && random.nextBoolean()) {
            changeVoters(List.of(), List.of(mustBeRemoved), false);
        } else {
            join(List.of(mustBeRemoved));
        }
    }

    private List<Integer> learners() {
        return roster().learners().stream()
                .filter(id -> world.node(id).presence == SimNode.Presence.IN_SERVICE)
                .toList();
    }

    /** Picks the voters to remove, often including the leader. */
    private List<Integer> leaving(List<Integer> voters, int countMax) {
        List<Integer> some = someOf(voters, countMax);
        int leader = world.leader();
        if (voters.contains(leader) && !some.contains(leader) && random.nextInt(4) == 0) {
            some.set(0, leader);
        }
        return some;
    }

    private boolean maySpareJoin() {
        return !isJoining && nextSpare < scenario.machines;
    }

    private void join(List<Integer> replaced) {
        if (!maySpareJoin() || world.node(nextSpare).disk.isMounted()) {
            goal = Math.min(goal, 1 + random.nextInt(Integer.bitCount(roster().members())));
            return;
        }
        isJoining = true;
        SimJoin join = new SimJoin(world, world.node(nextSpare), random);
        run(join.request(random.nextBoolean()).addAllRemove(replaced), List.of(Action.JOIN), change -> {
            if (change.isDone()) {
                nextSpare++;
                join.complete(change.reply(), () -> isJoining = false);
            } else {
                isJoining = false;
            }
        });
    }

    private void update(int member) {
        MemberUpdate.Builder update = MemberUpdate.newBuilder()
                .setNodeId(member)
                .setRegion("region" + ++updates)
                .setPriority(scenario.priorities[random.nextInt(scenario.machines)]);
        run(MembersRequest.newBuilder().setUpdate(update), List.of(Action.UPDATE), change -> {});
    }

    private void switchReadLease() {
        if (ended) {
            return;
        }
        world.timeline().in(forHolders.nextLong(20 * MILLI, 1200 * MILLI), this::switchReadLease);
        if (running.size() < COMMANDS_MAX) {
            boolean isOn = forHolders.nextInt(4) > 0;
            MemberUpdate.Builder update = MemberUpdate.newBuilder()
                    .setNodeId(anyOf(Roster.ids(roster().members())))
                    .setReadLease(isOn);
            List<Action> actions = new ArrayList<>(List.of(isOn ? Action.READ_LEASE_ON : Action.READ_LEASE_OFF));
            if (isOn && forHolders.nextInt(4) > 0) {
                update.clearReadLease();
                anyOf(PREFIXES).forEach(prefix -> update.addReadLeasePrefixes(SimTransactions.text(prefix)));
                actions.add(Action.READ_LEASE_FOR_PREFIXES);
            }
            if (isOn && !roster().votes(update.getNodeId())) {
                actions.add(Action.READ_LEASE_ON_LEARNER);
            }
            run(MembersRequest.newBuilder().setUpdate(update), actions, change -> {});
        }
    }

    private void changeVoters(List<Integer> add, List<Integer> remove, boolean allowsFewVoters) {
        List<Action> actions = new ArrayList<>();
        if (remove.isEmpty()) {
            actions.add(add.size() > 1 ? Action.ADD_SEVERAL : Action.ADD);
        } else if (add.isEmpty()) {
            actions.add(roster().votes(remove.get(0)) ? Action.REMOVE_VOTER : Action.REMOVE_LEARNER);
        } else {
            actions.add(Action.REPLACE);
        }
        if (remove.contains(mustBeRemoved)) {
            actions.add(Action.REMOVE_DEAD_MEMBER);
        } else if (remove.contains(world.leader())) {
            actions.add(Action.REMOVE_LEADER);
        }
        run(SimChange.of(add, remove).setAllowFewVoters(allowsFewVoters), actions, change -> {
            int voters = roster().votersMin();
            if (change.isDone() && voters == 1 && actions.contains(Action.REMOVE_VOTER)) {
                count(Action.DOWN_TO_ONE_VOTER);
            } else if (change.isDone() && voters >= 5 && remove.isEmpty()) {
                count(Action.UP_TO_FIVE_VOTERS);
            }
        });
    }

    private void run(MembersRequest.Builder request, List<Action> actions, Consumer<SimChange> then) {
        if (!running.isEmpty()) {
            count(Action.COMPETING);
        }
        running.add(new SimChange(world, anyOf(world.clients()), request.build(), change -> {
            running.remove(change);
            if (change.isDone()) {
                actions.forEach(this::count);
                past.addAll(change.sent());
            } else {
                count(Action.REFUSED);
            }
            then.accept(change);
        }));
    }

    private void count(Action action) {
        tally.merge(action, 1L, Long::sum);
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Picks between one and {@code countMax} elements. */
    private List<Integer> someOf(List<Integer> all, int countMax) {
        List<Integer> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, new Random(random.nextLong()));
        return shuffled.subList(0, 1 + random.nextInt(Math.min(countMax, all.size())));
    }
}
