package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The memory limit for keys and values is the smallest of all members, and counts writes in flight. */
final class MemoryLimitsTest {
    private static final long MIB = 1 << 20;

    private final Cluster cluster = Cluster.of(3);

    /** Reports the store's memory use and limit to the node's core. */
    private static void report(TestNode node, long dataBytes, long dataBytesMax) {
        node.turn(new Input.Applied(node.raft().commitIndex(), dataBytes, dataBytesMax));
    }

    private TestNode leaderOfMembersWith(long... dataBytesMax) {
        TestNode leader = cluster.elect(0);
        leader.propose("a", "1");
        cluster.settle();
        for (TestNode node : cluster.nodes()) {
            report(node, MIB, dataBytesMax[node.id]);
        }
        cluster.advanceMillis(100);
        return leader;
    }

    @Test
    void theSmallestMemoryLimitOfAllMembersApplies() {
        TestNode leader = leaderOfMembersWith(9 * MIB, 3 * MIB, 5 * MIB);
        assertThat(leader.raft().memoryUse()).isEqualTo(new MemoryUse(MIB, 3 * MIB, 1));
        assertThat(leader.raft().memoryLeftBytes()).isEqualTo(2 * MIB);
        assertThat(cluster.node(2).raft().memoryUse())
                .as("a follower reports its own memory")
                .isEqualTo(new MemoryUse(MIB, 5 * MIB, 2));
    }

    /** It takes writes before any follower has replied, and one that is too full would block even deletions. */
    @Test
    void aNewLeaderKnowsTheLimitsOfThoseWhoElectedIt() {
        TestNode candidate = TestNode.of(0, Tuning.of(3));
        TestNode voter = TestNode.of(1, Tuning.of(3));
        report(candidate, MIB, 9 * MIB);
        report(voter, MIB, 3 * MIB);

        Peers.campaign(candidate, 1);
        voter.receive(0, candidate.sentTo(1, Message.RequestVote.class).getLast());
        candidate.receive(1, voter.sentTo(0, Message.RequestVoteReply.class).getLast());

        assertThat(candidate.isLeader()).isTrue();
        assertThat(candidate.raft().memoryUse()).isEqualTo(new MemoryUse(MIB, 3 * MIB, 1));
    }

    /** The member is expected to return, and could never catch up with data that exceeds its memory. */
    @Test
    void aMemberThatIsDownKeepsItsLastReportedLimit() {
        TestNode leader = leaderOfMembersWith(9 * MIB, 3 * MIB, 5 * MIB);
        cluster.pause(1);
        cluster.advanceMillis(5_000);
        assertThat(leader.isLeader()).isTrue();
        assertThat(leader.raft().memoryUse().node()).isEqualTo(1);
    }

    /** The limit was lower during a snapshot, which will be over when the member returns. */
    @Test
    void aTemporarilyLowerLimitEndsWhenTheMemberDisconnects() {
        TestNode leader = leaderOfMembersWith(9 * MIB, 5 * MIB, 9 * MIB);
        report(cluster.node(1), MIB, 3 * MIB);
        cluster.advanceMillis(100);
        assertThat(leader.raft().memoryUse().dataBytesMax()).isEqualTo(3 * MIB);
        leader.turn(new Input.LinkLost(1));
        assertThat(leader.raft().memoryUse().dataBytesMax()).isEqualTo(5 * MIB);
    }

    @Test
    void unappliedEntriesCountAgainstTheLimit() {
        TestNode leader = leaderOfMembersWith(9 * MIB, 9 * MIB, 9 * MIB);
        long before = leader.raft().memoryLeftBytes();
        leader.diskIsFast = false;
        leader.turn(new Input.Propose(
                77, Lines.set("b", "x".repeat(1000), leader.raft().currentTerm())));
        assertThat(leader.raft().memoryLeftBytes()).as("not committed").isLessThan(before - 1000);
        leader.diskIsFast = true;
        leader.syncAll();
        cluster.settle();
        assertThat(leader.raft().memoryLeftBytes()).as("not applied").isLessThan(before - 1000);
        report(leader, MIB + 1100, 9 * MIB);
        assertThat(leader.raft().memoryLeftBytes()).isEqualTo(before - 1100);
    }

    /**
     * A leader of an older version ignores the memory limits. Without this rule, followers would run out of memory and
     * the majority would be lost.
     */
    @Test
    void aFollowerWhoseDataHaveOutgrownItsMemoryTakesNoWritesUntilItHasMore() {
        TestNode leader = leaderOfMembersWith(9 * MIB, 9 * MIB, 9 * MIB);
        TestNode small = cluster.node(2);
        report(small, 4 * MIB, 3 * MIB);
        leader.propose("b", "2");
        cluster.settle();
        assertThat(small.raft().log().lastIndex()).isEqualTo(leader.raft().log().lastIndex() - 1);
        assertThat(leader.raft().commitIndex())
                .as("the others are enough")
                .isEqualTo(leader.raft().log().lastIndex());

        report(small, 4 * MIB, 5 * MIB);
        cluster.advanceMillis(200);
        assertThat(small.lines()).isEqualTo(leader.lines());
    }

    @Test
    void aNewLeaderSendsOnlyTheMissingEntriesOnceAFollowerHasMemoryAgain() {
        TestNode old = leaderOfMembersWith(9 * MIB, 9 * MIB, 9 * MIB);
        TestNode small = cluster.node(2);
        long heldIndex = small.raft().log().lastIndex();
        report(small, 4 * MIB, 3 * MIB);
        old.propose("b", "2");
        cluster.settle();
        cluster.favour(1);
        cluster.advanceMillis(100);
        cluster.crash(0);
        cluster.restart(0);
        cluster.cut(1, 2);
        TestNode leader = cluster.elect(1);
        cluster.advanceUntil(
                all -> leader.raft().commitIndex() == leader.raft().log().lastIndex(), 5_000);
        report(leader, MIB, 9 * MIB);
        cluster.healAll();
        cluster.holdIf(packet -> {
            if (packet.to() == small.id
                    && packet.message() instanceof Message.AppendEntry append
                    && !append.entries().isEmpty()) {
                assertThat(append.prev().index()).isGreaterThanOrEqualTo(heldIndex);
            }
            return packet.message() instanceof Message.InstallSnapshot;
        });
        cluster.advanceMillis(200);
        report(small, 4 * MIB, 5 * MIB);
        cluster.advanceMillis(200);
        assertThat(small.lines()).isEqualTo(leader.lines());
    }

    @Test
    void writesInFlightBlockAPromotionOnlyIfTheLearnerHasLessMemoryThanAllVoters() {
        ConfigurationLog members =
                new ConfigurationLog(cluster.node(0).raft().log(), Configuration.ofVoters(List.of(0)));
        MemoryLimits room = new MemoryLimits(0, members);
        room.onApplied(new Input.Applied(0, MIB, 5 * MIB));
        room.onLimitReported(1, 4 * MIB);
        assertThat(room.hasMemoryToVote(1, MIB)).isTrue();
        assertThat(room.hasMemoryToVote(1, MIB + 1))
                .as("they may consist of keys")
                .isFalse();
        room.onLimitReported(1, 5 * MIB);
        assertThat(room.hasMemoryToVote(1, 4 * MIB))
                .as("steady overwrites must not block the promotion")
                .isTrue();
    }

    @Test
    void memoryIsUnlimitedUntilALimitIsReported() {
        TestNode leader = cluster.elect(0);
        assertThat(leader.raft().memoryLeftBytes()).isEqualTo(Long.MAX_VALUE);
        assertThat(leader.raft().memoryUse().isNearlyFull()).isFalse();
    }
}
