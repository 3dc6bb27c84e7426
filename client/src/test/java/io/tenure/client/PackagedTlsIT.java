package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.security.Token;
import io.tenure.protocol.TenureVersion;
import io.tenure.protocol.tls.TestCertificates;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/**
 * The SDK's jar and kv.jar contain all that TLS needs, and a program that names no credentials finds them in its
 * environment.
 */
@Timeout(120)
class PackagedTlsIT {
    @TempDir
    Path directory;

    @Test
    void anUnchangedProgramAndKvReachASecuredCluster() throws Exception {
        TestCertificates certificates = new TestCertificates(directory, "test");
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.tls = certificates.node().load().serverContext();
            cluster.token = Token.generate().secret();
            Files.writeString(directory.resolve("token"), cluster.token);
            Path logging = Path.of(Logger.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            String classPath = String.join(
                    File.pathSeparator,
                    "target/client-" + TenureVersion.current() + ".jar",
                    logging.toString(),
                    "target/test-classes");

            assertThat(java("-cp", classPath, ClientProcess.class.getName(), cluster.addresses(), "PT60S"))
                    .endsWith("done\n");
            // A logger may block, so not even Netty may call it on a thread that renews keys.
            String logger = "-Dslf4j.provider=" + PrintingLogger.class.getName();
            assertThat(java(logger, "-cp", classPath, ClientProcess.class.getName(), cluster.addresses(), "PT60S"))
                    .contains("[tenure-log] {} HANDSHAKEN")
                    .doesNotContain("[tenure-client");
            assertThat(java("-jar", "target/kv.jar", "get", "a", "--timeout", "60s", "--cluster", cluster.addresses()))
                    .endsWith("written\n");
        }
    }

    private String java(String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(Files.writeString(directory.resolve("input"), "written\n")
                        .toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("TENURE_CA", directory.resolve("ca.pem").toString());
        builder.environment()
                .put("TENURE_TOKEN_FILE", directory.resolve("token").toString());
        Process process = builder.start();
        try {
            process.waitFor();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
