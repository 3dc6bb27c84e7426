package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.request.Requests;
import io.tenure.model.status.ClientGroup;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.RoundTrip;
import io.tenure.protocol.proto.StatusRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ClientOriginsTest {
    private static final long MINUTE = 60_000_000_000L;

    private final ClientOrigins origins = new ClientOrigins(Set.of(0, 1, 2)::contains);

    @Test
    void clientsAreGroupedByTheirNearestMember() {
        origins.add(0, roundTrips(10, 20, 30), 30, 0, 0);
        origins.add(0, roundTrips(14, 24, 34), 0, 10, 0);
        origins.add(0, roundTrips(50, 20, 30), 5, 5, 0);
        assertThat(origins.groups())
                .containsExactly(
                        new ClientGroup(0, 30, 10, new TreeMap<>(Map.of(0, 11_000L, 1, 21_000L, 2, 31_000L))),
                        new ClientGroup(1, 5, 5, new TreeMap<>(Map.of(0, 50_000L, 1, 20_000L, 2, 30_000L))));
    }

    @Test
    void theShorterOfTwoRoundTripsToAMemberIsUsed() {
        origins.add(0, List.of(roundTrip(0, 10), roundTrip(1, 20), roundTrip(0, 30)), 1, 0, 0);
        assertThat(origins.groups())
                .containsExactly(new ClientGroup(0, 1, 0, new TreeMap<>(Map.of(0, 10_000L, 1, 20_000L))));
    }

    @Test
    void olderRequestsHaveLessWeight() {
        origins.add(0, roundTrips(10, 20, 30), 100, 0, 0);
        origins.add(MINUTE, roundTrips(20, 10, 30), 100, 0, 0);
        assertThat(origins.groups().get(0).reads()).isBetween(36.7, 36.8);
        assertThat(origins.groups().get(0).roundTripNanos()).containsEntry(0, 10_000L);
        assertThat(origins.groups().get(1).reads()).isEqualTo(100);
    }

    @Test
    void oldRequestsDecayEvenWithoutNewOnes() {
        origins.add(0, roundTrips(10, 20, 30), 1_000, 0, 0);
        origins.add(10 * MINUTE, roundTrips(20, 10, 30), 0, 0, 0);
        assertThat(origins.groups())
                .singleElement()
                .satisfies(group -> assertThat(group.reads()).isLessThan(1));
    }

    @Test
    void idleClientsAndUnknownMembersAreIgnored() {
        origins.add(0, roundTrips(10, 20, 30), 0, 0, 0);
        origins.add(0, List.of(roundTrip(7, 10)), 100, 100, 0);
        assertThat(origins.groups()).isEmpty();
    }

    @Test
    void onlyRequestsThatNeededThisLeaderAreCountedForLeaderPlacement() {
        GatewayFixture node = new GatewayFixture(new GatewayLimits(4096, 100, 8, 4, 1000));
        GatewayFixture.FakeConnection connection = new GatewayFixture.FakeConnection();
        GatewayClient client = node.gateway.connect(GatewayFixture.CALLER, connection);
        node.follow(4, 0);
        node.gateway.onRequest(client, get());
        node.lead(5);
        node.lease();
        node.gateway.onRequest(client, get());
        node.gateway.onRequest(client, get());
        node.gateway.onRequest(client, getAnywhere());
        node.gateway.onRequest(client, status(roundTrips(10, 20, 30)));
        assertThat(node.placement.clients().get())
                .singleElement()
                .satisfies(group -> assertThat(group.reads()).isEqualTo(2));

        node.gateway.onRequest(client, status(Collections.nCopies(65, roundTrip(0, 1))));
        assertThat(connection.sent.get(connection.sent.size() - 1).getOutcome()).isEqualTo(Outcome.INVALID);
    }

    @Test
    void ofAnotherNodesClientsOnlyTheWrittenBytesAreCounted() {
        GatewayFixture node = new GatewayFixture(new GatewayLimits(4096, 100, 8, 4, 1000));
        GatewayClient client = node.gateway.connect(GatewayFixture.CALLER, new GatewayFixture.FakeConnection());
        client.writes = 3;
        client.writtenBytes = 300;
        StatusRequest report = Requests.FORWARDER_STATUS.toBuilder()
                .addAllRoundTrips(roundTrips(20, 10, 30))
                .build();

        node.gateway.onRequest(
                client, ClientRequest.newBuilder().setStatus(report).build());

        assertThat(node.placement.clients().get())
                .singleElement()
                .satisfies(group -> assertThat(group.writes()).isZero());
        assertThat(node.placement.writtenBytes().get()).containsExactly(Map.entry(1, 300L));
    }

    private static ClientRequest get() {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
    }

    private static ClientRequest getAnywhere() {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setMode(ReadMode.BOUNDED)
                        .setStalenessMillisMax(1_000))
                .build();
    }

    private static ClientRequest status(List<RoundTrip> roundTrips) {
        return ClientRequest.newBuilder()
                .setStatus(StatusRequest.newBuilder().addAllRoundTrips(roundTrips))
                .build();
    }

    /** Returns the round trips to nodes 0, 1 and 2. */
    private static List<RoundTrip> roundTrips(long micros0, long micros1, long micros2) {
        return List.of(roundTrip(0, micros0), roundTrip(1, micros1), roundTrip(2, micros2));
    }

    private static RoundTrip roundTrip(int node, long micros) {
        return RoundTrip.newBuilder().setNodeId(node).setMicros(micros).build();
    }
}
