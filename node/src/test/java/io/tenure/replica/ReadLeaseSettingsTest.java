package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.config.Settings;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Member;
import io.tenure.storage.entry.PrefixText;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReadLeaseSettingsTest {
    private final ClusterInMemory cluster = new ClusterInMemory();

    private static Settings settings(int id, boolean readLease, String more) {
        return settings(id, "readLease: " + readLease, more);
    }

    private static Settings settings(int id, String readLease, String more) {
        return Settings.parse("node.yaml", """
                nodeId: %d
                clusterId: test
                members:
                  - {id: 0, peer: "h:1", client: "h:2", %s}
                  - {id: 1, peer: "h:3", client: "h:4", %s}
                  - {id: 2, peer: "h:5", client: "h:6"}
                %s
                """.formatted(id, readLease, readLease, more));
    }

    private void start(boolean readLease, String more) {
        IntStream.range(0, 3).forEach(id -> cluster.start(settings(id, readLease, more)));
    }

    @Test
    void theFirstLeaderLogsTheConfiguredReadLeasesOnlyOnce() {
        start(true, "");
        int holder = cluster.leader() == 0 ? 1 : 0;
        cluster.await(() -> cluster.node(holder).published().readLease() != null);
        assertThat(cluster.node(holder).raft().configuration().idsOf(Member::holdsReadLease))
                .containsExactly(0, 1);

        long basedOn = cluster.node(holder).raft().configuration().position().index();
        update(basedOn, holder, false);
        cluster.passMillis(2000);
        assertThat(cluster.node(holder).published().readLease()).isNull();
    }

    @Test
    void aLeaderWithStrictLeaseRefusesAReadLease() {
        start(false, "strictLease: true");
        assertThat(update(0, 1, true).getReason()).contains("cannot be used with strictLease");
    }

    @Test
    void settingsThatConflictWithReadLeasesAreRefused() {
        assertThatThrownBy(() -> settings(0, true, "strictLease: true"))
                .hasMessageContainingAll("strictLease", "readLease");
    }

    @Test
    void configuredReadLeasePrefixesEnableAReadLease() {
        IntStream.range(0, 3).forEach(id -> cluster.start(settings(id, "readLeasePrefixes: [b/, 'a:']", "")));
        int holder = cluster.leader() == 0 ? 1 : 0;
        cluster.await(() -> cluster.node(holder).published().readLease() != null);
        assertThat(PrefixText.of(cluster.node(holder).published().readLease().prefixes()))
                .containsExactly("a:", "b/");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            a/                    | ""                | not a list
            ['']                  | ""                | 1 to 64 bytes, not 0
            [a: ]                 | ""                | quote it
            [a,b,c,d,e,f,g,h,i]   | ""                | at most 8 prefixes, not 9
            [a], readLease: false | ""                | the member has readLeasePrefixes
            [a]                   | strictLease: true | lets only the leader serve
            [a]                   | quorumReads: true | it uses no read leases
            """)
    void invalidReadLeasePrefixesAreRefused(String prefixes, String more, String reason) {
        assertThatThrownBy(() -> settings(0, "readLeasePrefixes: " + prefixes, more))
                .hasMessageContaining(reason);
    }

    private ClientReply update(long basedOn, int member, boolean isOn) {
        return cluster.ask(ClientRequest.newBuilder()
                .setMembers(MembersRequest.newBuilder()
                        .setBasedOn(basedOn)
                        .setUpdate(MemberUpdate.newBuilder().setNodeId(member).setReadLease(isOn))));
    }
}
