package io.tenure.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.FakeCluster;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.testing.GrowingTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class KeepAliveTest {

    @Test
    void aKeyWhoseCreationIsAcknowledgedAfterItsTtlIsDeletedAndTheCallFails() {
        GrowingTime.fromMillis(100, timeToLive -> {
            List<StepKind> asked = new CopyOnWriteArrayList<>();
            try (FakeCluster cluster = new FakeCluster(1);
                    TenureClient client = TenureClient.connect(cluster.options());
                    KeepAlive keepAlive = new KeepAlive(client, timeToLive)) {
                cluster.script = (node, request) -> {
                    if (!request.hasTransaction()) {
                        return null;
                    }
                    asked.add(request.getTransaction().getSteps(0).getKind());
                    return heldButLate(timeToLive);
                };

                Optional<HeldKey> claimed = keepAlive.claim("lock", "mine");
                assertThat(claimed).isEmpty();
                GrowingTime.needsTime(
                        () -> assertThat(asked).containsSubsequence(StepKind.SET, StepKind.EXPIRE, StepKind.DELETE));
            }
        });
    }

    @Test
    void aKeyCreationWithAnUnknownOutcomeIsRetriedAndTheKeyIsThenDeletedByRevision() throws Exception {
        Thread caller = Thread.currentThread();
        CompletableFuture<Long> claimNumber = new CompletableFuture<>();
        CompletableFuture<KeyStep> deletion = new CompletableFuture<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options());
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofHours(1))) {
            cluster.script = (node, request) -> {
                if (!request.hasTransaction()) {
                    return null;
                }
                TransactionRequest transaction = request.getTransaction();
                if (transaction.getSteps(0).getKind() == StepKind.DELETE) {
                    deletion.complete(transaction.getSteps(0));
                } else if (claimNumber.complete(transaction.getNumber())) {
                    caller.interrupt();
                    return FakeCluster.SILENCE;
                } else if (transaction.getNumber() != claimNumber.join()) {
                    deletion.completeExceptionally(new AssertionError("the claim was retried under a new request ID"));
                }
                return held();
            };

            assertThatThrownBy(() -> keepAlive.claim("lock", "mine")).isInstanceOf(OutcomeUnknownException.class);

            assertThat(Thread.interrupted()).isTrue();
            assertThat(deletion.get(30, TimeUnit.SECONDS).getConditions(0).getRevision())
                    .isEqualTo(held().getIndex());
        }
    }

    private static ClientReply.Builder held() {
        return ClientReply.newBuilder()
                .setOutcome(Outcome.DONE)
                .setIndex(5)
                .setTransaction(TransactionReply.newBuilder()
                        .setHeld(true)
                        .setChanged(true)
                        .setSettled(true));
    }

    private static ClientReply.Builder heldButLate(Duration timeToLive) {
        return new CompletableFuture<ClientReply.Builder>()
                .completeOnTimeout(held(), timeToLive.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
