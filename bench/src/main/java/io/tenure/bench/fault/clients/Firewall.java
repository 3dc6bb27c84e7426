package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the clients from the nodes' advertised addresses, without root. The nodes advertise a host name, which their
 * JVMs resolve to the address at which they listen. The clients' JVM resolves it to another loopback address. There,
 * each client port has a listener with a full backlog, so Linux drops all attempts to connect without an answer.
 */
final class Firewall implements AutoCloseable {
    static final String HOST = "members.tenure.test";

    static final NodeEnvironment ENVIRONMENT = new NodeEnvironment() {
        @Override
        public String advertisedHost() {
            return HOST;
        }
    };

    private static final int SILENCE_MILLIS = 300;
    private static final int BACKLOG_MAX = 16;

    private final List<Closeable> sockets = new ArrayList<>();

    /** Returns the plan of nodes that reach each other at {@link #HOST}. */
    static ClusterPlan inside(ClusterPlan plan) throws IOException {
        Path file = Files.createDirectories(plan.folder()).resolve("hosts");
        return plan.withJvmOption(resolveTo(NodeEnvironment.LISTENING_HOST, file));
    }

    /** Returns the option for the clients' JVM, which is valid until this JVM exits. */
    static String outside() throws IOException {
        Path file = Files.createTempFile("tenure-hosts-", "");
        file.toFile().deleteOnExit();
        return resolveTo(NodeEnvironment.HIDDEN_HOST, file);
    }

    private static String resolveTo(String address, Path hostsFile) throws IOException {
        Files.write(hostsFile, List.of("127.0.0.1 localhost", address + " " + HOST));
        return "-Djdk.net.hosts.file=" + hostsFile.toAbsolutePath();
    }

    /** Silences the advertised addresses for this JVM, which must have the option of {@link #outside}. */
    void block(ProcessCluster cluster) throws IOException {
        InetAddress hidden = InetAddress.getByName(NodeEnvironment.HIDDEN_HOST);
        for (int id : cluster.ids()) {
            ServerSocket listener = new ServerSocket();
            sockets.add(listener);
            InetSocketAddress address = new InetSocketAddress(hidden, cluster.clientPort(id));
            try {
                listener.bind(address, 1);
                fillBacklog(address);
            } catch (IOException e) {
                throw new IOException("cannot block " + address + ", which works only on Linux: " + e.getMessage(), e);
            }
        }
    }

    private void fillBacklog(InetSocketAddress address) throws IOException {
        for (int waiting = 0; waiting < BACKLOG_MAX; waiting++) {
            Socket socket = new Socket();
            sockets.add(socket);
            try {
                socket.connect(address, SILENCE_MILLIS);
            } catch (SocketTimeoutException e) {
                return;
            }
        }
        throw new IOException("it still accepts connections");
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
