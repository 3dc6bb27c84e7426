package io.tenure.client.logic;

import io.tenure.protocol.proto.Reservation;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;

/** A class of writes with its own queue and its own {@link SendWindow}, so that it does not wait for the others. */
enum Lane {
    /** Requests of a script that has reserved keys. They ignore their window, because other writes wait for them. */
    RESERVED,
    /** Writes that only change TTLs, which keep locks alive. */
    RENEWAL,
    SMALL,
    LARGE;

    static <T> Map<Lane, T> each(Supplier<T> factory) {
        Map<Lane, T> byLane = new EnumMap<>(Lane.class);
        for (Lane lane : values()) {
            byLane.put(lane, factory.get());
        }
        return byLane;
    }

    static Lane of(Operation write) {
        TransactionRequest transaction = write.transaction;
        if (transaction != null && transaction.getReservation().getAction() != Reservation.Action.BEGIN) {
            return RESERVED;
        }
        if (transaction != null && write.publish == null && onlyChangesTtls(transaction)) {
            return RENEWAL;
        }
        return write.isLarge() ? LARGE : SMALL;
    }

    /** Whether its writes get request IDs before older writes of later lanes. */
    boolean isUrgent() {
        return this == RESERVED || this == RENEWAL;
    }

    private static boolean onlyChangesTtls(TransactionRequest transaction) {
        boolean changesTtl = false;
        for (int i = 0; i < transaction.getStepsCount(); i++) {
            StepKind kind = transaction.getSteps(i).getKind();
            if (kind != StepKind.EXPIRE && kind != StepKind.GET) {
                return false;
            }
            changesTtl |= kind == StepKind.EXPIRE;
        }
        return changesTtl;
    }
}
