package io.tenure.client.logic;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.value.Action;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A publish request is retried only if the log can deduplicate it, and is sent only to a leader that supports ordered
 * pub/sub messages.
 */
final class PublishRetryTest {
    private final RequestLogic logic =
            new RequestLogic(0, ConnectionPolicy.FORWARDER, 1_000_000_000, List.of("a:1"), new SplittableRandom(1));
    private int copies;

    @Test
    void aPublishThatMayHaveArrivedHasAnUnknownOutcomeAndIsNotRetried() {
        assertThat(publishWithoutResponse(PublishRequest.getDefaultInstance()).failure())
                .isEqualTo(Result.Failure.UNKNOWN);
        assertThat(copies).isOne();
    }

    @Test
    void aPublishingTransactionThatOnlyReadsIsNotSentAgain() {
        assertThat(publishWithoutResponse(with(StepKind.GET)).failure()).isEqualTo(Result.Failure.UNKNOWN);
        assertThat(copies).isOne();
    }

    @Test
    void aPublishingTransactionThatWritesIsSentAgain() {
        publishWithoutResponse(with(StepKind.SET));
        assertThat(copies).isGreaterThan(1);
    }

    private static PublishRequest with(StepKind kind) {
        return PublishRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .addSteps(KeyStep.newBuilder().setKind(kind)))
                .build();
    }

    private Result.Failed publishWithoutResponse(PublishRequest request) {
        logic.publish(0, request, 5_000_000_000L);
        for (long now = 0; ; now += 1_000_000) {
            logic.tick(now);
            for (Action action : logic.takeActions()) {
                if (action instanceof Action.Complete complete) {
                    return (Result.Failed) complete.result();
                } else if (action instanceof Action.Connect connect) {
                    logic.connected(now, connect.connection(), HelloReply.getDefaultInstance());
                } else if (action instanceof Action.Send send && send.request().hasPublish()) {
                    copies++;
                    logic.disconnected(now, send.connection(), "reset");
                } else if (action instanceof Action.Send send) {
                    logic.reply(
                            now,
                            send.connection(),
                            ClientReply.newBuilder()
                                    .setId(send.request().getId())
                                    .setOutcome(Outcome.DONE)
                                    .setSession(SessionOpened.newBuilder()
                                            .setSession(1)
                                            .setWindow(8))
                                    .build());
                }
            }
        }
    }
}
