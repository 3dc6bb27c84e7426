package io.tenure.client.logic.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.ScriptedNetwork;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client that renews keys, and reaches the nodes only through a balancer, prepares for a failover. */
class BalancerSparesTest {
    private final ScriptedNetwork network = new ScriptedNetwork();

    private void start(int crowd, int... backends) {
        network.crowd = crowd;
        network.routes.clear();
        network.connectThroughProxy(backends);
        renewFor(60);
        network.dials.clear();
    }

    private void renewFor(int seconds) {
        for (int passed = 0; passed < seconds; passed += 5) {
            network.assertServedWithin(2_000, network.renew(15_000));
            network.pass(5_000);
        }
    }

    private long balancerDials() {
        return network.dials.stream()
                .filter(dial -> dial.entrance() != null || dial.address().equals("proxy:1"))
                .count();
    }

    private void assertOneSpareToEachMember() {
        assertThat(network.links.values())
                .noneMatch(ScriptedNetwork.Link::isTunnel)
                .extracting(ScriptedNetwork.Link::node)
                .containsExactlyInAnyOrder(0, 1, 2);
    }

    @ParameterizedTest
    @CsvSource({"0,0,1", "0,1,2", "1000,0,2", "1000,1,1", "1000,2,1"})
    void aFailoverNeedsNoNewConnection(int crowd, int first, int nextLeader) {
        start(crowd, first, (first + 1) % 3, (first + 2) % 3);
        assertOneSpareToEachMember();

        network.kill(0);
        network.after(700, () -> network.elect(nextLeader));
        renewFor(crowd == 0 ? 5 : 15);

        assertThat(balancerDials()).isZero();
    }

    @Test
    void aMemberThatHasReturnedGetsItsSpareAgain() {
        start(1000, 0, 1, 2);
        for (int restart = 0; restart < 5; restart++) {
            network.kill(2);
            renewFor(20);
            network.dead.clear();
            renewFor(60);
            assertOneSpareToEachMember();
        }
    }

    @Test
    void aPortThatAlwaysLeadsToOneNodeIsTriedRarely() {
        start(1000, 1);
        renewFor(600);
        network.dials.clear();
        renewFor(600);
        assertThat(balancerDials()).isBetween(3L, 12L);
        assertThat(network.links).hasSize(2);
    }

    @Test
    void aClientThatRenewsNothingOpensNoSpares() {
        network.routes.clear();
        network.connectThroughProxy(0, 1, 2);
        network.settle();
        assertThat(network.links).hasSize(1);
    }

    @Test
    void membersThatAreReachedDirectlyNeedNoBalancer() {
        network.connectThroughProxy(0, 1, 2);
        renewFor(120);
        assertThat(balancerDials()).isEqualTo(1);
        assertOneSpareToEachMember();
    }
}
