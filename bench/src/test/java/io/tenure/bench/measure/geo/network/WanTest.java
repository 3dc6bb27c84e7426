package io.tenure.bench.measure.geo.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("measuring")
final class WanTest {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int SILENCE_MILLIS = 300;
    private static final int SAMPLES = 100;

    private final Matrix matrix = MatrixFile.parse(
            "m",
            "m",
            List.of(
                    "a a rtt=1",
                    "b b rtt=1",
                    "c c rtt=1",
                    "a b rtt=20",
                    "a c rtt=40",
                    "b > c delay=5",
                    "c > b delay=9",
                    "b > c cut"));

    /**
     * No round trip may be shorter than configured. A busy machine makes round trips longer, so the test repeats until
     * each route has had an accurate measurement.
     */
    @Test
    void roundTripsAreThoseOfTheMatrix() throws Exception {
        try (Wan wan = new Wan(matrix, 1)) {
            Map<String, Double> leastExcessMillis = new TreeMap<>();
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            do {
                RttTable measured = EchoTrips.measure(wan, SAMPLES, 0);
                for (String from : matrix.regions()) {
                    for (String to : matrix.regions()) {
                        double excess = measured.between(from, to) - matrix.roundTripMillis(from, to);
                        leastExcessMillis.merge(from + " to " + to, excess, Math::min);
                    }
                }
                assertThat(measured.between("c", "b")).isGreaterThanOrEqualTo(14);
            } while (Collections.max(leastExcessMillis.values()) > 1 && System.nanoTime() - deadline < 0);
            assertThat(leastExcessMillis)
                    .allSatisfy((route, excess) -> assertThat(excess).as(route).isBetween(0.0, 1.0));
        }
    }

    @Test
    void aCutLinkSeparatesOnlyItsTwoRegions() throws Exception {
        try (Wan wan = new Wan(matrix, 1)) {
            wan.cutBetween("a", "c");
            assertArrives(port -> wan.openForNodes("a", "b", port));
            assertArrives(port -> wan.openForClients("c", "b", port));
            assertSilent(port -> wan.openForNodes("a", "c", port));
            assertSilent(port -> wan.openForClients("c", "a", port));
        }
    }

    @Test
    void anIsolatedRegionKeepsOnlyItsInternalTraffic() throws Exception {
        try (Wan wan = new Wan(matrix, 1)) {
            wan.isolate("a");
            assertArrives(port -> wan.openForClients("a", "a", port));
            assertArrives(port -> wan.openForNodes("c", "b", port));
            assertSilent(port -> wan.openForClients("b", "a", port));
            assertSilent(port -> wan.openForClients("a", "b", port));
            assertSilent(port -> wan.openForNodes("c", "a", port));
        }
    }

    @Test
    void aSilencedNodeIsUnreachableButItsRegionsClientsReachOtherNodes() throws Exception {
        try (Wan wan = new Wan(matrix, 1)) {
            wan.silence("a");
            assertSilent(port -> wan.openForClients("a", "a", port));
            assertSilent(port -> wan.openForNodes("c", "a", port));
            assertSilent(port -> wan.openForNodes("a", "c", port));
            assertArrives(port -> wan.openForClients("a", "b", port));
            wan.restore();
            assertArrives(port -> wan.openForClients("a", "a", port));
        }
    }

    @Test
    void aOneWayCutLeavesTheOppositeDirectionOpen() throws Exception {
        try (Wan wan = new Wan(matrix, 1)) {
            wan.cutOneWay();
            assertSilent(port -> wan.openForNodes("b", "c", port));
            assertSilent(port -> wan.openForClients("b", "c", port));
            assertArrives(port -> wan.openForNodes("c", "b", port));
            assertArrives(port -> wan.openForClients("c", "b", port));
            wan.restore();
            assertArrives(port -> wan.openForNodes("b", "c", port));
        }
    }

    private interface Opening {
        int open(int port) throws IOException;
    }

    private static void assertArrives(Opening opening) throws IOException {
        assertThat(send(opening, TIMEOUT_MILLIS)).isEqualTo(7);
    }

    private static void assertSilent(Opening opening) {
        assertThatThrownBy(() -> send(opening, SILENCE_MILLIS)).isInstanceOf(SocketTimeoutException.class);
    }

    private static int send(Opening opening, int timeoutMillis) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
                Socket caller = new Socket(InetAddress.getLoopbackAddress(), opening.open(server.getLocalPort()));
                Socket target = server.accept()) {
            target.setSoTimeout(timeoutMillis);
            caller.getOutputStream().write(7);
            return target.getInputStream().read();
        }
    }
}
