package io.tenure.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Passes connections from the nodes' advertised address to their bind address. */
final class LoopbackProxy implements AutoCloseable {
    static final String BIND_ADDRESS = "127.0.0.2";

    final AtomicLong bytes = new AtomicLong();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> servers = new ArrayList<>();

    private final int delayMillis;

    /** Each read waits for {@code delayMillis}, which suits only light traffic. */
    LoopbackProxy(int delayMillis) {
        this.delayMillis = delayMillis;
    }

    void forward(int port) throws IOException {
        ServerSocket server = new ServerSocket();
        servers.add(server);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        untilClosed(() -> {
            while (true) {
                Socket caller = server.accept();
                untilClosed(() -> serve(caller, port));
            }
        });
    }

    private Void serve(Socket caller, int port) throws IOException {
        try (caller) {
            Socket node = new Socket(BIND_ADDRESS, port);
            untilClosed(() -> copy(node, caller));
            return copy(caller, node);
        }
    }

    private Void copy(Socket from, Socket to) throws IOException {
        try (to) {
            byte[] buffer = new byte[8192];
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                bytes.addAndGet(length);
                LockSupport.parkNanos(delayMillis * 1_000_000L);
                to.getOutputStream().write(buffer, 0, length);
            }
            return null;
        }
    }

    private void untilClosed(Callable<Void> work) {
        var _ = threads.submit(work);
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
        threads.shutdown();
    }
}
