package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.Await;
import io.tenure.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * The operations of one host's client during a fault. Times are nanoseconds since the epoch on that host's clock, so
 * results are only as accurate as the hosts' clock synchronization.
 *
 * @param firstError empty if nothing failed
 * @param operations the operations, without their keys and values
 */
record ClientRecording(String region, long begin, long end, String firstError, List<Operation> operations) {
    private static final Duration WARMUP = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    ClientRecording {
        operations = List.copyOf(operations);
    }

    /** Creates a marker file, prints "watching", and records operations until the file is removed or the time is up. */
    static ClientRecording run(String region, Target target, double opsPerSecond, Path file, double secondsMax)
            throws IOException, InterruptedException {
        long since1970 = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - System.nanoTime();
        Queue<Operation> operations = new ConcurrentLinkedQueue<>();
        Load load = new Load(GeoPlan.duringFaults(opsPerSecond), List.of(target), new Latencies(), operations::add);
        load.start();
        Await.pause(WARMUP);
        long begin = System.nanoTime();
        Files.writeString(file, "A load client goes on as long as this file is here.\n");
        System.out.println("watching");
        long last = begin + (long) (secondsMax * 1e9);
        while (Files.exists(file) && System.nanoTime() - last < 0) {
            Await.pause(POLL_INTERVAL);
        }
        long end = System.nanoTime();
        load.finish();
        return new ClientRecording(
                region,
                begin + since1970,
                end + since1970,
                load.firstError() == null
                        ? ""
                        : String.valueOf(load.firstError().getMessage()),
                operations.stream().map(each -> moved(each, since1970)).toList());
    }

    private static Operation moved(Operation operation, long nanos) {
        boolean isOpen = operation.returned() == Operation.NEVER;
        return new Operation(
                "",
                operation.kind(),
                "",
                operation.invoke() + nanos,
                isOpen ? Operation.NEVER : operation.returned() + nanos,
                operation.outcome(),
                "");
    }
}
