package io.tenure.handoff;

import java.util.List;

/**
 * What a leader has found of a transaction; {@code TransactionReply} in {@code client.proto} explains the components.
 *
 * @param failedKey null if it held, or that is forgotten
 */
public record Verdict(
        boolean held,
        boolean changed,
        boolean settled,
        boolean forgotten,
        int failedAt,
        Version failedKey,
        List<Step> steps,
        long timeMillis) {
    /**
     * What came of a step.
     *
     * @param previous null if it was not asked for
     */
    public record Step(
            boolean skipped,
            boolean changed,
            long revision,
            long deadlineMillis,
            long number,
            String decimal,
            Version previous) {}

    /** What all values in it hold of memory. */
    public long valueBytes() {
        long bytes = failedKey == null ? 0 : failedKey.heldBytes();
        for (Step step : steps) {
            bytes += step.decimal.length() + (step.previous == null ? 0 : step.previous.heldBytes());
        }
        return bytes;
    }
}
