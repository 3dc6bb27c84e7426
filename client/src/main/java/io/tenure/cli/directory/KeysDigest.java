package io.tenure.cli.directory;

import io.tenure.client.KeyEntry;
import io.tenure.protocol.tls.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;

/** A digest of keys and their values, which does not depend on the order of the changes that led to them. */
final class KeysDigest {
    private final Map<Long, Long> entryHashesByKeyHash = new HashMap<>();
    private long sum;

    void apply(KeyEntry entry) {
        long keyHash = hash(0, entry.keyBytes());
        sum -= Objects.requireNonNullElse(entryHashesByKeyHash.remove(keyHash), 0L);
        if (!entry.isDeleted()) {
            long entryHash = hash(keyHash, entry.valueBytes());
            entryHashesByKeyHash.put(keyHash, entryHash);
            sum += entryHash;
        }
    }

    KeysDigest copy() {
        KeysDigest copy = new KeysDigest();
        copy.entryHashesByKeyHash.putAll(entryHashesByKeyHash);
        copy.sum = sum;
        return copy;
    }

    long value() {
        return sum;
    }

    String hex() {
        return HexFormat.of().toHexDigits(sum);
    }

    static long hash(long seed, byte[] bytes) {
        MessageDigest sha = Sha256.newDigest();
        sha.update(ByteBuffer.allocate(Long.BYTES).putLong(seed).array());
        return ByteBuffer.wrap(sha.digest(bytes)).getLong();
    }
}
