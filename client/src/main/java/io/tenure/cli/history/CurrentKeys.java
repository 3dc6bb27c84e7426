package io.tenure.cli.history;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Page;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.protocol.Limits;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reads keys in ascending order. It uses scans, which report TTLs. */
final class CurrentKeys {
    private static final int PAGE_KEYS = Limits.orShrunk(500, 3);

    private final TenureClient client;
    private final byte[] end;
    private final NavigableMap<byte[], KeyEntry> found = new TreeMap<>(Arrays::compareUnsigned);
    private boolean hasMore = true;

    CurrentKeys(TenureClient client, byte[] lastKey) {
        this.client = client;
        end = Arrays.copyOf(lastKey, lastKey.length + 1);
    }

    /** Returns null if the key is absent. */
    KeyEntry get(byte[] key) {
        if (hasMore && found.ceilingKey(key) == null) {
            Page page = client.scan(Scan.of(KeyRange.between(key, end)).withLimit(PAGE_KEYS));
            found.clear();
            page.entries().forEach(entry -> found.put(entry.keyBytes(), entry));
            hasMore = page.next().isPresent();
        }
        return found.get(key);
    }
}
