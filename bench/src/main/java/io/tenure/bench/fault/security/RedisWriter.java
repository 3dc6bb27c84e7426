package io.tenure.bench.fault.security;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A Redis client that keeps writing a key and reading it back. It never retries, and stops at its first failure.
 * Thread-safe.
 */
final class RedisWriter implements AutoCloseable {
    static final String KEY = "redis";

    private static final long PAUSE_MILLIS = 10;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private RespClient client;
    private int port;
    private long writes;
    private String failure;

    @SuppressWarnings("FutureReturnValueIgnored") // The task records its own failure.
    RedisWriter() {
        thread.scheduleWithFixedDelay(this::writeAndRead, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Moves to a port of this machine between two commands, and writes there once before it returns. */
    synchronized void connect(int port, Credentials credentials) throws IOException {
        disconnect();
        this.port = port;
        Socket socket = ClusterCertificates.sockets(credentials).createSocket("127.0.0.1", port);
        client = new RespClient(socket);
        socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
        if (credentials.tokenFile().isPresent()) {
            String token = Files.readString(credentials.tokenFile().get()).strip();
            expect("+OK", "AUTH", ClusterCertificates.USER, token);
        }
        writeAndRead();
    }

    private synchronized void writeAndRead() {
        if (client != null) {
            String value = Long.toString(++writes);
            expect("+OK", "SET", KEY, value);
            expect('"' + value + '"', "GET", KEY);
        }
    }

    private void expect(String expected, String... command) {
        if (failure != null) {
            return;
        }
        try {
            String reply = client.call(command);
            if (!expected.equals(reply)) {
                throw new IOException("got " + reply + " instead of " + expected);
            }
        } catch (IOException e) {
            failure = "a Redis " + command[0] + " on port " + port + " failed: " + e.getMessage();
        }
    }

    /** Stops writing, and returns the failure, if there was one. */
    synchronized List<String> finish(Consumer<String> progress) throws IOException {
        disconnect();
        if (failure != null) {
            return List.of(failure);
        }
        progress.accept("the Redis client wrote and read back " + writes + " values");
        return List.of();
    }

    private synchronized void disconnect() throws IOException {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() throws IOException {
        thread.shutdownNow();
        disconnect();
    }
}
