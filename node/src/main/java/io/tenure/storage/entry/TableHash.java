package io.tenure.storage.entry;

import java.security.SecureRandom;

/**
 * The hash of a key in tables in memory. It depends on a secret, so that no client can choose keys that collide, as it
 * can for {@link KeyHash}. It differs between nodes and boots, so it must never be stored or sent. Thread-safe.
 */
@FunctionalInterface
public interface TableHash {
    /** Creates a hash that nobody can predict. */
    static TableHash secret() {
        return seeded(new SecureRandom().nextLong());
    }

    /** Creates a hash that is the same in every run, as the simulator needs. */
    static TableHash seeded(long seed) {
        return new FoldedHash(seed);
    }

    long of(byte[] bytes, int from, int length);

    default long of(byte[] key) {
        return of(key, 0, key.length);
    }

    /** Hashes the key of a {@link KeyValue}. */
    default long ofKeyIn(byte[] keyValue) {
        return of(keyValue, KeyValue.keyStart(), KeyValue.keyLength(keyValue));
    }
}
