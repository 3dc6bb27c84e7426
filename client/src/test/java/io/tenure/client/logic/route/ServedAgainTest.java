package io.tenure.client.logic.route;

import static io.tenure.client.logic.LogicScript.MILLIS;
import static io.tenure.client.logic.LogicScript.utf8;
import static io.tenure.client.logic.ScriptedNetwork.FOREIGN;
import static io.tenure.client.logic.ScriptedNetwork.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.ScriptedNetwork;
import io.tenure.client.logic.cluster.Advertised;
import io.tenure.client.logic.cluster.Budget;
import io.tenure.client.logic.value.Action;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client is served again after a fault, whatever addresses it was given, and without any tunnel. */
class ServedAgainTest {
    private final ScriptedNetwork network = new ScriptedNetwork();

    ServedAgainTest() {
        network.offersTunnels = false;
    }

    @Test
    void aClientWithOnlyTheLeadersAddressFailsOverRightAfterItsFirstCall() {
        network.connect(address(0));
        network.assertServedWithin(10, network.read());
        assertThat(network.dials).as("a short command needs no spares").hasSize(1);
        network.kill(0);
        network.elect(2);
        network.assertServedWithin(50, network.read());
    }

    @Test
    void aNameThatAlwaysLeadsToAnIsolatedLeaderIsLeft() {
        network.connectThroughProxy(0);
        network.settle();
        network.isolated.add(0);
        network.elect(1);
        network.assertServedWithin(50, network.read());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 250, 4000})
    void aRenewalSurvivesDroppedConnectionsAndANewLeader(int crowd) {
        network.crowd = crowd;
        network.connectToAll();
        network.settle();
        network.kill(0);
        network.links.clear();
        network.after(1_400, () -> network.elect(1));
        network.assertServedWithin(5_000, network.renew(15_000));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4000})
    void aBalancerThatPicksAHungNodeIsDialedAgain(int crowd) {
        network.crowd = crowd;
        network.routes.clear();
        network.hung.add(1);
        network.connectThroughProxy(1, 1, 0);
        network.logic.useTimeout(5_000 * MILLIS);
        network.assertServedWithin(2_100, network.read());
        assertThat(network.links).as("the other handshakes were closed").hasSize(1);

        network.links.clear();
        network.assertServedWithin(5_500, network.read());
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 200_000})
    void aCrowdReplacesADroppedConnectionOnceItsUploadGetsNoKeepalives(int valueBytes) {
        network.crowd = 250;
        network.connectToAll();
        network.settle();
        network.elect(1);
        network.assertServedWithin(50, network.write(1));
        network.links.clear();
        long write = network.write(valueBytes);
        network.pass(2_999);
        assertThat(network.dials).extracting(Action.Connect::address).doesNotContain(address(1));
        network.assertServedWithin(300, write);
    }

    @Test
    void aHungAddressThatHasNeverRespondedDoesNotPassForTheLeader() {
        network.routes.clear();
        network.hung.add(2);
        int[] dials = {0};
        network.routes.put("proxy:1", () -> dials[0]++ % 2);
        network.routes.put("hung:1", () -> 2);
        network.connect("proxy:1", "hung:1");
        network.assertServedWithin(2_000, network.read());
        network.isolated.add(0);
        network.elect(1);
        network.assertServedWithin(4_000, network.read());
    }

    @Test
    void aCrowdDialsItsOnlyAddressAgainAfterThatHasLedToARemovedMember() {
        network.crowd = 4000;
        network.offersTunnels = false;
        network.routes.clear();
        network.elect(2);
        network.connectThroughProxy(2, 0);
        network.settle();
        network.pass(300_000); // By now, it has tried the advertised addresses.

        network.members.remove(2);
        network.configurationIndex = 5;
        for (int steps = 0; steps < 1000 && !network.links.isEmpty(); steps++) {
            network.pass(100);
        }
        assertThat(network.links).isEmpty();
        network.elect(0);
        // The crowd's backoff takes 7 s. The next refresh of the members would come later.
        network.assertServedWithin(7_500, network.read());
    }

    @Test
    void aCrowdBacksOffFromABalancerWhoseNodesKnowNoLeader() {
        network.crowd = 2000;
        network.routes.clear();
        network.connectThroughProxy(0, 1);
        network.settle();
        network.elect(-1);
        network.logic.get(network.now, utf8("k"), false, ReadMode.LEASE, 0, Long.MAX_VALUE);
        network.pass(90_000);
        assertThat(network.dials)
                .filteredOn(dial -> dial.address().equals("proxy:1"))
                .hasSizeBetween(2, 8);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 1000})
    void aCrowdDoesNotTakeAPartitionForARestartOfAllNodes(int attemptTimeoutMillis) {
        network.crowd = 2000;
        network.attemptTimeoutMillis = attemptTimeoutMillis;
        network.connectToAll();
        network.settle();
        List.of(0, 1).forEach(node -> network.routes.remove(address(node)));
        List.of(0, 1, 2).forEach(network::kill);
        network.await(network.read());
        network.await(network.read());

        List.of(0, 1).forEach(node -> network.routes.put(address(node), () -> node));
        network.dead.retainAll(List.of(2));
        network.hung.addAll(List.of(0, 1));
        network.await(network.read());
        network.hung.clear();
        network.assertServedWithin(6_000, network.read());
    }

    @Test
    void aCrowdRepeatsAHandshakeThatWasLostBeforeItWasLastServed() {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        List.of(0, 1, 2).forEach(network::kill);
        network.await(network.read());

        network.dead.remove(0);
        network.hung.add(0);
        long read = network.logic.get(network.now, utf8("k"), false, ReadMode.LEASE, 0, Long.MAX_VALUE);
        for (int seconds = 0; seconds < 60 && network.links.isEmpty(); seconds++) {
            network.pass(1_000);
        }
        network.dead.remove(1);
        network.elect(1);
        network.assertServedWithin(20_000, read);

        network.hung.clear();
        network.kill(1);
        network.elect(0);
        network.assertServedWithin(9_000, network.read());
    }

    @Test
    void aClientThatOnlyReadsFromFollowersForgetsARestartOfAllNodes() {
        network.crowd = 2000;
        network.connectToAll();
        network.settle();
        List.of(0, 1, 2).forEach(network::kill);
        network.await(network.read(ReadMode.FOLLOWER));
        network.dead.clear();
        network.pass(200_000);
        network.links.clear();
        network.hung.addAll(List.of(0, 1, 2));
        network.await(network.read(ReadMode.FOLLOWER));
        network.hung.clear();
        network.assertServedWithin(6_000, network.read(ReadMode.FOLLOWER));
    }

    @Test
    void aCrowdWhoseConnectionsWereDroppedDoesNotAlsoWaitForTheHintsOfAnIsolatedNode() {
        network.crowd = 2000;
        network.connectThroughProxy(0, 2);
        network.settle();
        network.isolated.add(2);
        network.links.clear();
        network.assertServedWithin(4_000, network.renew(15_000));
    }

    @Test
    void handshakesWithASlowClusterAreRepeatedLessAndLess() {
        network.hung.add(0);
        network.connectThroughProxy(0);
        network.await(network.logic.get(0, utf8("k"), false, ReadMode.LEASE, 0, 29_000 * MILLIS));
        assertThat(network.dials).hasSize(9);
        assertThat(network.links).hasSize(2).containsKey(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void aShortTtlShortensThePausesOfACrowd(int seed) {
        network.now = seed;
        network.crowd = 4000;
        network.connectToAll();
        network.settle();
        network.kill(0);
        network.after(1_400, () -> network.elect(1));
        network.assertServedWithin(1_750, network.renew(5_000));
    }

    @Test
    void aShortTtlCountsOnlyWhileAnOwnedKeyIsRenewed() {
        Budget budget = new Budget();
        KeyStep.Builder step = KeyStep.newBuilder().setKind(StepKind.EXPIRE).setMillisFromNow(3_000);
        TransactionRequest.Builder renewal = TransactionRequest.newBuilder().addSteps(step);
        budget.onRenewal(0, renewal.build());
        assertThat(budget.nanos() / MILLIS).isEqualTo(10_000);
        budget.onRenewal(
                0, renewal.addConditions(KeyCondition.getDefaultInstance()).build());
        assertThat(budget.nanos() / MILLIS).isEqualTo(1_400);
        budget.expire(3_001 * MILLIS);
        assertThat(budget.nanos() / MILLIS).isEqualTo(10_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theUsersAddressesComeFirstAndLearnedOnesDelayNothing(boolean areLearnedReachable) {
        if (!areLearnedReachable) {
            network.routes.clear();
        }
        List.of(0, 1, 2).forEach(node -> network.routes.put("mapped:" + (node + 1), () -> node));
        network.connect("mapped:1", "mapped:2", "mapped:3");
        network.settle();
        assertThat(network.links.values())
                .hasSize(3)
                .allMatch(link -> link.address().startsWith("mapped"));
        network.kill(0);
        network.after(500, () -> network.elect(2));
        network.assertServedWithin(560, network.read());
        assertThat(network.lastServed.address()).isEqualTo("mapped:3");
    }

    private void startAnotherClusterOnThisMachine() {
        List.of(0, 1, 2).forEach(node -> network.routes.put(address(node), () -> FOREIGN + node));
    }

    @Test
    void anotherClusterAtTheAdvertisedAddressesGetsNoRequest() {
        startAnotherClusterOnThisMachine();
        network.connectThroughProxy(1);
        assertThat(network.await(network.read())).asString().contains("NOT_DONE", "probably of another cluster");
        assertThat(network.askedNodes).containsExactly(1);
        assertThat(network.logic.newDataDirectories()).isZero();
    }

    @Test
    void adoptedAddressesAreCheckedToo() {
        startAnotherClusterOnThisMachine();
        network.connectThroughProxy(0);
        network.settle();
        List<Member> members = network.logic.knownMembers();
        network.connect("gone:1");
        network.logic.adoptMembers(network.now, members);
        assertThat(network.await(network.read())).asString().contains("probably of another cluster");
        assertThat(network.askedNodes).containsExactly(0);
    }

    @Test
    void aLoopbackAddressWithoutAnIdIsNotAdopted() {
        startAnotherClusterOnThisMachine();
        network.statesIncarnations = false;
        network.connectThroughProxy(0);
        network.settle();
        network.kill(0);
        assertThat(network.await(network.read())).isInstanceOf(Result.Failed.class);
        assertThat(network.askedNodes).containsExactly(0);
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:1,false",
        "127.8.0.1:1,false",
        "[::1]:1,false",
        "0.0.0.0:1,false",
        "10.0.0.1:1,true",
        "[fd00::1]:1,true",
        "127.example:1,true"
    })
    void addressesOfThisMachineAreRecognized(String address, boolean isSafe) {
        assertThat(Advertised.isSafe(
                        Member.newBuilder().setClientAddress(address).build()))
                .isEqualTo(isSafe);
    }

    @Test
    void aDenialByAnotherClusterIsNotFinal() {
        startAnotherClusterOnThisMachine();
        network.denying.addAll(List.of(FOREIGN, FOREIGN + 1, FOREIGN + 2));
        network.connectThroughProxy(0);
        network.settle();
        network.kill(0);
        assertThat(((Result.Failed) network.await(network.read())).failure()).isEqualTo(Result.Failure.NOT_DONE);
    }

    @Test
    void aMemberThatHasRejoinedIsUsedAgain() {
        network.connect(address(0));
        network.assertServedWithin(10, network.read());
        network.incarnations[1]++;
        network.kill(0);
        network.elect(1);
        network.assertServedWithin(50, network.read());
    }

    /** Responses to renewals replace the status requests, which would have named the new data directory. */
    @Test
    void aMemberThatHasRejoinedIsUsedAgainByAClientThatOnlyRenews() {
        network.configurationIndex = 0;
        network.connect(address(0));
        renewFor(60_000);
        network.kill(1);
        network.incarnations[1]++;
        network.dead.clear();
        network.kill(0);
        network.elect(1);
        network.assertServedWithin(50, network.renew(15_000));
    }

    @ParameterizedTest
    @CsvSource({"0,LEASE", "0,FOLLOWER", "4000,LEASE", "4000,FOLLOWER"})
    void aBalancerThatLeadsToAnIsolatedNodeIsDialedAgain(int crowd, ReadMode mode) {
        network.crowd = crowd;
        network.routes.clear();
        network.connectThroughProxy(0, 1);
        network.settle();
        network.isolated.add(0);
        network.elect(1);
        network.assertServedWithin(4_000, network.read(mode));
    }

    @Test
    void theContactOutlastsAFailoverButNotTheLossOfTheMajority() {
        network.connectToAll();
        network.settle();
        network.kill(0);
        network.elect(-1);
        long read = network.read();
        network.pass(1_500);
        assertThat(network.logic.contact().leader()).isZero();
        network.elect(1);
        network.await(read);
        assertThat(network.logic.contact().leader()).isEqualTo(1);

        long lostAtNanos = network.now;
        network.elect(-1);
        network.await(network.read());
        assertThat(network.logic.contact().cause()).startsWith("the nodes that respond know no leader");
        assertThat(network.logic.contact().sinceNanos()).isBetween(lostAtNanos, lostAtNanos + 10 * MILLIS);
    }

    @Test
    void anIdleClientWithoutAWayToTheLeaderHasNoContact() {
        network.routes.clear();
        network.connectThroughProxy(1);
        network.pass(6_000);
        assertThat(network.logic.contact().cause()).contains("limits.tunnelsMax");
        assertThat(network.await(network.read())).asString().contains("limits.tunnelsMax");
    }

    @Test
    void theContactEndsAndReturnsWithoutAnyCall() {
        network.connectToAll();
        network.pass(2_100);
        assertThat(network.logic.contact().hasLeader()).isTrue();
        network.pass(60_000);
        List.of(0, 1, 2).forEach(network::block);
        network.pass(40_000);
        assertThat(network.logic.contact().cause()).startsWith("no node responds");
        network.routes.put(address(0), () -> 0);
        network.pass(5_000);
        assertThat(network.logic.contact().hasLeader()).isTrue();
    }

    @Test
    void renewalsReplaceStatusRequestsUntilTheMembersChange() {
        network.configurationIndex = 0;
        network.connect(address(0));
        network.logic.usePolicy(network.now, ConnectionPolicy.SDK_WITHOUT_SPARES);
        renewFor(60_000);
        network.statusRequests = 0;
        renewFor(120_000);
        assertThat(network.statusRequests)
                .as("the reports of round trips, one in 30 s")
                .isEqualTo(4);

        network.configurationIndex = 7;
        network.await(network.renew(15_000));
        network.statusRequests = 0;
        network.pass(300);
        assertThat(network.statusRequests).isOne();
    }

    private void renewFor(long millis) {
        for (long passed = 0; passed < millis; passed += 5_000) {
            network.await(network.renew(15_000));
            network.pass(5_000);
        }
    }
}
