package io.tenure.api.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import org.junit.jupiter.api.Test;

/**
 * Tests the HTTP status for lost results: after a retry, the leader knows that a transaction has succeeded, but not the
 * results of its steps.
 */
final class LostResultsTest {
    private static final TransactionReply LOST =
            TransactionReply.newBuilder().setHeld(true).setForgotten(true).build();

    private static int statusOfTransaction(StepKind... kinds) {
        TransactionRequest.Builder transaction = TransactionRequest.newBuilder();
        for (StepKind kind : kinds) {
            transaction.addSteps(KeyStep.newBuilder().setKind(kind));
        }
        return Transactions.done(transaction.build(), LOST, 7).status().code();
    }

    @Test
    void aReadWhoseResultWasLostTellsTheClientToRetry() {
        assertThat(statusOfTransaction(StepKind.GET)).isEqualTo(503);
        assertThat(Ttls.result(ByteString.EMPTY, LOST, true).status().code()).isEqualTo(503);
    }

    @Test
    void aWriteOrConditionCheckWhoseResultsWereLostIsNeverReportedAsNotDone() {
        assertThat(statusOfTransaction(StepKind.GET, StepKind.ADD)).isEqualTo(200);
        assertThat(statusOfTransaction()).isEqualTo(200);
        assertThat(Ttls.result(ByteString.EMPTY, LOST, false).status().code()).isEqualTo(504);
    }
}
