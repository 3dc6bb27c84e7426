package io.tenure.replica;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenure.replica.EtcdStepsCluster.put;
import static io.tenure.replica.EtcdStepsCluster.step;
import static io.tenure.replica.EtcdStepsCluster.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Message;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How a leader evaluates the steps IF, PUT, DELETE_RANGE and FAIL. */
final class EtcdStepsTest {
    private final EtcdStepsCluster cluster = new EtcdStepsCluster();

    @Test
    void aNestedComparisonSeesTheStateBeforeTheTransaction() {
        ClientReply reply = cluster.run(
                branch(4, 1, "k", version(0)),
                put("k", "new"),
                branch(1, 1, "k", version(0)),
                put("then", ""),
                put("else", ""),
                step(StepKind.FAIL, ""));

        assertThat(cluster.line(reply.getIndex())).isEqualTo("TXN SET k new SET then \\e");
        assertThat(reply.getTransaction().getStepsList())
                .map(StepReply::getSkipped)
                .containsExactly(false, false, false, false, true, true);
    }

    @Test
    void versionsCountTheUnappliedWritesSinceTheLastDeletion() {
        long created = cluster.run(put("k", "1")).getIndex();
        Comparison.Builder creation = Comparison.newBuilder().setField(Comparison.Field.CREATE_REVISION);

        List<ClientReply> replies = cluster.runUnapplied(
                transaction(put("k", "2")),
                transaction(branch(1, 0, "k", version(2)), put("k", "3")),
                transaction(step(StepKind.EXPIRE, "k").setMillisFromNow(90_000)),
                transaction(branch(0, 0, "k", version(3)), branch(0, 0, "k", creation.setNumber(created))),
                transaction(step(StepKind.DELETE, "k")),
                transaction(put("k", "4")),
                transaction(branch(0, 0, "k", version(1)), branch(0, 0, "k", creation.setNumber(created + 5))));

        assertThat(replies.get(1).getTransaction().getChanged()).isTrue();
        assertThat(numbers(replies.get(3))).containsExactly(1L, 1L);
        assertThat(numbers(replies.get(6))).containsExactly(1L, 1L);
    }

    @Test
    void aRangeIncludesUnappliedEntries() {
        cluster.run(put("a", ""), put("b", ""), put("z", ""));

        List<ClientReply> replies = cluster.runUnapplied(
                transaction(put("c", ""), step(StepKind.DELETE, "a")),
                transaction(put("d", "")),
                transaction(put("d", "")),
                transaction(branch(0, 0, "a", version(1).setEnd(copyFromUtf8("d")))),
                transaction(branch(0, 0, "a", version(1).setEnd(copyFromUtf8("e")))),
                transaction(deleteRange("a", "z")));

        assertThat(numbers(replies.get(3))).containsExactly(1L);
        assertThat(numbers(replies.get(4))).containsExactly(0L);
        assertThat(numbers(replies.get(5))).containsExactly(3L);
        assertThat(cluster.line(replies.get(5).getIndex())).isEqualTo("TXN DEL b DEL c DEL d");
    }

    @Test
    void aRangeIncludesTheWritesOfTheSameTurn() {
        cluster.send(transaction(put("b", "")));

        assertThat(numbers(cluster.run(deleteRange("a", "z")))).containsExactly(1L);
    }

    /** Another leader could replace the entry, and the client would have been told that its keys are gone. */
    @Test
    void aRangeDeletionThatFindsNothingWaitsForTheEntryThatHasEmptiedTheRange() {
        cluster.run(put("b", ""));

        // Heartbeats pass, so that a majority can still confirm a read.
        cluster.nodes.filter((from, to, message) -> !(message instanceof Message.AppendEntry append)
                || append.entries().isEmpty());
        cluster.send(transaction(step(StepKind.DELETE, "b")));

        assertThat(cluster.send(transaction(deleteRange("a", "z"))).get().getOutcome())
                .isNotEqualTo(Outcome.DONE);
    }

    @Test
    void aRangeOfMoreThanTenThousandKeysIsRefusedAsAWholeInATxn() {
        TransactionRequest.Builder fill = transaction();
        for (int i = 0; i < 10_000; i++) {
            fill.addSteps(put("k" + i, ""));
        }
        cluster.run(fill);
        cluster.run(put("l", ""));

        assertThat(cluster.send(transaction(branch(1, 0, "l", version(1)), deleteRange("k", "m")))
                        .get()
                        .getReason())
                .startsWith("nothing was deleted, because Tenure deletes at most 10000 keys");
        assertThat(cluster.send(transaction(branch(0, 0, "k", version(1).setEnd(copyFromUtf8("m")))))
                        .get()
                        .getReason())
                .contains("at most 10000 keys");
        assertThat(numbers(cluster.run(branch(1, 0, "l", version(1)), deleteRange("k", "l"))))
                .containsExactly(1L, 10_000L);
        assertThat(cluster.store().size()).isOne();
    }

    private void fillBeyondOneEntry() {
        TransactionRequest.Builder fill = transaction();
        for (int i = 0; i < 10_000; i++) {
            fill.addSteps(put("k" + i, ""));
        }
        cluster.run(fill);
        cluster.run(put("l", ""));
    }

    @ParameterizedTest
    @EnumSource(names = {"COPY", "MOVE"})
    void noKeyIsTakenOutOfARangeThatIsBeingDeleted(StepKind kind) {
        fillBeyondOneEntry();
        cluster.send(transaction(deleteRange("k", "m")));
        cluster.nodes.await(() -> cluster.store().rangeBeingDeleted() != null);
        cluster.nodes.filter((from, to, message) -> false);
        KeyStep.Builder rescue = step(kind, "z").setSource(copyFromUtf8("l"));

        assertThat(cluster.send(transaction(rescue)).get().getOutcome()).isEqualTo(Outcome.BUSY);
    }

    @Test
    void aBarrierPassesARangeThatIsBeingDeleted() {
        fillBeyondOneEntry();
        cluster.send(transaction(deleteRange("k", "m")));
        cluster.nodes.await(() -> cluster.store().rangeBeingDeleted() != null);
        cluster.nodes.filter((from, to, message) -> false);
        ScanRequest.Builder count = ScanRequest.newBuilder().setMode(ReadMode.SESSION);

        assertThat(cluster.nodes.ask(ClientRequest.newBuilder().setScan(count)).getOutcome())
                .isEqualTo(Outcome.BUSY);
        assertThat(cluster.nodes
                        .ask(ClientRequest.newBuilder().setScan(count.setBarrier(true)))
                        .getOutcome())
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void aTransactionThatWritesNothingReportsTheStateThatItHasSeen() {
        Supplier<ClientReply> before = cluster.send(transaction(put("k", "1")));
        Supplier<ClientReply> comparing = cluster.send(transaction(branch(1, 0, "k", version(2)), put("x", "")));
        cluster.send(transaction(put("k", "2")));

        assertThat(comparing.get().getTransaction().getChanged()).isFalse();
        assertThat(comparing.get().getIndex()).isEqualTo(before.get().getIndex());
    }

    @Test
    void noRequestWithoutTheFlagReachesAHiddenKey() {
        cluster.grant(7, 60);
        cluster.run(put("visible", ""));
        ByteString hidden = HiddenKeys.COMPACTED;

        assertThat(List.of(
                        cluster.send(transaction(put("", "").setKey(hidden))).get(),
                        cluster.send(transaction(step(StepKind.COPY, "k").setSource(hidden)))
                                .get(),
                        cluster.nodes.ask(ClientRequest.newBuilder()
                                .setGet(GetRequest.newBuilder().setKey(hidden).setAnyBytes(true))),
                        cluster.nodes.ask(ClientRequest.newBuilder()
                                .setGetMany(GetManyRequest.newBuilder().addKeys(hidden)))))
                .map(ClientReply::getReason)
                .containsOnly(HiddenKeys.RESERVED);
        ClientReply scan = cluster.nodes.ask(ClientRequest.newBuilder()
                .setScan(ScanRequest.newBuilder().setLimit(10).setReverse(true)));
        assertThat(scan.getScan().getCount()).isOne();
        assertThat(scan.getScan().getKeys(0).getKey()).isEqualTo(copyFromUtf8("visible"));

        cluster.run(step(StepKind.DELETE_RANGE, "").setEnd(HiddenKeys.START.concat(copyFromUtf8("z"))));
        assertThat(cluster.store().size()).isOne();
        assertThat(cluster.store().keyCount()).isZero();
    }

    @Test
    void malformedStepsAreRefused() {

        KeyCondition.Builder comparison = KeyCondition.newBuilder().setComparison(version(0));
        assertThat(List.of(
                        transaction(branch(1, 1, "k", version(0)), put("k", "")),
                        transaction(branch(-1, 2, "k", version(0)), put("k", "")),
                        transaction(step(StepKind.IF, "")
                                .addConditions(KeyCondition.newBuilder().setPresent(true))),
                        transaction(branch(0, 0, "k", version(0).setOperatorValue(9))),
                        transaction(step(StepKind.SET, "k").addConditions(comparison)),
                        transaction(put("k", "").setReturnPrevious(true)),
                        transaction(put("k", ""), put("l", "")).setUsesHiddenKeys(true)))
                .map(each -> cluster.send(each).get().getOutcome())
                .containsOnly(Outcome.INVALID);
    }

    private static Comparison.Builder version(long number) {
        return Comparison.newBuilder().setField(Comparison.Field.VERSION).setNumber(number);
    }

    private static KeyStep.Builder branch(int thenCount, int elseCount, String key, Comparison.Builder test) {
        return step(StepKind.IF, "")
                .setThenCount(thenCount)
                .setElseCount(elseCount)
                .addConditions(
                        KeyCondition.newBuilder().setKey(copyFromUtf8(key)).setComparison(test));
    }

    private static KeyStep.Builder deleteRange(String start, String end) {
        return step(StepKind.DELETE_RANGE, start).setEnd(copyFromUtf8(end));
    }

    private static List<Long> numbers(ClientReply reply) {
        return reply.getTransaction().getStepsList().stream()
                .map(StepReply::getNumber)
                .toList();
    }
}
