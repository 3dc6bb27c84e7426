package io.tenure.kv.txn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.txn.PendingKeys.Pending;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.TaggedLines;
import org.junit.jupiter.api.Test;

final class PendingKeysTest {
    /** All keys of one length collide. */
    private final PendingKeys pending = new PendingKeys((bytes, from, length) -> length);

    @Test
    void keysWithTheSameHashAreKeptApart() {
        line(1, "SET b 1 0");
        assertThat(newest("a")).isNull();

        line(2, "SET a 2 0");
        line(3, "DEL b 0");
        assertThat(KeyValue.value(newest("a").keyValue())).isEqualTo("2");
    }

    @Test
    void aKeyStaysPendingUntilItsNewestEntryIsApplied() {
        line(1, "SET a 1 0");
        line(2, "SET a 2 0");

        pending.forgetUpTo(1);
        assertThat(newest("a").index()).isEqualTo(2);

        pending.forgetUpTo(2);
        assertThat(newest("a")).isNull();
        assertThat(pending.size()).isZero();
    }

    @Test
    void aTtlRenewalOfAnAppliedKeyDoesNotKeepItsValue() {
        line(1, "SET a 1 0");
        renew(2, "a", 70);
        pending.forgetUpTo(1);

        assertThat(newest("a").renewsStoredKey()).isTrue();
        assertThat(newest("a").deadlineMillis()).isEqualTo(70);
        assertThat(pending.unparsedBytes()).isZero();
    }

    private void renew(long index, String key, long deadlineMillis) {
        pending.addChange(index, Operation.EXPIRE, KeyValue.stamp(KeyValue.of(key, ""), index, deadlineMillis));
    }

    private void line(long index, String text) {
        byte[] bytes = (text + "\n").getBytes(UTF_8);
        pending.addEntry(index, TaggedLines.one(0, 1, 1, index, bytes, 0, bytes.length));
    }

    private Pending newest(String key) {
        return pending.newest(key.getBytes(UTF_8));
    }
}
