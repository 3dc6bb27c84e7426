package io.tenure.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.testing.CollidingKeys;
import org.junit.jupiter.api.Test;

final class RenewalNotesTest {
    @Test
    void keysWithEqualHashCodesAreRenewedAsFastAsOthers() {
        CollidingKeys.assertNoSlower(keys -> {
            RenewalNotes notes = new RenewalNotes(() -> 0, Long.MAX_VALUE);
            keys.forEach(key -> notes.onRenewed(key, 1, 1_000));
            assertThat(keys).allMatch(notes::has);
        });
    }

    @Test
    void aForgottenNoteReturnsAllItsMemory() {
        RenewalNotes notes = new RenewalNotes(() -> 0, 1);
        ByteString first = ByteString.copyFromUtf8("first");
        ByteString second = ByteString.copyFromUtf8("second");
        notes.onRenewed(first, 1, 1_000);
        assertThat(notes.hasRoomFor(first)).isTrue();
        assertThat(notes.hasRoomFor(second)).isFalse();

        notes.forget(first);
        assertThat(notes.hasRoomFor(second)).isTrue();
    }
}
