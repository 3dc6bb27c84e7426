package io.tenure.bench.harness.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

@Tag("measuring")
class ValueKindTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void valuesHaveTheirExactSizeAndTextIsWellFormed() {
        for (ValueKind kind : ValueKind.values()) {
            for (int bytes = 0; bytes < 300; bytes++) {
                byte[] value = kind.generate(bytes, random);
                assertThat(value).hasSize(bytes);
                if (kind != ValueKind.BINARY || bytes > 50) {
                    assertThat(ByteString.copyFrom(value).isValidUtf8()).isEqualTo(kind != ValueKind.BINARY);
                }
            }
        }
    }

    @Test
    void aGeneratedJsonValueIsAValidDocumentWithOneThirdWhitespace() {
        String text = new String(ValueKind.JSON.generate(4096, random), StandardCharsets.UTF_8);
        assertThat(new ObjectMapper().readTree(text).size()).isGreaterThan(10);
        assertThat(text.chars().filter(Character::isWhitespace).count()).isBetween(1200L, 1600L);
    }

    @Test
    void aPlanRejectsAValueKindThatItsWorkloadCannotUse() {
        assertThatThrownBy(() -> plan(Workload.SET, true, ValueKind.JSON)).hasMessageContaining("history");
        assertThatThrownBy(() -> plan(Workload.CAS, false, ValueKind.BINARY)).hasMessageContaining("cas");
    }

    static LoadPlan plan(Workload workload, boolean uniqueValues, ValueKind kind) {
        return new LoadPlan(workload, 1, 0, 1, KeyDistribution.UNIFORM, "k", 0, 10, uniqueValues, kind, false);
    }
}
