package io.tenure.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.FakeCluster;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class KeepAliveTest {
    private static final Duration TIME_TO_LIVE = Duration.ofMillis(100);

    @Test
    void aKeyWhoseAnswersCameTooLateIsGivenBackAndNotHandedOut() {
        List<StepKind> asked = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.addresses());
                KeepAlive keepAlive = new KeepAlive(client, TIME_TO_LIVE)) {
            cluster.script = (node, request) -> {
                if (!request.hasTransaction()) {
                    return null;
                }
                asked.add(request.getTransaction().getSteps(0).getKind());
                return heldButLate();
            };

            assertThat(keepAlive.claim("lock", "mine")).isEmpty();
            assertThat(asked).containsSubsequence(StepKind.SET, StepKind.EXPIRE, StepKind.DELETE);
        }
    }

    private static ClientReply.Builder heldButLate() {
        ClientReply.Builder held = ClientReply.newBuilder()
                .setOutcome(Outcome.DONE)
                .setIndex(5)
                .setTransaction(TransactionReply.newBuilder()
                        .setHeld(true)
                        .setChanged(true)
                        .setSettled(true));
        return new CompletableFuture<ClientReply.Builder>()
                .completeOnTimeout(held, TIME_TO_LIVE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
