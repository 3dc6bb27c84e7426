package io.tenure.api.redis.command;

import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;

/** How much of a transaction's limits some plans use. {@code bytes} is their size on the wire. */
public record TransactionSize(int steps, int conditions, long bytes) {
    public static final TransactionSize NONE = new TransactionSize(0, 0, 0);

    /** Tag and length of a step or a condition in a transaction. */
    private static final int FRAMING_BYTES = 5;

    public static TransactionSize of(Plan plan) {
        int conditions = plan.conditions().size();
        long bytes = 0;
        for (KeyCondition condition : plan.conditions()) {
            bytes += condition.getSerializedSize() + FRAMING_BYTES;
        }
        for (KeyStep step : plan.steps()) {
            conditions += step.getConditionsCount();
            bytes += step.getSerializedSize() + FRAMING_BYTES;
        }
        return new TransactionSize(plan.steps().size(), conditions, bytes);
    }

    public TransactionSize plus(TransactionSize other) {
        return new TransactionSize(steps + other.steps, conditions + other.conditions, bytes + other.bytes);
    }

    public boolean fits(int bytesMax) {
        return Math.max(steps, conditions) <= Limits.KEYS_A_REQUEST_MAX && bytes <= bytesMax;
    }
}
