package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.TaggedLines;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node stores no entry that sets a storage format which it cannot read. A malformed frame closes its connection. */
final class BatchFormatTest {
    @Test
    void aBirthEntryAndTheStepsOfAConversionArrive() throws MalformedFrameException {
        assertThat(Format.isBirth(1, sent(Format.birth(0)))).isTrue();
        assertThat(Format.isBirth(1, sent(LineEncoder.noOp(0)))).isFalse();
        for (int number = 2; number <= Format.LATEST; number++) {
            assertThat(Format.isUpgrade(sent(LineEncoder.formatUpgrade(number, 0))))
                    .isTrue();
        }
    }

    @Test
    void aLaterFormatIsRefusedInBothForms() {
        assertThatThrownBy(() -> sent(numbered(LineEncoder.noOp(0), Format.LATEST + 1)))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("number 7 with session 0");
        assertThatThrownBy(() -> sent(LineEncoder.formatUpgrade(Format.LATEST + 1, 0)))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("upgrade this node");
    }

    @Test
    void onlyANoOpHasANumberWithoutASession() {
        assertThatThrownBy(() -> sent(numbered(Batches.write(0, "k", "v", 1, 1), Format.LATEST)))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("number 6 with session 0");
    }

    private static Entry numbered(Entry entry, long number) {
        return TaggedLines.one(
                0, entry.keyHash(), Entry.NO_SESSION, number, entry.bytes(), entry.offset(), entry.length());
    }

    private static Entry sent(Entry entry) throws MalformedFrameException {
        Message.AppendEntry append = new Message.AppendEntry(0, EntryId.NONE, List.of(entry), 0, 0, 0, 1);
        return ((Message.AppendEntry) new PeerCodec(1).decode(0, new PeerCodec(0).encode(append)))
                .entries()
                .get(0);
    }
}
