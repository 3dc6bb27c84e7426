package io.tenure.bench.measure.redis;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.measure.ProcessGroup;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.NodeProcess;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A Redis primary with two replicas on free loopback ports. They end on {@link #close}, or when this JVM exits. */
final class RedisServers implements AutoCloseable {
    private static final int SERVERS = 3;

    private final List<Integer> ports;
    private final ProcessGroup processes = new ProcessGroup();

    /** The values of Redis's {@code appendfsync} setting. */
    enum Fsync {
        ALWAYS,
        EVERYSEC;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    RedisServers() throws IOException {
        ports = FreePorts.find(SERVERS);
    }

    /**
     * Starts the servers, and waits until both replicas acknowledge writes.
     *
     * @return the version of Redis
     * @throws IOException if Redis cannot be started or does not become ready
     */
    String start(String program, Fsync ofReplicas, Path directory) throws IOException, InterruptedException {
        for (int id = 0; id < SERVERS; id++) {
            Path own = Files.createDirectories(directory.resolve("redis" + id));
            List<String> command = new ArrayList<>(List.of(program, "--dir", own.toString()));
            command.addAll(
                    List.of("--bind", "127.0.0.1", "--port", ports.get(id).toString()));
            Fsync fsync = id == 0 ? Fsync.ALWAYS : ofReplicas;
            command.addAll(List.of("--appendonly", "yes", "--appendfsync", fsync.word(), "--save", ""));
            command.addAll(List.of("--repl-diskless-sync-delay", "0"));
            if (id > 0) {
                command.addAll(List.of("--replicaof", "127.0.0.1", Integer.toString(port())));
            }
            processes.start(command, directory.resolve("redis" + id + ".out"));
        }
        try {
            return Await.await(Await.TIMEOUT, this::versionIfReady, () -> "two replicas that acknowledge");
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private String versionIfReady() {
        for (int id = 0; id < SERVERS; id++) {
            NodeProcess process = processes.get(id);
            if (!process.isRunning()) {
                throw new IllegalStateException("a server has ended; its output: " + process.lastWords());
            }
        }
        try (RespClient client = new RespClient(port())) {
            client.call("SET", "ready", "yes");
            return client.call("WAIT", "2", "100").equals(":2")
                    ? client.call("INFO", "server").replaceAll("(?s).*redis_version:(\\S+).*", "$1")
                    : null;
        } catch (IOException e) {
            return null; // The server is not listening yet.
        }
    }

    /** Returns the primary's port. */
    int port() {
        return ports.get(0);
    }

    @Override
    public void close() {
        processes.close();
    }
}
