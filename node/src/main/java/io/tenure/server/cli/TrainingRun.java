package io.tenure.server.cli;

import io.tenure.command.CommandProcess;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.server.TenureNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a cluster of two nodes in this process until its first write, so that the launcher's scripts can record which
 * classes belong in a node's class data archive. The nodes use free loopback ports, and leave their data in the working
 * directory. The exit code is 0 if the requests succeeded.
 */
final class TrainingRun {
    /** Selects this run. It has no main method, because the JDK packages are opened only with {@code java -jar}. */
    static final String PROPERTY = "tenure.training";

    private static final String HOST = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 30_000;

    private record Ports(int peer, int client, int redis, int http) {}

    private TrainingRun() {}

    /** Returns the exit code. The nodes keep running until the process exits. */
    static int run() {
        return CommandProcess.run("tenure", Main.REFUSED, new String[] {"--conf", "unused"}, (out, err, words) -> {
            try {
                Main.commandLine(TenureNode::start, words).parseArgs(words);
                runCluster();
                return 0;
            } catch (IOException | RuntimeException | Error e) {
                // Without an exit, the threads of a node would keep the process alive.
                e.printStackTrace(err);
                return Main.REFUSED;
            }
        });
    }

    private static void runCluster() throws IOException {
        CompilerDirectives.areNeeded();
        List<Ports> nodes = findFreePorts();
        for (int id = 0; id < nodes.size(); id++) {
            TenureNode.start(settings(id, nodes));
        }
        // One of the two forwards its requests to the other's client port.
        for (Ports node : nodes) {
            expect("+OK", node.redis(), "SET key value\r\n");
            expect("$5", node.redis(), "GET key\r\n");
            expect(" 200 ", node.http(), "GET /livez HTTP/1.0\r\n\r\n");
        }
    }

    private static Settings settings(int id, List<Ports> nodes) {
        List<String> members = new ArrayList<>();
        for (Ports node : nodes) {
            members.add("  - {id: %s, peer: '%s:%s', client: '%2$s:%s'}"
                    .formatted(members.size(), HOST, node.peer(), node.client()));
        }
        Ports own = nodes.get(id);
        return Settings.parse("training.yaml", """
                nodeId: %s
                clusterId: training
                dataDir: training
                redis: {port: %s, timeoutMillis: %s, scripts: false}
                http: {port: %s}
                members:
                %s
                """.formatted(
                        id, own.redis(), TIMEOUT_MILLIS, own.http(), String.join("\n", members)));
    }

    private static List<Ports> findFreePorts() throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            return List.of(
                    new Ports(hold(held), hold(held), hold(held), hold(held)),
                    new Ports(hold(held), hold(held), hold(held), hold(held)));
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static int hold(List<ServerSocket> held) throws IOException {
        ServerSocket socket = new ServerSocket(0, 0, address(0).getAddress());
        held.add(socket);
        return socket.getLocalPort();
    }

    private static InetSocketAddress address(int port) throws IOException {
        return new HostPort(HOST, port).resolve();
    }

    private static void expect(String expected, int port, String request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(address(port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            if (reply == null || !reply.contains(expected)) {
                throw new IOException("the reply to " + request.strip() + " was " + reply);
            }
        }
    }
}
