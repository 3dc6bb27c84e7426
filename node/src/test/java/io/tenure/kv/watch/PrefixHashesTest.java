package io.tenure.kv.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PrefixHashesTest {
    private final List<String> keys = new ArrayList<>(List.of("a", "b/1", "a/1", "c/1"));
    private final PrefixHashes hashes = new PrefixHashes(at -> keys.get(at).getBytes(UTF_8));

    @Test
    void keysWithOtherPrefixesAreSkippedAsThePrefixListChanges() {
        assertThat(next("a/", 0)).isEqualTo(2);
        assertThat(next("a/", 3)).isEqualTo(4);

        keys.addAll(List.of("d/1", "d/2", "a/2"));
        assertThat(next("a/", 3)).isEqualTo(6);

        keys.remove(0);
        hashes.clear();
        assertThat(next("a/", 0)).isEqualTo(1);
    }

    @Test
    void anEmptyOrUncachedPrefixSkipsNoKey() {
        assertThat(next("", 1)).isEqualTo(1);
        for (int length = 1; length <= 8; length++) {
            assertThat(next("z".repeat(length), 0)).isEqualTo(4);
        }
        assertThat(next("z".repeat(9), 0)).isZero();
        assertThat(next("c", 0)).isEqualTo(3);
    }

    private int next(String prefix, int from) {
        return hashes.next(prefix.getBytes(UTF_8), prefix.length(), from, keys.size());
    }
}
