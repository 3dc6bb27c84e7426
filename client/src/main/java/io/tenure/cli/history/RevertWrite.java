package io.tenure.cli.history;

import io.tenure.cli.keys.Spelling;
import io.tenure.client.Condition;
import io.tenure.client.KeyEntry;
import io.tenure.client.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** A write that restores a key to its wanted state, provided that the key is still in the expected state. */
record RevertWrite(SavedKey wanted, SavedKey expected) {
    /** Returns null at the end of the file. */
    static RevertWrite readFrom(SavedKeys file) throws IOException {
        SavedKey wanted = file.next();
        return wanted == null ? null : new RevertWrite(wanted, file.next());
    }

    void saveTo(SavedKeys file) throws IOException {
        file.add(wanted);
        file.add(expected);
    }

    byte[] key() {
        return wanted.key();
    }

    boolean changesNothing() {
        return Arrays.equals(wanted.value(), expected.value()) && wanted.expiryMillis() == expected.expiryMillis();
    }

    /** Returns a copy that expects the key's current state. {@code current} is null if the key is absent. */
    RevertWrite expecting(KeyEntry current) {
        return new RevertWrite(
                wanted,
                current == null
                        ? SavedKey.absent(key())
                        : expected.withVersion(
                                current.revision(),
                                current.expiryMillis(),
                                current.lease().isPresent()));
    }

    /** Whether the {@link #conditions} may succeed. Only the leader knows whether a kept key has been renewed. */
    boolean mayReplace(KeyEntry current) {
        return current == null
                ? expected.value() == null
                : current.revision() == expected.revision()
                        && (current.isKept()
                                ? expected.expiryMillis() != 0
                                : current.expiryMillis() == expected.expiryMillis());
    }

    List<Condition> conditions() {
        if (expected.value() == null) {
            return List.of(Condition.absent(key()));
        }
        Condition sameRevision = Condition.hasRevision(key(), expected.revision());
        // Setting a TTL does not change a key's revision, so the expiry needs its own condition. Leaving a lease does.
        return expected.hasLease()
                ? List.of(sameRevision)
                : List.of(sameRevision, Condition.hasExpiry(key(), expected.expiryMillis()));
    }

    Step step() {
        Step write = wanted.value() == null ? Step.delete(key()) : Step.set(key(), wanted.value());
        if (wanted.hasLease() && expected.hasLease()) {
            return write.keepingTimeToLive(); // With a TTL, the key would expire under its living holder.
        }
        return wanted.hasTtl() ? write.expiringIn(Duration.ofMillis(wanted.ttlMillis())) : write;
    }

    Step conditionalStep() {
        Step step = step();
        for (Condition condition : conditions()) {
            step = step.onlyIf(condition);
        }
        return step;
    }

    /** Returns a copy whose expected value is truncated to what a report needs to show the difference. */
    RevertWrite shortened() {
        int kept = wanted.value() == null ? 0 : wanted.value().length + Spelling.PREVIEW_BYTES;
        if (expected.value() == null || expected.value().length <= kept) {
            return this;
        }
        byte[] start = Arrays.copyOf(expected.value(), kept);
        return new RevertWrite(
                wanted,
                new SavedKey(
                        key(),
                        start,
                        expected.revision(),
                        expected.expiryMillis(),
                        expected.ttlMillis(),
                        expected.hasLease()));
    }

    /** The size of the step and its conditions, roughly. */
    int bytes() {
        return 3 * key().length + (wanted.value() == null ? 0 : wanted.value().length);
    }
}
