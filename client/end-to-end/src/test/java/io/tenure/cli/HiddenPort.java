package io.tenure.cli;

import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.transport.RawConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The advertised client address of a node that listens at the same port of 127.0.0.1. Only other nodes get through. A
 * client finds another cluster there, with the same name and node ID.
 */
final class HiddenPort implements AutoCloseable {
    static final String HOST = "127.0.0.2";

    /** The connections on which a client has sent a request to the other cluster. */
    final AtomicInteger misled = new AtomicInteger();

    /** The port to which clients are forwarded instead, as by {@code ssh -L}, or 0. */
    volatile int forwardedPort;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket server = new ServerSocket();
    private final HelloReply otherCluster;

    HiddenPort(String clusterId, int nodeId, int port) throws IOException {
        otherCluster = HelloReply.newBuilder()
                .setAccepted(true)
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setClusterId(clusterId)
                .setNodeId(nodeId)
                .setIncarnation(42)
                .setKeyBytesMax(4096)
                .setValueBytesMax(1 << 20)
                .build();
        server.bind(new InetSocketAddress(HOST, port));
        untilClosed(() -> {
            while (true) {
                Socket socket = server.accept();
                untilClosed(() -> serve(socket));
            }
        });
    }

    private long serve(Socket socket) throws IOException {
        try (RawConnection caller = new RawConnection(socket)) {
            Hello hello = caller.receive(Hello.parser());
            boolean isFromNode = hello.getTunneled() || hello.getPurpose() == ConnectionPurpose.FORWARDING;
            int port = isFromNode ? server.getLocalPort() : forwardedPort;
            if (port == 0) {
                caller.send(otherCluster);
                return misled.addAndGet(socket.getInputStream().read() < 0 ? 0 : 1);
            }
            Socket node = new Socket(InetAddress.getLoopbackAddress(), port);
            new RawConnection(node).send(hello);
            untilClosed(() -> copy(node, socket));
            return copy(socket, node);
        }
    }

    private static long copy(Socket from, Socket to) throws IOException {
        try (to) {
            from.setSoTimeout(0);
            to.setTcpNoDelay(true);
            return from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    /** The work ends with an exception when its socket closes, which the other side then notices. */
    private void untilClosed(Callable<Long> work) {
        var _ = threads.submit(work);
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
