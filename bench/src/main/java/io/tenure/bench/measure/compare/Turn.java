package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.ClosedLoop;
import io.tenure.bench.harness.process.Await;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * What one system has done in one turn of a load.
 *
 * @param latencies in nanoseconds, one for each result
 * @param nanos the time from the first request to the last response
 * @param servers the CPU time of the nodes, until all of them had caught up
 */
record Turn(Histogram latencies, long nanos, CpuReading.Used servers, long clientNanos) {
    /** Runs a load for this long, and waits for the operations in flight. Throws if one of them fails. */
    static Turn run(Clients clients, Traffic traffic, double seconds) throws Exception {
        Duration length = Duration.ofNanos((long) (seconds * 1e9));
        List<Long> pids = clients.servers.pids();
        long endNanos = System.nanoTime() + length.toNanos();
        CpuReading.Used used = CpuReading.Used.NONE;
        long nanos = 0;
        long clientNanos = 0;
        do {
            boolean isUsedUp = traffic.refill();
            if (isUsedUp) {
                clients.servers.awaitCaughtUp();
            }
            CpuReading before = CpuReading.of(pids);
            clientNanos -= ownCpuNanos();
            long startNanos = System.nanoTime();
            ClosedLoop.await(
                    clients.start(traffic, () -> !isUsedUp && System.nanoTime() - startNanos < length.toNanos()),
                    length.plus(Await.TIMEOUT));
            nanos += System.nanoTime() - startNanos;
            clientNanos += ownCpuNanos();
            clients.servers.awaitCaughtUp();
            used = used.plus(CpuReading.of(pids).since(before));
        } while (System.nanoTime() - endNanos < 0);
        return new Turn(clients.takeLatencies(), nanos, used, clientNanos);
    }

    private static long ownCpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toNanos();
    }

    /** Adds the figures. CPU times are in microseconds for each result, and latencies in milliseconds. */
    void addTo(Row.Figures figures, String title, boolean countsCompilers) {
        long results = latencies.getTotalCount();
        long serverNanos = servers.workNanos() + (countsCompilers ? servers.compilerNanos() : 0);
        figures.add(title, Quantity.RATE, results * 1e9 / nanos);
        figures.add(title, Quantity.CPU, serverNanos / 1e3 / results);
        figures.add(title, Quantity.P50, latencies.getValueAtPercentile(50) / 1e6);
        figures.add(title, Quantity.P99, latencies.getValueAtPercentile(99) / 1e6);
        figures.add(title, Quantity.CLIENT_CPU, clientNanos / 1e3 / results);
    }
}
