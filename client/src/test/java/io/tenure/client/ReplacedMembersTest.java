package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.MemberRole;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a client keeps working after the member at its only configured address was replaced. */
@Timeout(300)
class ReplacedMembersTest {
    @Test
    void anIdleClientLearnsOfReplacedMembers() throws InterruptedException {
        try (FakeCluster cluster = new FakeCluster(2)) {
            cluster.members = Map.of(1, MemberRole.VOTER);
            cluster.leader = 1;
            CountDownLatch newMemberAsked = new CountDownLatch(1);
            cluster.script = (node, request) -> {
                if (node == 1) {
                    newMemberAsked.countDown();
                }
                return null;
            };
            try (TenureClient client = TenureClient.connect(cluster.options(0))) {
                newMemberAsked.await();
                cluster.kill(0);
                client.set("a", "1");
                assertThat(client.backgroundClient().get("a")).contains("1");
                assertThat(client.status().nodes())
                        .extracting(ClusterStatus.Node::id)
                        .containsExactly(OptionalInt.of(1));
            }
        }
    }
}
