package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.MemberFormats;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TransactionRulesTest {
    @Test
    void theFormatIsUpgradedOnlyIfEveryMemberAllowsIt() {
        assertThat(objection(2, Map.of(1, 2, 2, 2))).isNull();
        assertThat(objection(2, Map.of(1, 2, 2, 1))).contains("until node 2 is upgraded");
        assertThat(objection(2, Map.of(2, 2)))
                .as("a member that never connected")
                .contains("until node 1 is upgraded");
        assertThat(objection(1, Map.of(1, 2, 2, 2))).contains("until node 0 is upgraded");
    }

    private static String objection(int ownFormat, Map<Integer, Integer> formatByPeer) {
        MemberFormats formats = new MemberFormats(ownFormat, formatByPeer, () -> {});
        return new TransactionRules(1024, 0, List.of(0, 1, 2), formats).objectionToSwitch();
    }
}
