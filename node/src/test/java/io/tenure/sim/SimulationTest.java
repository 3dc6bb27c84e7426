package io.tenure.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.sim.faults.CopyFaults;
import io.tenure.sim.faults.EarlyCommitFaults;
import io.tenure.sim.faults.Operators;
import io.tenure.sim.invariants.Successes;
import io.tenure.sim.world.Trace;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A few seeds of the simulator in {@code mvn verify}, and about forty with {@code -Pfull}. {@code node/sim.sh} runs
 * more.
 */
@ExtendWith(NoLeakDetection.class)
class SimulationTest {
    private static final int SEEDS = 21;

    /** Some seeds draw no transactions, so the averages of fewer seeds depend on one or two runs. */
    private static final int FIRST_SEEDS = 7;

    private static final int SEEDS_WITH_COPIES = 4;
    private static final int SEEDS_WITH_ETCD = 4;
    private static final int SEEDS_WITH_LASTING_FAULTS = 10;
    private static final LongAdder TRANSACTIONS = new LongAdder();
    private static final LongAdder EXPIRED = new LongAdder();
    private static final LongAdder WATCHED = new LongAdder();
    private static final LongAdder CHECKS = new LongAdder();
    private static final LongAdder JOINED = new LongAdder();
    private static final LongAdder ETCD_WRITES = new LongAdder();
    private static final Set<String> SUCCESSES = new ConcurrentSkipListSet<>();

    @Test
    void theFirstSeedsMakeProgressAndViolateNoInvariant() {
        check(LongStream.range(0, FIRST_SEEDS));
    }

    @Test
    @Tag("full")
    void furtherSeedsViolateNoInvariant() {
        check(LongStream.range(FIRST_SEEDS, SEEDS));
    }

    @Test
    @Tag("full")
    void oldDataDirectoryCopiesAndClonedNodesViolateNoInvariant() {
        CopyFaults.Tally tally = new CopyFaults.Tally(0, 0, 0);
        for (long seed = 0; seed < SEEDS_WITH_COPIES; seed++) {
            Simulation.Result result = Simulation.runWithCopies(seed, 5, new Trace(0, false));
            assertThat(result.failure()).as("seed %d", seed).isEmpty();
            tally = tally.plus(result.report().copies());
        }
        assertThat(tally.oldCopies()).isPositive();
        assertThat(tally.duplicates()).isPositive();
    }

    @Test
    @Tag("full")
    void followersCommitEarlyUnderAllFaults() {
        EarlyCommitFaults.Tally tally = EarlyCommitFaults.Tally.NONE;
        for (int voters : List.of(3, 5)) {
            Simulation.Result result = Simulation.runWithGeoWrites(voters, voters, new Trace(0, false));
            assertThat(result.failure()).as("%d voters", voters).isEmpty();
            tally = tally.plus(result.report().earlyCommits());
        }
        assertThat(tally.entries()).isGreaterThan(20);
    }

    @Test
    @Tag("full")
    void etcdClientsGetEveryKindOfResultUnderAllFaults() {
        Set<String> kinds = new TreeSet<>();
        for (long seed = 0; seed < SEEDS_WITH_ETCD; seed++) {
            Simulation.Result result = Variant.ETCD.run(seed, 3, new Trace(0, false));
            assertThat(result.failure()).as("seed %d", seed).isEmpty();
            kinds.addAll(result.report().etcd().keySet());
        }
        assertThat(kinds)
                .contains(
                        "writes",
                        "writes after timeouts",
                        "linearizable reads",
                        "serializable reads",
                        "past reads",
                        "errors",
                        "renewals",
                        "renewals of lost leases",
                        "events",
                        "progress",
                        "compacted watches",
                        "events from the disk",
                        "ranges read in steps",
                        "locks",
                        "abandoned locks",
                        "changes of users",
                        "attachments by users",
                        "renewals by users",
                        "parts of leases",
                        "ranges deleted in parts");
    }

    @Test
    @Tag("full")
    void aMajorityServesWhileFaultsLast() {
        for (long seed = 0; seed < SEEDS_WITH_LASTING_FAULTS; seed++) {
            assertThat(Simulation.runWithLastingFaults(seed, 0, new Trace(0, false))
                            .failure())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    private static void check(LongStream seeds) {
        SUCCESSES.clear();
        LongSummaryStatistics early =
                seeds.parallel().map(SimulationTest::earlyLeaseReads).summaryStatistics();
        assertThat(early.getAverage())
                .as("reads by lease before a leader's first commit")
                .isGreaterThan(1.0 / 3);
        assertThat(TRANSACTIONS.sumThenReset() / early.getCount())
                .as("transactions per seed")
                .isGreaterThan(50);
        assertThat(EXPIRED.sumThenReset() / early.getCount())
                .as("keys expired per seed")
                .isGreaterThan(5);
        assertThat(WATCHED.sumThenReset() / early.getCount())
                .as("changes watched per seed")
                .isGreaterThan(100);
        assertThat(CHECKS.sumThenReset() / early.getCount())
                .as("nodes compared per seed")
                .isGreaterThan(10);
        assertThat(JOINED.sumThenReset()).as("nodes that joined").isGreaterThan(early.getCount());
        assertThat(ETCD_WRITES.sumThenReset() / early.getCount())
                .as("writes of etcd clients per seed")
                .isGreaterThan(5);
        assertThat(SUCCESSES)
                .as("what has succeeded")
                .containsAll(Successes.required())
                .contains("redis SET", "redis EXEC", "http KEY", "http TTL");
    }

    private static long earlyLeaseReads(long seed) {
        Simulation.Result result = Simulation.run(seed, 0, new Trace(0, false));
        if (!result.isGood()) {
            Trace trace = new Trace(200, false);
            Simulation.run(seed, 0, trace);
            assertThat(result.failure()).as(trace.text()).isEmpty();
        }
        assertThat(result.report().writes()).as("seed %d", seed).isGreaterThan(20);
        assertThat(result.report().leaseReads()).as("seed %d", seed).isGreaterThan(20);
        TRANSACTIONS.add(result.report().transactions());
        EXPIRED.add(result.report().expired());
        WATCHED.add(result.report().watched());
        CHECKS.add(result.report().checks());
        ETCD_WRITES.add(result.report().etcd().getOrDefault("writes", 0L));
        SUCCESSES.addAll(result.report().successes());
        JOINED.add(result.report().changes().getOrDefault(Operators.Action.JOIN, 0L));
        return result.report().earlyLeaseReads();
    }

    /** A negative control: the simulator must detect that leases are unsafe beyond the drift bound. */
    @Test
    @Tag("full")
    void clocksBeyondTheDriftBoundBreakLeases() {
        String failure = "";
        for (long seed = 0; seed < 30 && failure.isEmpty(); seed++) {
            failure =
                    Simulation.runBeyondClockBound(seed, 0, new Trace(0, false)).failure();
        }
        assertThat(failure).startsWith("VIOLATED LeaseDisjointFromCommit");
    }

    @Test
    @Tag("full")
    void clocksThatStopAndJumpCauseAStaleReadUnlessAllNodesHaveQuorumReads() {
        long seed = LongStream.range(0, 30)
                .filter(each -> Variant.CLOCK_FAULTS
                        .run(each, 3, new Trace(0, false))
                        .failure()
                        .startsWith("VIOLATED ReadsAreFresh"))
                .findFirst()
                .orElseThrow();

        Simulation.Result result = Variant.QUORUM_READS.run(seed, 3, new Trace(0, false));

        assertThat(result.failure()).isEmpty();
        assertThat(result.report().reads()).isPositive();
        assertThat(result.report().leaseReads()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3})
    @Tag("full")
    void machinesMayPauseAndWallClocksMayBeSet(long seed) {
        Simulation.Result result = Variant.PAUSES.run(seed, 3, new Trace(0, false));

        assertThat(result.failure()).isEmpty();
        assertThat(result.report().leaseReads()).isPositive();
    }

    @Test
    @Tag("full")
    void restartsMaySwitchQuorumReadsEitherWay() {
        assertThat(Variant.MIXED_READS.run(1, 3, new Trace(0, false)).failure()).isEmpty();
    }

    /** A negative control: a stopped clock makes a lease last forever. */
    @Test
    void aLeaderWhoseClockStopsServesAStaleRead() {
        assertThat(Simulation.runWithStoppedClock(new Trace(200, true)).failure())
                .startsWith("VIOLATED ReadsAreFresh");
    }

    /**
     * The negative control of read leases. With clocks at the bound, {@code Script#HOLDERS_ARE_CUT_OFF} finds no
     * violation.
     */
    @Test
    void aReadLeaseHolderWhoseClockIsFarTooSlowServesAStaleRead() {
        assertThat(Simulation.runWithSlowHolderClock(new Trace(200, true)).failure())
                .startsWith("VIOLATED ReadsAreFresh");
    }

    @Test
    @Tag("full")
    void theSameSeedGivesTheSameRun() {
        assertThat(digestOfRepeatedRuns(100))
                .isNotEqualTo(
                        Simulation.run(101, 0, new Trace(0, false)).report().digest());
    }

    /** A trace of all messages makes a run several times slower. */
    @Test
    @Tag("long")
    void furtherSeedsRepeatTheirRuns() {
        assertThat(LongStream.range(101, 104).map(SimulationTest::digestOfRepeatedRuns))
                .as("the digests of different seeds")
                .doesNotHaveDuplicates();
    }

    private static long digestOfRepeatedRuns(long seed) {
        Trace first = new Trace(1_000_000, true);
        Trace second = new Trace(1_000_000, true);
        Simulation.Result once = Simulation.run(seed, 0, first);
        Simulation.Result again = Simulation.run(seed, 0, second);
        assertThat(again.report()).isEqualTo(once.report());
        assertThat(second.text()).isEqualTo(first.text());
        assertThat(Simulation.run(seed, 0, new Trace(0, false)).report()).isEqualTo(once.report());
        return once.report().digest();
    }
}
