package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import java.util.List;

/** Factory methods for transaction steps and conditions. */
final class Steps {
    private Steps() {}

    static KeyStep.Builder of(StepKind kind, ByteString key) {
        return KeyStep.newBuilder().setKind(kind).setKey(key);
    }

    static KeyStep.Builder set(ByteString key, ByteString value) {
        return of(StepKind.SET, key).setValue(value);
    }

    /** The same step for each key. */
    static List<KeyStep> each(StepKind kind, List<ByteString> keys, boolean returnsPrevious) {
        return keys.stream()
                .map(key -> of(kind, key).setReturnPrevious(returnsPrevious).build())
                .toList();
    }

    /** Starts a condition on the key. The caller adds the comparison. */
    static KeyCondition.Builder when(ByteString key) {
        return KeyCondition.newBuilder().setKey(key);
    }
}
