package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessGroup;
import io.tenure.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An HAProxy process in TCP mode in front of all nodes. It is killed on {@link #close}, or when this JVM exits. */
final class Balancer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final String PROXY = "tenure";

    private final int port;
    private final int statisticsPort;
    private final Path file;
    private final ProcessGroup processes = new ProcessGroup();

    /** Writes the configuration into the folder, but does not start the process. */
    Balancer(ProcessCluster cluster, Path folder, long connectionsMax) throws IOException {
        List<Integer> ports = FreePorts.find(2);
        port = ports.get(0);
        statisticsPort = ports.get(1);
        String servers = cluster.ids().stream()
                .map(id -> "  server node" + id + " " + cluster.address(id))
                .collect(Collectors.joining("\n"));
        file = Files.writeString(folder.resolve("haproxy.cfg"), configuration(connectionsMax, servers));
    }

    /** The health checks only connect, so they cause no TLS handshakes, and they do not notice a paused node. */
    private String configuration(long connectionsMax, String servers) {
        return """
            global
              maxconn %d
              stats socket ipv4@%s level user

            listen %s
              bind %s
              mode tcp
              balance roundrobin
              retries 3
              option redispatch 1
              timeout connect 1s
              timeout client 1h
              timeout server 1h
              default-server check inter 500ms fall 2 rise 1
            %s
            """.formatted(connectionsMax, HOST + ":" + statisticsPort, PROXY, address(), servers);
    }

    /** Finds HAProxy. Debian installs it in a directory that only root has in its path. */
    static Path program() throws IOException {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return Stream.concat(Stream.of(path.split(File.pathSeparator, -1)), Stream.of("/usr/sbin"))
                .map(directory -> Path.of(directory, "haproxy").toAbsolutePath())
                .filter(found -> Files.isRegularFile(found) && Files.isExecutable(found))
                .findFirst()
                .orElseThrow(() -> new IOException("--balancer needs haproxy, which is neither in the PATH nor in"
                        + " /usr/sbin; on Debian, install it with: apt-get install haproxy"));
    }

    /** Starts the process, and waits until it listens. */
    void start() throws IOException, InterruptedException {
        processes.start(
                List.of(program().toString(), "-db", "-f", file.toString()), file.resolveSibling("haproxy.out"));
        NodeProcess process = processes.get(0);
        Await.until(() -> !process.isRunning() || responds(), () -> "the start of haproxy: " + process.lastWords());
        if (!process.isRunning()) {
            throw new IOException("haproxy did not start: " + process.lastWords());
        }
    }

    private boolean responds() {
        try {
            return !statistics().isEmpty();
        } catch (IOException e) {
            return false; // It is still starting.
        }
    }

    String address() {
        return HOST + ":" + port;
    }

    /** Returns how many connections of clients it has accepted since its start. Any thread may call it. */
    long acceptedConnections() {
        try {
            List<List<String>> table = statistics();
            List<String> frontend = table.stream()
                    .filter(row -> row.get(0).equals(PROXY) && row.get(1).equals("FRONTEND"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("they do not list the frontend"));
            return Long.parseLong(frontend.get(table.get(0).indexOf("conn_tot")));
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the statistics of haproxy: " + e.getMessage(), e);
        }
    }

    /** The first row has the names of the columns. */
    private List<List<String>> statistics() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), statisticsPort)) {
            socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
            socket.getOutputStream().write("show stat\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .map(line -> List.of(line.split(",", -1)))
                    .toList();
        }
    }

    @Override
    public void close() {
        processes.close();
    }
}
