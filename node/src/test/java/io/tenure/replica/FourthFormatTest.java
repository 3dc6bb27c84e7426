package io.tenure.replica;

import static io.tenure.replica.ClusterInMemory.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.config.Settings;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MemberJoin;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.raft.Message;
import io.tenure.raft.Raft;
import io.tenure.storage.format.MembersFile;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a cluster enters storage format 4, and when it does not. */
final class FourthFormatTest {
    private final ClusterInMemory cluster = new ClusterInMemory();

    private void start(String... more) {
        IntStream.range(0, 3).forEach(id -> cluster.start(settings(id, more[id])));
        cluster.shakeHands();
        cluster.settle();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theUpgradeAppendsEachMissingFormatEntryOnce(int from) {
        start("", "", "");
        Raft leader = cluster.node(cluster.leader()).raft();
        if (from == 2) {
            deleteAKey();
        } else if (from == 3) {
            complete(MembersRequest.newBuilder()
                    .setUpdate(MemberUpdate.newBuilder().setRegion("eu")));
        }
        assertFormat(from);
        long before = leader.log().lastIndex();
        assertThat(upgradeTo(4).getMembers().getFormat()).isEqualTo(4);
        assertThat(upgradeTo(4).getMembers().getDone()).isTrue();
        assertThat(leader.log().lastIndex()).isEqualTo(before + 4 - from);
        IntStream.range(0, 3).forEach(cluster::stop);
        start("", "", "");
        assertFormat(4);
    }

    @Test
    void aMemberThatDoesNotAllowTheStorageFormatIsReportedAndDelaysTheUpgrade() {
        start("dataFormat: 4", "dataFormat: 4", "formatMax: 3");
        assertThat(upgradeTo(4).getReason()).startsWith("node 2 did not allow storage format 4");
        cluster.stop(2);
        cluster.passMillis(3000);
        assertThat(cluster.node(cluster.leader()).store().format()).isEqualTo(1);

        cluster.start(settings(2, ""));
        cluster.shakeHands();
        cluster.passMillis(1000);
        assertFormat(4);
    }

    @Test
    void theDataFormatSettingDoesNotUpgradeAnExistingCluster() {
        start("", "", "");
        for (int restart = 0; restart < 2; restart++) {
            IntStream.range(0, 3).forEach(cluster::stop);
            start("dataFormat: 4", "dataFormat: 4", "dataFormat: 4");
            cluster.passMillis(1000);
            assertFormat(1);
        }
        upgradeTo(4);
        assertFormat(4);
    }

    @Test
    void aNewClustersDataFormatSettingStillAppliesIfWritesAndRestartsPrecedeTheUpgrade() {
        start("dataFormat: 4", "dataFormat: 4", "formatMax: 3");
        deleteAKey();
        assertFormat(2);
        IntStream.range(0, 3).forEach(cluster::stop);
        IntStream.range(0, 2).forEach(id -> cluster.start(settings(id, "dataFormat: 4")));
        cluster.leader();
        cluster.start(settings(2, ""));
        cluster.shakeHands();
        cluster.passMillis(1000);
        assertFormat(4);
    }

    @Test
    void theDataFormatSettingOfALateInitialMemberDoesNotUpgradeTheCluster() throws IOException {
        for (int id = 0; id < 2; id++) {
            Settings settings = settings(id, "");
            cluster.disk(id).createDirectory(settings.nodeFolder());
            new MembersFile(cluster.disk(id), settings.nodeFolder(), id)
                    .recordEmpty(settings.memberIds(), "node.yaml", List.of(2));
            cluster.start(settings);
        }
        cluster.settle();
        cluster.filter((from, to, message) -> from == 2 || !(message instanceof Message.RequestVote));
        for (int boot = 0; boot < 2; boot++) {
            cluster.start(settings(2, "dataFormat: 4"));
            cluster.shakeHands();
            cluster.passMillis(1000);
            cluster.ask(ClientRequest.newBuilder()
                    .setTransfer(TransferRequest.newBuilder().setTarget(2)));
            cluster.passMillis(5000);
            assertThat(cluster.leader()).isEqualTo(2);
            assertFormat(1);
            cluster.stop(2);
        }
    }

    @Test
    void anOlderNodeCannotJoinAfterTheUpgrade() {
        start("", "", "");
        upgradeTo(4);
        MemberJoin.Builder join =
                MemberJoin.newBuilder().setIncarnation(9).setPeerAddress("n:1").setClientAddress("n:2");
        assertThat(complete(MembersRequest.newBuilder().setJoin(join.setFormatAllowed(3)))
                        .getReason())
                .contains("has storage format 4, but the new node allows only format 3");
        assertThat(complete(MembersRequest.newBuilder().setJoin(join.setFormatAllowed(4)))
                        .getMembers()
                        .getJoinedId())
                .isEqualTo(3);
    }

    @Test
    void readLeasesForPrefixesOrLearnersRequireAnExplicitStorageFormatUpgrade() {
        start("", "", "");
        complete(MembersRequest.newBuilder()
                .setJoin(MemberJoin.newBuilder()
                        .setIncarnation(9)
                        .setPeerAddress("n:1")
                        .setClientAddress("n:2")
                        .setFormatAllowed(4)));
        for (MemberUpdate.Builder update : List.of(
                MemberUpdate.newBuilder().setNodeId(3).setReadLease(true),
                MemberUpdate.newBuilder().addReadLeasePrefixes(ByteString.copyFromUtf8("a")))) {
            assertThat(complete(MembersRequest.newBuilder().setUpdate(update)).getReason())
                    .contains("kv upgrade-format --to 4");
        }
        assertFormat(3);
    }

    @Test
    void aLaterChangeOfTheSettingToFormat5UpgradesNothing() {
        start("dataFormat: 4", "dataFormat: 4", "dataFormat: 4");
        cluster.passMillis(1000);
        IntStream.range(0, 3).forEach(cluster::stop);
        start("dataFormat: 5", "dataFormat: 5", "formatMax: 4");
        assertThat(upgradeTo(5).getReason()).startsWith("node 2 did not allow storage format 5");
        cluster.stop(2);
        cluster.start(settings(2, "dataFormat: 5"));
        cluster.shakeHands();
        cluster.passMillis(1000);
        assertFormat(4);
        upgradeTo(5);
        assertFormat(5);
    }

    @Test
    void otherUpgradeTargetsAreRefused() {
        start("", "", "");
        assertThat(upgradeTo(7).getReason()).contains("only to the storage formats 4 to 6");
        assertThat(upgradeTo(3).getReason()).contains("only to the storage formats 4 to 6");
        assertThatThrownBy(() -> settings(0, "dataFormat: 3")).hasMessageContaining("dataFormat");
        assertThatThrownBy(() -> settings(0, "dataFormat: 4\nformatMax: 3"))
                .hasMessageContaining("dataFormat needs format 4");
    }

    private void deleteAKey() {
        SessionOpened session = cluster.openSession();
        cluster.ask(ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(1)
                        .addSteps(KeyStep.newBuilder().setKind(StepKind.DELETE))));
    }

    private void assertFormat(int format) {
        cluster.settle();
        assertThat(IntStream.range(0, 3).map(id -> cluster.node(id).store().format()))
                .containsOnly(format);
    }

    private ClientReply upgradeTo(int format) {
        return complete(MembersRequest.newBuilder().setUpgradeFormat(format));
    }

    private ClientReply complete(MembersRequest.Builder request) {
        while (true) {
            ClientReply reply = cluster.ask(ClientRequest.newBuilder().setMembers(request));
            if (!reply.hasMembers() || reply.getMembers().getDone()) {
                return reply;
            }
            request.setBasedOn(reply.getMembers().getConfigurationIndex());
            cluster.passMillis(1);
        }
    }
}
