package io.tenure.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.Member;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 1's configuration has two voters. No peer knows of a committed membership change. */
final class VoterSurveyTest {
    private static final Configuration TWO = Configuration.ofVoters(List.of(0, 1));

    private final VoterSurvey survey = new VoterSurvey(1, TWO);

    @Test
    void theSurveyConcludesOnlyAfterSeeingTheWholeLogOfAHealthyVoter() {
        reply(0, 3, false);
        assertThat(survey.indexToAsk(0, 3)).isEqualTo(6);
        reply(0, 6, true);
        assertThat(survey.areOthersDependent(TWO)).isFalse();
        reply(0, 6, false);
        assertThat(survey.areOthersDependent(TWO)).isTrue();
    }

    @Test
    void thePeersNeedThisNodesVoteIfNoneHasCompletedTheMembershipChange() {
        show(0, Member.Role.INCOMING);
        assertThat(survey.areOthersDependent(TWO)).isFalse();
        show(2, Member.Role.INCOMING);
        assertThat(survey.areOthersDependent(TWO)).isTrue();
    }

    @Test
    void thePeersCanElectALeaderEvenIfOnlyTheNewVoterHasTheFinalConfiguration() {
        show(0, Member.Role.INCOMING);
        show(2, Member.Role.VOTER);
        assertThat(survey.areOthersDependent(TWO)).isFalse();
        assertThat(survey.mayElect()).isTrue();
    }

    /** The peer's log ends with an entry that gives node 2 this role. */
    private void show(int peer, Member.Role role) {
        Configuration next = new Configuration(7, 3, List.of(0, 1), List.of(voter(0), voter(1), voter(2).as(role)));
        reply(peer, 6, false, LineEncoder.members(next, 0));
        reply(peer, 7, false);
    }

    private void reply(int peer, long firstIndex, boolean isRepairing, Entry... entries) {
        survey.onReply(
                peer,
                new RepairMessage.Reply(
                        0,
                        5,
                        new RepairMessage.Entries(firstIndex, 0, List.of(entries)),
                        null,
                        new RepairMessage.Copy(isRepairing, false, 0)));
    }

    private static Member voter(int id) {
        return new Member(id, Member.Role.VOTER, "h" + id + ":1", "h" + id + ":2", "", 0, 0, false);
    }
}
