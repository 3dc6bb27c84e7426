package io.tenure.client.recipes;

import io.tenure.protocol.Limits;
import java.util.ArrayList;
import java.util.List;

/** Splits keys into batches that one transaction can renew or delete, whatever the nodes' limits are. */
final class KeyBatches {
    private static final int KEYS_MAX = Limits.KEYS_A_REQUEST_MAX;
    private static final int KEY_BYTES_MAX = 4096;
    private static final int VALUE_BYTES_MAX = 1 << 20;

    private KeyBatches() {}

    static List<List<HeldKey>> of(List<HeldKey> keys) {
        List<List<HeldKey>> batches = new ArrayList<>();
        List<HeldKey> batch = null;
        int keyBytes = 0;
        int valueBytes = 0;
        for (HeldKey key : keys) {
            keyBytes += key.sentBytes;
            valueBytes += key.valueBytes;
            if (batch == null || batch.size() == KEYS_MAX || keyBytes > KEY_BYTES_MAX || valueBytes > VALUE_BYTES_MAX) {
                batch = new ArrayList<>();
                batches.add(batch);
                keyBytes = key.sentBytes;
                valueBytes = key.valueBytes;
            }
            batch.add(key);
        }
        return batches;
    }
}
