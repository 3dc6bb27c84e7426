package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueView;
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
        sample(new byte[0], binary);

        assertThat(sample.growth()).isBetween(1.33, 1.34);
    }

    @Test
    void binaryKeysCountWithTheirEscapes() {
        sample(binary, new byte[0]);
        assertThat(sample.growth()).isBetween(2.5, 3.3);
    }

    @Test
    void textIsNotMistakenForBinaryIfTheSampleEndsWithinACharacter() {
        byte[] text = (" ".repeat(255) + "日").getBytes(StandardCharsets.UTF_8);
        sample(new byte[0], text);
        assertThat(sample.growth()).isBetween(1.9, 2.0);
    }

    private void sample(byte[] key, byte[] value) {
        byte[] keyValue = KeyValue.allocate(key.length, value.length);
        System.arraycopy(key, 0, keyValue, KeyValue.keyStart(), key.length);
        System.arraycopy(value, 0, keyValue, KeyValue.valueStart(keyValue), value.length);
        sample.sample(new KeyValueView().of(keyValue));
    }
}
