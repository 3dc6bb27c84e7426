package io.tenure.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
    void aGeneratedJsonValueIsAValidDocumentWithOneThirdWhitespace() throws IOException {
        String text = new String(ValueKind.JSON.generate(4096, random), StandardCharsets.UTF_8);
        assertThat(new ObjectMapper().readTree(text).size()).isGreaterThan(10);
        assertThat(text.chars().filter(Character::isWhitespace).count()).isBetween(1200L, 1600L);
    }

    @Test
    void aPlanRejectsAValueKindThatItsWorkloadCannotUse() {
        assertThatThrownBy(() -> new LoadPlan(Workload.SET, 1, 0, 1, "k", 9, true).withValueKind(ValueKind.JSON))
                .hasMessageContaining("history");
        assertThatThrownBy(() -> new LoadPlan(Workload.CAS, 1, 0, 1, "k", 9, false).withValueKind(ValueKind.BINARY))
                .hasMessageContaining("cas");
    }
}
