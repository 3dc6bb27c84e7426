package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.storage.entry.KeyValue;

/** Changes a store without a log entry. */
public final class StoreWrites {
    private StoreWrites() {}

    public static void set(StateMachine store, byte[] keyValue) {
        store.writer().setCopyOf(store.hash().ofKeyIn(keyValue), keyValue);
    }

    /** Replaces the value of a key, and keeps its revision and its version. */
    public static void corrupt(StateMachine store, String key, String value) {
        byte[] before = store.find(key.getBytes(UTF_8));
        byte[] after = KeyValue.stamp(KeyValue.of(key, value), KeyValue.revision(before), 0);
        KeyValue.count(after, KeyValue.createRevision(before), KeyValue.version(before));
        store.writer().delete(store.hash().ofKeyIn(before), KeyValue.keyBytes(before));
        store.keys().addKeysOf(new byte[][] {after}, 1);
        store.writer().load(store.hash().ofKeyIn(after), after);
    }
}
