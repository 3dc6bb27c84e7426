package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class EscapeSampleTest {
    private final EscapeSample sample = new EscapeSample();
    private final byte[] binary = new byte[4096];

    EscapeSampleTest() {
        new Random(1).nextBytes(binary);
    }

    @Test
    void binaryValuesCountAsBase64() {
        sample.sample(binary, 0, 0, 0, binary.length);

        assertThat(sample.growth()).isBetween(1.33, 1.34);
    }

    @Test
    void binaryKeysCountWithTheirEscapes() {
        sample.sample(binary, 0, binary.length, 0, 0);
        assertThat(sample.growth()).isBetween(2.5, 3.3);
    }

    @Test
    void textIsNotMistakenForBinaryIfTheSampleEndsWithinACharacter() {
        byte[] text = (" ".repeat(255) + "日").getBytes(StandardCharsets.UTF_8);
        sample.sample(text, 0, 0, 0, text.length);
        assertThat(sample.growth()).isBetween(1.9, 2.0);
    }
}
