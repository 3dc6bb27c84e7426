package io.tenure.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.InvalidInputException;
import io.tenure.client.FakeCluster;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.testing.GrowingTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the write order, retries and memory use of an import, against a cluster that delays chosen requests. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
class BatchWriterTest {

    private final FakeCluster cluster = new FakeCluster(1);
    private TenureClient client = TenureClient.connect(cluster.options());
    private BatchWriter writer = new BatchWriter(client, false);
    private final Map<String, String> store = new ConcurrentHashMap<>();
    private final Set<Long> requestNumbers = ConcurrentHashMap.newKeySet();

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private void reconnect(Duration timeout) {
        client.close();
        cluster.disconnect(0);
        client = TenureClient.connect(cluster.options().withTimeout(timeout));
        writer = new BatchWriter(client, false);
        store.clear();
        requestNumbers.clear();
    }

    private void respondUnknownWhile(Predicate<TransactionRequest> isDelayed) {
        cluster.script = (node, request) -> {
            if (request.hasGetMany()) {
                return ClientReply.newBuilder()
                        .setOutcome(Outcome.DONE)
                        .addAllVersions(Collections.nCopies(
                                request.getGetMany().getKeysCount(), KeyVersion.getDefaultInstance()));
            }
            if (!request.hasTransaction()) {
                return null;
            }
            TransactionRequest transaction = request.getTransaction();
            requestNumbers.add(transaction.getNumber());
            if (isDelayed.test(transaction)) {
                return ClientReply.newBuilder().setOutcome(Outcome.UNKNOWN);
            }
            transaction
                    .getStepsList()
                    .forEach(step -> store.put(
                            step.getKey().toStringUtf8(), step.getValue().toStringUtf8()));
            return ClientReply.newBuilder()
                    .setOutcome(Outcome.DONE)
                    .setTransaction(TransactionReply.newBuilder().setHeld(true).setSettled(true));
        };
    }

    private void add(int keys, String value) throws InvalidInputException {
        for (int i = 0; i < keys; i++) {
            writer.add(new Entry(ByteString.copyFromUtf8("k" + i), ByteString.copyFromUtf8(value), 0, i + 1));
        }
    }

    @Test
    void theLastValueOfAKeyWinsAlthoughAnEarlierRequestIsRetried() throws InvalidInputException {
        AtomicInteger delays = new AtomicInteger(2);
        respondUnknownWhile(request -> request.getNumber() == 1 && delays.getAndDecrement() > 0);
        add(1000, "old");
        add(1000, "new");
        writer.finish();
        assertThat(store).hasSize(1000).doesNotContainValue("old");
        assertThat(writer.written()).isEqualTo(2000);
    }

    @Test
    void aRequestThatTimesOutWhileOthersSucceedIsRetriedWithItsRequestId() throws InvalidInputException {
        GrowingTime.fromMillis(2000, timeout -> {
            reconnect(timeout);
            long endNanos =
                    System.nanoTime() + timeout.plus(timeout.dividedBy(2)).toNanos();
            respondUnknownWhile(request -> request.getNumber() == 1 && System.nanoTime() - endNanos < 0);
            GrowingTime.needsTime(() -> {
                add(1000, "v");
                writer.finish();
            });
            assertThat(store).hasSize(1000);
            assertThat(requestNumbers).containsOnly(1L, 2L);
        });
    }

    @Test
    void aStalledClusterFirstPausesReadingTheInputAndThenFailsTheImport() {
        GrowingTime.fromMillis(2000, timeout -> {
            reconnect(timeout);
            respondUnknownWhile(request -> true);
            Throwable failure = catchThrowable(() -> add(100_000, "v"));
            GrowingTime.needsTime(() -> assertThat(requestNumbers).isNotEmpty());
            assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
            assertThat(requestNumbers).hasSizeBetween(1, 8);
            assertThat(writer.written()).isZero();
            assertThat(writer.mayHaveWritten()).isTrue();
        });
    }
}
