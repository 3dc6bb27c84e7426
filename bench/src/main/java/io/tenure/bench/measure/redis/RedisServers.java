package io.tenure.bench.measure.redis;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.measure.compare.ShutdownHooks;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.NodeProcess;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;

/** A Redis primary with two replicas on free loopback ports. They end on {@link #close}, or when this JVM exits. */
final class RedisServers implements AutoCloseable {
    private static final int SERVERS = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<Integer> ports;
    private final List<NodeProcess> processes = new CopyOnWriteArrayList<>();
    private final Thread hook = new Thread(this::destroy, "kill-redis");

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
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /**
     * Starts the servers, and waits until both replicas acknowledge writes.
     *
     * @return the version of Redis
     * @throws IOException if Redis cannot be started or does not become ready
     */
    String start(String program, Fsync ofReplicas, Path folder) throws IOException, InterruptedException {
        for (int id = 0; id < SERVERS; id++) {
            Path own = Files.createDirectories(folder.resolve("redis" + id));
            List<String> command = new ArrayList<>(List.of(program, "--dir", own.toString()));
            command.addAll(
                    List.of("--bind", "127.0.0.1", "--port", ports.get(id).toString()));
            Fsync fsync = id == 0 ? Fsync.ALWAYS : ofReplicas;
            command.addAll(List.of("--appendonly", "yes", "--appendfsync", fsync.word(), "--save", ""));
            command.addAll(List.of("--repl-diskless-sync-delay", "0"));
            if (id > 0) {
                command.addAll(List.of("--replicaof", "127.0.0.1", Integer.toString(port())));
            }
            NodeProcess process = new NodeProcess(command, folder.resolve("redis" + id + ".out"));
            process.start();
            processes.add(process);
        }
        try {
            return Await.await(PATIENCE, this::versionIfReady, () -> "two replicas that acknowledge");
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private String versionIfReady() {
        for (NodeProcess process : processes) {
            if (!process.isRunning()) {
                throw new IllegalStateException("a server has ended; it said: " + process.lastWords());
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

    int port() {
        return ports.get(0);
    }

    /** Also the children that write their files anew. */
    private void destroy() {
        for (NodeProcess process : processes) {
            if (process.isRunning()) {
                List<ProcessHandle> children = ProcessHandle.of(process.pid()).stream()
                        .flatMap(ProcessHandle::children)
                        .toList();
                process.destroy();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    @Override
    public void close() {
        ShutdownHooks.remove(hook);
        destroy();
        try {
            for (NodeProcess process : processes) {
                process.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
