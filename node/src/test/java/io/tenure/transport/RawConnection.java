package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.HashSet;
import java.util.Set;

/** A blocking socket with which a test sends arbitrary frames and bytes. */
public final class RawConnection implements AutoCloseable {
    private static final int ANSWER_MILLIS_MAX = 25_000;

    private final Socket socket;
    private final DataInputStream input;
    private final DataOutputStream output;

    public RawConnection(InetSocketAddress server) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), server.getPort()));
    }

    public RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(ANSWER_MILLIS_MAX);
        input = new DataInputStream(socket.getInputStream());
        output = new DataOutputStream(socket.getOutputStream());
    }

    public static Hello.Builder clientHello() {
        return Hello.newBuilder().setProtocolVersion(ProtocolVersion.CURRENT).setRole(ConnectionRole.CLIENT);
    }

    public void bytes(byte[] bytes) throws IOException {
        output.write(bytes);
    }

    public void send(MessageLite message) throws IOException {
        output.writeInt(message.getSerializedSize());
        message.writeTo(output);
    }

    public <M> M receive(Parser<M> parser) throws IOException {
        byte[] message = new byte[input.readInt()];
        input.readFully(message);
        return parser.parseFrom(message);
    }

    /** Returns the IDs of the next {@code count} responses, which must all be DONE. */
    public Set<Long> doneIds(int count) {
        Set<Long> ids = new HashSet<>();
        try {
            for (int i = 0; i < count; i++) {
                ClientReply reply = receive(ClientReply.parser());
                assertThat(reply.getOutcome()).isEqualTo(Outcome.DONE);
                ids.add(reply.getId());
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return ids;
    }

    public HelloReply hello(Hello hello) throws IOException {
        send(hello);
        return receive(HelloReply.parser());
    }

    /** Reads until the remote side closes the connection, and throws if that times out. */
    public boolean isClosedByOtherSide() throws IOException {
        try {
            while (input.read() >= 0) {
                // Discard the remaining input.
            }
            return true;
        } catch (SocketException e) {
            // The remote side closed with unread input, which resets the connection.
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
