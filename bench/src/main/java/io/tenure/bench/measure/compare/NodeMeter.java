package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.Footprint;
import io.tenure.bench.harness.process.HeapAllocation;
import io.tenure.bench.harness.process.ThreadState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Measures the CPU time and memory that a cluster uses during one window. Not thread-safe. */
final class NodeMeter implements AutoCloseable {
    /** The CPU time of the network thread of Tenure's leader for one operation. */
    static final String NETWORK_MICROS = "network_thread_us";

    /** The CPU time of all nodes and the client for one operation. */
    static final String TOTAL_MICROS = "total_cpu_us";

    private static final double OPERATIONS = 100_000;

    private final ComparedCluster cluster;
    private final DriverProcess client;
    private final List<HeapAllocation> heaps = new ArrayList<>();
    private final OptionalInt leader;
    private final Optional<ThreadState> networkThread;
    private long networkNanos;
    private long clientNanos;
    private Duration cpuBefore;
    private long[] allocatedBefore;
    private Duration cpu;
    private long[] allocated;
    /** A failure to read a counter. It is thrown only after the window, when the client has finished. */
    private IOException failure;

    /** Attaches to the nodes' JVMs. That costs them CPU time, so create the meter well before the window opens. */
    NodeMeter(ComparedCluster cluster, DriverProcess client) throws IOException {
        this.client = client;
        this.cluster = cluster;
        leader = cluster.leader();
        networkThread = leader.isPresent()
                ? ThreadState.of(cluster.node(leader.getAsInt()).pid(), ThreadState.NETWORK)
                : Optional.empty();
        try {
            for (int id : cluster.ids()) {
                HeapAllocation.of(cluster.node(id).pid()).ifPresent(heaps::add);
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    void begin() {
        clientNanos = client.cpuNanos();
        networkNanos = networkNanosSoFar();
        cpuBefore = cluster.cpuTime();
        allocatedBefore = allocatedSoFar();
    }

    void end() {
        clientNanos = client.cpuNanos() - clientNanos;
        networkNanos = networkNanosSoFar() - networkNanos;
        cpu = cluster.cpuTime().minus(cpuBefore);
        allocated = allocatedSoFar();
        Arrays.setAll(allocated, node -> allocated[node] - allocatedBefore[node]);
    }

    private long networkNanosSoFar() {
        try {
            return networkThread.isPresent() ? networkThread.get().cpuNanos() : 0;
        } catch (IOException e) {
            failure = e;
            return 0;
        }
    }

    private long[] allocatedSoFar() {
        long[] bytes = new long[heaps.size()];
        try {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = heaps.get(i).bytes();
            }
        } catch (IOException e) {
            failure = e;
        }
        return bytes;
    }

    /** Adds the resource use during the finished window to the client's figures. */
    void report(Map<String, Double> figures) throws IOException, InterruptedException {
        double operations = figures.get("ops");
        figures.put("cpu_s_per_100k", cpu.toMillis() / 1e3 * OPERATIONS / operations);
        figures.put(TOTAL_MICROS, (cpu.toNanos() + clientNanos) / 1e3 / operations);
        if (networkNanos > 0 && leader.equals(cluster.leader())) {
            figures.put(NETWORK_MICROS, networkNanos / 1e3 / operations);
        }
        double resident = 0;
        for (int id : cluster.ids()) {
            if (!cluster.node(id).isRunning()) {
                throw new IOException("node " + id + " has ended; its output: "
                        + cluster.node(id).lastWords());
            }
            resident += Footprint.residentBytes(cluster.node(id).pid());
        }
        if (failure != null) {
            throw failure;
        }
        figures.put("resident_mib", resident / cluster.ids().size() / (1 << 20));
        if (allocated.length > 0) {
            LongSummaryStatistics nodes = Arrays.stream(allocated).summaryStatistics();
            figures.put("allocated_most_b", nodes.getMax() / operations);
            figures.put("allocated_least_b", nodes.getMin() / operations);
        }
    }

    @Override
    public void close() throws IOException {
        for (HeapAllocation heap : heaps) {
            heap.close();
        }
    }
}
