package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Of messages that share a number, a follower answers at once only those whose answer tells something (docs/lease.md, 3). */
final class SharedNumberTest {
    private final TestNode follower = TestNode.of(2, Tuning.of(3));

    /** Numbers of what it answers at once, while its disk does nothing. */
    private List<Long> answersTo(long term, long seq, EntryId prev, Entry... entries) {
        follower.receive(0, new Message.AppendEntry(term, prev, List.of(entries), 0, 350, 0, seq));
        return follower.takeSent(Message.AppendEntryReply.class).stream()
                .map(Message.AppendEntryReply::seq)
                .toList();
    }

    private void begin(long seq) {
        assertThat(answersTo(1, seq, EntryId.NONE, Lines.noOp(1))).contains(seq);
        follower.diskIsFast = false;
    }

    @Test
    void theSecondIsAnsweredWhenItIsDurable() {
        begin(7);
        assertThat(answersTo(1, 7, new EntryId(1, 1), Lines.set("a", "1", 1))).isEmpty();
        follower.forceAll();
        assertThat(follower.takeSent(Message.AppendEntryReply.class))
                .extracting(Message.AppendEntryReply::matchIndex)
                .containsExactly(2L);
    }

    @Test
    void aNewNumberWaitsForNoDisk() {
        begin(7);
        assertThat(answersTo(1, 8, new EntryId(1, 1), Lines.set("a", "1", 1))).containsExactly(8L);
    }

    @Test
    void whatGivesTheDiskNothingToDoIsAnswered() {
        begin(7);
        assertThat(answersTo(1, 7, new EntryId(1, 1))).containsExactly(7L);
        assertThat(answersTo(1, 7, EntryId.NONE, Lines.noOp(1))).containsExactly(7L);
    }

    @Test
    void soIsOneThatDoesNotFitAndTheProbeAfterIt() {
        begin(7);
        assertThat(answersTo(1, 7, new EntryId(2, 1), Lines.set("b", "1", 1))).containsExactly(7L);
        assertThat(answersTo(1, 7, new EntryId(1, 1), Lines.set("a", "1", 1))).containsExactly(7L);
    }

    @Test
    void numbersOfAnotherTermAreOthers() {
        begin(7);
        follower.diskIsFast = true;
        assertThat(answersTo(2, 7, new EntryId(1, 1), Lines.noOp(2))).contains(7L);
    }
}
