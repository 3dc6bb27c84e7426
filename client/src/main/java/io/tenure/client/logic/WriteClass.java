package io.tenure.client.logic;

import io.tenure.protocol.proto.Reservation;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;

/** A class of writes with its own queue and its own {@link SendWindow}, so that it does not wait for the others. */
public enum WriteClass {
    /** Requests of a script that has reserved keys. They ignore their window, because other writes wait for them. */
    RESERVED,
    /** Writes that only change TTLs, which keep locks alive. */
    RENEWAL,
    SMALL,
    LARGE,
    /** Large scripts and published messages, which fill a link as writes do, but need no request ID. */
    LARGE_WITHOUT_ID;

    static <T> Map<WriteClass, T> each(Supplier<T> factory) {
        Map<WriteClass, T> byClass = new EnumMap<>(WriteClass.class);
        for (WriteClass writeClass : values()) {
            byClass.put(writeClass, factory.get());
        }
        return byClass;
    }

    /**
     * Returns the class of a write.
     *
     * @param transaction null for a plain SET
     * @param payloadBytes the encoded size of the request
     */
    public static WriteClass of(TransactionRequest transaction, boolean publishes, int payloadBytes) {
        if (transaction != null && transaction.getReservation().getAction() != Reservation.Action.BEGIN) {
            return RESERVED;
        }
        if (transaction != null && !publishes && onlyChangesTtls(transaction)) {
            return RENEWAL;
        }
        return Operation.ENTRY_BYTES + payloadBytes > Operation.SMALL_BYTES_MAX ? LARGE : SMALL;
    }

    /** Whether writes of this class get request IDs before older writes of later classes. */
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
