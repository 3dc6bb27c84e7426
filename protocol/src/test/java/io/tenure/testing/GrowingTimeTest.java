package io.tenure.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GrowingTimeTest {
    private final List<Long> seconds = new ArrayList<>();

    @Test
    void aWrongResultIsNotRepeated() {
        assertThatThrownBy(() -> GrowingTime.fromMillis(2000, time -> {
                    seconds.add(time.toSeconds());
                    assertThat(seconds).as("the result").hasSize(2);
                }))
                .hasMessageContaining("the result");
        assertThat(seconds).containsExactly(2L);
    }

    @Test
    void aLackOfProgressIsRepeatedUntilTheTimeIsSufficient() {
        assertThatThrownBy(() -> GrowingTime.fromMillis(2000, time -> {
                    seconds.add(time.toSeconds());
                    GrowingTime.needsTime(() -> assertThat(seconds).isEmpty());
                }))
                .hasMessage("failed even with 32000 ms");
        assertThat(seconds).containsExactly(2L, 8L, 32L);
    }
}
