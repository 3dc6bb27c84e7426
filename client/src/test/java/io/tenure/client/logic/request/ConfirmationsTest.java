package io.tenure.client.logic.request;

import static io.tenure.client.logic.LogicScript.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.LogicScript.Sent;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A provisional response completes a write only together with a follower's confirmation. The leader's term is 3. */
final class ConfirmationsTest {
    private static final HelloReply CAPABLE =
            HelloReply.newBuilder().setBatchWritesMax(64).setEarlyCommit(true).build();

    private final LogicScript script = new LogicScript(1);
    private int leader;
    private int follower;

    @Test
    void oneRequestToTheFollowerConfirmsAllWritesUpToItsAppliedIndex() {
        Sent batch = appendThreeFrom20();
        Sent confirmation = nextConfirmation(20);
        assertThat(script.results).isEmpty();
        assertThat(script.logic.seenIndex()).isLessThan(20);

        applied(confirmation, 21, 3);
        assertThat(script.results.values())
                .containsExactly(new Result.Written(leader, 3, 20), new Result.Written(leader, 3, 21));
        assertThat(script.logic.seenIndex()).isEqualTo(21);

        Sent next = nextConfirmation(22);
        script.answer(batch, reply(leader, Outcome.DONE).setIndex(20).setFollowing(2));
        applied(next, 22, 3);
        assertThat(script.results).hasSize(3);
        assertThat(script.logic.takeEarlyConfirmationCount()).isEqualTo(2);
        assertThat(script.sent).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 4})
    void aFollowersEntryFromAnotherTermDoesNotConfirmAWrite(long term) {
        appendThreeFrom20();
        applied(nextConfirmation(20), 30, term);
        assertThat(script.results).isEmpty();
        assertThat(script.sent).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedConfirmationRequestFailsNoWrite(boolean isDisconnected) {
        Sent batch = appendThreeFrom20();
        Sent confirmation = nextConfirmation(20);
        script.dropsStatusRequests = true;
        if (isDisconnected) {
            script.disconnect(follower);
        } else {
            script.answer(confirmation, reply(follower, Outcome.NOT_CURRENT));
        }
        assertThat(script.results).isEmpty();
        assertThat(script.sent).isEmpty();
        script.answer(batch, reply(leader, Outcome.DONE).setIndex(20).setFollowing(2));
        assertThat(script.results.values()).hasSize(3).hasOnlyElementsOfType(Result.Written.class);
    }

    @Test
    void aWriteWithOnlyAProvisionalResponseIsRetriedOnTimeAndItsOutcomeStaysUnknown() {
        connect(CAPABLE);
        script.logic.confirmAt(follower);
        long write = script.set("k", "v");
        Sent first = script.next();
        script.pass(200);
        script.answer(first, reply(leader, Outcome.PROVISIONAL).setIndex(20));
        nextConfirmation(20);
        script.pass(60);
        Sent retry = script.next();
        assertThat(retry.request().getSet()).isEqualTo(first.request().getSet());
        assertThat(retry.request().hasConfirmingNode()).isFalse();
        script.answer(retry, reply(retry.node(), Outcome.SESSION_EXPIRED));
        assertThat(script.failed(write).failure()).isEqualTo(Result.Failure.UNKNOWN);
    }

    @Test
    void aWriteConfirmedByAFollowerFreesItsRequestNumber() {
        appendThreeFrom20();
        script.set("beyond", "the window");
        applied(nextConfirmation(20), 22, 3);
        assertThat(script.next().request().getSet().getNumber()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"true,true,true", "false,true,false", "true,false,false"})
    void aFollowerIsChosenToConfirmWritesOnlyIfItIsNearerThanTheLeaderWhichHasEarlyCommit(
            boolean isNearer, boolean hasSetting, boolean isNamed) {
        connect(CAPABLE.toBuilder().setEarlyCommit(hasSetting).build());
        for (int node : List.of(leader, follower)) {
            script.status(node);
            script.pass((node == follower) == isNearer ? 1 : 90);
            script.done(script.next());
        }
        script.set("k", "v");
        assertThat(script.next().request().hasConfirmingNode()).isEqualTo(isNamed);
    }

    @Test
    void aForwarderNamesItsNodeBeforeItHearsOfEarlyCommit() {
        connect(CAPABLE.toBuilder().setEarlyCommit(false).build());
        script.logic.confirmAt(follower);

        script.set("k", "v");

        assertThat(script.next().request().hasConfirmingNode()).isTrue();
    }

    private void connect(HelloReply capabilities) {
        script.capabilities = capabilities;
        script.set("k", "v");
        leader = script.openSession(3).node();
        follower = (leader + 1) % 3;
        script.done(script.next());
        script.results.clear();
    }

    private Sent appendThreeFrom20() {
        connect(CAPABLE);
        script.logic.confirmAt(follower);
        script.startSet("a", "1", 5000);
        script.startSet("b", "2", 5000);
        script.set("c", "3");
        Sent batch = script.next();
        assertThat(batch.request().getConfirmingNode()).isEqualTo(follower);
        script.answer(batch, reply(leader, Outcome.PROVISIONAL).setIndex(20).setFollowing(2));
        return batch;
    }

    private Sent nextConfirmation(long index) {
        Sent confirmation = script.next();
        assertThat(confirmation.node()).isEqualTo(follower);
        assertThat(confirmation.request().getAwaitApplied().getIndex()).isEqualTo(index);
        assertThat(script.sent).isEmpty();
        return confirmation;
    }

    private void applied(Sent confirmation, long index, long term) {
        script.answer(
                confirmation, reply(follower, Outcome.DONE).setIndex(index).setIndexTerm(term));
    }
}
