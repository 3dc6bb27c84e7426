package io.tenure.bench.measure.geo;

import io.tenure.bench.load.Target;
import io.tenure.client.logic.Result.Failure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Sends commands to a Redis port. Like a pooled Redis client, it has one command in flight on each connection. Keys and
 * values must be ASCII.
 */
final class RedisTarget implements Target {
    private static final int TIMEOUT_MILLIS = 20_000;

    private final InetSocketAddress address;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

    private record Connection(Socket socket, BufferedReader in) {}

    RedisTarget(int port) {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    RedisTarget(InetSocketAddress address) {
        this.address = address;
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return send("SET", key, value);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return send("GET", key);
    }

    @Override
    public CompletableFuture<Judged> increment(String key) {
        return send("INCR", key).thenApply(sum -> new Judged(true, 0));
    }

    private CompletableFuture<String> send(String... words) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        Connection connection = idle.pollFirst();
                        return call(connection != null ? connection : connect(), words);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    }
                },
                threads);
    }

    private Connection connect() throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return new Connection(
                socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)));
    }

    private String call(Connection connection, String... words) throws IOException {
        try {
            StringBuilder command = new StringBuilder("*" + words.length + "\r\n");
            for (String word : words) {
                command.append('$')
                        .append(word.length())
                        .append("\r\n")
                        .append(word)
                        .append("\r\n");
            }
            connection.socket.getOutputStream().write(command.toString().getBytes(StandardCharsets.US_ASCII));
            String head = readLine(connection);
            if (head.startsWith("-")) {
                throw new IOException("the Redis port answered " + head);
            }
            String value = head.startsWith("$") && !head.equals("$-1") ? readLine(connection) : null;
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
        return Failure.UNKNOWN;
    }

    /** Call it when no command is in flight. */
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
