package io.tenure.bench.load;

import java.util.concurrent.CompletableFuture;

/** One client of the store under load. Thread-safe; futures may complete on any thread. */
public interface Target extends AutoCloseable {
    /** What a failed operation means for its effect. */
    enum Failure {
        /** It took no effect and never will. */
        NOT_DONE,
        /** It may have taken effect, or may still. */
        UNKNOWN,
        /** The store can't take such a request at all: going on is pointless. */
        INVALID
    }

    /** Writes; completes once the write is acknowledged. */
    CompletableFuture<?> set(String key, String value);

    /** Reads; completes with null if the key is absent. */
    CompletableFuture<String> get(String key);

    /** Writes a value that need not be text, and does not change the array. Not every client can. */
    default CompletableFuture<?> setBytes(String key, byte[] value) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this client writes only text"));
    }

    /** Reads a value that need not be text; completes with null if the key is absent. Not every client can. */
    default CompletableFuture<byte[]> getBytes(String key) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this client reads only text"));
    }

    /**
     * What came of a write that need not hold.
     *
     * @param revision of the key now, as far as the answer tells; 0 if it is absent
     */
    record Judged(boolean held, long revision) {}

    /** Writes if the key has this revision, which is 0 if it is absent. Not every store can. */
    default CompletableFuture<Judged> compareAndSet(String key, long revision, String value) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this store has no compare-and-set"));
    }

    /** Adds 1 to a counter; does not hold if the value is no number. Not every store can. */
    default CompletableFuture<Judged> increment(String key) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this store has no counters"));
    }

    /** What an exception out of a future of this target means. */
    Failure failure(Throwable error);

    @Override
    void close();
}
