package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A new cluster of one of the compared systems. Its processes end on {@link #close}, or when this JVM exits. Not
 * thread-safe.
 */
interface ComparedCluster extends AutoCloseable {
    /** Starts every node, without waiting until it is ready. */
    void startAll() throws IOException;

    List<Integer> ids();

    NodeProcess node(int id);

    /** Restarts a killed node with its existing data. */
    default void restart(int id) throws IOException {
        node(id).start();
    }

    /** Returns how long a restarted node needs to catch up. */
    default Duration restartTime() {
        return Duration.ofSeconds(6);
    }

    /** Returns the leader's ID, or empty if only the system's client can find it. */
    default OptionalInt leader() {
        return OptionalInt.empty();
    }

    /** Returns the leader's term, or empty if it is unknown. */
    default OptionalLong term() throws InterruptedException {
        return OptionalLong.empty();
    }

    /** Returns the command that starts the client process, which runs a {@link Driver}. */
    List<String> driverCommand();

    /** Returns the total CPU time of all nodes. */
    default Duration cpuTime() {
        return ids().stream().map(id -> node(id).cpuTime()).reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns the last output of each node, for an error message. */
    default String lastWords() {
        StringBuilder text = new StringBuilder();
        for (int id : ids()) {
            text.append("node ").append(id);
            text.append(node(id).isRunning() ? " runs" : " does not run").append("; its output:\n");
            text.append(node(id).lastWords()).append('\n');
        }
        return text.toString();
    }

    /** Kills all nodes and keeps their files. */
    @Override
    void close();
}
