package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import io.tenure.protocol.MachineId;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Suspends nodes like virtual machines: the process and its monotonic clock stop, and its peers lose contact. The wall
 * clock may stop too. It needs Linux and a C compiler.
 */
final class Hypervisor implements NodeEnvironment, AutoCloseable {
    static final int NODES = 3;

    private final Path directory;
    private final RelayNet net = new RelayNet(1);
    private final List<Integer> ports = FreePorts.find(4 * NODES);
    private final long[] hiddenNanos = new long[NODES];
    private long suspendedNanos;
    private boolean stopsWallClock;
    private Duration delay = Duration.ZERO;

    Hypervisor(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        Process compiler = new ProcessBuilder(
                        "cc",
                        "-Wall",
                        "-Werror",
                        "-shared",
                        "-fPIC",
                        "-o",
                        library().toString(),
                        "src/test/resources/stopped-clock.c",
                        "-ldl")
                .redirectErrorStream(true)
                .start();
        String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(compiler.waitFor()).as(output).isZero();
        for (int id = 0; id < NODES; id++) {
            writeHiddenTime(id);
        }
    }

    /** Call it before the nodes start. */
    void stopWallClocksToo() {
        stopsWallClock = true;
    }

    boolean stopsWallClocks() {
        return stopsWallClock;
    }

    /** Puts the nodes 10 ms apart. Call it before they start. */
    void moveApart() {
        delay = Duration.ofMillis(5);
        reconnect();
    }

    int etcdPort(int id) {
        return ports.get(3 * NODES + id);
    }

    int redisPort(int id) {
        return ports.get(3 * id);
    }

    int redisClusterPort(int id) {
        return ports.get(3 * id + 1);
    }

    int httpPort(int id) {
        return ports.get(3 * id + 2);
    }

    @Override
    public List<String> settings(int id) {
        return List.of(
                "redis: {port: " + redisPort(id) + ", clusterPort: " + redisClusterPort(id) + "}",
                "http: {port: " + httpPort(id) + "}",
                "etcd: {port: " + etcdPort(id) + "}");
    }

    @Override
    public int peerPort(int from, int to, int peerPort) throws IOException {
        return net.open("node" + from, "node" + to, peerPort);
    }

    @Override
    public List<String> command(int id, List<String> usual) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "LD_PRELOAD=" + library(),
                "STOPPED_CLOCK_FILE=" + clockFile(id),
                "STOPS_WALL_CLOCK=" + stopsWallClock,
                usual.getFirst(),
                "-D" + MachineId.PROPERTY + "=" + machineOf(id)));
        command.addAll(usual.subList(1, usual.size()));
        return command;
    }

    static String machineOf(int id) {
        return "machine" + id;
    }

    /** Returns the wall clock of a node's machine, if that stops in a suspension. */
    long stoppingClockMillis(int id) {
        return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(hiddenNanos[id]);
    }

    void suspend(ProcessCluster cluster, int id) throws IOException, InterruptedException {
        cluster.pause(id);
        for (int other : cluster.ids()) {
            net.set("node" + id, "node" + other, LinkConditions.FREE.with(Cut.HOLD));
            net.set("node" + other, "node" + id, LinkConditions.FREE.with(Cut.HOLD));
        }
        suspendedNanos = System.nanoTime();
    }

    /** Resumes the node with the time that it had. Its peers stay cut off until {@link #reconnect}. */
    void resume(ProcessCluster cluster, int id) throws IOException, InterruptedException {
        hiddenNanos[id] += System.nanoTime() - suspendedNanos;
        writeHiddenTime(id);
        cluster.resume(id);
    }

    void reconnect() {
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                net.set("node" + from, "node" + to, LinkConditions.delayed(delay));
            }
        }
    }

    private void writeHiddenTime(int id) throws IOException {
        // The node has mapped the file, so it must not be truncated.
        Files.write(
                clockFile(id),
                ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putLong(hiddenNanos[id])
                        .array(),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    private Path library() {
        return directory.resolve("stopped-clock.so");
    }

    private Path clockFile(int id) {
        return directory.resolve("clock" + id);
    }

    @Override
    public void close() {
        net.close();
    }
}
