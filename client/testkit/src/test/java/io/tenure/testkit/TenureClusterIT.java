package io.tenure.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.tenure.client.TenureClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TenureClusterIT {
    @TempDir
    Path scratch;

    @Test
    void threeNodesKeepTheirKeysThroughKillsAndRestarts() throws IOException {
        try (TenureCluster cluster = TenureCluster.start(3)) {
            for (URI endpoint : cluster.etcdUris()) {
                assertThat(etcdMembers(endpoint)).contains("\"" + endpoint + "\"");
            }
            cluster.client().set("count", "1");
            ClusterNode killed = cluster.killLeader();
            ClusterNode next = cluster.leader();
            assertThat(next).isNotSameAs(killed);

            cluster.nodes().stream().filter(node -> !node.equals(next)).forEach(ClusterNode::kill);
            assertThatIllegalStateException().isThrownBy(cluster::leader).withMessageContaining("majority");
            next.restart();
            killed.restart();
            assertThat(etcdMembers(killed.etcdUri())).contains("\"" + killed.etcdUri() + "\"");

            assertThat(cluster.client().add("count", 1).sum()).isEqualTo(2);
            assertThat(next.logFile()).content().contains("Main: stopped");
            assertThat(killed.logFile()).content().doesNotContain("Main: stopped");
        }
    }

    private static String etcdMembers(URI endpoint) throws IOException {
        URLConnection call = endpoint.resolve("/v3/cluster/member/list").toURL().openConnection(Proxy.NO_PROXY);
        call.setDoOutput(true);
        call.getOutputStream().write("{}".getBytes(UTF_8));
        try (InputStream response = call.getInputStream()) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }

    @Test
    void anInterruptedThreadCanStillCloseTheCluster() {
        TenureCluster cluster = TenureCluster.start(1);
        TenureClient client = cluster.client();
        ClusterNode node = cluster.node(0);
        Thread.currentThread().interrupt();
        cluster.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(client.isClosed()).isTrue();
        assertThat(node.logFile().getParent()).doesNotExist();
        assertThatIllegalStateException().isThrownBy(node::restart).withMessage("the test cluster is closed");
        assertThat(ProcessHandle.current().children()).isEmpty();
        cluster.close();
    }

    @Test
    void aRefusedSettingFailsTheStartWithTheReason() {
        assertThatIllegalStateException()
                .isThrownBy(() -> TenureCluster.start(3, Map.of("limits.valueBytesMax", "huge")))
                .withMessageContainingAll("exited", "limits.valueBytesMax", "huge");
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    @Test
    void noProcessOutlivesAKilledJvm() throws Exception {
        Process jvm = startApplication();
        List<ProcessHandle> started = jvm.descendants().toList();
        try {
            jvm.destroyForcibly().waitFor();
            assertThat(started).as("the node and its Lua worker").hasSize(2);
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            // A zombie counts as alive, but has no command. Some containers never reap one.
            while (started.stream().anyMatch(process -> process.info().command().isPresent())) {
                assertThat(deadline - System.nanoTime())
                        .as("time left for %s to exit", started)
                        .isPositive();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
        } finally {
            started.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void aJvmThatExitsDeletesTheFilesOfAnUnclosedCluster() throws Exception {
        Process jvm = startApplication();
        try {
            assertThat(scratch).isDirectoryContaining("glob:**/tenure-testkit-*");
            jvm.getOutputStream().close();
            assertThat(jvm.waitFor()).isZero();
            assertThat(scratch).isDirectoryNotContaining("glob:**/tenure-testkit-*");
        } finally {
            jvm.destroyForcibly();
        }
    }

    private Process startApplication() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + scratch,
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName());
        // A node that inherited this option would have two garbage collectors, and would not start.
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC");
        Path errors = scratch.resolve("errors");
        Process jvm = builder.redirectError(errors.toFile()).start();
        assertThat(jvm.inputReader(UTF_8).readLine())
                .as(Files.readString(errors))
                .isEqualTo(":42");
        return jvm;
    }

    /** Runs a script on a cluster that it never closes, and exits at the end of its input. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            TenureCluster cluster = TenureCluster.start(1, Map.of("redis.timeoutMillis", "30000"));
            System.out.println(RedisLine.send(cluster.node(0).redisUri(), "EVAL \"return 6 * 7\" 0"));
            System.in.readAllBytes();
        }
    }
}
