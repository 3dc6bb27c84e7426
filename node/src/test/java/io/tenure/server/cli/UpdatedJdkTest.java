package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node and kv with a JDK whose jspawnhelper refuses them, as it does after an update. */
@Tag("full")
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@EnabledForJreRange(maxVersion = 25, disabledReason = "on later versions, a node needs jspawnhelper")
final class UpdatedJdkTest {
    private static final Path JDK = Path.of(System.getProperty("java.home"));

    @TempDir
    Path directory;

    @Test
    void luaAndTheCommandsOfKvStillStart() throws Exception {
        // The home has no bin either, as when the update has moved to a new directory.
        Path lib = Files.createDirectories(directory.resolve("jdk/lib"));
        Files.createSymbolicLink(lib.resolveSibling("conf"), JDK.resolve("conf"));
        for (String name : JDK.resolve("lib").toFile().list()) {
            Files.createSymbolicLink(
                    lib.resolve(name),
                    name.equals("jspawnhelper") ? Path.of("/bin/false") : JDK.resolve("lib/" + name));
        }
        List<Integer> ports = FreePorts.find(3);
        Files.writeString(
                directory.resolve("node.yaml"),
                ClusterWithPorts.yaml(
                        0,
                        "test",
                        directory.resolve("data"),
                        ports.subList(0, 2),
                        "redis: {port: " + ports.get(2) + ", timeoutMillis: 60000}"));
        Process node = start(Main.class.getName(), "--conf", "node.yaml");
        try {
            Process kv = start(
                    "io.tenure.cli.Kv",
                    "--cluster=127.0.0.1:" + ports.get(1),
                    "--timeout=60s",
                    "lock",
                    "a",
                    "--",
                    "true");
            assertThat(kv.waitFor())
                    .as(Files.readString(directory.resolve("output")))
                    .isZero();
            try (RespClient redis = new RespClient(ports.get(2))) {
                assertThat(redis.call("EVAL", "return 6 * 7", "0")).startsWith(":42");
            }
        } finally {
            node.destroy();
            node.waitFor();
        }
    }

    private Process start(String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                JDK.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-Djava.home=" + directory.resolve("jdk"));
        builder.command().addAll(List.of(words));
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("PATH", JDK.resolve("bin") + ":" + System.getenv("PATH"));
        return builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()))
                .start();
    }
}
