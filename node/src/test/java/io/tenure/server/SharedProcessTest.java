package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.config.Settings;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two replicas of different Raft groups in one process, on one event loop. */
final class SharedProcessTest {
    @TempDir
    Path directory;

    @Test
    void twoReplicasShareAnEventLoopAndNothingElse() throws Exception {
        List<Integer> ports = FreePorts.find(4);
        Settings first = settings("first", ports.subList(0, 2));
        Set<Thread> loopsBefore = eventLoops();
        try (ProcessResources process = new ProcessResources(2);
                TenureNode second = TenureNode.start(settings("second", ports.subList(2, 4)), process);
                TenureClient two = connect(second)) {
            try (TenureNode node = TenureNode.start(first, process);
                    TenureClient one = connect(node)) {
                one.execute(Transaction.of(Step.set("key", "one"), Step.set("only in first", "1")));
                two.set("key", "two");
                assertThat(one.get("key")).contains("one");
                assertThat(two.get("key")).contains("two");
                assertThat(two.get("only in first")).isEmpty();
                assertThat(log("first")).contains("TXN SET key one").doesNotContain("two");
                assertThat(log("second")).doesNotContain("TXN", "one");
                assertThat(eventLoops())
                        .filteredOn(loop -> !loopsBefore.contains(loop))
                        .hasSize(1);
            }
            two.set("key", "after the first has stopped");
            try (TenureNode restarted = TenureNode.start(first, process);
                    TenureClient one = connect(restarted)) {
                assertThat(one.get("key")).contains("one");
                assertThat(two.get("key")).contains("after the first has stopped");
            }
        }
    }

    private Settings settings(String cluster, List<Integer> ports) {
        return Settings.parse(
                cluster + ".yaml", ClusterWithPorts.yaml(0, cluster, directory.resolve(cluster), ports, ""));
    }

    private String log(String cluster) throws IOException {
        return Files.readString(directory.resolve(cluster).resolve("logs_node_0/logs.txt"));
    }

    private static TenureClient connect(TenureNode node) {
        return TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + node.clientPort()).withTimeout(Await.TIMEOUT));
    }

    private static Set<Thread> eventLoops() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("tenure-network"))
                .collect(Collectors.toSet());
    }
}
