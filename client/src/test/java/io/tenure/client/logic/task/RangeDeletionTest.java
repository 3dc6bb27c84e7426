package io.tenure.client.logic.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RangeDeletionTest {
    private final NavigableMap<String, Long> revisions = new TreeMap<>();
    private long index;

    /** Other clients rewrite and delete keys between any two requests. */
    @ParameterizedTest
    @EnumSource
    void deletesExactlyTheKeysThatNobodyWroteMeanwhile(RangeDeletion.Guard guard) {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            revisions.clear();
            String padding = "x".repeat(random.nextInt(200));
            IntStream.range(0, 600).forEach(key -> revisions.put(key + padding, ++index));
            Set<String> rewritten = new TreeSet<>();
            int deleted = 0;
            RangeDeletion deletion =
                    new RangeDeletion(KeySpan.getDefaultInstance(), ReadMode.LEASE, guard, Limits.KEY_BYTES_MAX);
            for (ClientRequest request = deletion.next(); request != null; request = deletion.next()) {
                int before = revisions.size();
                serve(request, deletion);
                deleted += before - revisions.size();
                String key = random.nextInt(600) + padding;
                if (random.nextBoolean()) {
                    revisions.put(key, ++index);
                    rewritten.add(key);
                } else {
                    revisions.remove(key);
                    rewritten.remove(key);
                }
            }
            assertThat(revisions.keySet()).as("seed %d", seed).isEqualTo(rewritten);
            if (guard == RangeDeletion.Guard.WHOLE_BATCH) {
                assertThat(deletion.deleted()).as("seed %d", seed).isEqualTo(deleted);
            }
        }
    }

    @Test
    void aRangeDeletionWithPerKeyGuardsFinishesWhileAnotherClientKeepsDeletingTheFirstKey() {
        IntStream.range(0, 600).forEach(key -> revisions.put("job" + key, ++index));
        RangeDeletion deletion = new RangeDeletion(
                KeySpan.getDefaultInstance(), ReadMode.LEASE, RangeDeletion.Guard.EACH_KEY, Limits.KEY_BYTES_MAX);
        int requests = 0;
        for (ClientRequest request = deletion.next(); request != null; request = deletion.next()) {
            revisions.pollFirstEntry();
            serve(request, deletion);
            requests++;
        }
        assertThat(revisions).isEmpty();
        assertThat(requests)
                .as("the first transaction, and three pages with one batch each")
                .isEqualTo(7);
    }

    private boolean succeed(List<KeyCondition> conditions) {
        return conditions.stream()
                .allMatch(condition ->
                        revisions.getOrDefault(condition.getKey().toStringUtf8(), 0L) == condition.getRevision());
    }

    private void serve(ClientRequest request, RangeDeletion deletion) {
        if (request.hasScan()) {
            Map<String, Long> rest =
                    revisions.tailMap(request.getScan().getSpan().getStart().toStringUtf8());
            ScanReply.Builder page = ScanReply.newBuilder().setCount(rest.size());
            rest.entrySet().stream()
                    .limit(request.getScan().getLimit())
                    .forEach(entry -> page.addKeys(KeyState.newBuilder()
                            .setKey(ByteString.copyFromUtf8(entry.getKey()))
                            .setVersion(KeyVersion.newBuilder().setRevision(entry.getValue()))));
            deletion.onPage(page.build());
            return;
        }
        TransactionRequest batch = request.getTransaction();
        assertThat(batch.getStepsList().stream()
                        .mapToInt(step -> step.getKey().size())
                        .sum())
                .isLessThanOrEqualTo(Limits.KEY_BYTES_MAX);
        boolean succeeds = succeed(batch.getConditionsList());
        for (KeyStep step : batch.getStepsList()) {
            if (succeeds && succeed(step.getConditionsList())) {
                revisions.remove(step.getKey().toStringUtf8());
            }
        }
        deletion.onTransaction(++index, succeeds);
    }
}
