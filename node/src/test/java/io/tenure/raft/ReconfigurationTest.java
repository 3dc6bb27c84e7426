package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when node 0, the leader of three voters, begins and completes the removal of a member. */
final class ReconfigurationTest {
    private final Cluster cluster = Cluster.of(3);
    private final TestNode leader = cluster.elect(0);

    static Configuration without(int outgoing) {
        return without(outgoing, 3);
    }

    private static Configuration without(int outgoing, int voterCount) {
        return Configuration.founding(IntStream.range(0, voterCount)
                .mapToObj(id -> new Member(
                        id, id == outgoing ? Member.Role.OUTGOING : Member.Role.VOTER, "h:1", "h:2", "", 0, 0, false))
                .toList());
    }

    @Test
    void anOutgoingLeaderTransfersEvenToANodeWithAFullDisk() {
        cluster.others(0).forEach(node -> node.turn(new Input.DiskSpace(true, node.now, 0)));
        cluster.advanceMillis(100);
        leader.turn(new Input.Reconfigure(without(0)));
        cluster.advanceUntil(all -> !all.node(1).raft().members().committed().has(0), 1000);
        assertThat(cluster.leader().id).isNotZero();
    }

    /**
     * Recent responses from a majority of the old configuration do not show that a majority of the new one is
     * reachable.
     */
    @Test
    void aLeaderWhoseNewMajorityIsSilentStepsDownEvenAfterAnAbortedTransfer() {
        cluster.advanceMillis(100);
        cluster.isolate(2);
        cluster.advanceMillis(200);
        leader.propose("not", "replicated yet");
        leader.turn(new Input.Transfer(7, 1, Long.MAX_VALUE));
        leader.turn(new Input.LinkLost(1));
        assertThat(leader.outcomeOf(7)).isEqualTo("TRANSFER_ABORTED");
        cluster.advanceMillis(60);

        assertThat(leader.raft().obstacleTo(without(1))).isNull();
        leader.turn(new Input.Reconfigure(without(1)));
        assertThat(leader.isLeader()).isTrue();
        cluster.advanceMillis(100);

        assertThat(leader.isLeader())
                .as("more than a lease of 350 ms after the last response of node 2")
                .isFalse();
    }

    @Test
    void aRemovalIsBlockedIfTheNewMajorityNeedsAVoterThatCannotVote() {
        cluster.advanceMillis(100);
        assertThat(leader.raft().obstacleTo(without(1))).isNull();
        long last = leader.raft().log().lastIndex();
        leader.receive(
                2,
                new Message.AppendEntryReply(
                        leader.raft().currentTerm(),
                        0,
                        false,
                        true,
                        last,
                        last,
                        EntryId.NONE,
                        0,
                        new Message.Capacity(false, true)));
        assertThat(leader.raft().obstacleTo(without(1))).isEqualTo(new Obstacle(Obstacle.Kind.NO_QUORUM, List.of(2)));
    }

    /** Nodes 0 and 1 are a majority only once node 3 is removed, so no reply begins the lease. */
    @Test
    void aLeaderWhoseFirstLeaseBeganWithARemovalStepsDownWhenItEnds() {
        Configuration joint =
                new Configuration(7, 4, List.of(0, 1, 2, 3), without(3, 4).members());
        TestNode node = TestNode.of(0, Tuning.of(4));
        node.receive(1, Peers.append(0, EntryId.NONE, 1, LineEncoder.members(joint, 0)));
        Peers.ackLast(Peers.elect(node, 1, 2), 1);
        node.receive(2, Peers.ackWithoutPromise(Peers.lastAppend(node, 2)));
        assertThat(node.raft().configuration().voters()).containsExactly(0, 1, 2);
        assertThat(node.isLeased()).isTrue();

        node.advanceMillis(351);
        assertThat(node.isLeader()).isFalse();
    }
}
