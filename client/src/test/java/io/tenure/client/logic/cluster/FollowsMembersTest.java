package io.tenure.client.logic.cluster;

import static io.tenure.client.logic.LogicScript.MILLIS;
import static io.tenure.client.logic.LogicScript.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.RequestLogic;
import io.tenure.client.logic.value.Action;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.RoundTrip;
import io.tenure.protocol.proto.StatusRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The request logic against a scripted cluster whose members change. The client is given the addresses of nodes 0, 1
 * and 2.
 */
class FollowsMembersTest {
    private final TreeMap<Integer, String> members = new TreeMap<>(Map.of(0, "h0:1", 1, "h1:1", 2, "h2:1"));
    /** The node that runs at each address. Other addresses refuse connections. */
    private final Map<String, Integer> running = new HashMap<>(Map.of("h0:1", 0, "h1:1", 1, "h2:1", 2));
    /** Addresses at which connection attempts and requests get no response at all. */
    private final Set<String> silent = new HashSet<>();
    /** The status of nodes that no longer receive the log. */
    private final Map<Integer, NodeStatus> frozen = new HashMap<>();

    private final Map<Integer, String> connections = new HashMap<>();
    private final Map<Long, Result> results = new HashMap<>();
    private final List<Integer> askedNodes = new ArrayList<>();
    private final List<ClientRequest> requests = new ArrayList<>();
    private RequestLogic logic = newLogic("h0:1", "h1:1", "h2:1");
    private String lastReadAddress;
    private long configurationIndex;
    private int nextNodeId = 3;
    private long now;
    /** The nodes report that their data is too stale until this time. */
    private long staleUntilNanos;

    private static RequestLogic newLogic(String... addresses) {
        return new RequestLogic(0, ConnectionPolicy.SDK, 1_000 * MILLIS, List.of(addresses), new Random(1));
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASE", "FOLLOWER"})
    void aBusyClientKeepsWorkingThroughMoreMemberReplacementsThanItCanRemember(ReadMode mode) {
        for (int id = 100; id < 9999; id += 100) {
            String old = members.firstEntry().getValue();
            replace(members.firstKey(), id, "h" + id + ":1");
            assertThat(members).containsKey(read(mode));
            stop(old);
            assertThat(members).containsKey(read(mode));
            pass(300);
        }
        assertThat(logic.addresses()).containsExactlyInAnyOrderElementsOf(members.values());
    }

    @Test
    void anIdleClientLearnsAllNewMembersEvenWhileTheRemovedNodesKeepRunning() {
        for (int id = 0; id < 3; id++) {
            replace(id, 10 + id, "n" + id + ":1");
            pass(3_000);
        }
        List.of("h0:1", "h1:1", "h2:1").forEach(this::stop);
        assertThat(read(ReadMode.LEASE)).isEqualTo(10);
    }

    @Test
    void aClientThatHasLongBeenIdleFollowsAQuickReplacementOfAllMembers() {
        pass(3_600_000);
        for (int id = 0; id < 3; id++) {
            replace(id, 10 + id, "n" + id + ":1");
            stop("h" + id + ":1");
            pass(1_100);
        }
        assertThat(read(ReadMode.LEASE)).isEqualTo(10);
    }

    @Test
    void aRemovedNodeIsNotAskedAgainAndItsRoundTripIsNotReported() {
        assertThat(read(ReadMode.FOLLOWER)).isZero();
        replace(0, 9999, "n:1");
        read(ReadMode.FOLLOWER);
        pass(300);
        askedNodes.clear();
        for (int second = 0; second < 30; second++) {
            read(ReadMode.FOLLOWER);
            pass(1_000);
        }
        assertThat(askedNodes).doesNotContain(0);
        assertThat(connections.values()).containsExactlyInAnyOrder("h1:1", "h2:1", "n:1");
        assertThat(requests.stream()
                        .map(request -> request.getStatus().getRoundTripsList())
                        .filter(roundTrips -> !roundTrips.isEmpty())
                        .reduce((earlier, later) -> later)
                        .orElseThrow())
                .extracting(RoundTrip::getNodeId)
                .containsExactlyInAnyOrder(1, 2, 9999);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASE", "FOLLOWER"})
    void aClientThatKnowsOnlyARemovedNodeFindsTheCluster(ReadMode mode) {
        replace(0, 3, "n:1");
        logic = newLogic("h0:1");
        assertThat(members).containsKey(read(mode));
    }

    @Test
    void aConfiguredAddressOfTheLeaderIsPreferredToTheAdvertisedOne() {
        running.put("private0:1", 0);
        silent.add("private0:1");
        logic = newLogic("private0:1", "h1:1");
        read(ReadMode.LEASE);
        assertThat(lastReadAddress).isEqualTo("h0:1");

        silent.clear();
        pass(10_000);
        read(ReadMode.LEASE);
        pass(10);
        read(ReadMode.LEASE);
        assertThat(lastReadAddress).isEqualTo("private0:1");

        silent.add("private0:1");
        read(ReadMode.LEASE);
        for (int i = 0; i < 50; i++) {
            pass(100);
            long start = now;
            read(ReadMode.LEASE);
            assertThat(now - start).as("it does not return to a silent address").isLessThan(100 * MILLIS);
        }
    }

    @Test
    void anOlderMemberListDoesNotReplaceANewerOne() {
        replace(0, 3, "n3:1");
        frozen.put(2, status(2).build());
        replace(1, 4, "n4:1");
        for (String address : List.of("h1:1", "h2:1")) {
            logic.status(now, address, StatusRequest.getDefaultInstance(), now + 1_000 * MILLIS);
            pass(1);
        }
        assertThat(logic.addresses()).contains("n4:1", "n3:1");
    }

    @Test
    void theClientHandlesANewMemberAtAnAddressWhereARemovedNodeStillRuns() {
        read(ReadMode.LEASE);
        replace(0, 3, "h0:1");
        running.put("h0:1", 0);
        pass(5_000);
        stop("h0:1");
        running.put("h0:1", 3);
        replace(1, 4, "n4:1");
        replace(2, 5, "n5:1");
        assertThat(read(ReadMode.LEASE)).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASE", "FOLLOWER"})
    void aConfiguredHostNameIsTheLastResortWhenAllKnownMembersAreGone(ReadMode mode) {
        for (int id = 0; id < 3; id++) {
            replace(id, 3 + id, "n" + id + ":1");
            stop("h" + id + ":1");
            pass(3_000);
        }
        assertThat(logic.addresses()).containsExactly("n0:1", "n1:1", "n2:1");
        for (int id = 0; id < 3; id++) {
            replace(3 + id, 6 + id, "m" + id + ":1");
            stop("n" + id + ":1");
        }
        running.put("h1:1", 8);
        assertThat(members).containsKey(read(mode));
    }

    @Test
    void aClientThatIsSuppliedWithTheMemberListDoesNotPollForIt() {
        logic.usePolicy(now, ConnectionPolicy.FORWARDER);
        read(ReadMode.FOLLOWER);
        for (int id = 0; id < 3; id++) {
            replace(id, 3 + id, "n" + id + ":1");
        }
        logic.useMembers(now, members);
        askedNodes.clear();
        assertThat(read(ReadMode.FOLLOWER)).isEqualTo(3);
        assertThat(askedNodes).doesNotContain(0, 1, 2);
        assertThat(connections.values()).containsExactlyInAnyOrderElementsOf(members.values());
        assertThat(logic.wakeAt() - now).as("only the keepalive is due").isGreaterThan(29_000_000_000L);
    }

    @Test
    void aLocalReadReachesTheOnlyLiveNodeWithoutWaitingForSilentOnes() {
        read(ReadMode.BOUNDED);
        List.of("h0:1", "h1:1", "h2:1").forEach(this::stop);
        silent.addAll(List.of("h0:1", "h1:1"));
        running.put("h2:1", 2);
        pass(2_000);
        read(ReadMode.BOUNDED);
        long start = now;
        stop("h2:1");
        running.put("h2:1", 2);
        assertThat(read(ReadMode.BOUNDED)).isEqualTo(2);
        assertThat(now - start).isLessThan(500 * MILLIS);
    }

    @Test
    void aLocalReadReturnsToTheOnlyLiveNodeAlthoughSilentOnesWereNotTried() {
        List<String> addresses = List.of("s0:1", "s1:1", "s2:1", "s3:1", "h2:1");
        silent.addAll(addresses.subList(0, 4));
        logic = newLogic(addresses.toArray(String[]::new));
        read(ReadMode.BOUNDED);
        pass(2_500);
        long start = now;
        staleUntilNanos = now + 100 * MILLIS;
        assertThat(read(ReadMode.BOUNDED)).isEqualTo(2);
        assertThat(now - start).isLessThan(500 * MILLIS);
    }

    /** The removed node keeps running, with the member list of that moment. The member with the lowest ID leads. */
    private void replace(int old, int id, String address) {
        members.remove(old);
        members.put(id, address);
        running.put(address, id);
        nextNodeId = id + 1;
        configurationIndex += 10;
        frozen.put(old, status(old).setRemoved(true).build());
    }

    private void stop(String address) {
        running.remove(address);
        Map.copyOf(connections).forEach((connection, to) -> {
            if (to.equals(address)) {
                connections.remove(connection);
                logic.disconnected(now, connection, "connection reset");
            }
        });
    }

    /** Reads a key, and returns the ID of the node that served it. */
    private int read(ReadMode mode) {
        long read = logic.get(now, utf8("k"), false, mode, 3_600_000, now + 5_000 * MILLIS);
        while (!results.containsKey(read)) {
            pass(1);
        }
        assertThat(results.get(read)).isInstanceOf(Result.Found.class);
        return ((Result.Found) results.get(read)).node();
    }

    private void pass(long millis) {
        long until = now + millis * MILLIS;
        carryOutActions();
        while (logic.wakeAt() <= until) {
            now = Math.max(now, logic.wakeAt());
            logic.tick(now);
            assertThat(logic.wakeAt()).as("after a tick nothing is due").isGreaterThan(now);
            carryOutActions();
        }
        now = Math.max(now, until);
    }

    private void carryOutActions() {
        for (List<Action> actions = logic.takeActions(); !actions.isEmpty(); actions = logic.takeActions()) {
            actions.forEach(this::carryOut);
        }
    }

    private void carryOut(Action action) {
        if (action instanceof Action.Connect connect && !silent.contains(connect.address())) {
            Integer node = running.get(connect.address());
            if (node == null) {
                logic.disconnected(now, connect.connection(), "connection refused");
            } else {
                connections.put(connect.connection(), connect.address());
                logic.connected(
                        now, connect.connection(), LogicScript.hello(node).build());
            }
        } else if (action instanceof Action.Send send && !silent.contains(connections.get(send.connection()))) {
            int node = running.get(connections.get(send.connection()));
            now += 1_000;
            askedNodes.add(node);
            if (send.request().hasGet()) {
                lastReadAddress = connections.get(send.connection());
            }
            requests.add(send.request());
            logic.reply(
                    now,
                    send.connection(),
                    reply(node, send.request()).setId(send.request().getId()).build());
        } else if (action instanceof Action.Close close) {
            connections.remove(close.connection());
        } else if (action instanceof Action.Complete complete) {
            results.put(complete.operation(), complete.result());
        }
    }

    private ClientReply.Builder reply(int node, ClientRequest request) {
        Member leader = frozen.getOrDefault(node, status(node).build()).getMembers(0);
        ClientReply.Builder reply = LogicScript.reply(node, Outcome.DONE)
                .setLeaderId(leader.getNodeId())
                .setLeaderAddress(leader.getClientAddress());
        if (request.hasStatus()) {
            return reply.setStatus(frozen.getOrDefault(node, status(node).build()));
        }
        boolean needsLeader = request.getGet().getMode() == ReadMode.LEASE;
        if (!members.containsKey(node) || (needsLeader && node != members.firstKey())) {
            return reply.setOutcome(Outcome.NOT_LEADER);
        }
        return now < staleUntilNanos ? reply.setOutcome(Outcome.NOT_CURRENT) : reply;
    }

    private NodeStatus.Builder status(int node) {
        NodeStatus.Builder status = NodeStatus.newBuilder()
                .setNodeId(node)
                .setConfigurationIndex(configurationIndex)
                .setNextNodeId(nextNodeId);
        members.forEach((id, address) ->
                status.addMembers(Member.newBuilder().setNodeId(id).setClientAddress(address)));
        return status;
    }
}
