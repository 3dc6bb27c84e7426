package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.Transport;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.transport.FreePorts;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the start of a node without a temporary directory, epoll, enough memory or a JDK module. Each test needs its
 * own JVM, because Netty loads its library only once.
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
final class RestrictedMachineTest {
    @TempDir
    Path directory;

    @Test
    void epollLoadsWithoutAUsableTemporaryDirectory() throws Exception {
        // Not even root can create a file in /proc.
        assertThat(start("-Djava.io.tmpdir=/proc")).contains("transport: epoll").doesNotContain("cannot load");
        assertThat(directory).isDirectoryNotContaining("glob:**.{so,tmp}");
    }

    @Test
    void aNodeWarnsIfItLacksEpollOrMemoryForScripts() throws Exception {
        assertThat(start("-Dio.netty.native.workdir=/proc", "-Xmx" + machineBytes() * 5 / 4 / 1024 + "k"))
                .contains("transport: nio", "cannot load the library for epoll", "killed for lack of memory");
    }

    @Test
    void aNodeStartsWithTheJdkIfBoringSslDoesNotLoad() throws Exception {
        assertThat(startWith(security(), "-Dtenure.tls.provider=auto", "-Dio.netty.native.workdir=/proc"))
                .contains("transport: ", "cannot use BoringSSL", "its library did not load");
    }

    @Test
    void aPropertyTurnsOffBoringSsl() throws Exception {
        String security = security();
        assertThat(startWith(security, "-Dtenure.tls.provider=jdk"))
                .contains("transport: ")
                .doesNotContain("BoringSSL");
        assertThat(startWith(security, "-Dtenure.tls.provider=fast"))
                .contains("must be auto or jdk")
                .doesNotContain("transport: ");
    }

    @Test
    void theErrorForAMissingJdkModuleNamesTheModule() throws Exception {
        assertThat(start("--limit-modules=java.se,jdk.unsupported"))
                .contains("lacks the module jdk.management")
                .doesNotContain("NoClassDefFoundError");
    }

    @Test
    void aStartWithoutFreeThreadsExitsWithACodeThatIsRestarted() throws Exception {
        Path settings = Files.writeString(
                directory.resolve("node.yaml"),
                ClusterWithPorts.yaml(0, "test", directory.resolve("data"), FreePorts.find(2), ""));
        int exitCode = Main.commandLine(any -> {
                    throw new OutOfMemoryError("unable to create native thread: possibly out of memory");
                })
                .setErr(new PrintWriter(Writer.nullWriter()))
                .execute("--conf", settings.toString());
        assertThat(exitCode).isEqualTo(Main.FAILED);
    }

    private static long machineBytes() {
        return ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }

    private String security() throws Exception {
        new TestCertificates(directory.resolve("certs"), "test").node();
        return "\nsecurity: {ca: certs/ca.pem, certificate: certs/node.pem, key: certs/node.key}\n";
    }

    private String start(String... options) throws Exception {
        return startWith("", options);
    }

    private String startWith(String moreSettings, String... options) throws Exception {
        List<Integer> ports = FreePorts.find(3);
        String text = ClusterWithPorts.yaml(
                0, "test", directory.resolve("data"), ports.subList(0, 2), "redis: {port: " + ports.get(2) + "}");
        Path settings = Files.writeString(directory.resolve("node.yaml"), text + moreSettings);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path")));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("--add-"))
                .forEach(command::add);
        command.addAll(List.of(options));
        command.addAll(List.of(StartOnly.class.getName(), "--conf", settings.toString()));
        Path output = directory.resolve("output.txt");
        Process node = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
            return Files.readString(output);
        } finally {
            node.destroyForcibly();
        }
    }

    static final class StartOnly {
        private StartOnly() {}

        public static void main(String[] args) {
            System.exit(Main.commandLine(settings -> {
                        TenureNode node = TenureNode.start(settings);
                        System.out.println("transport: " + Transport.best().name());
                        node.close();
                        return node;
                    })
                    .execute(args));
        }
    }
}
