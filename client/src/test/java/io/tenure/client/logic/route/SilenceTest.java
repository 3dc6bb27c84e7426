package io.tenure.client.logic.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.Result.Failure;
import io.tenure.protocol.proto.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the client handles missing replies, caused by a node, its connection or a paused client. */
class SilenceTest {
    /** Shorter than the interval at which idle connections are tested. */
    private static final long IDLE_MILLIS = 20_000;

    private LogicScript script = new LogicScript(1);
    private int leader;

    private void writeOnce() {
        long first = script.set("a", "1");
        leader = script.sent.element().node();
        script.openSession(64);
        script.done(script.next());
        assertThat(script.results.get(first)).isInstanceOf(Result.Written.class);
        script.pass(0);
    }

    /** Returns the next write that was sent, and skips status probes. */
    private LogicScript.Sent nextWrite() {
        LogicScript.Sent sent = script.next();
        while (!sent.request().hasSet()) {
            sent = script.next();
        }
        return sent;
    }

    @Test
    void connectionsDroppedByAFirewallAreReplacedQuickly() {
        script.asForwarder();
        writeOnce();
        script.pass(IDLE_MILLIS);
        script.sent.clear();
        long start = script.now;
        long write = script.set("a", "2");
        int forgotten = nextWrite().connection();

        while (script.closed.isEmpty()) {
            script.sent.clear();
            script.pass(10);
        }
        LogicScript.Sent again = nextWrite();
        assertThat(again.connection()).isNotEqualTo(forgotten);
        while (again.node() != leader) {
            script.notLeader(again, leader);
            script.pass(30);
            again = nextWrite();
        }
        script.done(again);
        assertThat(script.results.get(write)).isInstanceOf(Result.Written.class);
        assertThat((script.now - start) / LogicScript.MILLIS).isLessThan(400);
    }

    @Test
    void aDroppedConnectionToTheOnlyNodeIsReplacedQuickly() {
        script = new LogicScript(1, List.of("one:7200"));
        script.asForwarder();
        writeOnce();
        script.pass(IDLE_MILLIS);
        script.sent.clear();
        long start = script.now;
        long write = script.set("a", "2");
        nextWrite();
        while (script.sent.isEmpty()) {
            script.pass(10);
        }
        script.done(nextWrite());
        assertThat(script.results.get(write)).isInstanceOf(Result.Written.class);
        assertThat((script.now - start) / LogicScript.MILLIS).isLessThan(400);
    }

    /** A link that works for 1.5 s at a time is found by one of these attempts. */
    @Test
    void aSilentLeaderIsDialedEverySecondWhileTheOtherNodesNameIt() {
        writeOnce();
        script.accepting(false);
        long write = script.startSet("a", "2", 60_000);
        while (script.connects.stream().filter(node -> node == leader).count() < 2) {
            passWhileFollowersNameTheLeader(10);
        }
        for (int i = 0; i < 10; i++) {
            passWhileFollowersNameTheLeader(300);
            assertThat(script.connects.stream().filter(node -> node == leader)).hasSize(i + 2);
            passWhileFollowersNameTheLeader(700);
            script.disconnect(leader); // The driver gives up on a host that does not respond.
        }
        passWhileFollowersNameTheLeader(300);
        script.welcome(leader);
        passWhileFollowersNameTheLeader(300);
        script.sent.removeIf(sent -> sent.connection() != script.connections.get(leader));
        script.done(nextWrite());
        assertThat(script.results.get(write)).isInstanceOf(Result.Written.class);
    }

    private void passWhileFollowersNameTheLeader(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            script.pass(10);
            for (LogicScript.Sent sent : List.copyOf(script.sent)) {
                if (sent.node() != leader) {
                    script.sent.remove(sent);
                    script.notLeader(sent, leader);
                }
            }
        }
    }

    @Test
    void aBusyConnectionIsKeptThoughItsNodePauses() {
        writeOnce();
        script.pass(1_000);
        script.set("a", "2");
        script.pass(600);
        assertThat(script.closed).isEmpty();
    }

    @Test
    void aStatusRequestIsRetriedOnTheNewConnection() {
        script.asForwarder();
        writeOnce();
        script.pass(IDLE_MILLIS);
        script.sent.clear();
        long status = script.status(leader);
        int forgotten = script.next().connection();
        script.pass(400);
        LogicScript.Sent again = script.next();
        assertThat(again.node()).isEqualTo(leader);
        assertThat(again.connection()).isNotEqualTo(forgotten);
        assertThat(script.results).doesNotContainKey(status);
    }

    @Test
    void aStatusRequestWaitsUntilItsDeadline() {
        script.accepting(false);
        long status = script.status(1);
        script.pass(LogicScript.DEADLINE_MILLIS - 500);
        assertThat(script.results).doesNotContainKey(status);
        script.welcome(1);
        LogicScript.Sent asked = script.next();
        assertThat(asked.request().hasStatus()).isTrue();
        script.done(asked);
        assertThat(script.results.get(status)).isInstanceOf(Result.Status.class);
    }

    @Test
    void aPausedClientReadsPendingRepliesBeforeTimingOut() {
        writeOnce();
        long write = script.set("a", "2");
        LogicScript.Sent sent = nextWrite();
        script.now += 2 * LogicScript.DEADLINE_MILLIS * LogicScript.MILLIS;
        script.pass(0);
        assertThat(script.results).as("the answer may wait to be read").doesNotContainKey(write);
        assertThat(script.closed).isEmpty();
        script.done(sent);
        assertThat(script.results.get(write)).isInstanceOf(Result.Written.class);
    }

    @Test
    void aTimeoutMentionsThatTheClientWasPaused() {
        writeOnce();
        long write = script.set("a", "2");
        script.now += 2 * LogicScript.DEADLINE_MILLIS * LogicScript.MILLIS;
        script.pass(200);
        Result.Failed failed = script.failed(write);
        assertThat(failed.failure()).isEqualTo(Failure.UNKNOWN);
        assertThat(failed.writeId()).isNotNull();
        assertThat(failed.reason()).contains("during which the client itself was paused for 19");
    }

    @Test
    void aNodesErrorTextCannotContradictTheReportedOutcome() {
        for (Outcome refusal : List.of(Outcome.SESSION_EXPIRED, Outcome.NUMBER_TOO_OLD)) {
            LogicScript client = new LogicScript(1);
            long write = client.set("a", "1");
            client.openSession(64);
            LogicScript.Sent set = client.next();
            client.answer(set, LogicScript.reply(set.node(), refusal).setReason("the write may have taken effect"));
            client.pass(LogicScript.DEADLINE_MILLIS);
            assertThat(client.failed(write).reason())
                    .startsWith("not done: ")
                    .contains("no longer")
                    .doesNotContain("may have");
        }
    }

    @Test
    void aWriteThatNobodyWaitsForIsNotSent() {
        long write = script.logic.write(
                script.now,
                LogicScript.utf8("a"),
                LogicScript.utf8("1"),
                script.now + LogicScript.DEADLINE_MILLIS * LogicScript.MILLIS,
                name -> false);
        script.runActions();
        script.openSession(64);
        assertThat(script.sent).isEmpty();
        assertThat(script.failed(write).failure()).isEqualTo(Failure.NOT_DONE);
    }

    @Test
    void statusWaitsForASlowHandshake() {
        script.accepting(false);
        script.status(0);
        script.pass(3_500);
        assertThat(script.closed).doesNotContain(0);
        script.welcome(0);
        assertThat(script.next().request().hasStatus()).isTrue();
    }

    @Test
    void aSecondHandshakeGetsMoreTimeThanTheFirst() {
        script = new LogicScript(1, List.of("one:7200"));
        script.dropsStatusRequests = true;
        script.accepting(false);
        script.get("a");
        script.pass(4_500);
        assertThat(script.closed).hasSize(1);
        script.welcome(0);
        assertThat(script.next().request().hasGet()).isTrue();
    }
}
