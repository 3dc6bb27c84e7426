package io.tenure.client.logic.route;

import static io.tenure.client.logic.LogicScript.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import org.junit.jupiter.api.Test;

/** The requests and connections of one SDK client, which a cluster has to serve for thousands at once. */
final class ClientCostTest {
    private final LogicScript script = new LogicScript(1);
    private int statusRequests;

    @Test
    void anIdleClientSendsAtMostEightRequestsAMinute() {
        serve(60, 100);
        statusRequests = 0;
        serve(600, 100);
        assertThat(statusRequests).isBetween(60, 80);
    }

    @Test
    void aRequestEveryFiveSecondsAddsFewProbes() {
        readEveryFiveSeconds(12, 10);
        statusRequests = 0;
        readEveryFiveSeconds(120, 10);
        assertThat(statusRequests).isBetween(110, 140);
    }

    @Test
    void slowResponsesCauseNoNewConnections() {
        for (int i = 0; i < 10; i++) {
            readEveryFiveSeconds(60, 10);
            script.pass(500); // Otherwise each refresh would fall on the moment of a response.
            readEveryFiveSeconds(6, 1_000);
        }
        assertThat(script.connects).hasSize(3);
    }

    @Test
    void aDeadLeaderIsRarelyDialedDuringAndAfterTheElection() {
        readEveryFiveSeconds(12, 10);
        int leader = script.connects.get(0);
        script.connects.clear();
        script.down.add(leader);
        script.disconnect(leader);
        script.get("a");
        for (int millis = 0; millis < 500; millis += 10) {
            while (!script.sent.isEmpty()) {
                script.notLeader(script.next(), -1);
            }
            script.pass(10);
        }
        assertThat(script.connects).containsExactly(leader);

        for (int second = 0; second < 20; second++) {
            script.get("a");
            serve(1, 10);
        }
        assertThat(script.connects).hasSizeBetween(2, 7);
    }

    @Test
    void aSlowHandshakeIsNotStartedAgain() {
        script.accepting(false);
        script.get("a");
        int node = script.connects.get(0);
        script.logic.reached(script.connections.get(node));
        script.pass(4_500);
        assertThat(script.connects).containsOnlyOnce(node).hasSizeGreaterThan(1);
        assertThat(script.closed).doesNotContain(node);
    }

    @Test
    void aProcessThatWasFrozenStillReplacesDeadConnectionsQuickly() {
        readEveryFiveSeconds(12, 10);
        script.now += 600_000 * MILLIS;
        script.get("a");
        script.pass(400);
        assertThat(script.closed).hasSize(3);
    }

    private void readEveryFiveSeconds(int count, int delayMillis) {
        for (int i = 0; i < count; i++) {
            script.get("a");
            serve(5, delayMillis);
        }
    }

    /** Responds to each request after at most this delay. */
    private void serve(int seconds, int delayMillis) {
        for (int millis = 0; millis < seconds * 1000; millis += delayMillis) {
            script.pass(delayMillis);
            while (!script.sent.isEmpty()) {
                LogicScript.Sent sent = script.next();
                statusRequests += sent.request().hasStatus() ? 1 : 0;
                script.done(sent);
            }
        }
    }
}
