package io.tenure.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class RenewalNotesTest {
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
