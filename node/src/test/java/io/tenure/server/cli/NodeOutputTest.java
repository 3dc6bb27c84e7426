package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node's process outlasts a log that nobody reads, and the signals that reload other servers. */
@Tag("full")
@Timeout(300)
final class NodeOutputTest {
    private static final int STOPPED = 143;

    /** Under nohup, the node would never see SIGHUP. Only GNU's env can undo that. */
    private static final String DEFAULT_SIGNALS = "reset='env --default-signal'; $reset true 2>/dev/null || reset=; ";

    /** As with the launcher. The JVM would print its own warnings to the full pipe. */
    private static final String WITHOUT_WARNINGS = "--enable-native-access=ALL-UNNAMED ";

    private static final String LOGBACK = """
            <configuration scan="true" scanPeriod="100 milliseconds">
              <shutdownHook><delay>100</delay></shutdownHook>
              <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%msg%n</pattern></encoder>
              </appender>
              <appender name="FILE" class="ch.qos.logback.core.FileAppender">
                <file>log</file>
                <encoder><pattern>VERSION [%thread] %file: %msg%n</pattern></encoder>
              </appender>
              <logger name="io.tenure"><appender-ref ref="OUT"/></logger>
              <root level="INFO"><appender-ref ref="FILE"/></root>
            </configuration>
            """;

    @TempDir
    Path directory;

    private List<Integer> ports;
    private Process node;

    @BeforeEach
    void writeSettings() throws IOException {
        ports = FreePorts.find(2);
        Files.writeString(
                directory.resolve("node.yaml"), ClusterWithPorts.yaml(0, "test", directory.resolve("data"), ports, ""));
    }

    @AfterEach
    void kill() {
        node.descendants().forEach(ProcessHandle::destroyForcibly);
        node.destroyForcibly().onExit().join(); // This closes the pipe, which ends yes.
    }

    @Test
    void aNodeServesAndStopsWhileItsOutputIsFull() throws Exception {
        start("2>&1");
        write();
        signal("TERM");

        assertThat(exitCode()).isEqualTo(STOPPED);
    }

    @Test
    void aStalledAppenderOfALogbackFileStopsNeitherTheNodeNorAnotherAppender() throws Exception {
        Path file = Files.writeString(directory.resolve("logback.xml"), LOGBACK.replace("VERSION", "first"));
        start("-Dlogback.configurationFile=logback.xml 2>&1");
        write();
        awaitLogged("first [main] Main.java: tenure ");

        Path next = Files.writeString(directory.resolve("next.xml"), LOGBACK.replace("VERSION", "second"));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        Await.until("the file is reloaded", () -> {
            signal("USR1");
            return log().contains("second [SIGUSR1 handler]");
        });
        write();
        signal("TERM");

        assertThat(exitCode()).isEqualTo(STOPPED);
    }

    @Test
    void aFatalErrorEndsTheNodeAndReachesAStreamThatWorks() throws Exception {
        try (ServerSocket taken = new ServerSocket(ports.get(1), 1, InetAddress.getLoopbackAddress())) {
            start("2>&1");
            assertThat(exitCode()).isEqualTo(Main.REFUSED);
            kill();

            start("2>log");
            assertThat(exitCode()).isEqualTo(Main.REFUSED);
            assertThat(log()).contains("node.jar: ", ":" + taken.getLocalPort());
        }
    }

    @Test
    void signalsForAReloadAreLoggedAndIgnored() throws Exception {
        start(">log 2>&1");
        write();
        for (String name : List.of("USR1", "HUP")) {
            signal(name);
            awaitLogged("ignored SIG" + name);
        }
        write();
        signal("TERM");

        assertThat(exitCode()).isEqualTo(STOPPED);
        assertThat(log()).contains("Main: stopped");
    }

    /** Unless {@code words} redirect it, standard output is a pipe that {@code yes} keeps full. */
    private void start(String words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "sh",
                "-c",
                "yes & " + DEFAULT_SIGNALS
                        + "exec $reset \"$0\" -XX:TieredStopAtLevel=1 --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED "
                        + WITHOUT_WARNINGS + words + " " + Main.class.getName() + " --conf node.yaml",
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // The tests' own logging would replace the node's default log.
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("test-classes") && !entry.contains("slf4j-nop"))
                .collect(Collectors.joining(File.pathSeparator));
        builder.environment().put("CLASSPATH", classPath);
        node = builder.directory(directory.toFile()).start();
    }

    private void write() {
        try (TenureClient client = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + ports.get(1)).withTimeout(Await.TIMEOUT))) {
            client.set("a", "1");
        }
    }

    private void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + name + " " + node.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    private int exitCode() throws InterruptedException {
        assertThat(node.waitFor(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                .as("the node has exited")
                .isTrue();
        return node.exitValue();
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    private void awaitLogged(String text) {
        Await.until(text, this::log, log -> log.contains(text));
    }
}
