package io.tenure.client.recipes;

import io.tenure.client.Step;
import io.tenure.client.StepResult;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.client.WriteResult;
import io.tenure.protocol.Limits;
import java.time.Duration;

/** Tells the key of a dead instance, which is worth waiting for, from that of a live one. Not thread-safe. */
final class OldKey {
    private final KeepAlive keepAlive;
    private final String key;
    private boolean mayExpire;

    /** TTLs pause and may rise between two leaders, so only the readings of one term are compared. */
    private long term = -1;

    /** When the TTL of the term's first reading ends at the latest. */
    private long dueNanos;

    private boolean wasExtended;

    OldKey(KeepAlive keepAlive, String key) {
        this.keepAlive = keepAlive;
        this.key = key;
    }

    /** Whether the key was found, and nothing shows that it will stay. */
    boolean mayExpire() {
        return mayExpire;
    }

    /** Reads the key's TTL, after a claim has found the key. */
    void check() {
        mayExpire |= term < 0; // The first reading may fail.
        long sentNanos = System.nanoTime();
        WriteResult result = keepAlive.background.execute(Transaction.of(Step.get(key)));
        StepResult found = result.steps().get(0);
        Duration left = found.timeToLive().orElse(null);
        // A leader that has just started gives a dead instance's key more than its TTL.
        long leftMillisMax = Math.max(keepAlive.timeToLive.toMillis(), Limits.COLD_LEADER_MILLIS_MAX + 1_000);
        if (left == null || left.toMillis() > leftMillisMax) {
            mayExpire = left == null
                    && found.previous().filter(Versioned::isPresent).isEmpty();
            return;
        }
        // No holder with this TTL can cause a longer one, so that is the extension of a leader that has just started.
        boolean isExtension = !wasExtended && left.compareTo(keepAlive.timeToLive.plusSeconds(1)) > 0;
        if (result.term() != term || isExtension) {
            wasExtended = isExtension;
            term = result.term();
            dueNanos = System.nanoTime() + left.toNanos();
        }
        // Readings in step with the renewals never see the TTL rise, but they see its end move.
        mayExpire = left.isZero() || sentNanos + left.toNanos() - dueNanos < keepAlive.timeToLive.toNanos() / 2;
    }
}
