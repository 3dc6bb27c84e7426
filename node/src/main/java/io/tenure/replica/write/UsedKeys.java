package io.tenure.replica.write;

import com.google.protobuf.ByteString;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.ArrayList;
import java.util.List;

/** Lists the keys and ranges that a transaction may read or write, in any of its branches. */
final class UsedKeys {
    private UsedKeys() {}

    static List<KeyInterval> of(TransactionRequest transaction) {
        List<KeyInterval> used = new ArrayList<>();
        transaction.getConditionsList().forEach(condition -> used.add(of(condition)));
        for (KeyStep step : transaction.getStepsList()) {
            step.getConditionsList().forEach(condition -> used.add(of(condition)));
            if (EtcdSteps.hasKey(step)) {
                used.add(of(step.getKey(), step.getKind() == StepKind.DELETE_RANGE ? step.getEnd() : null));
            }
            if (Transactions.hasSource(step)) {
                used.add(of(step.getSource(), null));
            }
        }
        return used;
    }

    private static KeyInterval of(KeyCondition condition) {
        return of(
                condition.getKey(),
                condition.getComparison().hasEnd() ? condition.getComparison().getEnd() : null);
    }

    private static KeyInterval of(ByteString key, ByteString end) {
        return end == null
                ? KeyInterval.ofKey(key.toByteArray())
                : new KeyInterval(key.toByteArray(), end.toByteArray());
    }
}
