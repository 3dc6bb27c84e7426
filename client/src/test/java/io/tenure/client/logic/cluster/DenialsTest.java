package io.tenure.client.logic.cluster;

import static io.tenure.client.logic.LogicScript.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.LogicScript.Sent;
import io.tenure.client.logic.ScriptedNetwork;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.Result.Failure;
import io.tenure.protocol.Denial;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how operations end when a node denies a request or a connection. */
class DenialsTest {
    private LogicScript script = new LogicScript(1);

    @Test
    void aDeniedWriteOrReadEndsAtOnce() {
        long write = script.set("a", "1");
        script.openSession(10);
        deny(script.next());
        assertDenied(write, "no right");

        long read = script.logic.get(script.now, LogicScript.utf8("a"), false, ReadMode.SESSION, 0, Long.MAX_VALUE);
        script.runActions();
        deny(script.sent.stream()
                .filter(sent -> sent.request().hasGet())
                .findFirst()
                .orElseThrow());
        assertDenied(read, "no right");
    }

    @Test
    void aDeniedSessionFailsTheWaitingWrites() {
        script.dropsStatusRequests = true;
        long first = script.set("a", "1");
        long second = script.set("b", "2");
        deny(script.next());
        assertDenied(first, "no right");
        assertDenied(second, "no right");
        script.pass(5_000);
        assertThat(script.sent).isEmpty();
    }

    @Test
    void aWriteThatIsDeniedAfterALostAttemptHasAnUnknownOutcome() {
        script.dropsStatusRequests = true;
        long write = script.set("a", "1");
        script.openSession(10);
        script.disconnect(script.next().node());
        deny(script.next());
        assertUnknown(write);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRefusedTokenIsFinalAlthoughAnotherNodeFailsTheCertificateCheck(int expired) {
        script = new LogicScript(1, LogicScript.ADDRESSES.subList(0, 2));
        script.accepting(false);
        long read = script.get("a");
        script.status(0);
        script.status(1);
        script.pass(1);
        script.logic.denied(script.now, script.connections.get(expired), new Denial("expired", true));
        script.logic.denied(script.now, script.connections.get(1 - expired), new Denial("the token is unknown", false));
        script.runActions();

        assertThat(script.failed(read).reason()).contains("expired");
        assertThat(script.failed(read).cause()).isEqualTo(Result.Cause.OTHER);
    }

    /** The credentials may have been replaced between the start of the handshake and the start of the operation. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeniedHandshakeFailsOnlyOperationsThatStartedBeforeIt(boolean isDeniedAgain) {
        script = new LogicScript(1, LogicScript.ADDRESSES.subList(0, 2));
        script.accepting(false);
        script.status(0);
        script.status(1);
        script.pass(1);
        List<Long> operations = List.of(script.get("a"), script.status(1));
        script.pass(1);
        for (int node : List.of(0, 1)) {
            script.logic.denied(
                    script.now, script.connections.get(node), new Denial("its certificate is not trusted", true));
        }
        assertThat(script.results.keySet()).doesNotContainAnyElementsOf(operations);

        script.denying.addAll(isDeniedAgain ? List.of(0, 1) : List.of());
        script.accepting(true);
        script.runActions();
        script.pass(300);
        if (isDeniedAgain) {
            operations.forEach(each -> assertThat(script.failed(each).refusal()).isEqualTo(Outcome.DENIED));
        } else {
            assertThat(script.sent).anyMatch(sent -> sent.request().hasGet());
            assertThat(script.sent)
                    .anyMatch(sent -> sent.node() == 1 && sent.request().hasStatus());
        }
    }

    @Test
    void aWriteInFlightHasAnUnknownOutcomeWhenItsTokenIsRevoked() {
        long write = script.set("a", "1");
        script.openSession(10);
        script.denying.addAll(List.of(0, 1, 2));
        List.of(0, 1, 2).forEach(script::disconnect);
        script.pass(100);
        assertUnknown(write);
    }

    @Test
    void aDeniedWriteWithASessionFromAnotherConnectionIsRetriedOnceWithANewSession() {
        script.dropsStatusRequests = true;
        script.set("a", "1");
        script.openSession(10);
        Sent first = script.next();
        script.done(first);
        script.disconnect(first.node());

        long write = script.set("b", "2");
        deny(script.next());
        script.grant(script.next(), 78, 10);
        Sent again = script.next();
        assertThat(again.request().getSet().getSession()).isEqualTo(78);
        deny(again);
        assertDenied(write, "no right");
    }

    @Test
    void operationsEndAtOnceWhenEveryNodeDeniesTheConnection() {
        script.denying.addAll(List.of(0, 1, 2));
        assertDenied(script.set("a", "1"), "unknown token");
        assertThat(script.connects).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void anEarlierDenialDoesNotFailAnOperationWithNewCredentials() {
        script.denying.addAll(List.of(0, 1, 2));
        assertDenied(script.get("a"), "unknown token");
        script.denying.remove(1);
        script.pass(1);
        long read = script.get("a");
        script.pass(100);
        script.done(script.next());
        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anOperationSucceedsIfAtLeastOneNodeAcceptsTheCredentials(int accepting) {
        script.denying.addAll(List.of((accepting + 1) % 3, (accepting + 2) % 3));
        long read = script.get("a");
        script.done(script.next());
        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
    }

    @Test
    void aDenialByTheOnlyKnownNodeIsRetriedBrieflyInCaseTheTokenIsNew() {
        script = new LogicScript(1, List.of("h0:7200"));
        script.denying.add(0);
        long read = script.get("a");
        script.pass(400);
        script.denying.clear();
        script.pass(500);
        script.done(script.next());
        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
    }

    @Test
    void aDenialIsReportedSoonEvenIfOtherNodesAreDown() {
        script.denying.add(0);
        script.down.addAll(List.of(1, 2));
        long read = script.get("a");
        script.pass(1_500);
        assertDenied(read, "h0:7200: unknown token");
    }

    @Test
    void unreachableNodesAreNotReportedAsAnAccessDenial() {
        script.down.addAll(List.of(0, 1, 2));
        long read = script.get("a");
        script.pass(LogicScript.DEADLINE_MILLIS);
        assertThat(script.failed(read).failure()).isEqualTo(Failure.NOT_DONE);
    }

    @Test
    void aTimeoutNamesTheLeaderThatDeniesTheConnection() {
        script.denying.add(0);
        long read = script.get("a");
        while (!script.results.containsKey(read)) {
            Sent sent = script.sent.poll();
            if (sent == null) {
                script.pass(50);
            } else {
                script.notLeader(sent, 0);
            }
        }
        assertThat(script.failed(read).reason()).contains("h0:7200: unknown token");
    }

    private void deny(Sent sent) {
        script.answer(sent, reply(sent.node(), Outcome.DENIED).setReason("no right"));
    }

    private void assertDenied(long operation, String reason) {
        Result.Failed failed = script.failed(operation);
        assertThat(failed.failure()).isEqualTo(Failure.INVALID);
        assertThat(failed.refusal()).isEqualTo(Outcome.DENIED);
        assertThat(failed.reason()).contains(reason);
    }

    private void assertUnknown(long write) {
        Result.Failed failed = script.failed(write);
        assertThat(failed.failure()).isEqualTo(Failure.UNKNOWN);
        assertThat(failed.refusal()).isEqualTo(Outcome.DENIED);
        assertThat(failed.writeId()).isNotNull();
    }

    /** The connections were opened before the certificate expired. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDenialByTheEntrancesEndsOnlyTheCallsThatNeedANewConnection(boolean reachesOnlyProxy) {
        ScriptedNetwork network = new ScriptedNetwork();
        if (reachesOnlyProxy) {
            network.routes.clear();
            network.connectThroughProxy(1);
        } else {
            network.connectToAll();
        }
        network.settle();
        network.denying.addAll(List.of(0, 1, 2));
        network.kill(2);
        network.dead.clear();
        network.elect(2);

        long startNanos = network.now;
        Result.Failed failed = (Result.Failed) network.await(network.read());

        assertThat(failed.cause()).as(failed.reason()).isEqualTo(Result.Cause.CERTIFICATE_FAILURE);
        assertThat(network.now - startNanos).isLessThan(4_000 * LogicScript.MILLIS);
        network.assertServedWithin(10, network.read(ReadMode.FOLLOWER));
    }

    @Test
    void oneDenyingNodeBehindABalancerEndsNoCall() {
        ScriptedNetwork network = new ScriptedNetwork();
        network.routes.clear();
        network.denying.add(2);
        network.connectThroughProxy(1, 1, 2, 1);
        network.settle();
        network.links.values().removeIf(ScriptedNetwork.Link::isTunnel);
        network.assertServedWithin(4_000, network.renew(15_000));
    }
}
