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

        admission.onEnded(LARGE_BYTES, true);
        assertThat(started).containsExactly("a", "b", "small", "c");
    }

    @Test
    void eachSizeLeavesMemoryForSmallerRequests() {
        long heldBytes = 0;
        for (int bytes : List.of(500_000, 20_000, 5_000, 600)) {
            int accepted = 0;
            while (admission.offer(bytes, bytes > 5_000, () -> {})) {
                accepted++;
                heldBytes += bytes;
            }
            assertThat(accepted).as("requests of %d bytes", bytes).isGreaterThan(20);
        }
        assertThat(heldBytes).isBetween(4 * LARGE_BYTES, 4 * LARGE_BYTES + 600);

        assertThat(offer("status", Admission.EMPTY_REQUEST_BYTES)).isTrue();
        admission.onEnded(Admission.EMPTY_REQUEST_BYTES, false);
        admission.onEnded(600, false);
        assertThat(offer("small", 100)).isTrue();
    }
}
