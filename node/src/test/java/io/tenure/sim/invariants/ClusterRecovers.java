package io.tenure.sim.invariants;

import io.tenure.config.Settings;
import io.tenure.sim.world.DiskLatency;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.World;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Checks that the cluster recovers after the faults end: every member serves, no request is pending, and the logs on
 * disk are identical wherever they have not been compacted.
 */
public final class ClusterRecovers {
    private static final long MILLI = 1_000_000;
    /** The longest round trip on a healthy network. */
    private static final long ROUND_TRIP_MILLIS = 1;
    /** A connection hangs for at most 3.1 s. The client then backs off before it reconnects and before it retries. */
    private static final long CLIENT_PAUSE_MILLIS_MAX = 3100 + 1250;
    /** The largest size of a snapshot, not counting values. */
    private static final long STATE_BYTES_MAX = 16 << 10;

    private final World world;
    private long seenElectionMillis;
    private long seenLeaseMillis;

    public ClusterRecovers(World world) {
        this.world = world;
    }

    /** The voters and learners of the committed configuration. */
    private List<SimNode> members() {
        return Roster.ids(world.committed().roster().members()).stream()
                .map(world.nodes()::get)
                .toList();
    }

    /**
     * Waits for a leader that can serve and then for an acknowledged write, each within its time limit.
     *
     * @param isWritten whether a write has been acknowledged
     * @return how long it took to get the leader
     */
    public long awaitProgress(BooleanSupplier isWritten) {
        long healed = world.now();
        long leaderNanos = leaderNanosMax();
        while (!isLed() && world.now() - healed < leaderNanos) {
            world.runUntil(this::isLed, 1);
            // The timing may change meanwhile.
            leaderNanos = world.scenario().choosesTiming ? Math.max(leaderNanos, leaderNanosMax()) : leaderNanos;
        }
        if (!isLed()) {
            throw new Violation(
                    "LeadsInTime",
                    "no leader had a lease and an own entry committed " + leaderNanos / MILLI
                            + " ms after all faults were over");
        }
        long ledNanos = world.now() - healed;
        // Allow for two attempts, or for a hung connection to time out and be reopened.
        long clientNanos = Math.max(2 * world.scenario().attemptNanos, MILLI * CLIENT_PAUSE_MILLIS_MAX);
        if (world.clients().stream().allMatch(SimClient::isCrowdInOutage)) {
            clientNanos = ClientsAreServedAgain.OUTAGE_NANOS_MAX;
        }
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
        int leader = world.leader();
        if (leader < 0) {
            return false;
        }
        SimNode node = world.node(leader);
        long term = node.raft.currentTerm();
        boolean isLatest = members().stream().allMatch(each -> !each.isAlive() || each.raft.currentTerm() <= term);
        return isLatest && node.validLease() != null && node.log.term(node.raft.commitIndex()) == term;
    }

    /**
     * Returns the time limit for getting a leader, allowing for the slowest clock and three fsyncs per round trip. The
     * limit is longer during a repair or rejoin, when there may be no majority.
     */
    private long leaderNanosMax() {
        Scenario scenario = world.scenario();
        long electionNanos = MILLI * electionMillisMax();
        long leaseNanos = MILLI * leaseMillisMax();
        // With one or two voters, a single stalled node blocks progress.
        if (!isWhole() || world.committed().roster().votersMin() < 3) {
            return 4 * electionNanos + 2 * leaseNanos + 2000 * MILLI;
        }
        long roundTripNanos = MILLI * ROUND_TRIP_MILLIS + 3 * DiskLatency.syncNanosMax(scenario.syncNanosMedian);
        // A clock that a script has stopped runs again by now.
        double drift = scenario.clockDriftReal < 1 ? scenario.clockDriftReal : 0;
        return (long) ((2 * electionNanos + leaseNanos) / (1 - drift)) + 6 * roundTripNanos;
    }

    /** Returns the longest election timeout. Of chosen timings, only those count that were in force meanwhile. */
    private long electionMillisMax() {
        if (!world.scenario().choosesTiming) {
            return world.scenario().electionMillisMax;
        }
        for (SimNode node : members()) {
            seenElectionMillis = Math.max(seenElectionMillis, node.timings.electionNanosMax(world.now()) / MILLI);
        }
        return seenElectionMillis;
    }

    private long leaseMillisMax() {
        if (!world.scenario().choosesTiming || !isWhole()) {
            return world.scenario().leaseMillisMax();
        }
        for (SimNode node : members()) {
            if (node.isAlive()) {
                long millis = Math.max(node.raft.timing().leaseMillis(), node.raft.leasePromisedMillisMax());
                seenLeaseMillis = Math.max(seenLeaseMillis, millis);
            }
        }
        return seenLeaseMillis;
    }

    /** Whether every member runs, and none is repairing its files or rejoining. */
    public boolean isWhole() {
        boolean whole = world.corruption().isOver()
                && !world.stateLoss().isInProgress()
                && world.operators().unfinished() == null;
        for (SimNode node : members()) {
            SimProcess process = world.process(node.id);
            whole &= process != null && !process.isRepairing() && !(process.isServing() && node.raft.isRejoining());
        }
        return whole;
    }

    /** Runs until the cluster has fully recovered, and fails if that takes too long. */
    public void await() {
        long allowed = Math.max(SimClient.IDLE_NANOS_MAX, recoveryNanosMax());
        if (!world.runUntil(() -> unfinished() == null, allowed)) {
            world.corruption().check();
            if (world.operators().unfinished() != null) {
                throw new Violation("ChangesComplete", world.operators().unfinished());
            }
            check();
            throw new Violation(
                    "AllRecover",
                    "the cluster has not recovered " + allowed / MILLI + " ms after the last new request: "
                            + unfinished());
        }
        check();
    }

    /**
     * Returns the sum of the worst cases of all recovery steps. A scrub finds corruption within two passes of under a
     * second each. A repair may wait a second for disk space, try 25 rounds, and then fetch a snapshot twice. A
     * rejoining node waits for the longest lease. An election may need to wait for an old lease, and to be repeated
     * after a split vote.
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

    /** Describes what is still unfinished, or returns null if nothing is. */
    private String unfinished() {
        for (SimClient client : world.clients()) {
            if (!client.isIdle()) {
                return client.toString();
            }
        }
        if (!world.corruption().isOver()) {
            return world.corruption().toString();
        }
        if (world.stateLoss().isInProgress()) {
            return world.stateLoss().toString();
        }
        if (world.operators().unfinished() != null) {
            return world.operators().unfinished();
        }
        for (SimNode node : members()) {
            String unfinished = unfinished(node);
            if (unfinished != null) {
                return node + unfinished;
            }
        }
        return null;
    }

    private String unfinished(SimNode node) {
        SimProcess process = world.process(node.id);
        if (process == null || !process.isServing()) {
            return process == null
                    ? " does not run"
                    : process.isRepairing() ? " repairs itself" : " is still recovering";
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
        for (String name : node.disk.durableNames(node.directory)) {
            if (name.startsWith("logs-") && name.endsWith(".txt")) {
                segments.put(Long.parseLong(name.substring("logs-".length(), name.length() - ".txt".length())), name);
            }
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (String name : segments.values()) {
            text.writeBytes(node.disk.durableContent(node.directory + '/' + name));
        }
        text.writeBytes(node.activeText());
        return text.toByteArray();
    }
}
