package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.keys.ConditionOptions;
import io.tenure.cli.keys.GetCommand;
import io.tenure.cli.keys.RangeOptions;
import io.tenure.client.FakeCluster;
import io.tenure.client.TenureClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that {@code kv} starts quickly. It checks which classes are loaded, because CPU time varies too much for a
 * test.
 */
@Timeout(120)
class StartupTest {
    private static final List<String> UNNEEDED = List.of(
            "org.jline.",
            "tools.jackson.",
            "org.slf4j.",
            "io.netty.util.internal.logging.JdkLogger",
            "jdk.jfr.internal.MetadataRepository",
            "java.sql.",
            "java.math.MathContext",
            "sun.security.ssl.",
            "io.netty.handler.ssl.SslContext",
            "io.netty.handler.ssl.SslHandler",
            "io.netty.channel.epoll.Native",
            "com.google.protobuf.DescriptorProtos");

    @Test
    void getLoadsNoLibraryAndBuildsNoCommandThatItDoesNotNeed(@TempDir Path directory) throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                TenureClient client = TenureClient.connect(cluster.options())) {
            client.set("a", "1");
            Process kv = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Xlog:class+load:file=classes.txt:none",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Kv.class.getName(),
                            "--cluster",
                            cluster.addresses(),
                            "--timeout=60s",
                            "get",
                            "a")
                    .directory(directory.toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            assertThat(kv.getInputStream()).hasContent("1\n");
            assertThat(kv.waitFor()).isZero();
        }
        List<String> loaded = Files.readAllLines(directory.resolve("classes.txt")).stream()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
        assertThat(loaded).contains(GetCommand.class.getName());
        assertThat(loaded.stream().filter(name -> UNNEEDED.stream().anyMatch(name::startsWith)))
                .isEmpty();
        // Picocli loads the options of a command when it builds that command.
        assertThat(loaded.stream().filter(name -> name.startsWith("io.tenure.cli.")))
                .doesNotContain(ConditionOptions.class.getName(), RangeOptions.class.getName());
    }
}
