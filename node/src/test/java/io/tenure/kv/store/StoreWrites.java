package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;

final class StoreWrites {
    private StoreWrites() {}

    static void set(StateMachine store, byte[] keyValue) {
        int keyEnd = KeyValue.valueStart(keyValue);
        store.set(KeyValue.keyHash(keyValue), keyValue, KeyValue.keyStart(), keyEnd, keyEnd, keyValue.length, 0);
    }
}
