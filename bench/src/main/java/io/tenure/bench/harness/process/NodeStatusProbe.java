package io.tenure.bench.harness.process;

import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import javax.net.SocketFactory;

/** Requests the status of one node, over a connection that is reused until it fails. Thread-safe. */
public final class NodeStatusProbe {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final HostPort address;
    private SocketFactory sockets = SocketFactory.getDefault();
    private NodeConnection connection;
    private long asked;

    public NodeStatusProbe(HostPort address) {
        this.address = address;
    }

    /** Returns the node's status, or nothing if the node does not respond within 500 ms. */
    public synchronized Optional<NodeStatus> ask() {
        try {
            if (connection == null) {
                connection = new NodeConnection(address, TIMEOUT, sockets);
            }
            asked++;
            connection.send(ClientRequest.newBuilder()
                    .setId(asked)
                    .setStatus(StatusRequest.getDefaultInstance())
                    .build());
            ClientReply reply = connection.receive();
            if (reply.getId() != asked || !reply.hasStatus()) {
                throw new IOException("unexpected response to a status request: " + reply);
            }
            return Optional.of(reply.getStatus());
        } catch (IOException e) {
            // The node is down, starting or busy.
            close();
            return Optional.empty();
        }
    }

    /** Drops the connection, and makes the next ones with these sockets. */
    synchronized void connectWith(SocketFactory newSockets) {
        close();
        sockets = newSockets;
    }

    /** Closes the connection. The next request reconnects. */
    public synchronized void close() {
        if (connection != null) {
            try {
                connection.close();
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            } finally {
                connection = null;
            }
        }
    }
}
