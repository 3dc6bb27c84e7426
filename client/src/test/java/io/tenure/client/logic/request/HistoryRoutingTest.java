package io.tenure.client.logic.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.value.HistoryGaps;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryGap;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PastMoment;
import io.tenure.protocol.proto.PastScanRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which nodes a history request is sent to, and when it fails. */
final class HistoryRoutingTest {
    private static final HistoryRequest STATE = HistoryRequest.newBuilder()
            .setScan(PastScanRequest.newBuilder().setRevision(50))
            .build();
    private static final HistoryRequest CHANGES = HistoryRequest.newBuilder()
            .setChanges(ChangesRequest.newBuilder().setUntilRevision(50))
            .build();

    private final LogicScript script = new LogicScript(1);
    private final List<Integer> asked = new ArrayList<>();
    private long timeoutMillis = 500;

    @Test
    void historyReadsSkipNodesWithGapsAndRememberTheNodeThatAnswered() {
        ClientReply.Builder[] replies = {
            gap(10, 60), gap(10, 60), done(HistoryReply.newBuilder().setProgressPercent(7))
        };
        assertThat(historyOf(read(STATE, replies)).getProgressPercent()).isEqualTo(7);
        assertThat(asked).containsExactly(0, 1, 2);
        read(STATE, replies);
        assertThat(asked).containsExactly(2);
    }

    @Test
    void noOtherNodeIsAskedForAStateInTheMiddleOfADeletion() {
        ClientReply.Builder refusal = gap(10, 60);
        refusal.getHistoryBuilder().getGapBuilder().setCause(HistoryGap.Cause.PARTLY_DELETED);
        assertThat(historyOf(read(STATE, gap(20, 60), refusal)).getGap())
                .isEqualTo(refusal.getHistory().getGap());
        assertThat(asked).containsExactly(0, 1);
    }

    @Test
    void theErrorForARevisionThatNoNodeHasListsTheNearestAvailableRevisions() {
        HistoryGap gap =
                historyOf(read(STATE, gap(10, 60), gap(20, 70), gap(10, 60))).getGap();
        assertThat(HistoryGaps.explain(STATE, gap))
                .isEqualTo(
                        "revision 50 is not in the history; the nearest earlier state is revision 20; the nearest later state is revision 60");
    }

    @Test
    void whileANodeIsDownAReadOfAMissingRevisionFailsAsNotDoneAndAChangeListReportsTheGap() {
        script.down.add(2);
        Result.Failed failed = (Result.Failed) read(STATE, gap(10, 60), gap(10, 60));
        assertThat(failed.failure()).isEqualTo(Result.Failure.NOT_DONE);
        assertThat(failed.reason()).contains("revision 60", "h2:7202");
        HistoryGap end = historyOf(read(CHANGES, gap(10, 60), gap(10, 60))).getGap();
        assertThat(HistoryGaps.explain(CHANGES, end))
                .isEqualTo(
                        "no node that responded has the changes of revision 50; the history continues at revision 10");
    }

    @Test
    void whileANodeIsDownAGapInABoundedChangeListFailsAsNotDoneInsteadOfAsLostHistory() {
        script.down.add(2);
        HistoryRequest bounded = HistoryRequest.newBuilder()
                .setChanges(ChangesRequest.newBuilder().setAfterRevision(20).setUntilRevision(50))
                .build();
        assertThat(read(bounded, gap(10, 60), gap(10, 60)))
                .isInstanceOfSatisfying(
                        Result.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(Result.Failure.NOT_DONE));
    }

    @Test
    void historyIsNotReportedAsLostWhileANodeIsBusyOrLagging() {
        ClientReply.Builder lags =
                done(HistoryReply.newBuilder().setGap(HistoryGap.newBuilder().setCause(HistoryGap.Cause.NOT_REACHED)));
        assertThat(read(STATE, gap(10, 60), lags, gap(10, 60))).isInstanceOf(Result.Failed.class);
        assertThat(read(CHANGES, gap(10, 60), LogicScript.reply(0, Outcome.BUSY), gap(10, 60)))
                .isInstanceOf(Result.Failed.class);
    }

    @Test
    void aTimestampResolvesToTheRevisionOfAnExactMatchOrElseToTheFirstNodesAnswer() {
        HistoryRequest time = HistoryRequest.newBuilder().setTimeMillis(5_400).build();
        assertThat(historyOf(read(time, moment(7, 5_000), gap(1, 9), gap(1, 9)))
                        .getMoment()
                        .getRevision())
                .isEqualTo(7);
        assertThat(historyOf(read(time, moment(7, 5_000), gap(1, 9), moment(8, 5_400)))
                        .getMoment()
                        .getRevision())
                .isEqualTo(8);
    }

    @Test
    void aTimestampIsResolvedToARevisionAlthoughAnotherNodeIsDown() {
        script.down.add(2);
        HistoryRequest time = HistoryRequest.newBuilder().setTimeMillis(5_400).build();
        assertThat(historyOf(read(time, moment(7, 5_000), moment(6, 4_900)))
                        .getMoment()
                        .getRevision())
                .isEqualTo(7);
    }

    @Test
    void aTimestampIsResolvedToARevisionWithinTwoSecondsAlthoughTheOtherNodesHang() {
        HistoryRequest time = HistoryRequest.newBuilder().setTimeMillis(5_400).build();
        timeoutMillis = 60_000;
        long start = script.now;
        assertThat(historyOf(read(time, moment(7, 5_000), null, null))
                        .getMoment()
                        .getRevision())
                .isEqualTo(7);
        assertThat(script.now - start).isLessThan(2_100 * LogicScript.MILLIS);
    }

    private static ClientReply.Builder moment(long revision, long timeMillis) {
        return done(HistoryReply.newBuilder()
                .setMoment(PastMoment.newBuilder().setRevision(revision).setTimeMillis(timeMillis)));
    }

    @Test
    void aLongTimeoutIsNotSpentOnANodeThatIsDown() {
        script.down.add(2);
        timeoutMillis = 30_000;
        for (HistoryRequest request :
                List.of(STATE, HistoryRequest.newBuilder().setTimeMillis(1).build())) {
            long start = script.now;
            Result.Failed failed = (Result.Failed) read(request, gap(10, 60), gap(10, 60));
            assertThat(failed.failure()).isEqualTo(Result.Failure.NOT_DONE);
            assertThat(failed.reason()).contains("revision 60", "h2:7202");
            assertThat(script.now - start).isLessThan(5_000 * LogicScript.MILLIS);
        }
    }

    private Result read(HistoryRequest request, ClientReply.Builder... replyByNode) {
        asked.clear();
        long read = script.logic.readSpan(
                script.now,
                ClientRequest.newBuilder().setHistory(request).build(),
                script.now + timeoutMillis * LogicScript.MILLIS);
        while (!script.results.containsKey(read)) {
            LogicScript.Sent sent = script.sent.poll();
            if (sent == null) {
                script.pass(1);
            } else if (sent.request().hasHistory() && replyByNode[sent.node()] != null) {
                asked.add(sent.node());
                script.answer(sent, replyByNode[sent.node()].setNodeId(sent.node()));
            }
        }
        return script.results.get(read);
    }

    private static HistoryReply historyOf(Result result) {
        return ((Result.RangeRead) result).reply().getHistory();
    }

    private static ClientReply.Builder gap(long before, long after) {
        return done(HistoryReply.newBuilder()
                .setGap(HistoryGap.newBuilder()
                        .setBefore(PastMoment.newBuilder().setRevision(before))
                        .setAfter(PastMoment.newBuilder().setRevision(after))));
    }

    private static ClientReply.Builder done(HistoryReply.Builder history) {
        return LogicScript.reply(0, Outcome.DONE).setHistory(history);
    }
}
