package io.tenure.kv.txn;

import io.tenure.model.request.Receipt;
import io.tenure.model.request.TxnResult;
import io.tenure.model.request.VersionedValue;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;

/** Rebuilds a retried transaction's result: whether it succeeded and, if it has only one step, that step's result. */
public final class RetryResult {
    private static final long UNKNOWN_DEADLINE = -1;

    private RetryResult() {}

    /** Returns the original result, as far as the request and its receipt determine it. */
    public static TxnResult result(TransactionRequest request, Receipt receipt) {
        boolean held = receipt.kind() != Receipt.Kind.FAILED;
        boolean changed = held && receipt.kind() != Receipt.Kind.UNCHANGED;
        TxnResult.Step only =
                held && request.getStepsCount() == 1 ? recall(request.getSteps(0), changed, receipt) : null;
        return new TxnResult(held, changed, true, only == null, 0, null, only == null ? List.of() : List.of(only), 0);
    }

    private static TxnResult.Step recall(KeyStep step, boolean changed, Receipt receipt) {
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
                changed || step.getConditionsCount() == 0
                        ? new TxnResult.Step(false, changed, 0, 0, 0, 0, "", null)
                        : null;
            default -> null;
        };
    }

    private static TxnResult.Step set(long number) {
        return new TxnResult.Step(false, true, VersionedValue.OWN_REVISION, UNKNOWN_DEADLINE, 0, number, "", null);
    }
}
