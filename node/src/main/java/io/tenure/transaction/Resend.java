package io.tenure.transaction;

import io.tenure.handoff.Receipt;
import io.tenure.handoff.Verdict;
import io.tenure.handoff.Version;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;

/** Answers a transaction that the log holds already: whether it held, always; the result of its step, if it has one only. */
public final class Resend {
    private static final long UNKNOWN_DEADLINE = -1;

    private Resend() {}

    /** The first answer, as far as the request and its receipt tell it. */
    public static Verdict verdict(TransactionRequest request, Receipt receipt) {
        boolean held = receipt.kind() != Receipt.Kind.FAILED;
        boolean changed = held && receipt.kind() != Receipt.Kind.UNCHANGED;
        Verdict.Step only = held && request.getStepsCount() == 1 ? recall(request.getSteps(0), changed, receipt) : null;
        return new Verdict(held, changed, true, only == null, 0, null, only == null ? List.of() : List.of(only), 0);
    }

    private static Verdict.Step recall(KeyStep step, boolean changed, Receipt receipt) {
        if (step.getReturnPrevious()) {
            return null;
        }
        boolean isNumber = receipt.kind() == Receipt.Kind.NUMBER;
        boolean hasSet = isNumber || receipt.kind() == Receipt.Kind.LENGTH;
        return switch (step.getKind()) {
            case SET -> hasSet ? set(0) : null;
            case ADD -> isNumber ? set(receipt.amount()) : null;
            case APPEND ->
                hasSet ? set(isNumber ? Long.toString(receipt.amount()).length() : receipt.amount()) : null;
            case DELETE ->
                changed || step.getConditionsCount() == 0 ? new Verdict.Step(false, changed, 0, 0, 0, "", null) : null;
            default -> null;
        };
    }

    private static Verdict.Step set(long number) {
        return new Verdict.Step(false, true, Version.OWN_REVISION, UNKNOWN_DEADLINE, number, "", null);
    }
}
