package io.tenure.replica;

import static io.tenure.replica.PastFixture.scanAt;
import static io.tenure.replica.PastFixture.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.HistoryGap;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.PastScanReply;
import io.tenure.protocol.proto.StepKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how replicas resolve a wall-clock time to a revision. */
final class PastTimesTest {
    private final PastFixture past = new PastFixture();
    private final ClusterInMemory cluster = past.cluster;

    @Test
    void aTimeResolvesToTheRevisionOfThatMomentEvenAfterARestart() {
        past.start(1);
        long first = past.set("k", "1");
        cluster.passMillis(20_000);
        long justBefore = past.nowMillis() - 1;
        long second = past.set("k", "2");
        long acknowledged = past.nowMillis();
        cluster.passMillis(5_000);
        cluster.stop(0);
        past.startAgain();

        assertThat(past.at(justBefore - 10_000).getMoment().getRevision()).isEqualTo(first);
        assertThat(past.at(justBefore).getMoment().getRevision()).isEqualTo(first);
        assertThat(past.at(acknowledged + 3_000).getMoment().getRevision()).isEqualTo(second);
        assertThat(past.at(past.nowMillis() + 500).hasMoment()).isTrue();
    }

    @Test
    void aFollowerCannotResolveTimesDuringWhichItWasPartitioned() {
        past.start(3);
        long before = past.fill(1);
        cluster.filter((from, to, message) -> from != past.node && to != past.node);
        long missed = past.set("k", "missed");
        cluster.passMillis(10_000);
        long during = past.nowMillis() - 3_000;
        cluster.filter((from, to, message) -> true);
        cluster.passMillis(3_000);

        HistoryGap gap = past.at(during).getGap();
        assertThat(past.at(gap.getBefore().getTimeMillis()).getMoment().getRevision())
                .isEqualTo(before);
        assertThat(past.at(gap.getAfter().getTimeMillis()).getMoment().getRevision())
                .isEqualTo(missed);
        assertThat(past.ask(HistoryRequest.newBuilder()
                                .setChanges(ChangesRequest.newBuilder()
                                        .setUntilRevision(missed)
                                        .setLimit(1)))
                        .getChanges()
                        .getChanges(0)
                        .getTimeMillis())
                .isZero();
    }

    /** The rounds wake the node at different distances from its next sample. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatWakesUpDoesNotTakeItsOldDataForCurrent(boolean leads) {
        past.start(3);
        for (int round = 0; round < 4; round++) {
            past.node = (cluster.leader() + (leads ? 0 : 1)) % 3;
            cluster.passMillis(2_000);
            long sampled = past.at(past.nowMillis()).getMoment().getTimeMillis();
            cluster.passMillis(sampled + 1_940 - 100L * round - past.nowMillis());
            long fellAsleep = past.nowMillis();
            cluster.suspend(past.node, () -> {
                past.set("k", "missed");
                cluster.passMillis(8_000);
            });
            long woke = past.nowMillis();
            cluster.filter((from, to, message) -> from != past.node && to != past.node);
            cluster.passMillis(1_500);
            cluster.filter((from, to, message) -> true);
            cluster.passMillis(2_000);

            assertThat(past.at(sampled).hasMoment()).as("before it slept").isTrue();
            assertThat(past.at(fellAsleep + 500).hasGap())
                    .as("early in its sleep")
                    .isTrue();
            assertThat(past.at(woke - 3_000).hasGap()).as("while it slept").isTrue();
            assertThat(past.at(woke + 1_400).hasGap()).as("before it caught up").isTrue();
            assertThat(past.at(past.nowMillis()).getMoment().getRevision())
                    .isGreaterThanOrEqualTo(past.states.lastKey());
        }
    }

    /** If the wall clock stops too, the node catches up first, and the clock is corrected later. */
    @Test
    void aTimeThatTheClockHasSkippedIsRefusedEvenAfterARestart() {
        past.start(3);
        past.fill(1);
        long beforeTheWrite = past.nowMillis() + 10_000;
        cluster.suspend(past.node, () -> {
            cluster.passMillis(20_000);
            past.set("k", "later");
        });
        past.clockOffsetMillis -= 20_000;
        cluster.passMillis(3_000);
        past.clockOffsetMillis += 20_000;
        cluster.passMillis(3_000);

        assertThat(past.at(beforeTheWrite).hasGap()).isTrue();
        cluster.stop(past.node);
        past.startAgain();
        assertThat(past.at(beforeTheWrite).hasGap()).isTrue();
    }

    @Test
    void anIdleTimeDuringARestartResolves() {
        past.start(3);
        long revision = past.fill(1);
        cluster.stop(past.node);
        cluster.passMillis(20_000);
        past.startAgain();

        assertThat(past.at(past.nowMillis() - 10_000).getMoment().getRevision()).isEqualTo(revision);
    }

    @Test
    void aTimeThatTheClockHasShownTwiceIsRefused() {
        past.start(1);
        long first = past.set("k", "1");
        cluster.passMillis(15_000);
        long twice = past.nowMillis() - 2_000;
        past.clockOffsetMillis -= 5_000;
        long second = past.set("k", "2");
        cluster.passMillis(15_000);

        assertThat(past.at(twice).getGap().getCause()).isEqualTo(HistoryGap.Cause.AMBIGUOUS_TIME);
        assertThat(past.at(twice - 8_000).getMoment().getRevision()).isEqualTo(first);
        assertThat(past.at(twice + 8_000).getMoment().getRevision()).isEqualTo(second);
    }

    @Test
    void aClockThatWasBrieflyFarAheadDoesNotSpoilLaterTimes() {
        past.start(1);
        past.fill(1);
        past.clockOffsetMillis += 1_000_000;
        cluster.passMillis(3_000);
        past.clockOffsetMillis -= 1_000_000;
        long revision = past.fill(1);
        assertThat(past.at(past.nowMillis()).getMoment().getRevision()).isEqualTo(revision);
    }

    @Test
    void aPastReadReportsTheTtlAsOfTheRequestedTime() {
        past.start(1);
        long revision = past.execute(step(StepKind.SET, "k").setMillisFromNow(60_000));
        long written = past.nowMillis();
        cluster.passMillis(20_000);
        past.execute(step(StepKind.SET, "k").setMillisFromNow(60_000));
        cluster.passMillis(10_000);

        PastScanReply page = past.ask(scanAt(revision)).getScan();
        long expiryMillis = page.getKeys(0).getVersion().getDeadlineMillis();
        assertThat(expiryMillis - page.getClusterTimeMillis()).isBetween(39_000L, 41_500L);
        assertThat(expiryMillis - past.at(written + 10_000).getMoment().getClusterTimeMillis())
                .isBetween(49_000L, 51_500L);
    }
}
