package io.tenure.server.training;

import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.server.TenureNode;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cluster inside this process, on free loopback ports. Its nodes keep their data when it is closed. */
final class TrainingCluster implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    static final String ID = "training";

    /** The limit on each request. It is long, because the training may have the lowest priority on a busy machine. */
    static final int TIMEOUT_MILLIS = 30_000;

    record Addresses(HostPort peer, HostPort client, HostPort redis, HostPort http, HostPort etcd) {}

    private final List<Addresses> addresses = new ArrayList<>();
    private final List<TenureNode> nodes = new ArrayList<>();

    /** Starts the nodes, and adds these lines of YAML to the settings of each. */
    void start(int size, Path directory, String moreSettings) throws IOException {
        findFreePorts(size);
        for (int id = 0; id < size; id++) {
            nodes.add(TenureNode.start(Settings.parse(
                    directory.resolve("training.yaml").toString(), settings(id, directory) + moreSettings)));
        }
    }

    /** The addresses of the nodes, by their IDs. */
    List<Addresses> addresses() {
        return addresses;
    }

    /** Asks this node to hand over its leadership, if it has it. */
    void transferLeadership(int id) {
        nodes.get(id).transferLeadership();
    }

    /** Returns a path as a string of YAML. */
    static String quoted(Path path) {
        return "'" + path.toAbsolutePath().toString().replace("'", "''") + "'";
    }

    private String settings(int id, Path directory) {
        List<String> members = new ArrayList<>();
        for (Addresses node : addresses) {
            members.add("  - {id: %s, peer: '%s', client: '%s'}".formatted(members.size(), node.peer(), node.client()));
        }
        Addresses own = addresses.get(id);
        return """
                nodeId: %s
                clusterId: %s
                dataDir: %s
                redis: {port: %s, timeoutMillis: %s, scripts: false}
                http: {port: %s}
                etcd: {port: %s}
                members:
                %s
                """.formatted(
                        id,
                        ID,
                        quoted(directory),
                        own.redis().port(),
                        TIMEOUT_MILLIS,
                        own.http().port(),
                        own.etcd().port(),
                        String.join("\n", members));
    }

    private void findFreePorts(int size) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            while (addresses.size() < size) {
                addresses.add(new Addresses(hold(held), hold(held), hold(held), hold(held), hold(held)));
            }
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static HostPort hold(List<ServerSocket> held) throws IOException {
        ServerSocket socket =
                new ServerSocket(0, 0, new HostPort(HOST, 0).resolve().getAddress());
        held.add(socket);
        return new HostPort(HOST, socket.getLocalPort());
    }

    @Override
    public void close() {
        nodes.forEach(TenureNode::close);
    }
}
