package io.tenure.processes.fuzz;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenure.fuzz.Choices;
import io.tenure.fuzz.FramedBytes;
import io.tenure.fuzz.Spoiler;
import io.tenure.protocol.proto.Hello;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** Repeatedly connects to one port and sends fuzzed frames, until the frame budget is used up. */
abstract class PortFuzzer implements Callable<List<String>> {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int PROBLEMS_MAX = 5;
    private static final int BAD_HANDSHAKE_FRAMES_MAX = 4;
    private static final int BAD_HANDSHAKE_ONCE_IN = 4;

    final Choices choices;
    private final int port;
    private final AtomicLong framesLeft;
    private final List<String> problems = new ArrayList<>();

    /** The first handshake must be valid, because a node remembers the first incarnation that it sees of a member. */
    private boolean hasConnected;

    /** {@code framesLeft} is the budget that all fuzzers of this kind of port share. */
    PortFuzzer(int port, AtomicLong framesLeft, long seed) {
        this.port = port;
        this.framesLeft = framesLeft;
        this.choices = Choices.by(new SplittableRandom(seed));
    }

    /** Sends the frames, and returns the violations that it observed. */
    @Override
    public List<String> call() {
        while (framesLeft.get() > 0 && problems.size() < PROBLEMS_MAX) {
            try (FrameSocket connection = new FrameSocket(port)) {
                if (hasConnected && choices.onceIn(BAD_HANDSHAKE_ONCE_IN)) {
                    fuzzHandshake(connection);
                } else {
                    fuzzAfterHandshake(connection);
                    hasConnected = true;
                }
            } catch (IOException e) {
                problem("port " + port + ": " + e);
            }
        }
        return problems;
    }

    /** Sends a valid handshake, and then fuzzed frames until the connection ends. */
    abstract void fuzzAfterHandshake(FrameSocket connection) throws IOException;

    /** Returns the handshake to mutate. It must not have the identity that the valid connections use. */
    abstract byte[] handshakeToMutate();

    final void count(int frames) {
        framesLeft.addAndGet(-frames);
    }

    final void problem(String text) {
        problems.add(text);
    }

    /** Sends an invalid handshake, after which the node must close the connection. */
    private void fuzzHandshake(FrameSocket connection) throws IOException {
        byte[] hello = handshakeToMutate();
        byte[] body = java.util.Arrays.copyOfRange(hello, 4, hello.length);
        byte[] mutated = switch (choices.below(4)) {
            case 0 -> framed(choices.bytes(200));
            case 1 -> choices.bytes(200);
            case 2 ->
                ByteBuffer.allocate(8)
                        .putInt((int) choices.number() | 0x40_0000)
                        .putInt(7)
                        .array();
            default -> framed(mutatedHandshake(body));
        };
        byte[][] parts = new byte[1 + choices.below(BAD_HANDSHAKE_FRAMES_MAX)][];
        java.util.Arrays.setAll(parts, i -> i == 0 ? mutated : framed(choices.bytes(60)));
        count(parts.length);
        connection.send(FramedBytes.join(parts));
        // The node may be waiting for the rest of a frame, so signal the end of the input.
        connection.sendEnd();
        connection.drain();
    }

    /**
     * Never sets the rejoining flag, because the node would then accept the mutated incarnation as the member's new
     * one.
     */
    private byte[] mutatedHandshake(byte[] hello) {
        while (true) {
            byte[] mutated = Spoiler.bytes(hello, choices);
            try {
                if (!Hello.parseFrom(mutated).getRejoining()) {
                    return mutated;
                }
            } catch (InvalidProtocolBufferException e) {
                return mutated;
            }
        }
    }

    static byte[] framed(byte[] message) {
        return ByteBuffer.allocate(4 + message.length)
                .putInt(message.length)
                .put(message)
                .array();
    }

    /** A connection to a node on this machine. */
    static final class FrameSocket implements AutoCloseable {
        private final Socket socket = new Socket();
        private final DataInputStream in;
        private final OutputStream out;

        FrameSocket(int port) throws IOException {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
            in = new DataInputStream(new java.io.BufferedInputStream(socket.getInputStream()));
            out = socket.getOutputStream();
        }

        void send(byte[] bytes) throws IOException {
            try {
                out.write(bytes);
            } catch (SocketException e) {
                // The node is allowed to close the connection before it has read everything.
                return;
            }
        }

        void sendEnd() throws IOException {
            try {
                socket.shutdownOutput();
            } catch (SocketException e) {
                return;
            }
        }

        /** The next frame's message, or null at the end. */
        byte[] receive() throws IOException {
            try {
                int first = in.read();
                if (first < 0) {
                    return null;
                }
                int length = first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
                byte[] message = new byte[length];
                in.readFully(message);
                return message;
            } catch (SocketException e) {
                return null;
            }
        }

        /** Reads until the node closes the connection, and times out if it does not. */
        void drain() throws IOException {
            byte[] message;
            do {
                message = receive();
            } while (message != null);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
