package io.tenure.client.logic.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Member;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterChoiceTest {
    private final LogicScript script = new LogicScript(1);

    @BeforeEach
    void surveyFirst() {
        script.accepting(false);
        script.logic.surveyFirst();
    }

    @ParameterizedTest
    @CsvSource({"shop, shop-2", "shop@0, shop@7", "shop@7, shop@8", "shop@0:000000000000000a, shop@0:000000000000000b"})
    void aNewClientSendsNothingIfItsAddressesBelongToTwoClusters(String first, String second) {
        long write = script.set("k", "v");
        reach(1);
        greet(0, first);
        greet(1, second);

        assertThat(script.sent).isEmpty();
        assertThat(script.failed(write).failure()).isEqualTo(Result.Failure.NOT_DONE);
        assertThat(script.failed(write).reason()).contains(first + " at h0:7200", second + " at h1:7201");
        assertThat(script.failed(script.get("k")).reason()).contains("different clusters");
    }

    @ParameterizedTest
    @CsvSource({"shop, shop@7:000000000000000a", "shop@7:000000000000000a, shop@7"})
    void aPartialClusterIdentityMatchesTheFullOne(String first, String second) {
        long read = script.get("k");
        reach(1);
        greet(0, first);
        greet(1, second);
        script.done(script.next());

        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
        assertThat(script.logic.cluster()).hasToString("shop@7:000000000000000a");
    }

    @Test
    void aClusterIdConflictEndsWhenTheOtherClustersNodeStops() {
        script.get("k");
        reach(1);
        greet(0, "old");
        greet(1, "new");
        script.disconnect(0);

        script.get("k");

        assertThat(script.next().node()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "2"})
    void unreachableAddressesDoNotDelayTheFirstRequest(int alive) {
        script.get("k");
        greet(alive, "shop");

        assertThat(script.next().node()).isEqualTo(alive);
    }

    @Test
    void aPausedNodeDelaysTheFirstRequestOnlyBriefly() {
        script.get("k");
        reach(1);
        greet(0, "shop");

        assertThat(script.logic.wakeAt() - script.now).isEqualTo(250 * LogicScript.MILLIS);
        script.pass(250);
        assertThat(script.next().node()).isZero();
    }

    @Test
    void aConnectedClientKeepsItsClusterAndWarnsAboutAnother() {
        serveAtNode0();

        greet(1, "shop@8");
        script.get("k");

        assertThat(script.closed).containsExactly(1);
        assertThat(script.next().node()).isZero();
        assertThat(script.logic.clusterWarnings())
                .containsExactly("h1:7201 belongs to cluster shop@8, but this client uses cluster shop@7");
    }

    @Test
    void aClusterIsReportedAsGoneWhenAnotherClusterAnswersAtItsAddress() {
        serveAtNode0();
        script.disconnect(0);
        script.status(0);
        greet(0, "shop@8");

        long read = script.get("k");
        script.pass(LogicScript.DEADLINE_MILLIS);

        assertThat(script.failed(read).isClusterGone()).isTrue();
    }

    @Test
    void anOutageDoesNotMeanTheClusterIsGoneIfAnotherRunsElsewhere() {
        serveAtNode0();
        greet(1, "shop@8");
        script.pass(1);
        script.get("k");
        script.done(script.next());
        script.disconnect(0);

        long read = script.get("k");
        script.pass(LogicScript.DEADLINE_MILLIS);

        assertThat(script.failed(read).isClusterGone()).isFalse();
    }

    @Test
    void aClientPinnedToANameThatTwoClustersShareSendsToNeither() {
        script.logic.pinCluster(ClusterIdentity.parse("shop"));
        aNewClientSendsNothingIfItsAddressesBelongToTwoClusters("shop@7", "shop@8");
    }

    @Test
    void seeingAnotherClusterDuringARestartDoesNotMarkTheClusterAsGone() {
        serveAtNode0();
        script.disconnect(0);
        greet(1, "shop@8");

        long read = script.get("k");
        script.pass(LogicScript.DEADLINE_MILLIS);

        assertThat(script.failed(read).isClusterGone()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"h0:7200, true", "elsewhere:7200, false", "'', false"})
    void aStrangerReplacesAMemberOnlyIfItClaimsItsAddress(String claimed, boolean isGone) {
        meetAtNode0(helloOf(0, "shop@8").setClientAddress(claimed));
        long read = script.get("k");
        script.pass(LogicScript.DEADLINE_MILLIS);

        assertThat(script.failed(read).isClusterGone()).isEqualTo(isGone);
        assertThat(script.logic.successor().map(ClusterIdentity::toString))
                .isEqualTo(isGone ? Optional.of("shop@8") : Optional.empty());
        assertThat(script.logic.clusterWarnings().get(0).contains("DNS record")).isEqualTo(!isGone);
    }

    @ParameterizedTest
    @CsvSource({
        "shop@7, h0:7200, true",
        "shop@7, elsewhere:7200, false",
        "shop@7:000000000000000a, elsewhere:7200, false"
    })
    void aNewDataDirectoryOfTheSameClusterNameIsUsedOnlyAtAMembersAddress(
            String cluster, String claimed, boolean isUsed) {
        meetAtNode0(helloOf(0, cluster).setClientAddress(claimed).setIncarnation(99));
        assertThat(script.logic.connectedAddresses().contains("h0:7200")).isEqualTo(isUsed);
    }

    /** Node 0 serves the client, and then another node responds at its address. */
    private void meetAtNode0(HelloReply.Builder other) {
        script.get("k");
        greet(0, helloOf(0, "shop@7").setClientAddress("h0:7200").setIncarnation(5));
        script.done(script.next());
        script.disconnect(0);
        script.logic.adoptMembers(
                script.now,
                List.of(Member.newBuilder()
                        .setNodeId(0)
                        .setClientAddress("h0:7200")
                        .setIncarnation(5)
                        .build()));
        script.status(0);
        greet(0, other);
    }

    private void serveAtNode0() {
        script.get("k");
        greet(0, "shop@7");
        script.done(script.next());
    }

    private void reach(int node) {
        script.logic.reached(script.connections.get(node));
    }

    private void greet(int node, String cluster) {
        greet(node, helloOf(node, cluster).setClientAddress("h" + node + ":720" + node));
    }

    private void greet(int node, HelloReply.Builder hello) {
        script.logic.connected(script.now, script.connections.get(node), hello.build());
        script.runActions();
    }

    private static HelloReply.Builder helloOf(int node, String cluster) {
        ClusterIdentity identity = ClusterIdentity.parse(cluster);
        return LogicScript.hello(node).setClusterId(identity.name()).mergeFrom(identity.asHello());
    }
}
