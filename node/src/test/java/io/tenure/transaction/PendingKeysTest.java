package io.tenure.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.entry.KeyHash;
import io.tenure.entry.KeyValue;
import io.tenure.entry.TaggedLines;
import io.tenure.transaction.PendingKeys.Pending;
import org.junit.jupiter.api.Test;

final class PendingKeysTest {
    private final PendingKeys pending = new PendingKeys();

    @Test
    void theNewestLineOfAKeyTellsValueRevisionAndDeadline() {
        line(1, "a b", "SET a\\sb 1 0");
        line(2, "a b", "SET a\\sb 2 UNTIL 70 0");
        line(3, "c", "DEL c 0");

        assertThat(KeyValue.value(newest("a b").keyValue())).isEqualTo("2");
        assertThat(KeyValue.revision(newest("a b").keyValue())).isEqualTo(2);
        assertThat(KeyValue.deadlineMillis(newest("a b").keyValue())).isEqualTo(70);
        assertThat(newest("c").keyValue()).isNull();
        assertThat(newest("c").index()).isEqualTo(3);
        assertThat(newest("d")).isNull();
    }

    @Test
    void anotherKeyOfTheSameHashIsNotTakenForIt() {
        line(1, "a", "SET other 1 0");
        assertThat(newest("a")).isNull();

        line(2, "a", "SET a 2 0");
        line(3, "a", "DEL other 0");
        assertThat(KeyValue.value(newest("a").keyValue())).isEqualTo("2");
    }

    @Test
    void aKeyStaysUntilItsNewestLineIsApplied() {
        line(1, "a", "SET a 1 0");
        line(2, "a", "SET a 2 0");

        pending.forgetUpTo(1);
        assertThat(newest("a").index()).isEqualTo(2);

        pending.forgetUpTo(2);
        assertThat(newest("a")).isNull();
        assertThat(pending.size()).isZero();
    }

    @Test
    void aKeyThatIsRenewedOftenHasOneCopy() {
        byte[] copy = KeyValue.of("a", "v".repeat(1000));
        for (int index = 1; index <= 3; index++) {
            pending.addCopy(index, copy.clone());
        }
        assertThat(pending.copiedBytes()).isEqualTo(copy.length);

        pending.forgetUpTo(2);
        assertThat(pending.copiedBytes()).isEqualTo(copy.length);
        assertThat(newest("a").keyValue()).isEqualTo(copy);

        pending.forgetUpTo(3);
        assertThat(pending.copiedBytes()).isZero();
    }

    @Test
    void aCopyGoesWithTheNextChangeOfItsKeyAndOfNoOther() {
        pending.addCopy(1, KeyValue.of("a", "1"));
        line(2, "a", "SET a 2 0");
        assertThat(pending.copiedBytes()).isZero();

        pending.addCopy(3, KeyValue.of("a", "2"));
        line(4, "a", "SET other 4 0");
        assertThat(KeyValue.value(newest("a").keyValue())).isEqualTo("2");
    }

    private void line(long index, String hashedKey, String text) {
        byte[] bytes = (text + "\n").getBytes(UTF_8);
        pending.addLine(index, TaggedLines.one(0, KeyHash.of(hashedKey), 1, index, bytes, 0, bytes.length));
    }

    private Pending newest(String key) {
        return pending.newest(key.getBytes(UTF_8));
    }
}
