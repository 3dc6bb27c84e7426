package io.tenure.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

final class KeyValueEncodingTest {
    @Provide
    static Arbitrary<String> anyText() {
        return LineFormatTest.anyText();
    }

    @Property
    void keyAndValueRoundTrip(@ForAll("anyText") String key, @ForAll("anyText") String value) {
        byte[] made = KeyValue.of(key, value);
        assertThat(KeyValue.key(made)).isEqualTo(key);
        assertThat(KeyValue.value(made)).isEqualTo(value);
        assertThat(KeyValue.keyHash(made)).isEqualTo(KeyHash.of(key));
        byte[] bytes = ("x" + key + "y").getBytes(StandardCharsets.UTF_8);
        assertThat(KeyValue.hasKey(made, bytes, 1, bytes.length - 1)).isTrue();
        assertThat(KeyValue.hasKey(made, bytes, 1, bytes.length)).isFalse();
    }
}
