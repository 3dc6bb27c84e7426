package io.tenure.bench.harness.load;

import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** An in-memory map that responds after a delay on its own thread. Tests can make it stall or fail. */
final class FakeTarget implements Target {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, String> map = new ConcurrentHashMap<>();
    private final long delayMicros;
    final AtomicInteger binaryWrites = new AtomicInteger();
    final AtomicInteger inFlight = new AtomicInteger();
    final AtomicInteger inFlightMax = new AtomicInteger();
    /** The number of upcoming requests that complete synchronously. */
    final AtomicInteger synchronousReplies = new AtomicInteger();

    volatile Supplier<RuntimeException> failing = () -> null;

    FakeTarget(long delayMicros) {
        this.delayMicros = delayMicros;
    }

    /** Delays all responses for this long. */
    void stall(long millis) {
        thread.execute(() -> {
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            while (System.nanoTime() < until) {
                LockSupport.parkNanos(until - System.nanoTime());
            }
        });
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return respond(() -> map.put(key, value));
    }

    @Override
    public CompletableFuture<?> setBytes(String key, byte[] value) {
        binaryWrites.incrementAndGet();
        return set(key, HexFormat.of().formatHex(value));
    }

    @Override
    public CompletableFuture<byte[]> getBytes(String key) {
        return get(key).thenApply(hex -> hex == null ? null : HexFormat.of().parseHex(hex));
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return respond(() -> map.get(key));
    }

    private CompletableFuture<String> respond(Supplier<String> operation) {
        RuntimeException failure = failing.get();
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (synchronousReplies.get() > 0 && synchronousReplies.decrementAndGet() >= 0) {
            return CompletableFuture.completedFuture(operation.get());
        }
        inFlightMax.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
        CompletableFuture<String> response = new CompletableFuture<>();
        var _ = thread.schedule(
                () -> {
                    inFlight.decrementAndGet();
                    response.complete(operation.get());
                },
                delayMicros,
                TimeUnit.MICROSECONDS);
        return response;
    }

    @Override
    public Failure failure(Throwable error) {
        return Failure.valueOf(error.getMessage());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
