package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The first election of a cluster: empty nodes elect nobody before every member has been heard. */
final class BootstrapTest {
    private final TestNode node = TestNode.of(0, Tuning.of(3));

    BootstrapTest() {
        node.peersAreKnownEmpty = false;
        node.boot(node.now);
    }

    @Test
    void anEmptyNodeCampaignsOnlyOnceAllOthersHaveShownEmptyLogs() {
        node.wake();
        node.receive(1, Peers.preVote(0, true));
        assertThat(campaigns()).as("a majority of three").isFalse();
        assertThat(node.raft().awaitedMembers()).containsExactly(2);
        assertThat(node.eventKinds()).contains(Event.Kind.AWAITS_MEMBERS);
        node.receive(2, Peers.preVote(0, true));
        assertThat(campaigns()).isTrue();
        assertThat(node.raft().awaitedMembers()).isEmpty();
    }

    /** A node with entries does not vote for an empty log, so it must become the leader. */
    @Test
    void aMemberWithEntriesKeepsEmptyOnesFromCampaigning() {
        assertNoCampaignBesideAMemberWithEntries();
    }

    private void assertNoCampaignBesideAMemberWithEntries() {
        node.wake();
        node.receive(1, Peers.preVote(0, true));
        node.receive(2, Peers.preVote(0, false));
        node.wake();
        node.receive(1, Peers.preVote(0, true));
        assertThat(campaigns()).isFalse();
        assertThat(node.raft().awaitedMembers()).containsExactly(2);
    }

    /** The members need not be up at the same time. */
    @Test
    void aNodeRemembersEmptyMembersAcrossPreVoteRounds() {
        node.wake();
        node.receive(2, Peers.preVote(0, true));
        node.wake();
        node.receive(1, Peers.preVote(0, true));
        assertThat(campaigns()).isTrue();
    }

    /** A rejoining node grants no votes, so only its own vote request can show that its log is empty. */
    @Test
    void aVoteRequestWithAnEmptyLogShowsThatItsSenderIsEmpty() {
        node.receive(2, Peers.requestPreVote(0, EntryId.NONE));
        node.wake();
        node.receive(1, Peers.preVote(0, true));
        assertThat(campaigns()).isTrue();
    }

    @Test
    void theOperatorCanDeclareAMemberEmptyForTheFirstElection() {
        node.turn(new Input.KnownEmpty(2));
        node.wake();
        node.receive(1, Peers.preVote(0, true));
        assertThat(campaigns()).isTrue();
    }

    /** Entries prove that the cluster has had a leader, so a majority is enough to elect the next. */
    @Test
    void aNodeWithEntriesCampaignsWithoutHearingFromAllMembers() {
        node.with(new HardState(0, -1, 0), 0, Lines.noOp(0));
        node.wake();
        node.receive(1, Peers.preVote(1, true));
        assertThat(campaigns()).isTrue();
    }

    @Test
    void anEmptyNodeVotesForOneWithEntries() {
        node.receive(1, Peers.requestVote(5, new EntryId(3, 4)));
        assertThat(node.takeSent(Message.RequestVoteReply.class).get(0).granted())
                .isTrue();
    }

    @Test
    void aSingleNodeLeadsAtOnce() {
        TestNode alone = TestNode.of(0, Tuning.of(1));
        alone.peersAreKnownEmpty = false;
        alone.boot(alone.now);
        alone.wake();
        assertThat(alone.isLeader()).isTrue();
    }

    @Test
    void aNodeThatRequiresInitFoundsNoClusterBeforeIt() {
        TestNode alone = TestNode.of(0, Tuning.of(1));
        alone.turn(new Input.RequireInit());
        alone.wake();
        assertThat(alone.isLeader()).isFalse();
        assertThat(alone.raft().awaitsInit()).isTrue();
        alone.turn(new Input.Init());
        alone.wake();
        assertThat(alone.isLeader()).isTrue();
    }

    @Test
    void initDoesNotOverruleAMemberWithEntries() {
        node.turn(new Input.RequireInit());
        node.turn(new Input.Init());
        assertNoCampaignBesideAMemberWithEntries();
    }

    @Test
    void aNodeWithEntriesNeedsNoInit() {
        node.with(new HardState(0, -1, 0), 0, Lines.noOp(0));
        node.turn(new Input.RequireInit());
        node.wake();
        node.receive(1, Peers.preVote(1, true));
        assertThat(campaigns()).isTrue();
    }

    private boolean campaigns() {
        return node.sentOf(Message.RequestVote.class).stream().anyMatch(request -> !request.preVote());
    }
}
