package io.tenure.bench.fault.security;

import io.tenure.bench.fault.members.LoadedCluster;
import io.tenure.bench.process.ClusterCertificates;
import io.tenure.client.security.Credentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A Redis client that keeps writing a key and reading it back. It never retries, and stops at its first failure. Thread-safe. */
final class RedisWriter implements AutoCloseable {
    static final String KEY = "redis";

    private static final long PAUSE_MILLIS = 10;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private Socket socket;
    private BufferedReader in;
    private long writes;
    private String failure;

    @SuppressWarnings("FutureReturnValueIgnored") // The task records its own failure.
    RedisWriter() {
        thread.scheduleWithFixedDelay(this::writeAndRead, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Moves to a port of this machine between two commands, and writes there once before it returns. */
    synchronized void connect(int port, Credentials credentials) throws IOException {
        disconnect();
        socket = ClusterCertificates.sockets(credentials).createSocket("127.0.0.1", port);
        socket.setSoTimeout((int) LoadedCluster.PATIENCE.toMillis());
        socket.setTcpNoDelay(true);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        if (credentials.tokenFile().isPresent()) {
            call(
                    "AUTH",
                    ClusterCertificates.USER + " "
                            + Files.readString(credentials.tokenFile().get()),
                    "+OK");
        }
        writeAndRead();
    }

    private synchronized void writeAndRead() {
        if (socket != null) {
            String value = Long.toString(++writes);
            call("SET", KEY + " " + value, "+OK");
            call("GET", KEY, "$" + value.length(), value);
        }
    }

    private void call(String command, String arguments, String... expectedLines) {
        if (failure != null) {
            return;
        }
        try {
            socket.getOutputStream().write((command + " " + arguments + "\r\n").getBytes(StandardCharsets.UTF_8));
            for (String expected : expectedLines) {
                String line = in.readLine();
                if (!expected.equals(line)) {
                    throw new IOException(
                            line == null ? "the connection was closed" : "got " + line + " instead of " + expected);
                }
            }
        } catch (IOException e) {
            failure = "a Redis " + command + " on port " + socket.getPort() + " failed: " + e.getMessage();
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
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }

    @Override
    public void close() throws IOException {
        thread.shutdownNow();
        disconnect();
    }
}
