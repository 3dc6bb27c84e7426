package io.tenure.client.logic.request;

import static io.tenure.client.logic.LogicScript.MILLIS;
import static io.tenure.client.logic.LogicScript.reply;
import static io.tenure.client.logic.LogicScript.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.LogicScript.Sent;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.Result.Failure;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.Reservation;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the client's send window, retries and connection timeouts while writes are slow. */
class SlowLinksTest {
    private static final String LARGE = "x".repeat(100 << 10);
    private static final int REQUEST_IDS = 256;
    private static final long TERM = 3;

    private final LogicScript script = new LogicScript(1);
    private int leader;
    private int follower;

    @BeforeEach
    void findLeader() {
        script.capabilities = HelloReply.newBuilder().setRunsScripts(true).build();
        script.set("a", "1");
        leader = script.openSession(REQUEST_IDS).node();
        follower = (leader + 1) % 3;
        script.done(script.next());
    }

    @Test
    void aWriteThatNeverLeftItsQueueFailsAsNotDone() {
        List<Long> writes = set(4, LARGE, 500);
        script.pass(500);
        assertThat(takeWrites()).hasSize(3);
        assertThat(script.failed(writes.get(2)).failure()).isEqualTo(Failure.UNKNOWN);
        assertThat(script.failed(writes.get(2)).reason()).contains("sent once", "did not respond");
        assertThat(script.failed(writes.get(3)).failure()).isEqualTo(Failure.NOT_DONE);
        assertThat(script.failed(writes.get(3)).reason()).contains("never sent", "earlier writes");
    }

    @Test
    void readsStayWithALeaderWhoseWritesAreSlowUntilAReadIsSlowToo() {
        script.set("a", "2");
        script.pass(300);
        assertThat(takeWrites()).as("the write tries another node").anyMatch(sent -> sent.node() != leader);
        script.get("a");
        assertThat(take(sent -> sent.request().hasGet())).extracting(Sent::node).containsExactly(leader);
        script.pass(300);
        script.get("a");
        assertThat(take(sent -> sent.request().hasGet()))
                .extracting(Sent::node)
                .hasSize(2)
                .doesNotContain(leader);
    }

    @Test
    void theSendWindowOfAHighLatencyClientIsSizedFromALongerPeriodOfCompletedWrites() {
        script.status(leader);
        script.pass(300);
        answerStatus(script.next(), leader, TERM);
        set(3, LARGE, 10_000);
        takeWrites().forEach(script::done);
        script.pass(340);
        set(10, LARGE, 10_000);
        assertThat(takeWrites()).hasSize(6);
    }

    @Test
    void theSendWindowDoesNotDropToItsMinimumWhenCommitsPauseBriefly() {
        for (int i = 0; i < 20; i++) {
            script.set("a", LARGE);
            script.done(script.next());
        }
        script.pass(600);
        set(20, LARGE, 10_000);
        assertThat(takeWrites()).hasSize(3 + 20 / 4);
    }

    @Test
    void ttlRenewalsAndScriptCommitsBypassAFullSendWindow() {
        set(10, LARGE, 10_000);
        set(100, "x".repeat(4000), 10_000);
        assertThat(takeWrites()).hasSize(3 + 65);
        transact(step(StepKind.DELETE));
        assertThat(takeWrites()).isEmpty();
        transact(step(StepKind.EXPIRE));
        assertThat(takeWrites()).hasSize(1);
        for (int i = 0; i < 5; i++) {
            transact(largeTransaction().setReservation(Reservation.newBuilder().setAction(Reservation.Action.END)));
        }
        assertThat(takeWrites()).hasSize(5);
    }

    @Test
    void aWriteOfFiveKilobytesOvertakesBulkWrites() {
        set(10, LARGE, 10_000);
        assertThat(takeWrites()).hasSize(3);
        script.set("a", "x".repeat(5_000));
        assertThat(takeWrites()).hasSize(1);
    }

    @Test
    void bulkWritesAreSentOnlyWithTimeToSurviveAStall() {
        for (int round = 0; round < 40; round++) {
            set(100, LARGE, 1_500);
            List<Sent> inFlight = takeWrites();
            passWithLeader(round % 10 == 9 ? 700 : 300, leader, TERM).forEach(script::done);
            inFlight.forEach(script::done);
        }

        assertThat(script.results.values())
                .anyMatch(result -> result instanceof Result.Written)
                .filteredOn(result -> result instanceof Result.Failed)
                .isNotEmpty()
                .allMatch(result -> ((Result.Failed) result).failure() == Failure.NOT_DONE);
    }

    @Test
    void aStatusRenewsTheSessionForNewWritesButNotForRetries() {
        script.set("a", "2");
        Sent first = script.next();
        script.status(follower);
        script.answer(
                script.next(),
                reply(follower, Outcome.DONE)
                        .setStatus(NodeStatus.newBuilder()
                                .setClusterId("c")
                                .setCommitIndex(50)
                                .setLastIndex(60)));
        script.leadsNow(first, follower, TERM + 1);
        script.set("a", "3");

        assertThat(takeWrites())
                .extracting(sent -> sent.request().getSet().getBirthIndex())
                .containsExactly(4L, 50L);
    }

    @Test
    void aFreeRequestIdGoesToATtlRenewalAndThenToTheOldestWrite() {
        set(REQUEST_IDS, "1", 10_000);
        List<Sent> inFlight = takeWrites();
        script.set("large", LARGE);
        script.set("small", "1");
        transact(step(StepKind.EXPIRE));
        script.done(inFlight.get(0));
        assertThat(script.next().request().hasTransaction()).isTrue();
        script.done(inFlight.get(1));
        assertThat(script.next().request().getSet().getKey()).isEqualTo(utf8("large"));
    }

    @Test
    void abandonedWritesFillTheSendWindowUntilAnsweredOrForThirtySeconds() {
        set(3, LARGE, 100);
        List<Sent> abandoned = takeWrites();
        set(2, LARGE, 60_000);
        assertThat(passWithLeader(1_000, leader, TERM)).isEmpty();
        script.answer(abandoned.get(0), reply(leader, Outcome.BUSY).setLeaderId(leader));
        assertThat(passWithLeader(29_000, leader, TERM)).hasSize(1);
        assertThat(passWithLeader(200, leader, TERM)).hasSize(1);
    }

    @Test
    void aLargeWriteIsRepeatedOnlyAtANewLeaderAndKeepsItsRequestId() {
        script.set("a", LARGE);
        Sent first = script.next();
        assertThat(passWithLeader(6_000, leader, TERM)).isEmpty();
        assertThat(passWithLeader(500, follower, TERM - 1)).isEmpty();
        assertThat(passWithLeader(500, -1, TERM + 1)).isEmpty();
        assertThat(script.closed).isEmpty();
        List<Sent> again = passWithLeader(300, follower, TERM + 1);
        assertThat(again).extracting(Sent::node).containsExactly(follower);
        assertThat(again.get(0).request().getSet().getNumber())
                .isEqualTo(first.request().getSet().getNumber());
    }

    @Test
    void retriesGoFirstAndFitTheSendWindowOfTheNewLeader() {
        set(20, LARGE, 10_000);
        takeWrites().forEach(script::done);
        List<Sent> lost = takeWrites();
        assertThat(lost).hasSize(6);
        script.leadsNow(lost.get(0), follower, TERM + 1);
        assertThat(takeWrites())
                .extracting(sent -> sent.request().getSet().getNumber())
                .hasSize(3)
                .isSubsetOf(5L, 6L, 7L, 8L, 9L, 10L);
    }

    @Test
    void aLargePubSubMessageIsNotRepeatedAtANewLeader() {
        TransactionRequest.Builder reads = TransactionRequest.newBuilder();
        for (int i = 0; i < 2; i++) {
            reads.addSteps(KeyStep.newBuilder().setKind(StepKind.GET).setKey(utf8("k".repeat(4000))));
        }
        script.logic.publish(
                script.now, PublishRequest.newBuilder().setTransaction(reads).build(), 10_000 * MILLIS);
        script.runActions();
        assertThat(takeWrites()).hasSize(1);
        assertThat(passWithLeader(1_000, follower, TERM + 1)).isEmpty();
    }

    @Test
    void afterALostConnectionALargeWriteWaitsUntilTheLeaderIsKnown() {
        script.set("a", LARGE);
        script.next();
        script.down.add(leader);
        script.disconnect(leader);
        assertThat(passWithLeader(500, leader, TERM)).isEmpty();
        script.down.clear();
        assertThat(passWithLeader(1_200, leader, TERM)).extracting(Sent::node).containsExactly(leader);
    }

    @Test
    void theClientFindsTheNewLeaderAfterItsCallersGaveUp() {
        set(1, "1", 100);
        script.next();
        passWithLeader(300, follower, TERM + 1);
        script.set("a", "2");
        assertThat(takeWrites()).extracting(Sent::node).containsExactly(follower);
    }

    @Test
    void eachConnectionHasAtMostOneStatusRequestInFlight() {
        script.asForwarder();
        script.set("a", LARGE);
        script.next();
        script.pass(2_000);
        assertThat(script.sent).extracting(Sent::node).contains(0, 1, 2);
        assertThat(script.sent).extracting(Sent::connection).doesNotHaveDuplicates();
    }

    @Test
    void unansweredBytesDoNotExtendTheTimeoutOfAConnection() {
        LogicScript current = new LogicScript(1);
        current.set("a", LARGE.repeat(10));
        int node = current.openSession(REQUEST_IDS).node();
        current.pass(2_999);
        assertThat(current.closed).doesNotContain(node);
        current.pass(1);
        assertThat(current.closed).contains(node);
    }

    @Test
    void aConnectionIsKeptWhileAReplyTricklesIn() {
        script.get("a");
        Sent read = script.next();
        for (int i = 0; i < 4; i++) {
            script.logic.receiving(script.now, read.connection());
            script.pass(2_900);
        }
        assertThat(script.closed).doesNotContain(leader);
    }

    @Test
    void aSlowTransactionKeepsItsIdleConnectionAndIsSentOnItOnce() {
        script.asForwarder();
        script.pass(6_000);
        transact(step(StepKind.DELETE));
        script.pass(300);
        take(sent -> sent.node() != leader && sent.request().hasTransaction())
                .forEach(sent -> script.notLeader(sent, leader));
        script.pass(300);
        assertThat(passWithLeader(9_000, leader, TERM))
                .filteredOn(sent -> sent.node() == leader)
                .hasSize(1);
        assertThat(script.closed).doesNotContain(leader);
    }

    @Test
    void aFormerLeaderKeepsTheConnectionThatMayStillBringATransactionsResult() {
        script.asForwarder();
        transact(step(StepKind.DELETE));
        takeWrites();
        for (int millis = 0; millis < 9_000; millis += 10) {
            for (Sent copy : passWithLeader(10, follower, TERM + 1)) {
                script.answer(
                        copy, reply(copy.node(), Outcome.BUSY).setTerm(TERM + 1).setLeaderId(follower));
            }
        }
        assertThat(script.closed).doesNotContain(leader);
    }

    @Test
    void idleConnectionsAreTestedAfterThirtySeconds() {
        script.asForwarder();
        script.pass(29_999);
        assertThat(script.sent).isEmpty();
        script.pass(1);
        take(sent -> sent.node() != follower).forEach(sent -> answerStatus(sent, leader, TERM));
        script.pass(3_000);
        assertThat(script.closed).containsExactly(follower);
    }

    @Test
    void largeScriptsAndPublishesQueueInOrderWithoutBlockingWrites() {
        for (int i = 0; i < 3; i++) {
            sendScript(LARGE);
            publish(LARGE);
        }
        List<Sent> first = takeWrites();
        assertThat(first).extracting(sent -> sent.request().hasScript()).containsExactly(true, false, true);
        transact(step(StepKind.EXPIRE));
        script.set("a", LARGE);
        sendScript("small");
        publish("small");
        assertThat(takeWrites()).hasSize(4);
        first.forEach(sent -> script.answer(sent, reply(leader, Outcome.DONE).setLeaderId(leader)));
        assertThat(takeWrites()).extracting(sent -> sent.request().hasScript()).containsExactly(false, true, false);
    }

    @Test
    void aNewLeaderGetsOnlyTheLargeScriptsAndMessagesThatWereRefusedOrNeverSent() {
        publish(LARGE);
        List<Long> uncertain = List.of(sendScript(LARGE), publish(LARGE));
        sendScript(LARGE);
        script.leadsNow(takeWrites().get(0), follower, TERM + 1);
        script.disconnect(leader);
        assertThat(passWithLeader(500, follower, TERM + 1))
                .extracting(Sent::node)
                .containsExactly(follower, follower);
        assertThat(uncertain)
                .allSatisfy(id -> assertThat(script.failed(id).reason())
                        .contains("outcome unknown", "connection reset")
                        .doesNotContain("respond"));
    }

    @Test
    void aLeaderHintWithALowerTermDoesNotReplaceALeaderThatIsStillConnecting() {
        nameLeaderThatIsConnecting();
        assertThat(passWithLeader(100, leader, TERM)).isEmpty();
        script.welcome(follower);
        assertThat(takeWrites()).extracting(Sent::node).containsExactly(follower);
    }

    @Test
    void aRestoredClustersLowerTermIsAcceptedOnceTheHigherTermLeaderIsUnreachable() {
        nameLeaderThatIsConnecting();
        script.disconnect(follower);
        assertThat(passWithLeader(500, leader, 1)).extracting(Sent::node).containsExactly(leader);
    }

    @Test
    void aLargeWriteThatTimesOutReportsWhatItWaitedForLast() {
        long inFlight = set(1, LARGE.repeat(2), 500).get(0);
        set(1, "x".repeat(50 << 10), 500);
        long queued = set(1, LARGE, 400).get(0);
        List<Sent> first = takeWrites();
        script.answer(first.get(2), reply(leader, Outcome.NO_LEASE));
        script.leadsNow(first.get(0), follower, TERM + 1);
        set(1, LARGE, 500);
        script.pass(500);
        assertThat(script.failed(inFlight).reason())
                .contains(LogicScript.ADDRESSES.get(follower) + " did not respond in time");
        assertThat(script.failed(queued).reason()).contains("earlier writes");
    }

    @Test
    void closingTheClientDoesNotReportANodeTimeout() {
        long write = script.set("a", "1");
        script.logic.close(script.now, "the client was closed");
        script.runActions();
        assertThat(script.failed(write).reason()).endsWith("has not responded yet");
    }

    private void nameLeaderThatIsConnecting() {
        script.accepting(false);
        if (script.connections.containsKey(follower)) {
            script.disconnect(follower);
        }
        script.set("a", LARGE);
        script.leadsNow(takeWrites().get(0), follower, TERM + 1);
    }

    private long sendScript(String key) {
        ScriptRequest request =
                ScriptRequest.newBuilder().addExpectedKeys(utf8(key)).build();
        long operation = script.logic.script(script.now, request, script.now + 10_000 * MILLIS);
        script.runActions();
        return operation;
    }

    private long publish(String channel) {
        PublishRequest.Builder request = PublishRequest.newBuilder();
        request.addMessagesBuilder().setChannel(utf8(channel));
        long operation = script.logic.publish(script.now, request.build(), script.now + 10_000 * MILLIS);
        script.runActions();
        return operation;
    }

    private List<Long> set(int count, String value, long timeoutMillis) {
        List<Long> writes = Stream.generate(() -> script.startSet("k", value, timeoutMillis))
                .limit(count)
                .toList();
        script.runActions();
        return writes;
    }

    private static TransactionRequest.Builder step(StepKind kind) {
        return TransactionRequest.newBuilder()
                .addSteps(KeyStep.newBuilder().setKind(kind).setKey(utf8("k")));
    }

    private static TransactionRequest.Builder largeTransaction() {
        return TransactionRequest.newBuilder()
                .addSteps(KeyStep.newBuilder()
                        .setKind(StepKind.SET)
                        .setKey(utf8("k"))
                        .setValue(utf8(LARGE)));
    }

    private void transact(TransactionRequest.Builder transaction) {
        script.logic.transact(script.now, transaction.build(), null, script.now + 10_000 * MILLIS, null);
        script.runActions();
    }

    /** Lets time pass while the nodes answer only status requests, and returns the writes that were sent. */
    private List<Sent> passWithLeader(long millis, int named, long term) {
        List<Sent> writes = new ArrayList<>();
        for (long passed = 0; passed < millis; passed += 10) {
            script.pass(10);
            take(sent -> sent.request().hasStatus()).forEach(sent -> answerStatus(sent, named, term));
            writes.addAll(takeWrites());
        }
        return writes;
    }

    private void answerStatus(Sent to, int named, long term) {
        NodeStatus.Builder status = NodeStatus.newBuilder().setClusterId("c").setNodeId(to.node());
        script.answer(
                to,
                reply(to.node(), Outcome.DONE).setTerm(term).setLeaderId(named).setStatus(status));
    }

    private List<Sent> takeWrites() {
        script.sent.removeIf(sent ->
                sent.request().getPublish().getMore()); // A message is sent in parts, so only its last part is counted.
        return take(sent -> !sent.request().hasStatus());
    }

    private List<Sent> take(Predicate<Sent> wanted) {
        List<Sent> taken = script.sent.stream().filter(wanted).toList();
        script.sent.removeIf(wanted);
        return taken;
    }
}
