package io.tenure.bench.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** A client that truncates each value to a random length of at least {@code lengthMin}. */
public record VaryingSizes(Target target, int lengthMin) implements Target {
    @Override
    public CompletableFuture<?> set(String key, String value) {
        return target.set(key, value.substring(0, ThreadLocalRandom.current().nextInt(lengthMin, value.length() + 1)));
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return target.get(key);
    }

    @Override
    public Failure failure(Throwable error) {
        return target.failure(error);
    }

    @Override
    public void close() {
        target.close();
    }
}
