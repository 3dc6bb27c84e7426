package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an application that was given one address sees of a change of leader, and of an outage. */
final class LeaderContactTest {
    @Test
    void aClientLogsEachChangeAndReportsItsContact(@TempDir Path directory) throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 3, "");
                LoggedLines log = new LoggedLines()) {
            int first = cluster.leader();
            int second = cluster.follower();
            cluster.client().close(); // It would log the same lines.
            ClientOptions options = ClientOptions.of("127.0.0.1:" + cluster.clientPort(first));
            TenureClient client = TenureClient.connect(options.withTimeout(Await.TIMEOUT));
            try (client) {
                client.set("k", "1");
                assertThat(client.leaderContact().isInContact()).isTrue();
                client.transfer(second);
                client.set("k", "2");
                log.await("is the new leader in term");

                cluster.stop(first);
                ClientInternals.backgroundClient(client).set("k", "3");
                cluster.stop(second);
                var waiting = ClientInternals.backgroundClient(client).setAsync("k", "4");
                log.await("lost contact with the cluster's leader: ");
                Await.until(
                        "the contact has ended", () -> !client.leaderContact().isInContact());

                Instant restarted = Instant.now();
                cluster.start(second);
                assertThat(waiting).succeedsWithin(Await.TIMEOUT);
                log.await("regained contact with the cluster after");
                assertThat(client.leaderContact().isInContact()).isTrue();
                assertThat(client.leaderContact().since()).isAfter(restarted);
            }
            assertThat(client.leaderContact().cause()).isEqualTo("the client was closed");
        }
    }
}
