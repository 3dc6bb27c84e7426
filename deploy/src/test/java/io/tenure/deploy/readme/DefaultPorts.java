package io.tenure.deploy.readme;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;

/** The ports that the manual's local clusters use. Tests that need them take turns, also across processes. */
public final class DefaultPorts implements AutoCloseable {
    public static final int BASE = 7000;

    /** How far the ports of the first four nodes are above the base port. */
    public static final List<Integer> OFFSETS = IntStream.of(100, 200, 260, 270, 280, 290)
            .flatMap(first -> IntStream.range(first, first + 4))
            .boxed()
            .toList();

    private final FileChannel lockFile;

    /** Waits until no other test of this user has the ports. */
    public DefaultPorts() throws IOException {
        Path file = Path.of(
                System.getProperty("java.io.tmpdir"), "tenure-default-ports-" + System.getProperty("user.name"));
        lockFile = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        lockFile.lock();
    }

    /** Returns the ports on which a program listens. */
    public List<Integer> inUse() {
        return OFFSETS.stream()
                .map(offset -> BASE + offset)
                .filter(DefaultPorts::isInUse)
                .toList();
    }

    static boolean isInUse(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false; // The connection was refused.
        }
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
