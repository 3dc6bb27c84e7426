package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.testing.CollidingKeys;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MapKeyTest {
    @Test
    void aHashSetStaysFastEvenIfAllHashCodesAreEqual() {
        List<ByteString> colliding = CollidingKeys.madeOf("Aa", "BB").stream()
                .map(MapKeyTest::withOwnChecksum)
                .toList();
        assertThat(colliding.stream().map(key -> MapKey.of(key).hashCode()).distinct())
                .hasSize(1);

        CollidingKeys.assertNoSlower(
                colliding,
                keys -> assertThat(keys.stream().map(MapKey::of).distinct().count())
                        .isEqualTo(keys.size()));
    }

    /** All texts that end with their own CRC have the same CRC. */
    private static ByteString withOwnChecksum(ByteString key) {
        ByteBuffer checksum = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return key.concat(
                ByteString.copyFrom(checksum.putInt(MapKey.of(key).hashCode()).flip()));
    }
}
