package io.tenure.cli.history;

import io.tenure.client.Condition;
import io.tenure.client.KeyEntry;
import io.tenure.client.Step;
import java.time.Duration;
import java.util.Arrays;

/**
 * A key of a past state, or the write that brings it back.
 *
 * @param value null if the key is to be deleted
 * @param revision in a write, the one that the key must still have; 0 if it must be absent
 * @param ttlMillis the TTL that the key had left, or {@link #NO_TTL}
 */
@SuppressWarnings("ArrayRecordComponent") // The SDK takes arrays, and these records are never compared.
record SavedKey(byte[] key, byte[] value, long revision, long ttlMillis) {
    static final long NO_TTL = -1;

    static SavedKey absent(byte[] key) {
        return new SavedKey(key, null, 0, NO_TTL);
    }

    boolean hasTtl() {
        return ttlMillis != NO_TTL;
    }

    SavedKey expecting(long expectedRevision) {
        return new SavedKey(key, value, expectedRevision, ttlMillis);
    }

    /** Whether the key is in this state. {@code current} is null if it is absent. */
    boolean matches(KeyEntry current) {
        return current == null
                ? value == null
                : current.hasTimeToLive() == hasTtl() && Arrays.equals(current.valueBytes(), value);
    }

    /** Whether the conditions of {@link #step} succeed. */
    boolean mayReplace(KeyEntry current) {
        return current == null ? revision == 0 : current.revision() == revision && !current.hasTimeToLive();
    }

    Step step() {
        Step write = value == null ? Step.delete(key) : Step.set(key, value);
        write = hasTtl() ? write.expiringIn(Duration.ofMillis(ttlMillis)) : write;
        // A key that gets a TTL keeps its revision, so that needs its own condition.
        return revision == 0
                ? write.onlyIf(Condition.absent(key))
                : write.onlyIf(Condition.hasRevision(key, revision)).onlyIf(Condition.hasNoTimeToLive(key));
    }

    /** The size of {@link #step}, roughly. */
    int bytes() {
        return 3 * key.length + (value == null ? 0 : value.length);
    }
}
