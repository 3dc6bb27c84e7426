package io.tenure.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MapRequestTest {
    private final Map<String, String> map = new HashMap<>();

    private String apply(byte[] request) {
        return MapRequest.value(MapRequest.decode(ByteBuffer.wrap(request)).applyTo(map));
    }

    @Test
    void aGetReturnsTheLastValueSet() {
        assertThat(apply(MapRequest.get("käse"))).isNull();
        assertThat(apply(MapRequest.set("käse", "brot und €"))).isNull();
        assertThat(apply(MapRequest.get("käse"))).isEqualTo("brot und €");
        assertThat(apply(MapRequest.set("käse", ""))).isNull();
        assertThat(apply(MapRequest.get("käse"))).isEmpty();
        assertThat(map).containsExactly(Map.entry("käse", ""));
    }
}
