package io.tenure.bench.harness.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.bench.harness.process.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClosedLoopTest {
    private final List<Integer> numbers = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"0, 4", "3, 4", "100000, 4"})
    void eachNumberGetsOneOperationWithoutGrowingTheStack(int count, int inFlight) throws Exception {
        ClosedLoop.forEach(
                count, inFlight, Runnable::run, number -> CompletableFuture.completedFuture(numbers.add(number)));

        assertThat(numbers).isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    @Test
    void theFirstFailureStopsAllCallers() {
        List<CompletableFuture<?>> inFlight = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        CompletableFuture<Void> ended = ClosedLoop.run(2, Runnable::run, () -> numbers.size() < 9, caller -> {
            numbers.add(caller);
            return inFlight.get(caller);
        });

        inFlight.get(0).completeExceptionally(new IllegalStateException("wrong"));
        inFlight.get(1).complete(null);

        assertThat(numbers).containsExactly(0, 1);
        assertThatThrownBy(() -> ClosedLoop.await(ended, Await.TIMEOUT)).hasMessage("wrong");
    }
}
