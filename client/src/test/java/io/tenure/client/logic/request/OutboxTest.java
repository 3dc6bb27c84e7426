package io.tenure.client.logic.request;

import static io.tenure.client.logic.LogicScript.reply;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.LogicScript.Sent;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ForwardedCaller;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Queued SETs are batched into one frame, but each keeps its own request ID, deadline and outcome. */
final class OutboxTest {
    private final LogicScript script = new LogicScript(1);

    @BeforeEach
    void acceptBatches() {
        script.capabilities = HelloReply.newBuilder().setBatchWritesMax(4).build();
    }

    @Test
    void oneResponseGivesEachWriteItsOwnIndex() {
        sendSets(3);
        Sent batch = script.next();
        assertThat(batch.request().getSetBatch().getKeysAndValuesList())
                .map(ByteString::toStringUtf8)
                .containsExactly("k0", "v0", "k1", "v1", "k2", "v2");
        script.answer(batch, reply(batch.node(), Outcome.DONE).setIndex(20).setFollowing(2));
        assertThat(script.results.values())
                .map(result -> ((Result.Written) result).index())
                .containsExactly(20L, 21L, 22L);
        assertThat(script.logic.seenIndex()).isEqualTo(22);
    }

    @Test
    void aBatchOfWritesEndsAtTheFrameLimitsOrAtAnotherKindOfRequest() {
        sendSets(6);
        script.startSet("k", "x".repeat(20_000), 1000);
        script.startSet("k", "x".repeat(20_000), 1000);
        script.logic.transact(script.now, TransactionRequest.getDefaultInstance(), null, Long.MAX_VALUE, null);
        script.set("k", "v");
        assertThat(frames()).containsExactly("4 from 1", "2 from 5", "SET 7", "SET 8", "TRANSACTION", "SET 10");
    }

    @Test
    void aFrameWithDifferentCallersNamesTheCallerOfEachWrite() {
        for (String address : List.of("a", "a", "b", "a", "c", "c")) {
            script.logic.forwardFor(
                    ForwardedCaller.newBuilder().setAddress(address).build());
            script.set("k", "v");
        }
        script.logic.forwardFor(null);
        sendSets(1);

        assertThat(frames()).containsExactly("4 from 1", "2 from 5", "SET 7");
        assertThat(script.sent)
                .map(sent -> sent.request().getCaller().getAddress())
                .containsExactly("", "c", "");
        assertThat(script.next().request().getSetBatch().getCallersList())
                .map(ForwardedCaller::getAddress)
                .containsExactly("a", "a", "b", "a");
    }

    @Test
    void retriedWritesKeepTheirRequestNumbers() {
        script.dropsStatusRequests = true;
        sendSets(4);
        Sent batch = script.next();
        script.answer(batch, 1, reply(batch.node(), Outcome.DONE));
        script.disconnect(batch.node());
        assertThat(frames()).containsExactly("SET 1", "2 from 3");
    }

    @Test
    void aWriteWithALostAttemptKeepsItsUnknownOutcomeWhenItsRetryIsRefused() {
        script.dropsStatusRequests = true;
        long uncertain = script.set("a", "1");
        script.openSession(100);
        long fresh = script.startSet("b", "2", 1000);
        script.disconnect(script.next().node());
        assertThat(frames()).containsExactly("2 from 1");
        Sent batch = script.next();
        script.answer(batch, 0, reply(batch.node(), Outcome.BUSY));
        script.answer(batch, 1, reply(batch.node(), Outcome.BUSY));
        script.logic.close(script.now, "closed");
        script.runActions();
        assertThat(script.failed(uncertain).failure()).isEqualTo(Result.Failure.UNKNOWN);
        assertThat(script.failed(fresh).failure()).isEqualTo(Result.Failure.NOT_DONE);
    }

    @Test
    void eachWriteKeepsItsDeadline() {
        long hasty = script.startSet("a", "1", 50);
        long patient = script.set("b", "2");
        script.openSession(100);
        Sent batch = script.next();
        script.pass(60);
        script.answer(batch, reply(batch.node(), Outcome.DONE).setIndex(20).setFollowing(1));
        assertThat(script.failed(hasty).failure()).isEqualTo(Result.Failure.UNKNOWN);
        assertThat(script.results.get(patient)).isEqualTo(new Result.Written(batch.node(), 3, 21));
    }

    private void sendSets(int count) {
        for (int i = 0; i < count; i++) {
            script.set("k" + i, "v" + i);
        }
        script.openSession(100);
    }

    private List<String> frames() {
        return script.sent.stream()
                .map(Sent::request)
                .map(request -> switch (request.getOperationCase()) {
                    case SET -> "SET " + request.getSet().getNumber();
                    case SET_BATCH ->
                        request.getSetBatch().getKeysAndValuesCount() / 2 + " from "
                                + request.getSetBatch().getFirstNumber();
                    default -> request.getOperationCase().name();
                })
                .toList();
    }
}
