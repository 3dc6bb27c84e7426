package io.tenure.bench.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Future JVMs will deny memory access through {@code sun.misc.Unsafe}. From version 24 on, a flag has the same effect.
 */
final class NextJdkIT {
    private static final int CAN_DENY = 24;
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"([0-9]+)");

    @TempDir
    Path folder;

    @Test
    void aNodeServesWhereUnsafeMemoryAccessIsDenied() throws Exception {
        Optional<Path> jdk = newJdk();
        assumeThat(jdk).as("a JDK from " + CAN_DENY + " on").isPresent();
        List<Integer> ports = FreePorts.find(2);
        Path conf = Files.writeString(folder.resolve("node0.yaml"), """
                nodeId: 0
                clusterId: next
                members: [{id: 0, peer: "127.0.0.1:%d", client: "127.0.0.1:%d"}]
                dataDir: %s
                """.formatted(ports.get(0), ports.get(1), folder));
        NodeProcess node = new NodeProcess(
                List.of(
                        jdk.get().resolve("bin/java").toString(),
                        "--sun-misc-unsafe-memory-access=deny",
                        "-XX:+UseSerialGC",
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        ClusterPlan.nodeJarOfThisBuild().toString(),
                        "--conf",
                        conf.toString()),
                folder.resolve("node_0.out"));
        node.start();
        try (TenureClient client = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + ports.get(1)).withTimeout(Await.TIMEOUT))) {
            client.set("two words", "in escapes\n");
            assertThat(client.get("two words")).as(node.lastWords()).contains("in escapes\n");
            assertThat(node.terminate(Await.TIMEOUT)).isEqualTo(143);
        } finally {
            node.kill();
        }
    }

    /** Searches next to the current JDK, because most systems keep all JDKs in one directory. */
    private static Optional<Path> newJdk() throws IOException {
        Path own = Path.of(System.getProperty("java.home")).toRealPath();
        try (Stream<Path> all = Files.list(own.getParent())) {
            return Stream.concat(Stream.of(own), all.sorted())
                    .filter(jdk -> Files.isExecutable(jdk.resolve("bin/java")))
                    .filter(jdk -> version(jdk) >= CAN_DENY)
                    .findFirst();
        }
    }

    private static int version(Path jdk) {
        try {
            Matcher version = VERSION.matcher(Files.readString(jdk.resolve("release")));
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        } catch (IOException e) {
            return 0; // This directory is not a complete JDK.
        }
    }
}
