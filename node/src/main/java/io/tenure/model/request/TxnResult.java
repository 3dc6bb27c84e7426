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
            long number,
            String decimal,
            VersionedValue previous) {}

    /** One step that has set its key, without a deadline, and has nothing else to tell. */
    private static final List<Step> ONE_SET =
            List.of(new Step(false, true, VersionedValue.OWN_REVISION, 0, 0, "", null));

    /** Of a compare-and-set that holds. */
    public static TxnResult oneSet(long timeMillis) {
        return new TxnResult(true, true, true, false, 0, null, ONE_SET, timeMillis);
    }

    /** Whether {@link #oneSet} has made it. */
    @SuppressWarnings("ReferenceEquality") // Nothing else has this list.
    public boolean isOneSet() {
        return steps == ONE_SET;
    }

    /** What all values in it hold of memory. */
    public long valueBytes() {
        long bytes = failedKey == null ? 0 : failedKey.heldBytes();
        for (Step step : steps) {
            bytes += step.decimal.length() + (step.previous == null ? 0 : step.previous.heldBytes());
        }
        return bytes;
    }
}
