package io.tenure.bench.fault.check;

import io.tenure.bench.harness.process.Await;
import io.tenure.history.History;
import io.tenure.history.Operation;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Records the clients' operations, and measures the gaps between successful ones. Any thread may add operations. */
public final class OperationRecorder {
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final Outage writes = new Outage();
    private final Outage reads = new Outage();
    private final LongAdder failures = new LongAdder();

    public void add(Operation operation) {
        operations.add(operation);
        if (operation.outcome() == Operation.Outcome.OK) {
            Outage gaps = operation.kind() == Operation.Kind.WRITE ? writes : reads;
            gaps.success();
        } else {
            failures.increment();
        }
    }

    /** Adds an operation to the history, but not to the gaps and counts. */
    public void addUncounted(Operation operation) {
        operations.add(operation);
    }

    public long acknowledged() {
        return writes.successes() + reads.successes();
    }

    /** Forgets the gaps between successes so far. A gap that is in progress is still measured from its start. */
    public void resetGaps() {
        writes.reset();
        reads.reset();
    }

    public long failures() {
        return failures.sum();
    }

    public long longestWriteGapNanos() {
        return writes.longestNanos();
    }

    public long longestReadGapNanos() {
        return reads.longestNanos();
    }

    /**
     * Waits until {@code each} more writes and {@code each} more reads have been acknowledged.
     *
     * @throws IllegalStateException if the timeout expires
     */
    public void awaitMore(long each, Duration timeout, Supplier<String> description) throws InterruptedException {
        long writesTarget = writes.successes() + each;
        long readsTarget = reads.successes() + each;
        Await.until(
                timeout,
                () -> writes.successes() >= writesTarget && reads.successes() >= readsTarget,
                () -> each + " writes and reads of clients. " + description.get());
    }

    /** Returns all operations. Call this after the clients have stopped. */
    public History history() {
        History history = new History();
        operations.forEach(history::add);
        return history;
    }
}
