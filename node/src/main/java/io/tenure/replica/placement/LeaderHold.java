package io.tenure.replica.placement;

import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.TransferCause;
import java.util.concurrent.TimeUnit;

/**
 * The time for which latency does not move a leadership that latency or an operator has chosen. Without it, the leader
 * would follow every shift of the load, and return to a machine that is about to be maintained. A hold belongs to one
 * term. This class has no clock.
 */
final class LeaderHold {
    private static final long AFTER_LATENCY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long AFTER_OPERATOR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final int self;
    private long term = -1;
    private long untilNanos;

    LeaderHold(int self) {
        this.self = self;
    }

    /** Starts a hold if this input, which the core has just processed in {@code currentTerm}, chooses this node. */
    void onStep(long now, Input input, long currentTerm) {
        if (input instanceof Input.Receive received
                && received.message() instanceof Message.TimeoutNow timeout
                && timeout.term() + 1 == currentTerm) {
            begin(now, currentTerm, timeout.cause());
        } else if (input instanceof Input.Transfer transfer && transfer.target() == self) {
            begin(now, currentTerm, transfer.cause());
        }
    }

    private void begin(long now, long heldTerm, TransferCause cause) {
        term = heldTerm;
        untilNanos = now
                + switch (cause) {
                    case OPERATOR -> AFTER_OPERATOR_NANOS;
                    case LATENCY -> AFTER_LATENCY_NANOS;
                    case OTHER -> 0;
                };
    }

    /** Returns 0 if the leadership of this term is not held. */
    long leftNanos(long now, long ledTerm) {
        return ledTerm == term ? Math.max(0, untilNanos - now) : 0;
    }
}
