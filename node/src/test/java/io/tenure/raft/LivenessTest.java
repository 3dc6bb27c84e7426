package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Timers, probes, fetches, heartbeats and disk checks neither spin nor wait forever. */
final class LivenessTest {
    private static final Entry A = Lines.set("a", "1", 0);
    private static final Entry B = Lines.set("b", "2", 0);

    /** The disk is checked once per election timeout, not once per completed write. */
    @Test
    void anIdleLeaderChecksItsDiskOncePerElectionTimeout() {
        TestNode leader = TestNode.of(0, Tuning.of(1));
        leader.wake();
        leader.diskIsFast = false;
        List<Long> proofs = new ArrayList<>();
        for (int i = 0; i < 200 && proofs.size() < 20; i++) {
            leader.wake();
            while (proofs.size() < 20 && leader.takeWrite()) {
                proofs.add(leader.now);
                leader.sync();
            }
        }
        assertThat(proofs).hasSizeGreaterThan(5);
        for (int i = 1; i < proofs.size(); i++) {
            assertThat(proofs.get(i) - proofs.get(i - 1)).isGreaterThanOrEqualTo(Tuning.nanos(700));
        }
    }

    /** Heartbeats stay periodic under load, and resend a lost probe. */
    @Test
    void continuousReadsDoNotStopHeartbeatsAndProbes() {
        TestNode leader = leaderWithOwnEntryCommitted(Tuning.of(3));
        assertThat(Peers.lastAppend(leader, 2).entries()).hasSize(1);
        leader.takeSent(Message.AppendEntry.class);
        int turns = 0;
        for (; turns < 100; turns++) {
            leader.now += Tuning.nanos(1);
            leader.turn(new Input.Tick(), new Input.Read(1000 + turns, Entry.NO_KEY));
            assertThat(leader.raft().wakeAtNanos()).isGreaterThan(leader.now);
            leader.receive(1, Peers.ack(Peers.lastAppend(leader, 1)));
        }
        long probes = leader.sentTo(2, Message.AppendEntry.class).stream()
                .filter(append -> !append.entries().isEmpty())
                .count();
        assertThat(probes).as("the NO-OP, once a heartbeat").isBetween(2L, 3L);
    }

    /** Frequent reads must not overwrite a message's send time before its reply arrives. */
    @Test
    void manyReadRoundsDoNotMakeTheLeaseFail() {
        TestNode leader = leaderWithOwnEntryCommitted(Tuning.of(3));
        leader.advanceMillis(20);
        leader.sent.clear();
        leader.turn(new Input.Read(1, Entry.NO_KEY));
        Message.AppendEntry round = Peers.lastAppend(leader, 1);
        long sentAt = leader.now;
        for (int turn = 0; turn < 10_000; turn++) {
            leader.now += 10_000;
            leader.turn(new Input.Read(2 + turn, Entry.NO_KEY));
        }
        leader.receive(1, Peers.ack(round));
        assertThat(leader.raft().lease().endNanos()).isEqualTo(sentAt + leader.leaseNanos());
        leader.receive(1, Peers.ack(Peers.lastAppend(leader, 1)));
        leader.receive(1, Peers.ack(Peers.lastAppend(leader, 1)));
        assertThat(leader.ready).as("every read, in at most two more rounds").hasSize(10_001);
    }

    /** One lost message makes the follower refuse all that were in flight behind it; one probe is enough. */
    @Test
    void manyRejectionsAfterOneLostMessageCauseOnlyOneProbe() {
        TestNode leader = leaderWithOwnEntryCommitted(Tuning.of(3));
        List<Message.AppendEntry> lost = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            leader.propose("k" + i, "v");
            lost.add(Peers.lastAppend(leader, 1));
        }
        assertThat(lost.get(19).prev().index()).as("pipelined").isEqualTo(20);
        leader.sent.clear();
        for (Message.AppendEntry append : lost.subList(1, 20)) {
            leader.receive(1, Peers.reject(append, new EntryId(1, 0)));
        }
        assertThat(leader.sentTo(1, Message.AppendEntry.class)).hasSize(1);
        assertThat(leader.sentTo(1, Message.AppendEntry.class).get(0).prev()).isEqualTo(new EntryId(1, 0));
    }

    /** A failed read of entries from disk is retried at the next heartbeat, not in a busy loop. */
    @Test
    void aLogReadThatFoundNoEntriesIsRetriedOnlyAtTheNextHeartbeat() {
        TestNode leader = leaderThatMustFetch();
        assertThat(leader.fetches).containsExactly(new Output.Fetch(1, 1, 4096));
        for (int i = 0; i < 10; i++) {
            leader.turn(new Input.Fetched(1, 1, List.of()));
        }
        assertThat(leader.fetches).hasSize(1);
        leader.advanceMillis(50);
        assertThat(leader.fetches).hasSize(2);
    }

    /**
     * If the follower turns out to have the entries that are being read from disk, later entries are sent without
     * waiting for that read.
     */
    @Test
    void anObsoleteLogReadDoesNotBlockReplicationToTheFollower() {
        TestNode leader = leaderThatMustFetch();
        Message.AppendEntry heartbeat = Peers.lastAppend(leader, 1);
        leader.receive(1, Peers.ack(heartbeat, 3, 3));
        leader.turn(new Input.Fetched(1, 1, List.of(A, B)));
        leader.sent.clear();
        leader.propose("c", "3");
        assertThat(Peers.lastAppend(leader, 1).entries()).isNotEmpty();
    }

    /** With short entries, a fetch returns more than a peer accepts in one message. */
    @Test
    void fetchedEntriesRespectTheBatchLimit() {
        Entry[] log = new Entry[2 * Parameters.BATCH_ENTRIES_MAX];
        Arrays.fill(log, A);
        TestNode leader = TestNode.of(0, Tuning.of(3).logWindowBytesMax(1));
        leader.fetchesAreFast = false;
        leader.with(new HardState(0, HardState.NO_VOTE, 0), log.length, log);
        Peers.elect(leader, 2);
        leader.receive(1, Peers.reject(Peers.lastAppend(leader, 1), EntryId.NONE));
        leader.receive(1, Peers.ack(Peers.lastAppend(leader, 1), 0, 0));
        leader.sent.clear();
        leader.turn(new Input.Fetched(1, 1, List.of(log)));
        assertThat(Peers.lastAppend(leader, 1).entries()).hasSize(Parameters.BATCH_ENTRIES_MAX);
    }

    @Test
    void aRejectionOfAnEarlierTermsMessageStartsNoProbe() {
        TestNode leader = leaderWithOwnEntryCommitted(Tuning.of(3));
        leader.propose("a", "1");
        leader.sent.clear();
        leader.receive(1, new Message.AppendEntryReply(0, 0, false, false, 0, 0, EntryId.NONE, false));
        assertThat(leader.sentTo(1, Message.AppendEntry.class)).isEmpty();
    }

    /**
     * A disk read that began in an earlier term may return entries that have since been replaced. They must not be
     * sent.
     */
    @Test
    void fetchedEntriesThatThisLogNoLongerHoldsAreNotSent() {
        TestNode leader = leaderThatMustFetch();
        Entry replaced = Lines.set("x", "old", 0);
        leader.sent.clear();
        leader.turn(new Input.Fetched(1, 1, List.of(A, B, replaced, replaced, replaced)));
        assertThat(leader.sentTo(1, Message.AppendEntry.class).get(0).entries()).containsExactly(A, B);
    }

    /** Returns a leader of term 1 with two committed entries that are only on disk, and that node 1 lacks. */
    private static TestNode leaderThatMustFetch() {
        TestNode leader = TestNode.of(0, Tuning.of(3).logWindowBytesMax(1));
        leader.fetchesAreFast = false;
        leader.with(new HardState(0, HardState.NO_VOTE, 0), 2, A, B);
        Peers.elect(leader, 2);
        assertThat(leader.raft().log().firstInWindow()).isEqualTo(3);
        leader.receive(1, Peers.reject(Peers.lastAppend(leader, 1), EntryId.NONE));
        assertThat(leader.fetches).isEmpty();
        leader.receive(1, Peers.ack(Peers.lastAppend(leader, 1), 0, 0));
        return leader;
    }

    /** Returns the leader of three nodes in term 0. Node 1 has the NO-OP, and node 2 has never replied. */
    private static TestNode leaderWithOwnEntryCommitted(Tuning tuning) {
        TestNode leader = Peers.elect(TestNode.of(0, tuning), 1);
        Peers.ackLast(leader, 1);
        assertThat(leader.raft().commitIndex()).isEqualTo(1);
        return leader;
    }
}
