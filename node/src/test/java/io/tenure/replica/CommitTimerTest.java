package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.status.CommitTimes;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommitTimerTest {
    private final List<CommitTimes> reported = new ArrayList<>();
    private final CommitTimer timer = new CommitTimer(() -> this.now, reported::add);
    private long now;

    private void endTurn(long at, long logEnd, long commitIndex, List<Output.Ready> ready) {
        now = at;
        timer.endTurn(at, logEnd, commitIndex, ready);
    }

    private static List<Output.Ready> ready(long ticket, long index) {
        // The timer must skip the first two writes: a retry of a committed write, and an expiry.
        return List.of(
                new Output.Ready(99, 0),
                new Output.Ready(Input.NO_TICKET, index),
                new Output.Ready(ticket, index),
                new Output.Ready(ticket + 1, index + 1));
    }

    @Test
    void reportsTheOldestWriteOfACommitWithTheTimingsOfItsBatch() {
        timer.reset(10);
        endTurn(100, 11, 10, List.of());
        endTurn(130, 14, 10, List.of());
        endTurn(170, 15, 10, List.of());
        timer.onSynced(200, 14);
        timer.onMajority(1, 11);
        timer.onMajority(2, 15);
        // Entry 11 has no client, like a NO-OP.
        endTurn(300, 15, 15, ready(7, 12));
        assertThat(reported).containsExactly(new CommitTimes(7, 12, 130, 70, 300, 2));
    }

    @Test
    void aLateLocalFsyncIsNotAttributedToALaterWrite() {
        endTurn(100, 2, 0, List.of());
        timer.onMajority(1, 2);
        endTurn(150, 4, 2, ready(7, 1));
        timer.onSynced(160, 2);
        timer.onMajority(2, 4);
        endTurn(190, 4, 4, ready(9, 3));
        assertThat(reported)
                .containsExactly(
                        new CommitTimes(7, 1, 100, CommitTimes.NOT_SYNCED, 150, 1),
                        new CommitTimes(9, 3, 150, CommitTimes.NOT_SYNCED, 190, 2));
    }

    @Test
    void batchesBeyondTheTrackingLimitAreMergedIntoTheLastRecordedOne() {
        int turns = CommitTimer.TURNS_MAX + 10;
        for (int turn = 1; turn <= turns; turn++) {
            endTurn(turn, turn, 0, List.of());
        }
        timer.onMajority(1, turns);
        endTurn(9000, turns, turns, ready(7, turns - 1));
        assertThat(reported).extracting(CommitTimes::appendedAtNanos).containsExactly((long) CommitTimer.TURNS_MAX);
    }

    @Test
    void theTimingOfAWriteNamesTheReadLeaseHolderThatDelayedIt() {
        List<CommitTimes> recorded = new ArrayList<>();
        CommitTimer held = new CommitTimer(() -> 100, recorded::add);
        held.endTurn(100, 1, 0, List.of());
        held.onMajority(1, 1);
        held.endTurn(150, 1, 0, List.of());
        held.onHeld(2, 1);
        held.endTurn(300, 2, 1, List.of(new Output.Ready(7, 1)));
        held.onMajority(1, 2);
        held.endTurn(350, 2, 2, List.of(new Output.Ready(8, 2)));
        assertThat(recorded).map(CommitTimes::closedBy).containsExactly(2, 1);
    }
}
