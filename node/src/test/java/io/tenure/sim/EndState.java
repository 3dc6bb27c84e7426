package io.tenure.sim;

import io.tenure.config.Settings;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Once writes have stopped and nothing is broken, everybody serves, nothing is under way any more, and all logs are equal, on
 * the platters, byte for byte; as far back as each of them still reaches.
 */
final class EndState {
    private static final long MILLI = 1_000_000;
    /** In fair weather. */
    private static final long ROUND_TRIP_MILLIS = 1;
    /** A connection hangs for 3.1 s at most; then come the pauses between two attempts to connect, and before one that was told so. */
    private static final long CLIENT_PAUSE_MILLIS_MAX = 3100 + 1250;
    /** Of a snapshot, without values. */
    private static final long STATE_BYTES_MAX = 16 << 10;

    private final World world;

    EndState(World world) {
        this.world = world;
    }

    /** The voters and learners of the committed configuration. */
    private List<SimNode> members() {
        return Roster.ids(world.witness().committed().roster().members()).stream()
                .map(world.nodes()::get)
                .toList();
    }

    /**
     * Sees a leader that can serve, and then a client that is told of a write, each in its time after the last fault.
     *
     * @param isWritten whether a client was told
     * @return how long it took until there was the leader
     */
    long awaitProgress(BooleanSupplier isWritten) {
        long healed = world.timeline().now();
        long leaderNanos = leaderNanosMax();
        if (!world.runUntil(this::isLed, leaderNanos)) {
            throw new Violation(
                    "LeadsInTime",
                    "no leader had a lease and an own entry committed " + leaderNanos / MILLI
                            + " ms after all faults were over");
        }
        long ledNanos = world.timeline().now() - healed;
        // Two attempts, or until a connection that hung breaks and is made anew.
        long clientNanos = Math.max(2 * world.scenario().attemptNanos, MILLI * CLIENT_PAUSE_MILLIS_MAX);
        if (!world.runUntil(isWritten, leaderNanos + clientNanos - ledNanos)) {
            throw new Violation(
                    "Progress",
                    "no write was acknowledged within " + (leaderNanos + clientNanos) / MILLI
                            + " ms after all faults were over");
        }
        return ledNanos;
    }

    /** Whether the leader of the latest term has committed an entry of it, and holds a lease. */
    private boolean isLed() {
        int leader = Nemesis.leaderOf(world);
        if (leader < 0) {
            return false;
        }
        SimNode node = world.nodes().get(leader);
        long term = node.raft.currentTerm();
        boolean isLatest = members().stream().allMatch(each -> !each.isAlive() || each.raft.currentTerm() <= term);
        return isLatest && node.validLease() != null && node.log.term(node.raft.commitIndex()) == term;
    }

    /**
     * By the slowest clock. A round trip is one with the writes that its answer waits for, of three forces at most. A node that repairs
     * itself or rejoins meanwhile leaves too few to go on until that is over.
     */
    private long leaderNanosMax() {
        Scenario scenario = world.scenario();
        long electionNanos = MILLI * electionMillisMax();
        long leaseNanos = MILLI * leaseMillisMax();
        // Of one or two members a single one that still stands still is too many.
        if (!isWhole() || world.witness().committed().roster().votersMin() < 3) {
            return 4 * electionNanos + 2 * leaseNanos + 2000 * MILLI;
        }
        long roundTripNanos = MILLI * ROUND_TRIP_MILLIS + 3 * DiskPace.forceNanosMax(scenario.forceNanosMedian);
        return (long) ((2 * electionNanos + leaseNanos) / (1 - scenario.clockDriftReal)) + 6 * roundTripNanos;
    }

    /** With adaptive timing, more than it is now: it may grow for as long as answers are late that were asked for before. */
    private long electionMillisMax() {
        long max = world.scenario().electionMillisMax;
        for (SimNode node : members()) {
            max = node.isAlive() ? Math.max(max, 2 * node.raft.timing().electionTimeoutMaxNanos() / MILLI) : max;
        }
        return world.scenario().isAdaptive() ? max : world.scenario().electionMillisMax;
    }

    private long leaseMillisMax() {
        long max = 0;
        for (SimNode node : members()) {
            max = node.isAlive() ? Math.max(max, 2 * node.raft.timing().leaseMillis()) : max;
        }
        return world.scenario().isAdaptive() ? max : world.scenario().leaseMillisMax();
    }

    private boolean isWhole() {
        boolean whole = world.rot().isOver()
                && !world.forgetting().isUnderWay()
                && world.operators().left() == null;
        for (SimNode node : members()) {
            SimProcess process = world.process(node.id);
            whole &= process != null && !process.isRepairing() && !(process.isServing() && node.raft.isRejoining());
        }
        return whole;
    }

    /** Lets time pass until it holds, which must not take longer than it may. */
    void await() {
        long allowed = Math.max(SimClient.IDLE_NANOS_MAX, recoveryNanosMax());
        if (!world.runUntil(() -> left() == null, allowed)) {
            world.rot().check();
            if (world.operators().left() != null) {
                throw new Violation("ChangesComplete", world.operators().left());
            }
            check();
            throw new Violation(
                    "AllRecover", "not over " + allowed / MILLI + " ms after the last new request: " + left());
        }
        check();
    }

    /**
     * How long it takes at most, one thing after the other. Rot is found in two passes, of less than a second each, as logs here
     * stay below a MiB. A repair waits a second for room, and may ask 25 rounds before it takes a snapshot, which a newer one may
     * interrupt once. Who rejoins waits for the longest lease from its start, and like others for a leader: for its own pause, for
     * an old lease, and for a second election if the first splits the votes.
     */
    private long recoveryNanosMax() {
        Scenario scenario = world.scenario();
        Settings settings = scenario.settings(0, 0);
        long stateBytes = STATE_BYTES_MAX + (long) scenario.keys * scenario.valueBytesMax;
        double snapshotMillis = 1000.0 * stateBytes / settings.snapshots().bytesPerSecondMax();
        long scrubMillis = settings.scrub().everyMillis() + 1000L;
        long repairMillis = 1000L + 25 * 2 * 200;
        long leaderMillis = 4 * scenario.leaseMillisMax() + 2L * electionMillisMax();
        return MILLI * (2 * scrubMillis + repairMillis + (long) (2 * snapshotMillis) + 2 * leaderMillis);
    }

    /** What is not over, in words; null if all is. */
    private String left() {
        for (SimClient client : world.clients()) {
            if (!client.isIdle()) {
                return client.toString();
            }
        }
        if (!world.rot().isOver()) {
            return world.rot().toString();
        }
        if (world.forgetting().isUnderWay()) {
            return world.forgetting().toString();
        }
        if (world.operators().left() != null) {
            return world.operators().left();
        }
        for (SimNode node : members()) {
            String left = left(node);
            if (left != null) {
                return node + left;
            }
        }
        return null;
    }

    private String left(SimNode node) {
        SimProcess process = world.process(node.id);
        if (process == null || !process.isServing()) {
            return process == null
                    ? " does not run"
                    : process.isRepairing() ? " repairs itself" : " does not take part";
        }
        long last = node.raft.log().lastIndex();
        SimNode first = members().get(0);
        if (node.raft.isRejoining()) {
            return " rejoins";
        }
        if (!node.store.deadlines().due(node.raft.timeMillis(), null, 1).isEmpty()) {
            return " has keys that are overdue";
        }
        if (last != first.log.lastIndex() || node.raft.durableIndex() != last) {
            return " has " + last + " entries, " + node.raft.durableIndex() + " of them on its disk, and " + first
                    + " has " + first.log.lastIndex();
        }
        return node.raft.commitIndex() == last && node.store.appliedIndex() == last
                ? null
                : " has committed " + node.raft.commitIndex() + " and applied " + node.store.appliedIndex() + " of "
                        + last + " entries";
    }

    private void check() {
        byte[] first = null;
        for (SimNode node : members()) {
            byte[] text = text(node);
            if (first == null) {
                first = text;
            } else if (!isEnd(first, text) && !isEnd(text, first)) {
                throw new Violation(
                        "LogsConverge",
                        "the logs of " + members().get(0) + " and " + node + " differ, at byte "
                                + Arrays.mismatch(first, text) + " of " + first.length + " and " + text.length);
            }
        }
    }

    private static boolean isEnd(byte[] end, byte[] whole) {
        return end.length <= whole.length
                && Arrays.equals(end, 0, end.length, whole, whole.length - end.length, whole.length);
    }

    private static byte[] text(SimNode node) {
        TreeMap<Long, String> segments = new TreeMap<>();
        for (String name : node.disk.durableNames(node.folder)) {
            if (name.equals("logs.txt")) {
                segments.put(Long.MAX_VALUE, name);
            } else if (name.startsWith("logs-") && name.endsWith(".txt")) {
                segments.put(Long.parseLong(name.substring("logs-".length(), name.length() - ".txt".length())), name);
            }
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (String name : segments.values()) {
            text.writeBytes(node.disk.durableContent(node.folder + '/' + name));
        }
        return text.toByteArray();
    }
}
