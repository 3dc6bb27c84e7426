package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A NAT forgets a quiet connection after a few minutes, and its watch then gets no events and no error. */
@EnabledOnOs(OS.LINUX)
final class TcpProbesTest {
    private static final String KEEPALIVE_TIMER = "02:";
    private static final int TICKS_PER_SECOND = 100;

    @Test
    void everyPortAndTheSdkProbeAQuietConnectionWithinThreeMinutes(@TempDir Path directory) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts("probes", directory, 1)) {
            cluster.setEtcdPorts(id -> true, "");
            cluster.startAll();
            cluster.awaitEtcdPort(0);
            for (int port : List.of(
                    cluster.peerPort(0),
                    cluster.clientPort(0),
                    cluster.redisPort(0),
                    cluster.httpPort(0),
                    cluster.etcdPort(0))) {
                try (Socket quiet = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    assertProbesSoon(String.format(Locale.ROOT, ":%04X \\w+:%04X", port, quiet.getLocalPort()));
                }
            }
            try (TenureClient client = cluster.connect()) {
                client.set("k", "v");
                assertProbesSoon(String.format(Locale.ROOT, ":\\w+ \\w+:%04X", cluster.clientPort(0)));
            }
        }
    }

    /** The pattern matches the local port and the remote address in the kernel's table of sockets. */
    private static void assertProbesSoon(String ends) {
        Pattern timer = Pattern.compile(ends + " 01 \\S+ " + KEEPALIVE_TIMER + "(\\w+)");
        Await.until("the timer runs", () -> !secondsUntilProbes(timer).isEmpty());
        assertThat(secondsUntilProbes(timer)).as(ends).allMatch(seconds -> seconds < 180);
    }

    private static List<Long> secondsUntilProbes(Pattern timer) {
        try {
            Path ipv6 = Path.of("/proc/net/tcp6");
            String table =
                    Files.readString(Path.of("/proc/net/tcp")) + (Files.exists(ipv6) ? Files.readString(ipv6) : "");
            return timer.matcher(table)
                    .results()
                    .map(found -> Long.parseLong(found.group(1), 16) / TICKS_PER_SECOND)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
