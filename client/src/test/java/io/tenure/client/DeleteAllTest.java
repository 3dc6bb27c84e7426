package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.WatchReply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class DeleteAllTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final List<TransactionRequest> sent = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static ClientReply.Builder done() {
        return ClientReply.newBuilder().setOutcome(Outcome.DONE).setIndex(9);
    }

    private static TransactionReply.Builder changed() {
        return TransactionReply.newBuilder().setHeld(true).setSettled(true).setChanged(true);
    }

    private void serve(Supplier<ClientReply.Builder> deletion) {
        cluster.script = (node, request) -> {
            if (request.hasWatch()) {
                return done().setWatch(WatchReply.newBuilder()
                        .addAllChanges(Collections.nCopies(3, KeyState.getDefaultInstance())));
            }
            if (!request.hasTransaction()) {
                return null;
            }
            sent.add(request.getTransaction());
            return deletion.get();
        };
    }

    private long deleteAll(ClientOptions options) {
        try (TenureClient client = TenureClient.connect(options)) {
            return client.deleteAll(KeyRange.all());
        }
    }

    @Test
    void aLostCountComesFromTheLogEntry() {
        serve(() -> done().setTransaction(changed().setForgotten(true)));

        assertThat(deleteAll(cluster.options())).isEqualTo(3);
    }

    @Test
    void anInterruptWhileTheCountIsReadDoesNotDenyTheDeletion() {
        Thread caller = Thread.currentThread();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        cluster.script = (node, request) -> {
            if (!request.hasWatch()) {
                return request.hasTransaction()
                        ? done().setTransaction(changed().setForgotten(true))
                        : null;
            }
            if (isFirst.getAndSet(false)) {
                caller.interrupt();
            }
            return FakeCluster.SILENCE;
        };

        Throwable failure = catchThrowable(() -> deleteAll(cluster.options()));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).isInstanceOfSatisfying(OutcomeUnknownException.class, unknown -> {
            assertThat(unknown.isInterrupted()).isTrue();
            assertThat(unknown.requestId()).isPresent();
        });
    }

    @Test
    void aRefusalWhileTheCountIsReadDoesNotDenyTheDeletion() {
        cluster.script = (node, request) -> {
            if (request.hasWatch()) {
                return ClientReply.newBuilder().setOutcome(Outcome.DENIED);
            }
            return request.hasTransaction() ? done().setTransaction(changed().setForgotten(true)) : null;
        };

        assertThat(catchThrowable(() -> deleteAll(cluster.options())))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the keys were deleted");
    }

    @Test
    @Tag("full")
    void aDeletionOutlastsTheTimeoutWhileTheLeaderWorksOnIt() {
        Duration timeout = Duration.ofSeconds(3);
        AtomicLong endNanos = new AtomicLong();
        serve(() -> {
            if (sent.size() == 1) {
                endNanos.set(System.nanoTime() + timeout.plusMillis(1_500).toNanos());
                return ClientReply.newBuilder().setOutcome(Outcome.UNKNOWN);
            }
            return System.nanoTime() - endNanos.get() < 0
                    ? ClientReply.newBuilder().setOutcome(Outcome.BUSY)
                    : done().setTransaction(
                                    changed().addSteps(StepReply.newBuilder().setNumber(50_000)));
        });

        assertThat(deleteAll(cluster.options().withTimeout(timeout))).isEqualTo(50_000);
    }
}
