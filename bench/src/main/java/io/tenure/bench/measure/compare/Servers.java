package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A running cluster of one system. One thread controls it. Closing it kills the nodes and deletes their files. */
interface Servers extends Closeable {
    List<NodeProcess> nodes();

    /** Whether the nodes are JVMs, which need a long warm-up. */
    boolean isJava();

    /** Returns the one client that speaks the system's own protocol. */
    Target target() throws InterruptedException;

    /** Waits until the nodes have done the work of all earlier requests. Throws if a node has ended. */
    void awaitCaughtUp() throws InterruptedException;

    /** Returns the leader and its term, or empty if the system does not tell. */
    Optional<Leader> leader() throws InterruptedException;

    /** Keeps nodes that poll while they wait from using the cores, or lets them go on. Others need not stop. */
    default void setWaiting(boolean isWaiting) throws IOException, InterruptedException {}

    /** Returns the view through etcd's API, which {@link Setup.Ports#OWN} lacks. */
    default EtcdCluster etcd() {
        throw new IllegalStateException("this cluster has no etcd port");
    }

    /** Returns the processes of the running nodes, and their children, in which Tenure runs Lua scripts. */
    default List<Long> pids() {
        return nodes().stream()
                .filter(NodeProcess::isRunning)
                .flatMap(node -> ProcessHandle.of(node.pid()).stream())
                .flatMap(node -> Stream.concat(Stream.of(node), node.children()))
                .map(ProcessHandle::pid)
                .toList();
    }

    /** Returns the CPU time of the nodes since their start, in steps of 10 ms. It includes threads that have ended. */
    default double cpuMicros() {
        return nodes().stream().mapToLong(node -> node.cpuTime().toNanos()).sum() / 1e3;
    }
}
