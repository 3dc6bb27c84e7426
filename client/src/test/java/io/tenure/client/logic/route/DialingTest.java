package io.tenure.client.logic.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.request.Operation;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When an SDK client dials and gives up, beside nodes that are slow, paused or crowded. */
final class DialingTest {
    private LogicScript script;
    private int leader;
    private long term = 3;
    private int crowd;
    private int requests;

    private void start(long seed, ConnectionPolicy policy) {
        script = new LogicScript(seed);
        script.logic.usePolicy(script.now, policy);
        script.get("a");
        serve(60_000);
        script.connects.clear();
        script.closed.clear();
    }

    /** With this timeout, no wait of a crowd is shortened. */
    private void startPatiently(ConnectionPolicy policy) {
        start(1, policy);
        script.logic.useTimeout(60_000 * LogicScript.MILLIS);
    }

    /** All nodes but the paused ones respond. */
    private void serve(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            while (!script.sent.isEmpty()) {
                LogicScript.Sent sent = script.next();
                requests++;
                if (!script.paused.contains(sent.node())) {
                    script.answer(sent, replyTo(sent));
                }
            }
            script.pass(10);
        }
    }

    /** The last response decides how slow the cluster seems. */
    private void serveReadLast() {
        for (LogicScript.Sent sent : List.copyOf(script.sent)) {
            if (sent.request().hasStatus()) {
                script.sent.remove(sent);
                script.answer(sent, replyTo(sent));
            }
        }
        serve(10);
    }

    private ClientReply.Builder replyTo(LogicScript.Sent sent) {
        boolean isServed = sent.node() == leader || sent.request().hasStatus();
        ClientReply.Builder reply = LogicScript.reply(sent.node(), isServed ? Outcome.DONE : Outcome.NOT_LEADER)
                .setTerm(term)
                .setLeaderId(leader)
                .setLeaderAddress(leader < 0 ? "" : LogicScript.ADDRESSES.get(leader))
                .setClientConnections(crowd);
        return sent.request().hasStatus()
                ? reply.setStatus(NodeStatus.newBuilder().setClusterId("c"))
                : reply;
    }

    private void elect(int node) {
        leader = node;
        term++;
    }

    private void killLeader() {
        script.down.add(leader);
        script.disconnect(leader);
        leader = -1;
    }

    private void assertServedWithin(long millis) {
        long read = script.get("a");
        serve(millis);
        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"SDK", "FORWARDER"})
    void requestsLeaveAPausedLeaderLongBeforeItsConnectionIsClosed(ConnectionPolicy policy) {
        start(1, policy);
        int connection = script.connections.get(0);
        assertServedWithin(10);
        script.paused.add(0);
        elect(1);
        assertServedWithin(300);
        serve(29_600);
        assertThat(script.closedConnections).doesNotContain(connection);
        serve(200);
        assertThat(script.closedConnections).contains(connection);
    }

    @Test
    void aKeptConnectionIsReplacedAsSoonAsItsNodeLeadsAgain() {
        start(1, ConnectionPolicy.SDK);
        script.paused.add(0);
        elect(1);
        assertServedWithin(5_000);
        script.paused.clear(); // The node works, but the old requests stay unanswered, as behind a firewall.
        elect(0);
        assertServedWithin(100);
        assertThat(script.closed).containsExactly(0);
    }

    @Test
    void aCrowdWaitsForASlowLeaderThatWasJustElected() {
        crowd = 2_000;
        startPatiently(ConnectionPolicy.SDK);
        elect(1);
        script.paused.add(1);
        script.get("a");
        serve(25_000);
        assertThat(script.closed).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_000})
    void aSilentLeaderIsDialedOnceItsQuestionIsOverdue(int connections) {
        crowd = connections;
        start(1, ConnectionPolicy.SDK);
        script.paused.add(0);
        script.get("a");
        serve(1_200);
        assertThat(script.connects).isEmpty();
        serve(1_850);
        assertThat(script.connects).containsExactly(0);
    }

    @Test
    void aConnectionThatWasSetAsideReturnsWithItsResponse() {
        start(1, ConnectionPolicy.SDK);
        script.paused.add(0);
        long read = script.get("a");
        LogicScript.Sent held = script.sent.getLast();
        serve(4_000);
        int successor = script.connections.get(0);
        assertThat(successor).isNotEqualTo(held.connection());

        script.answer(held, replyTo(held));

        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
        assertThat(script.closedConnections).containsExactly(successor);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestThatMustNotBeRepeatedEndsWithTheConnectionThatWasSetAside(boolean isReplaced) {
        start(1, ConnectionPolicy.SDK);
        int connection = script.connections.get(0);
        script.paused.add(0);
        long transfer = script.transfer(Operation.ANY);
        script.get("a");
        serve(4_000);
        assertThat(script.connections.get(0)).isNotEqualTo(connection);
        assertThat(script.results).as("its response may still arrive").doesNotContainKey(transfer);

        if (isReplaced) {
            script.welcome(0);
        } else {
            script.logic.disconnected(script.now, connection, "connection reset");
            script.runActions();
        }

        assertThat(script.failed(transfer).failure()).isEqualTo(Result.Failure.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"SDK, 30000", "FORWARDER, 5000"})
    void anAcceptedHandshakeIsAwaited(ConnectionPolicy policy, long millis) {
        script = new LogicScript(1, List.of("one:7200"));
        script.logic.usePolicy(script.now, policy);
        script.accepting(false);
        script.get("a");
        script.logic.reached(script.connections.get(0));
        script.pass(millis - 1);
        assertThat(script.closedConnections).doesNotContain(1);
        script.pass(1);
        assertThat(script.closedConnections).contains(1);
    }

    @Test
    void sparesAreDialedAtRandomTimes() {
        Set<Integer> delays = new HashSet<>();
        for (int seed = 0; seed < 20; seed++) {
            start(seed, ConnectionPolicy.SDK);
            script.disconnect(2);
            int seconds = 0;
            while (script.connects.isEmpty() && seconds < 12) {
                assertServedWithin(1_000);
                seconds++;
            }
            delays.add(seconds);
        }
        assertThat(delays).hasSizeGreaterThan(6).doesNotContain(12);
    }

    @ParameterizedTest
    @CsvSource({"0, 50, 150, 250", "2000, 2, 6, 1800"})
    void theSearchSlowsDownWithTheCrowd(int connections, int requestsMin, int requestsMax, long foundMillis) {
        crowd = connections;
        start(1, ConnectionPolicy.SDK);
        killLeader();
        requests = 0;
        script.get("a");
        serve(3_000);
        assertThat(requests).isBetween(requestsMin, requestsMax);
        elect(1);
        assertServedWithin(foundMillis);
    }

    @Test
    void aClientWithoutSparesDialsDuringTheElectionAndThenKeepsOnlyTheLeader() {
        start(1, ConnectionPolicy.SDK_WITHOUT_SPARES);
        killLeader();
        script.get("a");
        assertThat(script.connects).containsExactlyInAnyOrder(1, 2);
        elect(2);
        for (int call = 0; call < 60; call++) {
            assertServedWithin(1_000);
        }
        assertThat(script.closed).containsExactly(1);
        assertThat(script.connects).hasSize(2);
    }

    @Test
    void aClientWithoutSparesKeepsANodeInANearerRegion() {
        script = new LogicScript(1);
        script.logic.usePolicy(script.now, ConnectionPolicy.SDK_WITHOUT_SPARES);
        int[] roundTripMillis = {90, 1, 150};
        for (int node = 0; node < 3; node++) {
            script.status(node);
            script.pass(roundTripMillis[node]);
            serve(10);
        }
        assertServedWithin(60_000);
        assertThat(script.closed).containsExactly(2);
    }

    @Test
    void aNodeThatWasSetAsideServesWhenItsSuccessorFallsSilentToo() {
        start(1, ConnectionPolicy.SDK);
        script.paused.add(0);
        elect(1);
        assertServedWithin(1_300);
        script.paused.clear();
        script.paused.add(1);
        elect(0);
        assertServedWithin(300);
    }

    @Test
    void rareReadsNearbyNeedNoHandshakesWithoutSpares() {
        script = new LogicScript(1);
        script.logic.usePolicy(script.now, ConnectionPolicy.SDK_WITHOUT_SPARES);
        for (int read = 0; read < 5; read++) {
            script.logic.get(script.now, LogicScript.utf8("a"), false, ReadMode.SESSION, 0, Long.MAX_VALUE);
            serve(30_000);
        }
        assertThat(script.connects).hasSize(3);
    }

    @Test
    void aCrowdDoesNotAskOtherNodesWhileANewLeaderIsBusy() {
        crowd = 2_000;
        startPatiently(ConnectionPolicy.SDK);
        elect(1);
        assertServedWithin(10);
        script.get("a");
        script.pass(1_400);
        assertThat(script.sent)
                .filteredOn(sent -> sent.request().hasGet())
                .extracting(LogicScript.Sent::node)
                .containsExactly(1);
        script.paused.add(1);
        elect(2);
        assertServedWithin(4_100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void aCrowdReturnsFromAnOutageWithOneHandshakeAtATime(int seed) {
        crowd = 2_000;
        start(seed, ConnectionPolicy.SDK);
        script.down.addAll(List.of(0, 1, 2));
        script.down.forEach(script::disconnect);
        long read = script.logic.get(script.now, LogicScript.utf8("a"), false, ReadMode.LEASE, 0, Long.MAX_VALUE);
        script.pass(60_000);
        assertThat(script.connects).hasSizeBetween(6, 20);

        script.connects.clear();
        script.down.clear();
        script.accepting(false);
        for (int millis = 0; script.connects.isEmpty() && millis < 10_000; millis += 10) {
            script.pass(10);
        }
        int first = script.connects.get(0);
        script.logic.reached(script.connections.get(first));
        script.pass(5_000);
        elect((first + 1) % 3);
        script.accepting(true);
        script.welcome(first);
        serve(10_000);
        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
        serve(10_000);
        assertThat(script.connects).containsExactly(first, leader);
        serve(40_000);
        assertThat(script.connects).hasSize(3);
    }

    @Test
    void aCrowdWaitsLongerWhileResponsesAreSlowAndOnlyThen() {
        crowd = 2_000;
        startPatiently(ConnectionPolicy.SDK);
        for (int millis : List.of(200, 700, 2_000, 4_500, 9_000)) {
            script.logic.get(script.now, LogicScript.utf8("a"), false, ReadMode.LEASE, 0, Long.MAX_VALUE);
            script.pass(millis);
            assertThat(script.sent).filteredOn(sent -> sent.request().hasGet()).hasSize(1);
            serveReadLast();
        }
        assertThat(script.closed).doesNotContain(0);

        for (int i = 0; i < 60; i++) {
            assertServedWithin(1_000);
        }
        script.paused.add(0);
        elect(1);
        assertServedWithin(300);
    }

    @Test
    void aCrowdFindsTheOnlyNodeThatHasReturned() {
        crowd = 2_000;
        start(1, ConnectionPolicy.SDK);
        script.down.addAll(List.of(0, 1, 2));
        script.down.forEach(script::disconnect);
        script.logic.get(script.now, LogicScript.utf8("a"), false, ReadMode.SESSION, 0, Long.MAX_VALUE);
        script.pass(20_000);
        script.connects.clear();
        script.pass(40_000);
        assertThat(script.connects).contains(0, 1, 2);
    }

    @Test
    void aCrowdStaysSlowWhileRestartedNodesReportFewConnections() {
        crowd = 2_000;
        start(1, ConnectionPolicy.SDK);
        crowd = 0;
        killLeader();
        requests = 0;
        script.logic.get(script.now, LogicScript.utf8("a"), false, ReadMode.LEASE, 0, Long.MAX_VALUE);

        serve(20_000);
        assertThat(requests).isLessThan(40);

        serve(200_000);
        assertThat(script.logic.isInCrowd()).isFalse();
    }

    @Test
    void aCrowdDialsNoThirdNodeWhileAFollowerNamesASlowLeader() {
        crowd = 2_000;
        startPatiently(ConnectionPolicy.SDK_WITHOUT_SPARES);
        script.down.add(1);
        script.status(1);
        serve(10);
        script.down.clear();
        script.connects.clear();
        elect(1);
        script.accepting(false);
        script.logic.get(script.now, LogicScript.utf8("a"), false, ReadMode.LEASE, 0, Long.MAX_VALUE);
        serve(20);
        script.logic.reached(script.connections.get(1));

        requests = 0;
        serve(25_000);

        assertThat(script.connects).containsExactly(1);
        assertThat(requests).isLessThan(10);
        script.welcome(1);
        assertThat(script.sent).anyMatch(sent -> sent.request().hasGet() && sent.node() == 1);
    }

    @Test
    void onlyTheUserAsksForAFullStatus() {
        start(1, ConnectionPolicy.SDK);
        script.status(0);
        assertThat(script.sent)
                .singleElement()
                .matches(sent -> !sent.request().getStatus().getBrief());
        serve(10);

        script.pass(40_000);

        assertThat(script.sent)
                .isNotEmpty()
                .allMatch(sent -> sent.request().getStatus().getBrief());
    }

    @ParameterizedTest
    @CsvSource({"201, 2000", "2000, 6100"})
    void aCallLeavesALeaderThatWasSlowAndThenFroze(int connections, long millis) {
        crowd = connections;
        start(1, ConnectionPolicy.SDK);
        for (int slowMillis : List.of(200, 700, 1_800, 3_800)) {
            script.get("a");
            script.pass(slowMillis);
            script.sent.removeIf(sent -> sent.request().hasGet() && sent.node() != 0);
            serveReadLast();
        }

        script.get("a");
        script.pass(millis);

        assertThat(script.sent).anyMatch(sent -> sent.request().hasGet() && sent.node() != 0);
    }

    @Test
    void ifNothingIsHeardAllConnectionsAreQuestionedAtOnce() {
        crowd = 2_000;
        start(1, ConnectionPolicy.SDK);
        elect(1);
        assertServedWithin(10);
        script.get("a");
        script.pass(1_000);
        assertThat(script.sent)
                .filteredOn(sent -> sent.request().hasStatus())
                .extracting(LogicScript.Sent::node)
                .contains(0, 1, 2);
    }

    @Test
    void aReadTriesAnotherNodeAfterAQuarterOfASecondOfSilence() {
        start(1, ConnectionPolicy.SDK);
        assertServedWithin(10);
        script.get("a");
        script.pass(250);
        assertThat(script.sent).anyMatch(sent -> sent.request().hasGet() && sent.node() != 0);
    }
}
