package io.tenure.bench.measure.geo;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.measure.geo.network.Wan;
import io.tenure.protocol.HostNames;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TenureSystemTest {
    /** A missing spelling would let a node that is cut off forward its writes to the leader. */
    @Test
    void everySpellingOfLocalhostLeadsToTheNodesOwnRelay() {
        List<String> lines = TenureSystem.hostsOf(2).lines().toList();
        for (int variant = 0; variant < 2000; variant++) {
            assertThat(lines).contains(Wan.loopbackOf(2) + " " + HostNames.spelled("localhost", variant));
        }
    }
}
