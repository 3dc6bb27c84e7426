package io.tenure.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.tenure.gateway.Write;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.storage.entry.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class WriteHasherTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private final WriteHasher hasher = new WriteHasher();

    @Test
    void aWriteHashesLikeItsFormAsATransactionAtEverySize() {
        for (int length = 0; length < 20_000; length += 7) {
            ByteString value = ByteString.copyFromUtf8("v".repeat(length));
            Write write = new Write();
            write.begin(Operation.SET, 1, 2, 3);
            write.key().wrap(KEY.toByteArray());
            write.value().wrap(value.toByteArray());
            TransactionRequest.Builder retry =
                    Transactions.compareAndSet(KEY, 5, value).setResent(true);

            assertThat(hasher.hash(write))
                    .isEqualTo(hasher.hash(retry.clone().clearConditions().build()));
            write.onlyAt(5);
            assertThat(hasher.hash(write)).isEqualTo(hasher.hash(retry.build()));
        }
    }

    /** It fails for a field that is added to the protocol, but not to the hash. */
    @Test
    void everyFieldThatChangesAWriteChangesItsHash() {
        KeyStep step = KeyStep.newBuilder().setKind(StepKind.ADD).build();
        List<KeyStep> steps = new ArrayList<>(
                List.of(step, step.toBuilder().setKind(StepKind.DELETE).build()));
        for (FieldDescriptor field : KeyStep.getDescriptor().getFields()) {
            if (!Set.of("kind", "conditions", "return_previous", "keeps").contains(field.getName())) {
                samples(field)
                        .forEach(value -> steps.add(
                                step.toBuilder().setField(field, value).build()));
            }
        }
        for (FieldDescriptor field : KeyCondition.getDescriptor().getFields()) {
            samples(field)
                    .forEach(value -> steps.add(step.toBuilder()
                            .addConditions(KeyCondition.newBuilder().setField(field, value))
                            .build()));
        }
        assertThat(steps)
                .map(each -> hasher.hash(
                        TransactionRequest.newBuilder().addSteps(each).build()))
                .doesNotHaveDuplicates();
    }

    private static List<Object> samples(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> List.of(true);
            case LONG -> List.of(1L, 2L);
            case INT -> List.of(1, 2);
            case ENUM -> List.of(field.getEnumType().findValueByNumber(1));
            case MESSAGE ->
                Comparison.getDescriptor().getFields().stream()
                        .<Object>flatMap(inner -> samples(inner).stream()
                                .map(value -> Comparison.newBuilder()
                                        .setField(inner, value)
                                        .build()))
                        .toList();
            default -> List.of(KEY, KEY.substring(1));
        };
    }
}
