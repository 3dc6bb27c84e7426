package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests must not trigger slow class loading, because it would block the thread that renews the lease. */
final class ColdNodeIT {

    @TempDir
    Path folder;

    /**
     * A map field in a message would load protobuf's reflection, and so would a message's {@code hashCode} or
     * {@code toString}. The descriptors themselves are loaded before the ports open.
     */
    @Test
    void noRequestLoadsTheDescriptorsOfProtobuf() throws Exception {
        Path logs = Files.createDirectory(folder.resolve("loaded"));
        ClusterPlan plan = ClusterPlan.of(3, ClusterPlan.nodeJarOfThisBuild(), folder, "lan")
                .withJvmOption("-Xlog:class+load:file=" + logs.resolve("%p.txt") + ":none");
        Set<String> atStart;
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            cluster.startAndAwaitLeader();
            atStart = Set.copyOf(classesIn(logs));
            try (TenureClient client = cluster.connect()) {
                client.set("key", "1");
                client.add("key", 1);
                assertThat(client.get("key")).contains("2");
                client.delete("key");
                client.status();
                client.slowWrites();
            }
        }
        List<String> classes = classesIn(logs);
        assertThat(classes).noneMatch(line -> line.contains("FieldAccessorTable$SingularFieldAccessor"));
        assertThat(classes).anyMatch(line -> line.startsWith("io.tenure.protocol.proto.NodeStatus "));
        assertThat(classes.stream()
                        .filter(line -> !atStart.contains(line))
                        .filter(line -> line.matches(
                                "com.google.protobuf.(DescriptorProtos|Descriptors|\\S*FieldAccessor|MapEntry).*")))
                .isEmpty();
    }

    private static List<String> classesIn(Path logs) throws IOException {
        List<String> classes = new ArrayList<>();
        for (File log : logs.toFile().listFiles()) {
            classes.addAll(Files.readAllLines(log.toPath()));
        }
        return classes;
    }
}
