package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.Versioned;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the existing keys that an import replaces, by reading each batch before it is written. Unlike a transaction
 * that returns previous values, a read survives a lost response. Thread-safe.
 */
public final class Overwrites {
    private final TenureClient client;
    private long existing;
    private long different;
    private long unchecked;
    private ByteString example;

    Overwrites(TenureClient client) {
        this.client = client;
    }

    /**
     * Fails if the cluster is unavailable. A read that is rejected does not fail, because the write gives the better
     * error.
     */
    CompletableFuture<Void> count(List<Entry> entries) {
        synchronized (this) {
            unchecked += entries.size();
        }
        return read(entries);
    }

    private CompletableFuture<Void> read(List<Entry> entries) {
        List<byte[]> keys =
                entries.stream().map(entry -> entry.key().toByteArray()).toList();
        return client.readAllBytesAsync(keys, ReadOptions.of(ReadMode.LEASE))
                .thenAccept(found -> compare(entries, found))
                .exceptionallyCompose(failure -> {
                    if (!(failure.getCause() instanceof InvalidRequestException rejected)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    if (entries.size() == 1 || rejected instanceof DeniedException) {
                        return CompletableFuture.completedFuture(null);
                    }
                    // The keys or their values are too large for one read.
                    int half = entries.size() / 2;
                    return read(entries.subList(0, half))
                            .thenCompose(done -> read(entries.subList(half, entries.size())));
                });
    }

    private synchronized void compare(List<Entry> entries, List<Versioned> found) {
        unchecked -= found.size();
        for (int i = 0; i < found.size(); i++) {
            Entry entry = entries.get(i);
            byte[] value = found.get(i).bytes().orElse(null);
            if (value != null) {
                existing++;
                if (!Arrays.equals(value, entry.value().toByteArray()) && different++ == 0) {
                    example = entry.key();
                }
            }
        }
    }

    /** Returns the number of keys that existed. */
    public synchronized long existing() {
        return existing;
    }

    /** Returns how many existing keys had a different value than the imported one. */
    public synchronized long different() {
        return different;
    }

    /** Returns a key that had another value, quoted for a message. */
    public synchronized Optional<String> example() {
        return Optional.ofNullable(example).map(key -> Entry.quote(key.toStringUtf8()));
    }

    /** Returns the number of keys that could not be read, and are missing from the other counts. */
    public synchronized long unchecked() {
        return unchecked;
    }
}
