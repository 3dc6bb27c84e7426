package io.tenure.replica.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.HashJob;
import io.tenure.protocol.proto.CheckResult;
import io.tenure.protocol.proto.StateHash;
import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CheckRoundTest {
    private static final Configuration THREE = Configuration.ofVoters(List.of(0, 1, 2));

    @Test
    void anotherVersionOfTheHashIsNotCompared() {
        assertThat(states(result(THREE, hash(1), hash(1), hash(2).setVersion(HashJob.VERSION + 1))))
                .containsExactly("EQUAL 1", "EQUAL 1", "NOT_CHECKED 0");
    }

    @Test
    void twoFailedHashesDoNotCountAsEqual() {
        StateHash.Builder failed = hash(0).setState(StateHash.State.SHORT_OF_MEMORY);

        assertThat(states(result(THREE, hash(1), failed, failed))).containsOnly("NOT_CHECKED 0");
    }

    @Test
    void theCheckGivesUpOnAMemberThatRespondsButNeverReachesTheCheckIndex() {
        CheckResult result = result(THREE, hash(1), hash(1), hash(0).setState(StateHash.State.WAITING));

        assertThat(result.getMembers(2).getReason()).contains("did not reach the index");
    }

    @Test
    void differentKeyCountsAreReportedAsADivergence() {
        CheckResult result = result(THREE, hash(1), hash(1).setKeys(1), hash(1).setExpiringKeys(1));

        assertThat(result.getUndecided()).isTrue();
        assertThat(states(result)).containsExactly("DIFFERENT 1", "DIFFERENT 2", "DIFFERENT 3");
    }

    @Test
    void learnersDoNotOutvoteTheVoters() {
        Configuration members = THREE.withMembers(List.of(
                Member.founder(0),
                Member.founder(1),
                Member.founder(2),
                Member.founder(3).as(Member.Role.LEARNER),
                Member.founder(4).as(Member.Role.LEARNER)));

        CheckResult result = result(members, hash(9), hash(1), hash(1), hash(9), hash(9));

        assertThat(result.getUndecided()).isFalse();
        assertThat(states(result)).containsExactly("DIFFERENT 1", "EQUAL 2", "EQUAL 2", "DIFFERENT 1", "DIFFERENT 1");
    }

    private static StateHash.Builder hash(long hash) {
        return StateHash.newBuilder()
                .setState(StateHash.State.HASHED)
                .setVersion(HashJob.VERSION)
                .setHash(hash);
    }

    private static CheckResult result(Configuration members, StateHash.Builder... hashes) {
        CheckRound round = new CheckRound(1, 10, members);
        for (int polls = 0; !round.isOver(); polls++) {
            assertThat(polls).isLessThan(100);
            round.poll().forEach(member -> round.onHash(member, hashes[member].build()));
        }
        return round.result();
    }

    private static List<String> states(CheckResult result) {
        return result.getMembersList().stream()
                .map(member -> member.getState() + " " + member.getGroup())
                .toList();
    }
}
