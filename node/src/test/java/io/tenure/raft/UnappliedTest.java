package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import org.junit.jupiter.api.Test;

/** A node whose applier stalls, for example while it loads a snapshot, limits how many entries it is sent. */
final class UnappliedTest {
    private static final int INFLIGHT_BYTES_MAX = 200;

    private final TestNode node = TestNode.of(0, Tuning.of(3).inflightBytesMax(INFLIGHT_BYTES_MAX));
    private final Entry entry = Lines.set("a", "1", 0);
    private long received;

    /** Delivers another committed entry, and returns the index that the follower acknowledges. */
    private long receive() {
        EntryId prev = received == 0 ? EntryId.NONE : new EntryId(received, 0);
        received++;
        node.receive(1, Peers.append(0, prev, received, entry));
        return acknowledged();
    }

    private long acknowledged() {
        var replies = node.takeSent(Message.AppendEntryReply.class);
        return replies.get(replies.size() - 1).matchIndex();
    }

    @Test
    void acknowledgementsPauseWhileTooManyEntriesAreUnapplied() {
        node.turn(new Input.Applied(0, 0, Long.MAX_VALUE));
        long waiting = 4 * INFLIGHT_BYTES_MAX / entry.memoryBytes();
        while (received < waiting) {
            assertThat(receive()).isEqualTo(received);
        }
        assertThat(receive()).isEqualTo(waiting);
        assertThat(receive()).isEqualTo(waiting);
        assertThat(node.durableLines()).hasSize((int) received);

        node.turn(new Input.Applied(received - 1, 0, Long.MAX_VALUE));
        node.receive(1, Peers.append(0, new EntryId(received, 0), received));
        assertThat(acknowledged())
                .as("the next heartbeat's reply acknowledges all entries")
                .isEqualTo(received);
    }

    /**
     * The timeout resets the follower role within the same term. A lower index would look like data loss to the leader.
     */
    @Test
    void theAcknowledgedIndexDoesNotFallAfterAnElectionTimeout() {
        node.turn(new Input.Applied(0, 0, Long.MAX_VALUE));
        long before = 0;
        for (int i = 0; i < 20; i++) {
            before = receive();
        }
        assertThat(before).isPositive().isLessThan(received);
        node.advanceMillis(500);
        assertThat(node.raft().leader()).isEqualTo(Raft.NO_LEADER);
        assertThat(node.raft().currentTerm()).isZero();
        node.sent.clear();
        assertThat(receive()).isEqualTo(before);
    }

    /**
     * Before the restart, the node may have acknowledged its whole log. A delayed message then verifies only a part of
     * it.
     */
    @Test
    void theAcknowledgedIndexDoesNotFallAfterARestart() {
        Entry[] log = Collections.nCopies(20, entry).toArray(Entry[]::new);
        node.with(new HardState(0, HardState.NO_VOTE, 0), 0, log);
        node.turn(new Input.Applied(0, 0, Long.MAX_VALUE));
        node.receive(1, Peers.append(0, EntryId.NONE, 1, entry));
        assertThat(acknowledged()).isEqualTo(1);
        node.receive(1, Peers.append(0, new EntryId(log.length, 0), log.length));
        assertThat(acknowledged()).isEqualTo(log.length);
    }

    @Test
    void aSnapshotClearsTheUnappliedBytes() {
        Unapplied unapplied = new Unapplied();
        unapplied.onCommit(5, 100);
        unapplied.onCommit(9, 50);
        unapplied.onApplied(7);
        assertThat(unapplied.bytes()).isEqualTo(50);
        unapplied.clear();
        assertThat(unapplied.bytes()).isZero();
        unapplied.onCommit(12, 30);
        assertThat(unapplied.bytes()).isEqualTo(30);
    }
}
