package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.raft.lease.Lease;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.PrefixText;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests one follower with a read lease against hand-written messages. The simulator covers whole clusters. */
final class ReadLeaseTest {
    private static final long MILLI = 1_000_000;
    private static final long TERM = 1;
    private static final Configuration NAMED =
            new Configuration(7, 3, List.of(0, 1, 2), List.of(member(0, false), member(1, true), member(2, false)));

    private final Parameters parameters = Settings.parse("node1.yaml", """
            nodeId: 1
            clusterId: test
            members:
              - {id: 0, peer: "h:1", client: "h:2"}
              - {id: 1, peer: "h:3", client: "h:4"}
              - {id: 2, peer: "h:5", client: "h:6"}
            """).toParameters();
    private final Raft core = new Raft(
            parameters,
            new Recovered(HardState.INITIAL, 0, new RaftLog(), TimeReading.ZERO, null, null),
            LineEncoder.FOR_CORE,
            new SplittableRandom(1),
            0);
    private final RaftView holder = core.view();
    private long now = MILLI;
    private long stamp;
    private Output output;

    private static Member member(int id, boolean holds) {
        return new Member(id, Member.Role.VOTER, "h:1", "h:2", "", 0, 0, holds);
    }

    @BeforeEach
    void becomeAHolder() {
        turn(new Input.Applied(0, 0, Long.MAX_VALUE));
        append(null, 0, LineEncoder.noOp(TERM), LineEncoder.members(NAMED, TERM));
        append(null, 2);
        assertThat(holder.readLease()).isNull();
    }

    @Test
    void aReadLeaseStartsAtTheFollowersTimestampAndIsNotALeaderLease() {
        long sentNanos = now;
        now += 300 * MILLI;
        append(grant(stamp), 2);
        assertThat(holder.readLease().endNanos())
                .isEqualTo(sentNanos + parameters.clockDrift().trustedNanos(1000));
        assertThat(holder.lease()).isNull();
    }

    @Test
    void aFollowerThatDropsEntriesOfAMessageIgnoresItsReadLeaseGrant() {
        turn(new Input.DiskSpace(true, now, 0));
        append(grant(stamp), 2, set("a"));
        assertThat(holder.log().lastIndex()).isEqualTo(2);
        assertThat(holder.readLease()).isNull();
    }

    @Test
    void aReadLeaseGrantForAForgottenTimestampIsIgnored() {
        long old = stamp;
        for (int i = 0; i < Stamps.SLOTS; i++) {
            now += MILLI;
            append(null, 2);
        }
        append(grant(old), 2);
        assertThat(holder.readLease()).isNull();
        assertThat(holder.freshness()).isNull();
    }

    @Test
    void aFollowerThatInstallsASnapshotDropsItsReadLease() {
        append(grant(stamp), 2);
        assertThat(holder.readLease()).isNotNull();
        turn(new Input.ChunkStored(new EntryId(9, TERM), -1, true, NAMED.at(new EntryId(2, TERM))));
        assertThat(holder.readLease()).isNull();
    }

    @Test
    void aPauseEndsTheReadLeaseAndVoidsTheGrantsThatAreOnTheirWay() {
        append(grant(stamp), 2);
        long beforePause = stamp;
        now += MILLI;
        turn(new Input.Paused());
        assertThat(holder.readLease()).isNull();

        append(grant(beforePause), 2);
        assertThat(holder.readLease()).isNull();
        append(grant(stamp), 2);
        assertThat(holder.readLease()).isNotNull();
    }

    @Test
    void aReadThatNeedsAMajorityPassesTheReadLeaseBy() {
        append(grant(stamp), 2);
        turn(new Input.ReadHere(1, Input.ReadHere.NEWEST, KeyHash.of("a"), KeyPrefixes.ALL, true));

        assertThat(output.messages())
                .anyMatch(send -> send.message() instanceof Message.ReadIndex read && read.needsMajority());
        assertThat(readsAfterNextTurn()).isEmpty();
    }

    @Test
    void anUncommittedWriteBlocksReadsOfItsKeyAndAUserChangeBlocksAllKeys() {
        append(grant(stamp), 2, set("a"));
        Lease lease = holder.readLease();
        assertThat(lease.limbo().contains(KeyHash.of("a"))).isTrue();
        assertThat(lease.limbo().contains(KeyHash.of("b"))).isFalse();

        append(null, 3, LineEncoder.user("alice", TERM));
        assertThat(holder.readLease().readIndexFloor()).isEqualTo(3);
        assertThat(holder.readLease().limbo().contains(KeyHash.of("b"))).isTrue();
    }

    @Test
    void aReadThroughTheCoreNeedsAFreshClockReadingAndNoConflictingWrite() {
        append(grant(stamp), 2);
        turn(read(1, Entry.NO_KEY));
        assertThat(output.ready()).isEmpty();
        assertThat(readsAfterNextTurn()).containsExactly(1L);

        append(null, 2, set("a"));
        turn(read(2, Entry.NO_KEY), read(3, KeyHash.of("a")), read(4, KeyHash.of("b")));
        assertThat(readsAfterNextTurn()).containsExactly(4L);
        assertThat(output.messages()).anyMatch(send -> send.message() instanceof Message.ReadIndex);
    }

    @Test
    void aReadThatArrivesInAPauseIsNotServedByALeaseThatEndedMeanwhile() {
        append(grant(stamp), 2);
        turn(read(1, KeyHash.of("a")));
        assertThat(output.ready()).isEmpty();
        now = holder.readLease().endNanos();
        turn();
        assertThat(output.ready()).isEmpty();
    }

    @Test
    void onlyEntriesUnderTheReadLeasePrefixesBlockReads() {
        KeyPrefixes prefixes = holdPrefix("a");
        append(null, 4, set("b"));
        turn(new Input.ReadHere(1, Input.ReadHere.NEWEST, Entry.NO_KEY, prefixes, false));
        assertThat(readsAfterNextTurn()).containsExactly(1L);

        append(null, 4, set("a1"), set("b"));
        assertThat(holder.readLease().limbo().size()).isEqualTo(1);
        assertThat(holder.readLease().limbo().contains(KeyHash.of("a1"))).isTrue();
        append(null, 6);
        assertThat(holder.readLease().limbo().isEmpty()).isTrue();
        append(null, 6, LineEncoder.user("alice", TERM));
        assertThat(holder.readLease().limbo().contains(KeyHash.of("a2"))).isTrue();
    }

    @Test
    void anEntryBlocksReadsEvenIfItReplacesAnEntryOutsideTheReadLeasePrefixes() {
        holdPrefix("a");
        append(null, 4, set("b"));
        assertThat(holder.readLease().limbo().isEmpty()).isTrue();
        List<Entry> other = List.of(LineEncoder.set("a", "1", 0, 0, TERM + 1));
        turn(new Input.Receive(2, new Message.AppendEntry(TERM + 1, new EntryId(4, TERM), other, 4, 0, 0, 1, null)));
        assertThat(holder.readLease().limbo().contains(KeyHash.of("a"))).isTrue();
    }

    @Test
    void aReadThatWasCheckedAgainstOtherReadLeasePrefixesAsksTheLeader() {
        holdPrefix("a");
        turn(new Input.ReadHere(1, Input.ReadHere.NEWEST, KeyHash.of("b"), PrefixText.parse(List.of("b")), false));
        assertThat(readsAfterNextTurn()).isEmpty();
        assertThat(output.messages()).anyMatch(send -> send.message() instanceof Message.ReadIndex);
    }

    private KeyPrefixes holdPrefix(String prefix) {
        KeyPrefixes prefixes = PrefixText.parse(List.of(prefix));
        Configuration off = NAMED.withMembers(List.of(member(0, false), member(1, false), member(2, false)));
        Configuration on =
                NAMED.withMembers(List.of(member(0, false), member(1, true).withReadLease(prefixes), member(2, false)));
        assertThat(NAMED.mayPrecede(on)).isFalse();
        append(null, 4, LineEncoder.members(off, TERM), LineEncoder.members(on, TERM));
        now += MILLI;
        append(null, 4);
        append(grant(stamp), 4);
        return prefixes;
    }

    private List<Long> readsAfterNextTurn() {
        now = holder.wakeAtNanos();
        turn(new Input.Tick());
        return output.ready().stream().map(Output.Ready::ticket).toList();
    }

    private static Input read(long ticket, long keyHash) {
        return new Input.ReadHere(ticket, Input.ReadHere.NEWEST, keyHash);
    }

    private static Entry set(String key) {
        return LineEncoder.set(key, "1", 0, 0, TERM);
    }

    private static Message.Echo grant(long echoed) {
        return new Message.Echo(echoed, 2, true);
    }

    private void append(Message.Echo echo, long commitIndex, Entry... entries) {
        turn(new Input.Receive(
                0, new Message.AppendEntry(TERM, holder.log().last(), List.of(entries), commitIndex, 0, 0, 1, echo)));
    }

    /** Disk writes complete immediately. */
    private void turn(Input... inputs) {
        core.step(now, new Input.DiskLeft(DiskRoom.PLENTY));
        List.of(inputs).forEach(input -> core.step(now, input));
        Persist persist = core.takePersist();
        if (persist != null && persist.install() == null) {
            core.step(now, new Input.Persisted(persist.seq()));
        }
        output = core.finishTurn();
        for (Output.Send send : output.messages()) {
            stamp = send.message() instanceof Message.AppendEntryReply reply ? reply.stamp() : stamp;
        }
    }
}
