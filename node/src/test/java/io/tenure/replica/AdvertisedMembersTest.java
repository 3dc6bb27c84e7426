package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.StatusRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients verify an advertised address by the ID of the member's data directory. */
final class AdvertisedMembersTest {
    private final ClusterInMemory cluster = new ClusterInMemory();

    @Test
    void aNodeListsItselfWithTheIdOfItsDataDirectory() {
        IntStream.range(0, 3).forEach(id -> cluster.start(ClusterInMemory.settings(id, "")));
        ClientReply reply = cluster.ask(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()));
        int self = reply.getStatus().getNodeId();

        assertThat(reply.getStatus().getMembersList())
                .filteredOn(member -> member.getNodeId() == self)
                .extracting(Member::getIncarnation)
                .containsExactly(cluster.node(self).identity().incarnation())
                .doesNotContain(0L);
    }
}
