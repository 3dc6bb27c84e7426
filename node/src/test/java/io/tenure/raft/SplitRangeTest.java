package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Entries travel in ranges, but a limit, a commit or a conflict can fall between any two of them. */
final class SplitRangeTest {
    @Test
    void aLeaderAppendsTheWritesThatFitAndDoesNotRetainTheOthers() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).uncommittedBytesMax(30)), 1);
        leader.turn(new Input.Propose(new long[] {1, 2, 3, 4}, Lines.sets(0, "a", "b", "c", "d")));
        assertThat(leader.lines()).containsExactly("NO-OP 0", "SET a 1 0", "SET b 1 0");
        assertThat(LongStream.rangeClosed(1, 4).mapToObj(leader::outcomeOf))
                .containsExactly("WAITING", "WAITING", "BUSY", "BUSY");
        assertThat(leader.raft().log().entry(2).bytes()).hasSize(20);
    }

    @Test
    void onlyTheCommittedWritesOfABatchAreAcknowledged() {
        PendingWrites writes = new PendingWrites();
        Output output = new Output();
        writes.propose(new long[] {5, 6, 20, 21, 22, 23}, 6, 10);
        writes.onCommit(13, output);
        assertThat(output.ready()).containsExactly(new Output.Ready(5, 10, 2), new Output.Ready(20, 12, 2));
        assertThat(writes.size()).isEqualTo(2);
        writes.onLeadershipLost(output);
        assertThat(output.refused())
                .containsExactly(new Output.Refused(22, Outcome.UNKNOWN), new Output.Refused(23, Outcome.UNKNOWN));
    }

    @Test
    void aFollowerRetainsOnlyTheNewEntriesOfABatch() {
        TestNode follower = TestNode.of(0, Tuning.of(3));
        follower.receive(1, append(EntryId.NONE, Lines.sets(1, "a", "b")));
        follower.receive(1, append(EntryId.NONE, Lines.sets(1, "a", "b", "c")));
        assertThat(follower.lines()).containsExactly("SET a 1 1", "SET b 1 1", "SET c 1 1");
        Entry last = follower.raft().log().entry(3);
        assertThat(last.bytes()).hasSize(10);
        assertThat(last.number()).isEqualTo(3);
    }

    @Test
    void aConflictTruncatesTheRestOfABatch() {
        TestNode follower = TestNode.of(0, Tuning.of(3));
        follower.receive(1, append(EntryId.NONE, Lines.sets(1, "a", "b", "c", "d")));
        follower.receive(2, append(new EntryId(1, 1), Lines.sets(2, "x", "y")));
        assertThat(follower.lines()).containsExactly("SET a 1 1", "SET x 1 2", "SET y 1 2");
        assertThat(follower.raft().log().windowBytes()).isEqualTo(3 * (10 + Entry.OVERHEAD_BYTES));
    }

    private static Message.AppendEntry append(EntryId prev, EntryRange range) {
        EntryList entries = new EntryList();
        entries.append(range);
        return new Message.AppendEntry(range.term(), prev, entries, 0, 0, 0, 1);
    }
}
