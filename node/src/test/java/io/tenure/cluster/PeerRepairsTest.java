package io.tenure.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerRepairsTest {
    private final PeerRepairs repairs = new PeerRepairs(() -> {}, () -> {});

    /** Requests that do not fit into the queue are dropped without blocking. */
    @Test
    void excessRepairRequestsAreDroppedAndLaterOnesAreAccepted() {
        PeerRepairs.Question flood = new PeerRepairs.Question(1, RepairMessage.Request.entries(1), 0);
        for (int i = 0; i < 10_000; i++) {
            repairs.ask(flood);
        }
        int taken = repairs.drainQuestions(question -> {});
        assertThat(taken).isBetween(1, 1_000);

        PeerRepairs.Question next = new PeerRepairs.Question(2, RepairMessage.Request.entries(5), 3);
        repairs.ask(next);
        List<PeerRepairs.Question> drained = new ArrayList<>();
        repairs.drainQuestions(drained::add);
        assertThat(drained).containsExactly(next);
    }
}
