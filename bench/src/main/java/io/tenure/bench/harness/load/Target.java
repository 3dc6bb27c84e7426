package io.tenure.bench.harness.load;

import java.util.concurrent.CompletableFuture;

/** One client of the store under load. Thread-safe; futures may complete on any thread. */
public interface Target extends AutoCloseable {
    /** What a failed operation means for its effect. */
    enum Failure {
        /** The operation had no effect and never will. */
        NOT_DONE,
        /** The operation may have taken effect, or may do so later. */
        UNKNOWN,
        /** The store rejects all such requests, so the load should stop. */
        INVALID
    }

    /** Writes; completes once the write is acknowledged. */
    CompletableFuture<?> set(String key, String value);

    /** Reads; completes with null if the key is absent. */
    CompletableFuture<String> get(String key);

    /** Writes a binary value without modifying the array. This operation is optional. */
    default CompletableFuture<?> setBytes(String key, byte[] value) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this client writes only text"));
    }

    /** Reads a binary value, or null if the key is absent. This operation is optional. */
    default CompletableFuture<byte[]> getBytes(String key) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this client reads only text"));
    }

    /**
     * The result of a conditional write.
     *
     * @param revision the key's current revision according to the response, or 0 if the key is absent
     */
    record ConditionalResult(boolean succeeded, long revision) {}

    /** Writes if the key has this revision, where 0 means absent. This operation is optional. */
    default CompletableFuture<ConditionalResult> compareAndSet(String key, long revision, String value) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this store has no compare-and-set"));
    }

    /** Adds 1 to a counter, unless its value is not a number. This operation is optional. */
    default CompletableFuture<ConditionalResult> increment(String key) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this store has no counters"));
    }

    /** Classifies an exception with which one of this client's futures failed. */
    Failure failure(Throwable error);

    @Override
    void close();
}
