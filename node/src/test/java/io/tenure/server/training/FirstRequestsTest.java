package io.tenure.server.training;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.HostPort;
import io.tenure.transport.FreePorts;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class FirstRequestsTest {
    @Test
    void theTrainingWaitsForAPortThatOpensLate() throws Exception {
        HostPort address = new HostPort(TrainingCluster.HOST, FreePorts.find(1).getFirst());
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> wait = thread.submit(() -> {
                FirstRequests.awaitOpen(address);
                return null;
            });
            assertThat(wait).failsWithin(Duration.ofMillis(300)).withThrowableOfType(TimeoutException.class);

            try (var _ = new ServerSocket(address.port(), 0, address.resolve().getAddress())) {
                assertThat(wait).succeedsWithin(Duration.ofSeconds(30));
            }
        }
    }
}
