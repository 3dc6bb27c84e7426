package io.tenure.model.request;

import java.util.List;

/**
 * The result of evaluating a transaction. {@code TransactionReply} in {@code client.proto} explains the components.
 *
 * @param failedKey null if the conditions succeeded, or if the key is no longer known
 */
public record TxnResult(
        boolean held,
        boolean changed,
        boolean settled,
        boolean forgotten,
        int failedAt,
        VersionedValue failedKey,
        List<Step> steps,
        long timeMillis)
        implements PendingRequest {
    /** The result of one step. {@code previous} is null unless it was requested. */
    public record Step(
            boolean skipped,
            boolean changed,
            long revision,
            long deadlineMillis,
            long lease,
            long number,
            String decimal,
            VersionedValue previous) {}

    /** The step results of a single SET without a TTL or a previous value. */
    private static final List<Step> ONE_SET =
            List.of(new Step(false, true, VersionedValue.OWN_REVISION, 0, 0, 0, "", null));

    /** Returns the result of a successful compare-and-set. */
    public static TxnResult oneSet(long timeMillis) {
        return new TxnResult(true, true, true, false, 0, null, ONE_SET, timeMillis);
    }

    /** Returns whether this result was created by {@link #oneSet}. */
    @SuppressWarnings("ReferenceEquality") // Only oneSet uses this list instance.
    public boolean isOneSet() {
        return steps == ONE_SET;
    }

    /** Returns the memory that the values in this result retain. */
    public long valueBytes() {
        long bytes = failedKey == null ? 0 : failedKey.heldBytes();
        for (Step step : steps) {
            bytes += step.decimal.length() + (step.previous == null ? 0 : step.previous.heldBytes());
        }
        return bytes;
    }
}
