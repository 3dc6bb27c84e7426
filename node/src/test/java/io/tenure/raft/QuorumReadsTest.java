package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests one core with the setting {@code quorumReads} against hand-written messages. */
final class QuorumReadsTest {
    private static final long NUMBER = 7;

    private final TestNode node = TestNode.of(0, Tuning.of(3).quorumReads());

    @Test
    void aReadWaitsForAMajorityAlthoughTheLeaseIsValid() {
        lead();
        long read = node.read("a");
        node.advanceMillis(1);
        assertThat(node.isLeased()).isTrue();
        assertThat(node.outcomeOf(read)).isEqualTo("WAITING");

        Peers.ackLast(node, 2);

        assertThat(node.outcomeOf(read)).isEqualTo("READY");
    }

    @Test
    void aNewLeaderServesNoReadBeforeItHasWaitedOutTheOldLeaseAndCommitted() {
        Peers.elect(node.with(new HardState(1, 2, 0), 0), 1, new OldLease(2, 1, 0, 100));
        long read = node.read("a");
        askForReadIndex(1);
        acknowledgeFor(50);
        assertThat(node.isLeased()).isTrue();
        assertThat(node.outcomeOf(read)).isEqualTo("WAITING");
        assertThat(readIndexes(1)).isEmpty();

        acknowledgeFor(60);

        assertThat(node.outcomeOf(read)).isEqualTo("READY");
        assertThat(readIndexes(1)).containsExactly(1L);
    }

    @Test
    void oneOfThreeVotersConfirmsItsOwnReadsAndNothingElse() {
        lead();
        long leaseEndNanos = node.publishedLease().endNanos();
        node.advanceMillis(10);
        long read = node.read("a");

        askForReadIndex(1);

        assertThat(readIndexes(1)).containsExactly(1L);
        assertThat(node.outcomeOf(read)).isEqualTo("WAITING");
        assertThat(node.publishedLease().endNanos()).isEqualTo(leaseEndNanos);
    }

    @Test
    void aRequestOfAnEarlierTermConfirmsNothing() {
        lead();
        node.receive(1, new Message.ReadIndex(node.raft().currentTerm() - 1, NUMBER));

        assertThat(node.sentTo(1, Message.ReadIndexReply.class))
                .singleElement()
                .matches(Message.ReadIndexReply::isRefusal);
    }

    @Test
    void inAJointConfigurationTheTwoMustBeAQuorumOfBothHalves() {
        lead();
        node.turn(new Input.Reconfigure(Configuration.founding(IntStream.range(0, 3)
                .mapToObj(id -> member(id, false).as(id == 1 ? Member.Role.OUTGOING : Member.Role.VOTER))
                .toList())));
        assertThat(node.raft().configuration().isJoint()).isTrue();

        askForReadIndex(1);
        askForReadIndex(2);

        assertThat(readIndexes(1)).isEmpty();
        assertThat(readIndexes(2)).hasSize(1);
    }

    @Test
    void aLeaderGrantsNoReadLeaseButStillEchoes() {
        assertThat(echoesToHolder(Tuning.of(3))).anyMatch(Message.Echo::grantsReadLease);
        assertThat(echoesToHolder(Tuning.of(3).quorumReads())).isNotEmpty().noneMatch(Message.Echo::grantsReadLease);
    }

    @Test
    void aFollowerIgnoresTheGrantOfALeaderWithoutTheSetting() {
        assertThat(afterGrant(TestNode.of(0, Tuning.of(3))).readLease()).isNotNull();
        assertThat(afterGrant(node).readLease()).isNull();
    }

    private static List<Message.Echo> echoesToHolder(Tuning tuning) {
        Cluster cluster = new Cluster(tuning);
        TestNode leader = cluster.elect(0);
        cluster.node(1).turn(new Input.Applied(0, 0, Long.MAX_VALUE));
        cluster.advanceMillis(100);
        leader.turn(new Input.Reconfigure(withHolders()));
        cluster.advanceMillis(200);
        leader.advanceMillis(50);
        return leader.sentTo(1, Message.AppendEntry.class).stream()
                .map(Message.AppendEntry::echo)
                .toList();
    }

    private static RaftView afterGrant(TestNode holder) {
        holder.turn(new Input.Applied(0, 0, Long.MAX_VALUE));
        holder.receive(1, Peers.append(1, EntryId.NONE, 1, LineEncoder.members(withHolders(), 1)));
        long stamp = holder.sentOf(Message.AppendEntryReply.class).get(0).stamp();
        holder.receive(
                1,
                new Message.AppendEntry(
                        1, holder.raft().log().last(), List.of(), 1, 0, 0, 2, new Message.Echo(stamp, 1, true)));
        return holder.raft();
    }

    private static Configuration withHolders() {
        return new Configuration(7, 3, List.of(0, 1, 2), List.of(member(0, true), member(1, true), member(2, false)));
    }

    private static Member member(int id, boolean holdsReadLease) {
        return new Member(id, Member.Role.VOTER, "h:1", "h:2", "", 0, 0, holdsReadLease);
    }

    private void lead() {
        Peers.elect(node, 1);
        Peers.ackLast(node, 1);
        Peers.ackLast(node, 2);
    }

    private void acknowledgeFor(int millis) {
        for (int i = 0; i < millis; i++) {
            node.advanceMillis(1);
            Peers.ackLast(node, 1);
        }
    }

    private void askForReadIndex(int follower) {
        node.receive(follower, new Message.ReadIndex(node.raft().currentTerm(), NUMBER));
    }

    private List<Long> readIndexes(int follower) {
        return node.sentTo(follower, Message.ReadIndexReply.class).stream()
                .map(Message.ReadIndexReply::index)
                .toList();
    }
}
