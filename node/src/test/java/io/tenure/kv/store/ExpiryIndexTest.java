package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpiryIndexTest {
    private final ExpiryIndex index = new ExpiryIndex();

    @Test
    void eachOverdueKeyIsTakenOnceEvenIfItArrivesLate() {
        add("a", 10);
        add("b", 20);
        add("future", 200);
        assertThat(take(1)).containsExactly("a");
        add("late", 5);

        assertThat(index.nextUnseenMillis()).isEqualTo(5);
        assertThat(take(1)).containsExactly("late");
        assertThat(take(9)).containsExactly("b");
        assertThat(take(9)).isEmpty();
        assertThat(index.nextUnseenMillis()).isEqualTo(200);
    }

    @Test
    void tooManyLateKeysRestartTheSearch() {
        add("seen", 10);
        assertThat(take(1)).containsExactly("seen");
        for (int i = 0; i < 10_000; i++) {
            add("late" + i, 5);
        }

        assertThat(take(20_000)).hasSize(10_001);
    }

    private void add(String key, long deadlineMillis) {
        index.move(key.getBytes(UTF_8), ExpiryIndex.NONE, deadlineMillis);
    }

    private List<String> take(int countMax) {
        return index.takeUnseen(100, countMax).stream()
                .map(each -> new String(KeyValue.keyBytes(each), UTF_8))
                .toList();
    }
}
