package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;

/** Changes a store without a log entry. */
public final class StoreWrites {
    private StoreWrites() {}

    public static void set(StateMachine store, byte[] keyValue) {
        int keyEnd = KeyValue.valueStart(keyValue);
        long keyHash = KeyValue.keyHash(keyValue);
        store.writer().set(keyHash, keyValue, KeyValue.keyStart(), keyEnd, keyEnd, keyValue.length, 0, 0);
    }
}
