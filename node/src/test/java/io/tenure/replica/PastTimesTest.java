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
