package io.tenure.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TaskPipelineTest {
    private final ExecutorService threads = Executors.newFixedThreadPool(3);
    private final TaskPipeline pipeline = new TaskPipeline(threads, 50);

    @AfterEach
    void end() {
        threads.shutdown();
    }

    @Test
    void stepsAreDoneInOrderAndTheCallerIsNeverFarAhead() {
        AtomicInteger done = new AtomicInteger();
        for (int i = 0; i < 2000; i++) {
            int step = i;
            pipeline.add(10, () -> assertThat(done.getAndIncrement()).isEqualTo(step));
            assertThat(done).hasValueGreaterThan(step - 5);
        }
        pipeline.finish();
        assertThat(done).hasValue(2000);
    }

    @Test
    void aFailureReachesTheCallerAndEndsTheSteps() {
        Error failure = new OutOfMemoryError();
        List<String> done = new ArrayList<>();
        assertThatThrownBy(() -> {
                    pipeline.add(1, () -> {
                        throw failure;
                    });
                    pipeline.add(1, () -> done.add("next"));
                    pipeline.finish();
                })
                .isSameAs(failure);
        assertThat(done).isEmpty();
    }
}
