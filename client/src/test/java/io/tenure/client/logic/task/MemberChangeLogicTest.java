package io.tenure.client.logic.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.MemberHealth;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.MembersRequest;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** How long a change of members is waited for, and how often its request is repeated. */
class MemberChangeLogicTest {
    private static final long SECOND = 1_000_000_000L;
    private static final MembersRequest ADD =
            MembersRequest.newBuilder().addAdd(3).build();

    private MemberChangeLogic logic = new MemberChangeLogic(0, ADD, OptionalLong.empty());
    private long term = 1;
    private long configurationIndex = 7;

    private void reply(long second, long lagEntries, long snapshotStoredBytes) {
        Member.Builder learner = Member.newBuilder()
                .setNodeId(3)
                .setRole(MemberRole.LEARNER)
                .setHealth(MemberHealth.newBuilder()
                        .setLagEntries(lagEntries)
                        .setSnapshotStoredBytes(snapshotStoredBytes));
        MembersReply.Builder members = MembersReply.newBuilder()
                .setConfigurationIndex(configurationIndex)
                .addMembers(learner);
        logic.onReply(
                second * SECOND,
                ClientReply.newBuilder().setTerm(term).setMembers(members).build());
    }

    @Test
    void aMembershipChangeTimesOutAfterAMinuteIfTheLearnerIsDown() {
        for (int second = 0; second < 60; second++) {
            reply(second, 100 + second, 0);
        }
        assertThat(logic.deadlineNanos()).isEqualTo(60 * SECOND);
        assertThat(logic.whyGivenUp()).isEqualTo("the change has made no progress for 60 s");
    }

    @Test
    void eachKindOfProgressExtendsTheDeadlineOfAMembershipChange() {
        reply(0, 1000, 0);
        reply(50, 2000, 4096);
        assertThat(logic.deadlineNanos()).as("more of the snapshot").isEqualTo(110 * SECOND);
        reply(100, 500, 4096);
        assertThat(logic.deadlineNanos()).as("a lower lag").isEqualTo(160 * SECOND);
        term++;
        reply(150, 9000, 4096);
        reply(200, 8000, 4096);
        assertThat(logic.deadlineNanos()).as("a lower lag under a new leader").isEqualTo(260 * SECOND);
        configurationIndex++;
        reply(250, 8000, 4096);
        assertThat(logic.deadlineNanos()).as("the next configuration").isEqualTo(310 * SECOND);
        reply(86_399, 1, 0);
        assertThat(logic.deadlineNanos()).as("at most a day").isEqualTo(86_400 * SECOND);
    }

    @Test
    void anExplicitTimeoutIsNeitherShortenedNorExtended() {
        logic = new MemberChangeLogic(0, ADD, OptionalLong.of(600 * SECOND));
        reply(0, 100, 0);
        reply(599, 50, 0);
        assertThat(logic.deadlineNanos()).isEqualTo(600 * SECOND);
    }

    @Test
    void retryDelaysGrowWhileTheConfigurationStaysTheSame() {
        reply(0, 1, 0);
        assertThat(logic.pauseNanos()).isZero();
        reply(0, 1, 0);
        assertThat(logic.pauseNanos()).isEqualTo(SECOND / 20);
        reply(50, 1, 0);
        assertThat(logic.pauseNanos()).isEqualTo(SECOND);
    }
}
