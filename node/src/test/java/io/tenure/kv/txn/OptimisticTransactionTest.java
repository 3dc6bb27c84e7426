package io.tenure.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.testing.CollidingKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OptimisticTransactionTest {
    @Test
    void keysWithEqualHashCodesAreListedAsFastAsOthers() {
        CollidingKeys.assertNoSlower(keys -> assertThat(
                        new OptimisticTransaction(1 << 20).missing(stepsOn(keys, StepKind.GET)))
                .hasSameSizeAs(keys));
    }

    @Test
    void keysWithEqualHashCodesAreEvaluatedAsFastAsOthers() {
        CollidingKeys.assertNoSlower(keys -> assertThatThrownBy(
                        () -> new OptimisticTransaction(1 << 20).apply(stepsOn(keys, StepKind.SET)))
                .hasMessageContaining("changes " + keys.size() + " keys"));
    }

    private static TransactionRequest stepsOn(List<ByteString> keys, StepKind kind) {
        TransactionRequest.Builder request = TransactionRequest.newBuilder();
        keys.forEach(key -> request.addSteps(KeyStep.newBuilder().setKind(kind).setKey(key)));
        return request.build();
    }
}
