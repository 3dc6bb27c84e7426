package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.TIMED_OUT;
import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.delete;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.invalid;
import static io.tenure.api.etcd.service.EtcdMessages.keys;
import static io.tenure.api.etcd.service.EtcdMessages.op;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.range;
import static io.tenure.api.etcd.service.EtcdMessages.texts;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static io.tenure.api.etcd.service.EtcdMessages.version;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.keys.TxnResults;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.client.logic.value.Result;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Comparisons;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TxnCallsTest {

    private final ScriptedNode node = new ScriptedNode();

    private RecordedCall call(TxnRequest.Builder txn) {
        return node.call(EtcdMethod.TXN, txn);
    }

    private TxnResponse run(TxnRequest.Builder txn) {
        return call(txn).response(TxnResponse.class);
    }

    private static List<String> found(TxnResponse response, int at) {
        return texts(response.getResponses(at).getResponseRange().getKvsList());
    }

    private static Result forgotten(Result result) {
        return result instanceof Result.Evaluated done
                ? new Result.Evaluated(
                        0,
                        1,
                        done.index(),
                        done.reply().toBuilder().clearSteps().setForgotten(true).build())
                : result;
    }

    @Test
    void manyReadsOfAbsentKeysFarInThePastTakeSeveralTurns() {
        long old = node.write("v", "first");
        IntStream.range(0, 3).forEach(_ -> node.write("v", keys("k", 1_000)));
        node.run();
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        IntStream.range(0, 128)
                .forEach(at -> reads.addSuccess(op(get("absent" + at).setRevision(old))));
        RecordedCall call = node.open(EtcdMethod.TXN).deliver(reads);

        int taskCount = 0;
        while (call.isOpen() && node.step()) {
            taskCount++;
        }

        assertThat(call.end()).isEqualTo("OK ");
        assertThat(taskCount).isGreaterThanOrEqualTo(5);
    }

    @Test
    void aRangeSeesOnlyTheEarlierStepsOfItsTxn() {
        long before = node.write("old", "a", "b");

        TxnResponse response =
                run(txn(all(), put("a", "new"), all(), delete("b", ""), all(), all().setRevision(before)));

        assertThat(found(response, 0)).containsExactly("a=old", "b=old");
        assertThat(found(response, 2)).containsExactly("a=new", "b=old");
        assertThat(found(response, 4)).containsExactly("a=new");
        assertThat(found(response, 5)).containsExactly("a=old", "b=old");
        assertThat(response.getResponses(0).getResponseRange().getHeader()).isEqualTo(TxnResults.innerHeader(before));
        assertThat(response.getResponses(2).getResponseRange().getHeader())
                .isEqualTo(TxnResults.innerHeader(before + 1));
    }

    @Test
    void aRangeAfterADeleteThatFoundNothingDoesNotSeeTheNextEntry() {
        node.holdsReplies = true;
        RecordedCall call = call(txn(delete("a", ""), get("a")));
        node.write("later", "a");

        node.holdsReplies = false;
        node.run();

        assertThat(found(call.response(TxnResponse.class), 1)).isEmpty();
    }

    @Test
    void aFollowerRespondsBeforeItAppliesTheEntryAndARetryGetsTheSameResponse() {
        TxnRequest.Builder nested =
                txn(put("never", "v")).addCompare(version("n", 1)).addFailure(op(delete("d", "e")));
        TxnRequest.Builder txn = txn(delete("z", "a"), delete("missing", ""), put("n", "v"), nested, delete("x", ""));
        node.write("v", "d1", "d2", "x");
        node.lags = true;
        ScriptedNode retrying = new ScriptedNode();
        retrying.write("v", "d1", "d2", "x");
        retrying.replies = TxnCallsTest::forgotten;

        TxnResponse response = run(txn);

        assertThat(retrying.call(EtcdMethod.TXN, txn).response(TxnResponse.class))
                .isEqualTo(response);
        TxnResponse inner = response.getResponses(3).getResponseTxn();
        assertThat(inner.getSucceeded()).as("a comparison that sees the put").isFalse();
        assertThat(inner.getResponses(0).getResponseDeleteRange().getDeleted()).isEqualTo(2);
        assertThat(response.getResponses(4).getResponseDeleteRange().getDeleted())
                .isOne();
    }

    @Test
    void aWriteWhoseStateHasLeftTheRingIsNeverCalledCompacted() {
        long first = node.write("old", "a");
        node.lags = true;
        RecordedCall call = call(txn(put("a", "new"), get("a").setRevision(first)));
        node.applyUpTo(first);
        node.run();

        node.applyUpTo(node.lastIndex());
        node.store().versions().forgetUpTo(first + 1);
        node.run();

        assertThat(call.end()).isEqualTo(TIMED_OUT);
    }

    @Test
    void aWriteWhoseResultDoesNotFitIsNeverCalledRefused() {
        node.write("old", "a");
        RecordedCall call = node.open(EtcdMethod.PUT);
        call.memoryBytes = 0;

        assertThat(call.request(put("a", "new").setPrevKv(true)).end()).isEqualTo(TIMED_OUT);
    }

    @Test
    void aResultThatContradictsTheLeaderIsUnknown() {
        node.write("v", "a");
        node.replies = result -> {
            Result.Evaluated done = (Result.Evaluated) result;
            return new Result.Evaluated(0, 1, node.delete("a"), done.reply());
        };

        RecordedCall call = call(txn(put("a", "w")).addCompare(version("a", 0)).addFailure(op(get("a"))));

        assertThat(call.end()).isEqualTo(TIMED_OUT);
    }

    private static TxnRequest.Builder putsInBothBranches(String prefix, int count) {
        TxnRequest.Builder txn = txn();
        for (int i = 0; i < count; i++) {
            txn.addCompare(version(prefix + i, 0))
                    .addSuccess(op(put(prefix + i, "v")))
                    .addFailure(op(put(prefix + i, "w")));
        }
        return txn;
    }

    @Test
    void allBranchesTogetherHaveLimitsToo() {
        String tooMany = invalid("too many operations in txn request");
        Message.Builder[] reads = Stream.generate(() -> get("a")).limit(1000).toArray(Message.Builder[]::new);

        assertThat(run(putsInBothBranches("a", 1024)).getResponsesCount()).isEqualTo(1024);
        assertThat(call(txn(putsInBothBranches("b", 512), putsInBothBranches("c", 512)))
                        .end())
                .isEqualTo("OK ");
        assertThat(call(txn(putsInBothBranches("d", 512), putsInBothBranches("e", 513)))
                        .end())
                .isEqualTo(tooMany);
        assertThat(call(txn(txn(reads), txn(reads), txn(reads), txn(reads))).end())
                .isEqualTo("OK ");
        assertThat(call(txn(txn(reads), txn(reads), txn(reads), txn(reads), txn(reads)))
                        .end())
                .isEqualTo(tooMany);
    }

    @Test
    void aTxnThatDeletesTooManyKeysNamesTheRequestThatDoesIt() {
        node.write("v", keys("k", Limits.ATOMIC_KEYS_MAX));
        long last = node.write("v", "kz");

        assertThat(call(txn(delete("k", "l"))).end())
                .startsWith(invalid("nothing was deleted"))
                .contains("a request of its own");
        assertThat(node.lastIndex()).isEqualTo(last);
    }

    private long recordDeletion(byte[] value) {
        return node.commit(TransactionRequest.newBuilder()
                .setUsesHiddenKeys(true)
                .addSteps(KeyStep.newBuilder()
                        .setKind(StepKind.SET)
                        .setKey(HiddenKeys.DELETION)
                        .setValue(ByteString.copyFrom(value))));
    }

    /** Begins to delete the keys from "k" to "l" in parts, of which the first deletes "k1". */
    private void beginDeletion() {
        node.applyUpTo(node.write("v", "k1", "k2", "z"));
        KeyInterval range = new KeyInterval(new byte[] {'k'}, new byte[] {'l'});
        recordDeletion(new DeletionRecord(node.lastIndex() + 1, 77, 1, 0, range, range).value());
        node.delete("k1");
    }

    @Test
    void readsOfARangeThatLeavesInPartsWaitForItsEnd() {
        beginDeletion();
        node.applyUpTo(node.lastIndex());

        RecordedCall range = node.call(EtcdMethod.RANGE, range("a", "m"));
        RecordedCall reading = call(txn(get("k2")));
        RecordedCall writing = call(txn(put("y", "v"), get("k2")));

        assertThat(node.call(EtcdMethod.RANGE, get("z")).end()).isEqualTo("OK ");
        assertThat(List.of(range, reading, writing)).allMatch(RecordedCall::isOpen);
        node.delete("k2");
        node.applyUpTo(recordDeletion(new byte[] {'2'}));
        node.run();
        assertThat(range.response(RangeResponse.class).getCount()).isZero();
        assertThat(found(reading.response(TxnResponse.class), 0)).isEmpty();
        assertThat(found(writing.response(TxnResponse.class), 1)).isEmpty();
    }

    @Test
    void aWriteThatMeetsAnUnseenDeletionShowsNoPartOfIt() {
        beginDeletion();

        assertThat(call(txn(put("y", "v"), range("k", "l"))).end()).isEqualTo(EtcdMessages.TIMED_OUT);
    }

    @Test
    void refusalsOfTheLeaderGetTheErrorsOfEtcd() {
        Function<Result, String> end = refusal -> {
            node.replies = _ -> refusal;
            return node.call(EtcdMethod.PUT, put("a", "v")).end();
        };

        assertThat(end.apply(ScriptedNode.failure(Result.Failure.NOT_DONE, Outcome.DISK_FULL, "")))
                .isEqualTo("RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded");
        assertThat(end.apply(ScriptedNode.failure(Result.Failure.NOT_DONE, Outcome.BUSY, "")))
                .isEqualTo("RESOURCE_EXHAUSTED etcdserver: too many requests");
        assertThat(end.apply(ScriptedNode.failure(Result.Failure.INVALID, Outcome.DENIED, "")))
                .isEqualTo("PERMISSION_DENIED etcdserver: permission denied");
        assertThat(end.apply(ScriptedNode.failure(Result.Failure.UNKNOWN, Outcome.DISK_FULL, "")))
                .isEqualTo(TIMED_OUT);
    }

    @Test
    void largeResultsInsideATxnLeaveInSmallParts() {
        Stream.of(keys("k", 40)).forEach(key -> node.write("v".repeat(100_000), key));
        RecordedCall call = node.open(EtcdMethod.TXN);
        call.windowBytes = 1;

        call.request(
                txn(all().setLimit(39), txn(get("k100001"), delete("k", "l").setPrevKv(true)), put("a", "b")));
        assertThat(call.partCount).isOne();
        call.read(Long.MAX_VALUE);

        assertThat(call.partBytesMax).isLessThan(400_000);
        TxnResponse response = call.response(TxnResponse.class);
        TxnResponse nested = response.getResponses(1).getResponseTxn();
        assertThat(response.getSucceeded()).isTrue();
        assertThat(response.getHeader().getRevision()).isEqualTo(node.lastIndex());
        assertThat(response.getResponses(0).getResponseRange().getMore()).isTrue();
        assertThat(nested.getResponses(1).getResponseDeleteRange().getPrevKvsList())
                .hasSize(40)
                .startsWith(
                        response.getResponses(0).getResponseRange().getKvsList().toArray(Kv[]::new));
        assertThat(found(nested, 0)).hasSize(1);
        assertThat(response.getResponses(2).hasResponsePut()).isTrue();
    }

    @Test
    void aCanceledWriteStaysCountedWhileTheNodeHoldsIt() {
        node.holdsReplies = true;
        RecordedCall call = node.call(EtcdMethod.PUT, put("k", "v"));
        call.listener.onCancel();
        assertThat(call.keeperCount).isOne();

        node.holdsReplies = false;
        node.run();
        assertThat(call.keeperCount).isZero();
    }

    /** Compares all values under the prefix so many times, and writes if {@code writes} is set. */
    private static TxnRequest.Builder comparing(int times, String value, boolean writes) {
        TxnRequest.Builder txn = writes ? txn(put("a", "v")) : txn(range("a", "b"));
        for (int i = 0; i < times; i++) {
            txn.addCompareBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setRangeEnd(ByteString.copyFromUtf8("l"))
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setResult(Compare.CompareResult.GREATER)
                    .setValue(ByteString.copyFromUtf8(value));
        }
        return txn;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aComparisonReadsOnlyAsMuchOfAValueAsItStates(boolean writes) {
        Stream.of(keys("k", 20)).forEach(key -> node.write("v".repeat(1_000_000), key));
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(run(comparing(100, "vv", writes)).getSucceeded()).isTrue();
        assertThat(run(comparing(100, "vw", writes)).getSucceeded()).isFalse();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100 << 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTxnComparesAtMostSixteenMebibytes(boolean writes) {
        Stream.of(keys("k", 40)).forEach(key -> node.write("v".repeat(100_001), key));

        assertThat(call(comparing(5, "v".repeat(100_000), writes)).end()).isEqualTo(invalid(Comparisons.TOO_LARGE));
        assertThat(node.store().find(new byte[] {'a'})).isNull();
        assertThat(run(comparing(4, "v".repeat(100_000), writes)).getSucceeded())
                .isTrue();
    }
}
