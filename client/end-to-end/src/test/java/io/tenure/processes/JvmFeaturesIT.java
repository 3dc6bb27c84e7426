package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.Shell;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.protocol.TenureVersion;
import io.tenure.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the node with features of the JVM that are off by default. */
final class JvmFeaturesIT {
    private static final String JAVA_HOME = System.getProperty("java.home");

    @TempDir
    Path folder;

    /** By default, the JVM warns about memory access through {@code sun.misc.Unsafe}. Future JVMs will deny it. */
    @ParameterizedTest
    @ValueSource(strings = {"-Dunsafe.is.left.at.its.default", "--sun-misc-unsafe-memory-access=deny"})
    void aNodeServesWithoutUnsafeMemoryAccessAndWithoutAWarning(String option) throws Exception {
        List<Integer> ports = FreePorts.find(2);
        Path conf = Files.writeString(folder.resolve("node0.yaml"), """
                nodeId: 0
                clusterId: next
                members: [{id: 0, peer: "127.0.0.1:%d", client: "127.0.0.1:%d"}]
                dataDir: %s
                """.formatted(ports.get(0), ports.get(1), folder));
        NodeProcess node = new NodeProcess(
                List.of(
                        JAVA_HOME + "/bin/java",
                        option,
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
            assertThat(folder.resolve("node_0.out")).content().doesNotContain("WARNING:");
        } finally {
            node.kill();
        }
    }

    @Test
    @Tag("long")
    void theLauncherUsesATrainedAotCacheWithoutMachineCodeAndSurvivesItsCorruption() throws Exception {
        String script = """
                mkdir -p app/conf; cp -R "$repo/deploy/bin" "$repo/deploy/lib" app
                cp "$repo/deploy/jvm.options" app/conf; cp "$repo/node/target/node.jar" app/lib
                sh app/lib/create-class-archive.sh --aot 2> training || cat training
                prints="-Xlog:aot:file=used -XX:+UnlockDiagnosticVMOptions -XX:+PrintFlagsFinal"
                TENURE_JAVA_OPTS="$prints" app/bin/tenure --version > flags
                grep -c 'AOTReplayTraining *= true' flags
                grep -c 'Using AOT-linked classes: true' used
                grep -c 'Mapped .*(Code)' used
                # This node stops after its first lines, because its data directory is a file.
                echo "{nodeId: 0, clusterId: c, dataDir: used, members: [{id: 0, peer: '127.0.0.1:1', client: '127.0.0.1:2'}]}" > node.yaml
                notice() { app/bin/tenure --conf node.yaml 2>&1 | grep -o 'the JVM [A-Za-z ]*[a-z]'; }
                notice
                echo -Xshare:auto > options
                TENURE_JAVA_OPTS=@options notice
                TENURE_JAVA_OPTS=-Dcom.sun.management.jmxremote notice
                chmod u+w app/lib/*.aot
                dd if=/dev/zero of="$(ls app/lib/*.aot)" bs=65536 seek=16 count=64 conv=notrunc 2> /dev/null
                notice
                app/bin/tenure --version
                """;
        String expected = """
                1
                1
                0
                the JVM uses the AOT cache
                the JVM has no class data archive of Tenure
                the JVM uses the class data archive
                the JVM cannot use the AOT cache
                """;
        assertThat(Shell.bash(folder, Map.of("JAVA_HOME", JAVA_HOME), script))
                .isEqualTo(new Shell(0, expected + "tenure " + TenureVersion.current() + "\n"));
    }
}
