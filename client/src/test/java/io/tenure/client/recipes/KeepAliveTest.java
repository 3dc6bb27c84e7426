package io.tenure.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.CallInterruptedException;
import io.tenure.client.FakeCluster;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.testing.GrowingTime;
import java.time.Duration;
import java.util.ArrayList;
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

            assertThatThrownBy(() -> keepAlive.claim("lock", "mine")).isInstanceOf(CallInterruptedException.class);

            assertThat(Thread.interrupted()).isTrue();
            assertThat(deletion.get(30, TimeUnit.SECONDS).getConditions(0).getRevision())
                    .isEqualTo(held().getIndex());
        }
    }

    @Test
    void closingManyRecipesDuringAnOutageWaitsForOneTimeout() {
        GrowingTime.fromMillis(300, timeout -> {
            try (FakeCluster cluster = new FakeCluster(1);
                    TenureClient client = TenureClient.connect(cluster.options().withTimeout(timeout));
                    KeepAlive first = new KeepAlive(client, Duration.ofHours(1));
                    KeepAlive second = new KeepAlive(client, Duration.ofHours(2))) {
                FakeCluster.Script healthy = (node, request) -> request.hasTransaction() ? held() : null;
                cluster.script = healthy;
                List<AutoCloseable> recipes = new ArrayList<>();
                GrowingTime.needsTime(() -> {
                    recipes.add(first.claim("lock", "me").orElseThrow());
                    recipes.add(new Registry(first, "up/").register("a", "here"));
                    recipes.add(second.claim("leader", "me").orElseThrow());
                });
                cluster.script = (node, request) -> FakeCluster.SILENCE;

                long startNanos = System.nanoTime();
                for (AutoCloseable recipe : recipes) {
                    recipe.close();
                }
                Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);

                assertThat(waited).isGreaterThan(timeout.dividedBy(2));
                GrowingTime.needsTime(() -> assertThat(waited).isLessThan(timeout.multipliedBy(2)));
                cluster.script = healthy;
            }
        });
    }

    @Test
    void theWaitForAKeyThatStaysOverdueEnds() {
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options());
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofMillis(100))) {
            cluster.script = (node, request) -> request.hasTransaction() || request.hasScan()
                    ? held().setTransaction(TransactionReply.newBuilder()
                            .setSettled(true)
                            .setTimeMillis(2)
                            .addSteps(StepReply.newBuilder().setDeadlineMillis(1)))
                    : null;

            assertThat(client.timeToLive("up/a")).contains(Duration.ZERO);
            assertThat(new Registry(keepAlive, "up/").claimFirst("up/a", "new", Duration.ofMillis(1)))
                    .isEmpty();
        }
    }

    @Test
    void anInterruptInTheLastAttemptOfAWaitLeavesNoUnknownOutcome() {
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options());
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofHours(1))) {
            cluster.script = (node, request) -> {
                if (request.hasTransaction() && interrupted.complete(null)) {
                    caller.interrupt();
                }
                return request.hasTransaction() ? FakeCluster.SILENCE : null;
            };

            assertThatThrownBy(() -> new KeyWait(keepAlive, Duration.ZERO).repeat(() -> {
                        new OldKey(keepAlive, "up/a").check();
                        return Optional.empty();
                    }))
                    .isInstanceOf(CallInterruptedException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aFirstRenewalSharesNoRequestWithKeysThatNeedNoLogEntry() {
        List<List<String>> renewals = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options());
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofHours(1))) {
            cluster.script = (node, request) -> {
                List<KeyStep> steps = request.getTransaction().getStepsList();
                if (steps.stream().anyMatch(KeyStep::getKeeps)) {
                    renewals.add(steps.stream()
                            .map(step -> step.getKey().toStringUtf8())
                            .toList());
                }
                ClientReply.Builder reply = held();
                steps.forEach(
                        step -> reply.getTransactionBuilder().addStepsBuilder().setChanged(true));
                return request.hasTransaction() ? reply : null;
            };
            assertThat(keepAlive.claim("kept", "me")).isPresent();
            renewAll(keepAlive);
            assertThat(keepAlive.claim("added", "me")).isPresent();
            renewAll(keepAlive);
            assertThat(renewals).containsOnly(List.of("kept"), List.of("added"));

            renewAll(keepAlive);
            assertThat(renewals).anyMatch(keys -> keys.size() == 2);
        }
    }

    @Test
    void aRenewalNamesItsIndexAndOnlyARepeatableOneIsRetriedWithoutAnEntry() {
        List<TransactionRequest> attempts = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options());
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofHours(1))) {
            cluster.script = (node, request) -> {
                TransactionRequest transaction = request.getTransaction();
                if (transaction.getStepsList().stream().noneMatch(KeyStep::getKeeps)) {
                    return request.hasTransaction() ? held() : null;
                }
                attempts.add(transaction);
                return attempts.size() == 1
                        ? ClientReply.newBuilder().setOutcome(Outcome.UNKNOWN)
                        : renewed(transaction);
            };
            HeldKey lock = keepAlive.claim("lock", "me").orElseThrow();
            renewAll(keepAlive);
            assertThat(attempts).hasSizeGreaterThan(1).noneMatch(TransactionRequest::getResent);
            assertThat(attempts).allMatch(attempt -> attempt.getKnownIndex() == lock.token());

            attempts.clear();
            client.execute(Transaction.of(Step.keepAlive("lock", Duration.ofSeconds(3))));
            assertThat(attempts).last().matches(TransactionRequest::getResent);
            assertThatThrownBy(() -> client.renew(Transaction.of(Step.delete("lock"))))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("Step.keepAlive");
        }
    }

    @Test
    void aRegistrationIsRenewedSoonAfterItsClaimButALockIsNot() throws Exception {
        CompletableFuture<List<KeyStep>> firstRenewal = new CompletableFuture<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options());
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofHours(1))) {
            cluster.script = (node, request) -> {
                if (request.getTransaction().getStepsList().stream().noneMatch(KeyStep::getKeeps)) {
                    return request.hasTransaction() ? held() : null;
                }
                firstRenewal.complete(request.getTransaction().getStepsList());
                return renewed(request.getTransaction());
            };
            assertThat(keepAlive.claim("lock", "me")).isPresent();
            Registry.Registration registration = new Registry(keepAlive, "up/").register("a", "here");
            try (registration) {
                assertThat(firstRenewal.get(30, TimeUnit.SECONDS))
                        .extracting(step -> step.getKey().toStringUtf8())
                        .containsExactly("up/a");
            }
        }
    }

    /** The response to the renewal of a kept key, which has an entry only if the request asks for one. */
    private static ClientReply.Builder renewed(TransactionRequest renewal) {
        ClientReply.Builder reply = held();
        reply.getTransactionBuilder().setChanged(false).setSettled(renewal.getResent());
        renewal.getStepsList()
                .forEach(step -> reply.getTransactionBuilder().addStepsBuilder().setChanged(true));
        return reply;
    }

    private static void renewAll(KeepAlive keepAlive) {
        keepAlive.renewals.renewAll();
        while (!keepAlive.renewals.keys.stream().allMatch(key -> key.wasRenewed && key.renewalsInFlight.get() == 0)) {
            keepAlive.pause(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    @Test
    void oneExtensionByAColdLeaderIsNoSignOfALivingHolder() {
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options());
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofSeconds(15))) {
            OldKey old = new OldKey(keepAlive, "up/a");
            List<Boolean> verdicts = new ArrayList<>();
            for (long leftMillis : List.of(1_000L, 30_000L, 60_000L)) {
                cluster.script = (node, request) -> request.hasTransaction()
                        ? held().setTransaction(TransactionReply.newBuilder()
                                .setSettled(true)
                                .setTimeMillis(1)
                                .addSteps(StepReply.newBuilder().setDeadlineMillis(1 + leftMillis)))
                        : null;
                old.check();
                verdicts.add(old.mayExpire());
            }
            assertThat(verdicts).containsExactly(true, true, false);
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
