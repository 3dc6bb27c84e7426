package io.tenure.api.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.model.request.Query;
import io.tenure.transport.Network;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CatchUpTest {
    private final GatewayFixture node = new GatewayFixture(new GatewayLimits(4096, 1000, 64, 64, 1000));
    private final Network network = Network.open(Thread::new, System::nanoTime);

    @AfterEach
    void close() {
        network.close();
    }

    /**
     * The scan must cover all keys. A scan at the leader waits only for pending writes in its range, and a follower may
     * already have confirmed a write to any key.
     */
    @Test
    void evenALeaderWithALeaseCatchesUpByALinearizableScanOfTheWholeKeyspace() throws Exception {
        node.lead(4);
        node.lease();

        network.loop()
                .submit(() ->
                        assertThat(new CatchUp(network, node.gateway).await()).isNotDone())
                .get(1, TimeUnit.MINUTES);

        assertThat(node.drainRing()).singleElement().asString().endsWith(" FOLLOWER");
        Query.Scan scan = (Query.Scan) node.lastQuery;
        assertThat(scan.span().start()).isEmpty();
        assertThat(scan.span().end()).isNull();
        assertThat(scan.limit()).as("keys to return").isZero();
    }
}
