package io.tenure.replica.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Member;
import org.junit.jupiter.api.Test;

/** A node warns only of what its settings state, and the member list contradicts. */
final class MemberPublisherTest {
    private static final Member PLAIN = Member.founder(1);

    @Test
    void aRegionOrPriorityThatOnlyTheMemberListHasIsNoDifference() {
        assertThat(MemberPublisher.flagsToMatch(PLAIN, PLAIN.withPlacement("eu", 10)))
                .isEmpty();
    }

    @Test
    void aRegionOrPriorityThatTheMemberListLacksIsADifference() {
        assertThat(MemberPublisher.flagsToMatch(PLAIN.withPlacement("us", 5), PLAIN.withPlacement("eu", 0)))
                .isEqualTo(" --region us --priority 5");
    }
}
