package io.tenure.bench.harness.process;

import com.google.protobuf.MessageLite;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import javax.net.SocketFactory;

/**
 * A client connection to exactly one node. The SDK cannot do this, because it follows the leader and its status call
 * waits for every node. One thread may send while another receives.
 */
public final class NodeConnection implements Closeable {
    private static final int REPLY_BYTES_MAX = Limits.clientFrameBytesMax(Limits.VALUE_BYTES_MAX_HIGHEST);

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** Connects to a node on this machine; see {@link #NodeConnection(HostPort, Duration)}. */
    public NodeConnection(int port, Duration timeout) throws IOException {
        this(new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), port), timeout);
    }

    /**
     * Connects to a node and performs the handshake.
     *
     * @param timeout applies to connecting and to each response
     * @throws IOException if the node is unreachable or refuses the handshake
     */
    public NodeConnection(HostPort address, Duration timeout) throws IOException {
        this(address, timeout, SocketFactory.getDefault());
    }

    /** Connects with a socket from {@code sockets}, which may use TLS. */
    NodeConnection(HostPort address, Duration timeout, SocketFactory sockets) throws IOException {
        this(address, timeout, sockets, MachineId.current());
    }

    /** Connects like a client on the machine with this {@link MachineId}. */
    public NodeConnection(HostPort address, Duration timeout, SocketFactory sockets, long machineId)
            throws IOException {
        socket = sockets.createSocket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(address.resolve(), (int) timeout.toMillis());
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            out = new DataOutputStream(socket.getOutputStream());
            write(Hello.newBuilder()
                    .setProtocolVersion(ProtocolVersion.CURRENT)
                    .setRole(ConnectionRole.CLIENT)
                    .setMachineId(machineId)
                    .build());
            HelloReply hello = HelloReply.parseFrom(read());
            if (!hello.getAccepted()) {
                throw new IOException("refused: " + hello.getReason());
            }
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** Sends a request without waiting for its response. */
    public void send(ClientRequest request) throws IOException {
        write(request);
    }

    /** Returns the next response, which may belong to any request in flight. */
    public ClientReply receive() throws IOException {
        return ClientReply.parseFrom(read());
    }

    private void write(MessageLite message) throws IOException {
        byte[] bytes = message.toByteArray();
        out.writeInt(bytes.length);
        out.write(bytes);
        out.flush();
    }

    private byte[] read() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > REPLY_BYTES_MAX) {
            throw new IOException("a frame of " + length + " bytes");
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("closed inside a frame");
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
