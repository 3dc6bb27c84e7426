package io.tenure.api.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
    private static final long LARGE_BYTES = Admission.IN_FLIGHT_BYTES_MAX / 2;

    private final Admission admission = new Admission(2 * LARGE_BYTES);
    private final List<String> started = new ArrayList<>();

    private boolean offer(String name, long bytes) {
        return admission.offer(bytes, bytes == LARGE_BYTES, () -> started.add(name));
    }

    @Test
    void largeRequestsWaitInOrderAndSmallOnesPassThem() {
        List.of("a", "b", "c").forEach(name -> offer(name, LARGE_BYTES));
        offer("small", 100);
        offer("d", LARGE_BYTES);
        assertThat(started).containsExactly("a", "b", "small");

        admission.onEnded(LARGE_BYTES);
        assertThat(started).containsExactly("a", "b", "small", "c");
    }

    @Test
    void requestsAreRefusedWhileTheMemoryIsUsedUp() {
        List.of("a", "b", "c", "d")
                .forEach(name -> assertThat(offer(name, LARGE_BYTES)).isTrue());
        assertThat(offer("refused", 100)).isFalse();

        admission.onEnded(LARGE_BYTES);
        assertThat(offer("small", 100)).isTrue();
        assertThat(started).containsExactly("a", "b", "c", "small");
    }
}
