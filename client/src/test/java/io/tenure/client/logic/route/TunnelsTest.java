package io.tenure.client.logic.route;

import static io.tenure.client.logic.LogicScript.MILLIS;
import static io.tenure.client.logic.LogicScript.utf8;
import static io.tenure.client.logic.ScriptedNetwork.FOREIGN;
import static io.tenure.client.logic.ScriptedNetwork.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.ScriptedNetwork;
import io.tenure.client.logic.value.Action;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StatusRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a client opens a tunnel, through which node, and when it returns to a direct connection. */
class TunnelsTest {
    private final ScriptedNetwork network = new ScriptedNetwork();

    @ParameterizedTest
    @ValueSource(ints = {0, 4000})
    void aForwardedPortOfAFollowerIsEnough(int crowd) {
        network.crowd = crowd;
        network.routes.clear();
        network.connectThroughProxy(1);
        network.assertServedWithin(300, network.read());
        network.assertServedWithin(5, network.read(ReadMode.FOLLOWER));
        assertThat(network.lastServed.isTunnel())
                .as("a read that any node serves")
                .isFalse();
        network.elect(2);
        network.assertServedWithin(300, network.read());
        network.pass(15_000);
        assertThat(network.links.values())
                .extracting(ScriptedNetwork.Link::node)
                .containsExactly(1, 2);
    }

    @Test
    void theLeadersAddressMayLeadToAnotherCluster() {
        network.routes.put(address(0), () -> FOREIGN);
        network.connectThroughProxy(1);
        network.assertServedWithin(20, network.read());
        assertThat(network.askedNodes).containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void theLeadersAddressMayBeForwardedToAFollower() {
        network.routes.clear();
        network.routes.put(address(0), () -> 1);
        network.connect(address(0));
        network.assertServedWithin(50, network.read());
        long status = network.logic.statusOfMember(network.now, 0, StatusRequest.getDefaultInstance(), Long.MAX_VALUE);
        assertThat(((Result.Status) network.await(status)).status().getNodeId()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"SDK,0,2400", "SDK_WITHOUT_SPARES,0,2400", "SDK,4000,4500"})
    void aLostLinkIsBridgedUntilItReturns(ConnectionPolicy policy, int crowd, long gapMillis) {
        network.crowd = crowd;
        network.connectToAll();
        network.logic.usePolicy(0, policy);
        network.settle();
        network.block(0);
        network.assertServedWithin(gapMillis, network.read());
        network.pass(5_000);
        network.routes.put(address(0), () -> 0);
        for (int call = 0; call < 900; call++) {
            network.assertServedWithin(2, network.read());
            network.pass(100);
        }
        assertThat(network.links.values()).noneMatch(ScriptedNetwork.Link::isTunnel);
        assertThat(network.tunnelDials()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0,false", "2000,false", "2000,true"})
    void aKilledLeaderGetsNoTunnel(int crowd, boolean usesBalancer) {
        network.crowd = crowd;
        if (usesBalancer) {
            network.connectThroughProxy(0, 1);
        } else {
            network.connectToAll();
        }
        network.settle();
        network.kill(0);
        network.after(1_900, () -> network.elect(1));
        network.assertServedWithin(3_100, network.read());
        assertThat(network.tunnelDials()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 600})
    void aCrowdOpensNoTunnelAfterARestartHoweverLateItLearnsOfARefusal(long refusalMillis) {
        network.crowd = 2000;
        network.refusalMillis = refusalMillis;
        network.connectToAll();
        network.settle();
        network.elect(-1);
        List.of(0, 1, 2).forEach(network::kill);
        network.after(4_000, () -> network.dead.remove(1));
        network.await(network.read());
        network.await(network.read());
        network.await(network.read());
        network.dead.clear();
        network.after(1_000, () -> network.elect(0));
        network.assertServedWithin(10_000, network.read());
        assertThat(network.tunnelDials()).isEmpty();
    }

    @Test
    void aCrowdDoesNotTakeARollingRestartForAnOutage() {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        List.of(1, 2).forEach(network::kill);
        network.pass(60_000);
        network.dead.clear();
        network.kill(0);
        network.elect(1);
        // This makes the old leader refuse a connection before the other two are dialed again.
        network.logic.status(network.now, address(0), StatusRequest.getDefaultInstance(), Long.MAX_VALUE);
        network.pass(5);
        network.assertServedWithin(3_000, network.read());
    }

    @Test
    void aCrowdDoesNotTakeBusyNodesForAnOutage() {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        network.await(network.renew(15_000));
        List.of(0, 1, 2).forEach(network::kill);
        network.dead.retainAll(List.of(0));
        network.overloaded.addAll(List.of(1, 2));
        network.refusalMillis = 600; // The refusal is the last of the three failures.
        network.elect(1);
        network.after(1_000, network.overloaded::clear);
        network.assertServedWithin(5_000, network.read());
    }

    @Test
    void aMemberBehindTheBalancerIsAlsoAnEntranceAtItsOwnAddress() {
        network.connectThroughProxy(2);
        network.settle();
        network.routes.put("proxy:1", () -> 1);
        network.kill(2);
        network.dead.clear();
        network.settle();
        network.routes.put("proxy:1", () -> 2);
        network.deadEnds.add(2);
        network.block(0);
        network.assertServedWithin(5_000, network.read());
    }

    @Test
    void aProxyThatHasLostItsLinkDoesNotPassForASlowLeader() {
        network.crowd = 2000;
        network.connectThroughProxy(0, FOREIGN, FOREIGN, FOREIGN, FOREIGN, FOREIGN, FOREIGN, FOREIGN);
        network.hung.add(FOREIGN);
        network.settle();
        network.block(0);
        network.assertServedWithin(5_000, network.renew(15_000));
    }

    @Test
    void aCrowdRepeatsItsHandshakeWithARestartedLeaderOnlyJustBeforeTheTimeout() {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        network.kill(1);
        network.dead.clear();
        network.hung.add(1);
        network.elect(1);
        long renewal = network.renew(15_000);
        network.pass(7_900);
        assertThat(network.dials).extracting(Action.Connect::address).containsExactly(address(1));
        network.hung.clear(); // The first handshake stays unanswered.
        network.assertServedWithin(1_000, renewal);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrowdRepeatsNoHandshakeAfterAllNodesHaveRestarted(boolean isPowerCut) {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        if (isPowerCut) {
            network.links.clear();
        }
        List.of(0, 1, 2).forEach(network::kill);
        network.await(network.renew(15_000));
        network.hung.addAll(network.dead);
        network.dead.clear();
        network.dials.clear();
        network.await(network.renew(15_000));
        network.await(network.renew(15_000));
        assertThat(network.dials)
                .extracting(Action.Connect::address)
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    @Test
    void aSmallCrowdSoonRepeatsItsHandshakesAfterAllNodesHaveRestarted() {
        network.crowd = 250;
        network.connectToAll();
        network.settle();
        List.of(0, 1, 2).forEach(network::kill);
        network.await(network.read());
        network.hung.addAll(network.dead);
        network.dead.clear();
        network.await(network.read());
        network.hung.clear();
        network.assertServedWithin(6_000, network.read());
    }

    @Test
    void aTunnelAndItsEntranceTimeOutTogetherRightAfterAFailover() {
        network.crowd = 2000;
        network.routes.clear();
        network.connectThroughProxy(0);
        network.settle();
        network.assertServedWithin(50, network.renew(15_000));
        network.elect(1);
        network.assertServedWithin(1_000, network.renew(15_000));
        network.elect(1);
        network.assertServedWithin(50, network.read());
        network.links.clear();
        network.assertServedWithin(4_800, network.renew(15_000));
    }

    @Test
    void aCrowdOpensNoTunnelToALeaderThatClosesHandshakes() {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        network.hung.add(0);
        network.overloaded.add(0);
        network.await(network.read());
        network.await(network.read());
        assertThat(network.tunnelDials()).isEmpty();
        assertThat(network.dials).as("each close lengthens the pause").hasSizeBetween(2, 8);
    }

    @ParameterizedTest
    @CsvSource({"false,0", "true,8"})
    void aCrowdSparesTheLastNode(boolean reachesOnlyProxy, int loginsMax) {
        network.crowd = 2000;
        if (reachesOnlyProxy) {
            network.routes.clear();
            network.connectThroughProxy(2);
        } else {
            network.connectToAll();
        }
        network.settle();
        network.kill(0);
        network.kill(1);
        network.elect(-1);
        network.logic.get(network.now, utf8("k"), false, ReadMode.LEASE, 0, Long.MAX_VALUE);
        network.pass(30_000);
        network.dials.clear();
        network.pass(60_000);
        assertThat(network.dials)
                .filteredOn(dial -> dial.entrance() != null || dial.address().equals("proxy:1"))
                .hasSizeLessThanOrEqualTo(loginsMax);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anEntranceThatKnowsTheLeaderComesFirst(int cutOff) {
        network.connectToAll();
        network.settle();
        network.block(0);
        network.isolated.add(cutOff);
        network.assertServedWithin(2_400, network.read());
        assertThat(network.tunnelDials()).extracting(Action.Connect::entrance).containsExactly(address(3 - cutOff));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anotherEntranceIsTriedIfOneFails(int deadEnd) {
        network.block(0);
        network.deadEnds.add(deadEnd);
        network.connectToAll();
        network.assertServedWithin(1_300, network.read());
    }

    @Test
    void afterAnEntranceHasFailedTheNextOnesRace() {
        network.crowd = 4000;
        network.routes.clear();
        network.deadEnds.add(2);
        network.connectThroughProxy(1, 1, 2, 2, 2, 1);
        network.settle();
        network.links.values().removeIf(ScriptedNetwork.Link::isTunnel);
        network.assertServedWithin(5_300, network.renew(15_000));
        assertThat(network.tunnelDials())
                .filteredOn(dial -> dial.address().equals(address(0)))
                .hasSizeBetween(3, 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRenewalInACrowdSurvivesALostLinkAndABadEntrance(int badEntrance) {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        network.deadEnds.add(badEntrance);
        network.block(0);
        network.assertServedWithin(4_500, network.renew(15_000));
    }

    @ParameterizedTest
    @CsvSource({"1,250,1000", "1500,1000,2000"})
    void aCrowdWaitsLongerForADirectConnectionIfResponsesAreSlow(long responseMillis, long millisMin, long millisMax) {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        network.responseMillis = responseMillis;
        network.assertServedWithin(5_000, network.read());
        network.block(0);
        network.logic.get(network.now, utf8("k"), false, ReadMode.LEASE, 0, network.now + 30_000 * MILLIS);
        for (int millis = 0; millis < 30_000 && network.dials.isEmpty(); millis++) {
            network.pass(1);
        }
        assertThat(network.dials).extracting(Action.Connect::address).containsExactly(address(0));
        network.pass(millisMin - 10);
        assertThat(network.tunnelDials()).isEmpty();
        network.pass(millisMax - millisMin + 10);
        assertThat(network.tunnelDials()).hasSize(1);
    }

    @Test
    void anEntranceThatKnowsNoLeaderIsBetterThanNone() {
        network.routes.clear();
        network.isolated.add(1);
        network.connectThroughProxy(1);
        network.assertServedWithin(2_500, network.read());
    }

    @Test
    void aForwarderUsesNoTunnel() {
        network.block(0);
        network.connectToAll();
        network.logic.usePolicy(0, ConnectionPolicy.FORWARDER);
        assertThat(network.await(network.read())).isInstanceOf(Result.Failed.class);
        assertThat(network.tunnelDials()).isEmpty();
    }

    @Test
    void aStatusNamesItsEntranceAndADeadMemberItsOwnError() {
        network.connectToAll();
        network.block(0);
        network.kill(2);
        List<Long> statuses = List.of(0, 1, 2).stream()
                .map(node -> network.logic.status(0, address(node), StatusRequest.getDefaultInstance(), 5_000 * MILLIS))
                .toList();
        assertThat(((Result.Status) network.await(statuses.get(0))).entrance()).isEqualTo(address(1));
        assertThat(((Result.Status) network.await(statuses.get(1))).entrance()).isNull();
        assertThat(((Result.Failed) network.await(statuses.get(2))).reason()).isEqualTo("connection refused");
        assertThat(network.now).isLessThan(300 * MILLIS);
    }

    @Test
    void aHistoryThatOnlyAnUnreachableMemberHasIsFound() {
        network.routes.clear();
        network.connectThroughProxy(0);
        network.settle();
        HistoryRequest.Builder changes = HistoryRequest.newBuilder();
        changes.getChangesBuilder().setAfterRevision(1);
        ClientRequest request = ClientRequest.newBuilder().setHistory(changes).build();
        network.assertServedWithin(300, network.logic.readSpan(network.now, request, network.now + 5_000 * MILLIS));
        assertThat(network.lastServed.node()).isEqualTo(2);
    }

    @Test
    void theContactReturnsThroughATunnelAfterTheCallersHaveGivenUp() {
        network.routes.clear();
        network.deadEnds.add(1);
        network.connectThroughProxy(1);
        network.await(network.read());
        network.pass(30_000);
        assertThat(network.logic.contact().cause()).startsWith("node 0 leads, but does not respond to this client");
        network.deadEnds.clear();
        network.pass(12_000);
        assertThat(network.logic.contact().hasLeader()).isTrue();
    }
}
