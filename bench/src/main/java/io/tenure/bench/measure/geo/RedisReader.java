package io.tenure.bench.measure.geo;

import io.tenure.bench.load.Target;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Sends GET to a Redis port on this machine. Like a pooled Redis client, it has one command in flight on each connection. Keys and
 * values must be ASCII without line breaks, as those of a load are.
 */
final class RedisReader implements Target {
    private static final int TIMEOUT_MILLIS = 20_000;

    private final int port;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

    private record Connection(Socket socket, BufferedReader in) {}

    RedisReader(int port) {
        this.port = port;
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this client only reads"));
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        Connection connection = idle.pollFirst();
                        return get(connection != null ? connection : connect(), key);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    }
                },
                threads);
    }

    private Connection connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return new Connection(
                socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)));
    }

    private String get(Connection connection, String key) throws IOException {
        try {
            String command = "*2\r\n$3\r\nGET\r\n$" + key.length() + "\r\n" + key + "\r\n";
            connection.socket.getOutputStream().write(command.getBytes(StandardCharsets.US_ASCII));
            String head = readLine(connection);
            if (!head.startsWith("$")) {
                throw new IOException("the Redis port answered " + head);
            }
            String value = head.equals("$-1") ? null : readLine(connection);
            idle.addFirst(connection);
            return value;
        } catch (IOException e) {
            connection.socket.close();
            throw e;
        }
    }

    private static String readLine(Connection connection) throws IOException {
        String line = connection.in.readLine();
        if (line == null) {
            throw new IOException("the Redis port closed the connection");
        }
        return line;
    }

    @Override
    public Failure failure(Throwable error) {
        return Failure.NOT_DONE;
    }

    /** Call it when no read is in flight. */
    @Override
    public void close() {
        threads.shutdownNow();
        try {
            for (Connection connection : idle) {
                connection.socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
