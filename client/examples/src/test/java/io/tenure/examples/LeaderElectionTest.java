package io.tenure.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenure.client.TenureClient;
import io.tenure.testkit.TenureExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(TenureExtension.class)
@Timeout(120)
final class LeaderElectionTest {
    @Test
    void twoInstancesLeadOneAfterTheOther(TenureClient client) throws Exception {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<?> first = thread.submit(() -> {
                LeaderElection.run(client, "a", 2, Duration.ofMillis(100), log::add);
                return null;
            });
            assertEquals("a is the leader", log.take());
            LeaderElection.run(client, "b", 1, Duration.ZERO, log::add);
            first.get();
        } finally {
            thread.shutdownNow();
        }

        assertEquals(List.of("a ran the job", "a ran the job", "b is the leader", "b ran the job"), List.copyOf(log));
    }

    @Test
    void aDeposedLeaderIsElectedAgainBeforeItRunsTheJob(TenureClient client) throws InterruptedException {
        List<String> log = new ArrayList<>();

        LeaderElection.run(client, "a", 1, Duration.ZERO, line -> {
            if (log.isEmpty()) {
                client.delete(LeaderElection.LEADER); // The same happens when the key expires during a pause.
            }
            log.add(line);
        });

        assertEquals(List.of("a is the leader", "a is the leader", "a ran the job"), log);
    }
}
