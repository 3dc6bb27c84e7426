package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Message.InstallSnapshot;
import io.tenure.raft.Message.InstallSnapshotReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a leader sends its snapshot to a follower (paper, section 7). Every chunk also renews the lease. */
final class SnapshotSendingTest {
    private static final long NO_OFFSET = InstallSnapshotReply.NO_OFFSET;
    private static final EntryId BIG = new EntryId(5, 1);

    private final Tuning tuning = Tuning.of(3).leaseMillis(300).inflightBytesMax(8 * 4096);

    private static SnapshotChunk chunk(EntryId last, long total, long offset, int bytes) {
        return new SnapshotChunk(last, total, offset, new byte[bytes]);
    }

    private TestNode leaderWithout(int compacted) {
        Entry[] log = new Entry[8];
        for (int i = 0; i < log.length; i++) {
            log[i] = Lines.noOp(1);
        }
        TestNode leader = TestNode.of(0, tuning).with(new HardState(1, HardState.NO_VOTE, 0), 8, log);
        leader.compactTo(compacted);
        return Peers.elect(leader, 1);
    }

    private static EntryId hint(long index) {
        return index == 0 ? EntryId.NONE : new EntryId(index, 1);
    }

    /**
     * Section 7: "The leader ... send[s] snapshots to followers that lag behind": those whose log ends before its own
     * begins.
     */
    @Test
    void aFollowerThatNeedsCompactedEntriesGetsASnapshot() {
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(3)));

        assertThat(leader.snapshotTasks).containsExactly(new Output.SnapshotFetch(2, EntryId.NONE, 0, 4096, 0));
        SnapshotChunk first = chunk(new EntryId(5, 1), 6000, 0, 4096);
        leader.turn(new Input.SnapshotFetched(2, first));
        InstallSnapshot sent = leader.sentTo(2, InstallSnapshot.class).get(0);
        assertThat(sent.chunk()).isEqualTo(first);
        assertThat(sent.leaseMillis()).isEqualTo(300);

        leader.snapshotTasks.clear();
        leader.receive(2, new InstallSnapshotReply(2, sent.seq(), true, first.last(), NO_OFFSET, false));
        leader.advanceMillis(1);
        assertThat(leader.snapshotTasks).as("it may have some of it already").isEmpty();
        leader.receive(2, new InstallSnapshotReply(2, 0, false, first.last(), 4096, false));
        leader.advanceMillis(1);
        assertThat(leader.snapshotTasks).containsExactly(new Output.SnapshotFetch(2, first.last(), 4096, 4096, 0));
    }

    /**
     * One round trip per chunk would take hours between regions, but sending all chunks at once would delay heartbeats.
     */
    @Test
    void aLimitedNumberOfChunksIsPipelined() {
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        assertThat(sendAhead(leader, 0)).as("before its first answer").isEqualTo(1);
        store(leader, 4096);
        assertThat(sendAhead(leader, 1)).isEqualTo(9);
        store(leader, 2 * 4096);
        assertThat(sendAhead(leader, 9)).isEqualTo(10);
        keepLease(leader, 100);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));

        keepLease(leader, 1_000);
        assertThat(leader.snapshotTasks)
                .as("nothing more was stored, so it goes again, and alone")
                .containsExactly(new Output.SnapshotFetch(2, BIG, 2 * 4096, 4096, 0));
        assertThat(sendAhead(leader, 2)).isEqualTo(3);
    }

    /** A re-elected leader does not resend the chunks that the follower already has. */
    @Test
    void aTransferResumesAtTheFollowersOffset() {
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        sendAhead(leader, 0);
        store(leader, 4096);
        leader.advanceMillis(1);
        leader.snapshotTasks.clear();
        store(leader, 90 * 4096);
        leader.turn(new Input.SnapshotFetched(2, chunk(BIG, 100 * 4096, 4096, 4096)));
        leader.advanceMillis(1);
        assertThat(leader.snapshotTasks).containsExactly(new Output.SnapshotFetch(2, BIG, 90 * 4096, 4096, 0));
    }

    /**
     * Supplies each chunk that the leader requests, from {@code next} on, and returns the first one that it does not
     * request.
     */
    private static long sendAhead(TestNode leader, long next) {
        long chunkNumber = next;
        leader.advanceMillis(1);
        for (; !leader.snapshotTasks.isEmpty(); chunkNumber++) {
            leader.snapshotTasks.clear();
            leader.turn(new Input.SnapshotFetched(2, chunk(BIG, 100 * 4096, chunkNumber * 4096, 4096)));
            leader.advanceMillis(1);
        }
        return chunkNumber;
    }

    private static void store(TestNode leader, long bytes) {
        leader.receive(2, new InstallSnapshotReply(2, 0, false, BIG, bytes, false));
    }

    @Test
    void aFollowerThatNeedsNoCompactedEntriesGetsEntriesInsteadOfASnapshot() {
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(5)));

        assertThat(leader.snapshotTasks).isEmpty();
        assertThat(Peers.lastAppend(leader, 2).prev()).isEqualTo(new EntryId(5, 1));
    }

    @Test
    void afterTheSnapshotEntriesFollow() {
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        leader.turn(new Input.SnapshotFetched(2, chunk(new EntryId(5, 1), 10, 0, 10)));
        leader.receive(2, new InstallSnapshotReply(2, 0, false, new EntryId(5, 1), NO_OFFSET, true));

        Message.AppendEntry append = Peers.lastAppend(leader, 2);
        assertThat(append.prev()).isEqualTo(new EntryId(5, 1));
        assertThat(append.entries()).hasSize(4);
    }

    @Test
    void anUnacknowledgedChunkIsSentAgainOnceALaterMessageHasArrived() {
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        leader.turn(new Input.SnapshotFetched(2, chunk(new EntryId(5, 1), 4096, 0, 4096)));
        leader.snapshotTasks.clear();
        keepLease(leader, 5_000);
        assertThat(leader.snapshotTasks)
                .as("the chunk may still be queued on a slow link")
                .isEmpty();
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        keepLease(leader, 100);
        assertThat(leader.snapshotTasks).as("the follower may be writing it").isEmpty();
        keepLease(leader, 1_000);
        assertThat(leader.snapshotTasks).contains(new Output.SnapshotFetch(2, new EntryId(5, 1), 0, 4096, 0));
    }

    private static void keepLease(TestNode leader, long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            leader.advanceMillis(10);
            Peers.ackLast(leader, 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"40960, 1000000000", "1000000000, 40960"})
    void aTransferRespectsTheLowerRateLimit(long ofSettings, long ofChunk) {
        tuning.snapshotBytesPerSecondMax = ofSettings;
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        leader.turn(new Input.SnapshotFetched(2, chunk(new EntryId(5, 1), 1 << 20, 0, 4096), ofChunk));
        leader.snapshotTasks.clear();
        leader.receive(2, new InstallSnapshotReply(2, 0, false, new EntryId(5, 1), 4096, false));
        keepLease(leader, 80);
        assertThat(leader.snapshotTasks).isEmpty();
        keepLease(leader, 30);
        assertThat(leader.snapshotTasks).hasSize(1);
    }

    @Test
    void diskReadTimeDoesNotLowerTheTransferRate() {
        tuning.snapshotBytesPerSecondMax = 4096 * 10;
        TestNode leader = leaderWithout(5);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        keepLease(leader, 60);
        leader.turn(new Input.SnapshotFetched(2, chunk(BIG, 1 << 20, 0, 4096)));
        leader.snapshotTasks.clear();
        store(leader, 4096);
        keepLease(leader, 30);
        assertThat(leader.snapshotTasks).isEmpty();
        keepLease(leader, 20);
        assertThat(leader.snapshotTasks).hasSize(1);
    }

    @Test
    void chunksAloneRenewTheLease() {
        TestNode leader = leaderWithout(5);
        Peers.ackLast(leader, 1);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(0)));
        List<Boolean> leased = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            leader.turn(new Input.SnapshotFetched(2, chunk(new EntryId(5, 1), 1 << 20, i * 100L, 100)));
            List<InstallSnapshot> sent = leader.sentTo(2, InstallSnapshot.class);
            long seq = sent.get(sent.size() - 1).seq();
            leader.receive(2, new InstallSnapshotReply(2, seq, true, new EntryId(5, 1), NO_OFFSET, false));
            leader.receive(2, new InstallSnapshotReply(2, 0, false, new EntryId(5, 1), i * 100L + 100, false));
            leader.advanceMillis(20);
            leased.add(leader.isLeased());
        }
        assertThat(leased).doesNotContain(false);
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    void compactionPastASlowFollowerLeadsToASnapshot() {
        TestNode leader = leaderWithout(2);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(3)));
        leader.receive(2, Peers.ack(Peers.lastAppend(leader, 2), 3, 3));
        leader.compactTo(7);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(3)));
        leader.advanceMillis(60);
        leader.receive(2, Peers.reject(Peers.lastAppend(leader, 2), hint(3)));

        assertThat(leader.snapshotTasks).isNotEmpty();
    }
}
