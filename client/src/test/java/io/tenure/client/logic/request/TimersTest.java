package io.tenure.client.logic.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.ReadMode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TimersTest {
    @Test
    void timersAreOrderedByDeadlineAndThenByAge() {
        Random random = new Random(1);
        List<Operation> operations = LongStream.range(0, 12)
                .mapToObj(id -> new Operation(
                        id, OperationCase.GET, ByteString.EMPTY, ByteString.EMPTY, ReadMode.LEASE, 0, id / 2))
                .toList();
        Timers timers = new Timers();
        Map<Operation, Long> expected = new HashMap<>();
        Comparator<Operation> order =
                Comparator.<Operation, Long>comparing(expected::get).thenComparingLong(each -> each.id);

        for (int step = 0; step < 5_000; step++) {
            Operation operation = operations.get(random.nextInt(operations.size()));
            if (random.nextBoolean()) {
                long atNanos = random.nextBoolean() ? operation.deadlineNanos : random.nextInt(6);
                timers.set(operation, atNanos);
                expected.put(operation, atNanos);
            } else {
                timers.remove(operation);
                expected.remove(operation);
            }

            assertThat(timers.first())
                    .isSameAs(expected.keySet().stream().min(order).orElse(null));
            assertThat(timers.all()).containsExactlyInAnyOrderElementsOf(expected.keySet());
        }
    }
}
