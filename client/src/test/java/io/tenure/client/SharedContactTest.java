package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The contact with the leader follows the calls of a client, even while its background client is idle. */
@Timeout(120)
final class SharedContactTest {
    @Test
    void theApplicationsCallsEndAndRestoreTheContact() {
        try (FakeCluster cluster = new FakeCluster(3);
                TenureClient client = TenureClient.connect(cluster.options().withTimeout(Duration.ofSeconds(4)))) {
            untilServed(client.backgroundClient());
            untilServed(client);
            assertThat(client.leaderContact().isInContact()).isTrue();

            List.of(0, 1, 2).forEach(node -> cluster.stopped.put(node, true));
            assertThatThrownBy(() -> client.get("a")).isInstanceOf(NotDoneException.class);
            assertThat(client.leaderContact().isInContact()).isFalse();

            cluster.stopped.clear();
            untilServed(client);
            assertThat(client.leaderContact().isInContact()).isTrue();
        }
    }

    private static void untilServed(TenureClient client) {
        boolean isServed = false;
        while (!isServed) {
            isServed = client.getAsync("a")
                    .handle((value, failure) -> failure == null)
                    .join();
        }
    }
}
