package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SortedImageTest {
    private final KeyTable table = new KeyTable();
    private final TreeSet<String> expected =
            new TreeSet<>(Comparator.comparing(key -> key.getBytes(UTF_8), Arrays::compareUnsigned));

    private void set(String key) {
        table.set(KeyHash.of(key), KeyValue.of(key, "v" + key));
        expected.add(key);
    }

    private static List<String> read(SortedImage image) {
        List<String> keys = new ArrayList<>();
        while (image.next()) {
            String key = KeyValue.key(image.keyValue());
            assertThat(KeyValue.value(image.keyValue())).isEqualTo("v" + key);
            keys.add(key);
        }
        image.close();
        return keys;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2_047, 2_048, 4_096, 4_097, 100_000})
    void keysAreSorted(int keys) {
        for (int i = 0; i < keys; i++) {
            set("key-" + i);
        }
        SortedImage image = new SortedImage(table.image());
        set("later");
        expected.remove("later");
        assertThat(read(image)).isEqualTo(List.copyOf(expected));
    }

    /**
     * Half of the keys share a prefix. The others have characters whose UTF-8 order differs from their UTF-16 order.
     */
    @Test
    void unevenlyDistributedKeysAreSorted() {
        for (int i = 0; i < 20_000; i++) {
            set("same-start-" + i);
            set(new String(Character.toChars(Character.MIN_SUPPLEMENTARY_CODE_POINT + i)) + i % 7);
            set(Character.toString((char) (Character.MAX_SURROGATE + 1 + i % 8_000)) + i);
        }
        assertThat(read(new SortedImage(table.image()))).isEqualTo(List.copyOf(expected));
    }

    @Test
    void sortingRunsInStepsAndIgnoresLaterWrites() {
        for (int i = 0; i < 100_000; i++) {
            set("key-" + i);
        }
        SortedImage image = new SortedImage(table.image());
        int steps = 1;
        while (image.prepare()) {
            table.set(KeyHash.of("key-" + steps), KeyValue.of("key-" + steps, "changed"));
            steps++;
        }
        assertThat(steps).isBetween(10, 1_000);
        assertThat(image.prepare()).isFalse();
        assertThat(read(image)).isEqualTo(List.copyOf(expected));
    }
}
