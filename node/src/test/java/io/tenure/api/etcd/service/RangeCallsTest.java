package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.COMPACTED;
import static io.tenure.api.etcd.service.EtcdMessages.FUTURE;
import static io.tenure.api.etcd.service.EtcdMessages.TIMED_OUT;
import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.keys;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.range;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeRequest.SortOrder;
import io.tenure.api.etcd.proto.RangeRequest.SortTarget;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RangeStreamResponse;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Transactions;
import io.tenure.raft.lease.KeyPrefixes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RangeCallsTest {
    private final ScriptedNode node = new ScriptedNode();

    private RecordedCall call(RangeRequest.Builder request) {
        return node.call(EtcdMethod.RANGE, request);
    }

    private RangeResponse read(RangeRequest.Builder request) {
        return call(request).response(RangeResponse.class);
    }

    private void catchUp() {
        node.lags = false;
        node.run();
    }

    @Test
    void aKeyHasItsRevisionsAndItsVersion() {
        long created = node.write("1", "a");
        long modified = node.write("2", "a");
        long last = node.write("x", "b");

        RangeResponse response = read(get("a"));

        assertThat(response.getKvsList())
                .containsExactly(Kv.newBuilder()
                        .setKey(bytes("a"))
                        .setValue(bytes("2"))
                        .setCreateRevision(created)
                        .setModRevision(modified)
                        .setVersion(2)
                        .build());
        assertThat(response.getHeader())
                .isEqualTo(ResponseHeader.newBuilder()
                        .setClusterId(77)
                        .setMemberId(0xe7cd0001L)
                        .setRaftTerm(2)
                        .setRevision(last)
                        .build());
    }

    @Test
    void concurrentCompactionsNeverLowerTheMark() {
        long first = node.write("1", "a");
        long second = node.write("2", "a");

        RecordedCall higher = node.open(EtcdMethod.COMPACT).deliver(compact(second));
        RecordedCall lower = node.call(EtcdMethod.COMPACT, compact(first));

        assertThat(higher.end()).isEqualTo("OK ");
        assertThat(lower.end()).isEqualTo(COMPACTED);
    }

    @Test
    void aReadWaitsForTheWritesOfOtherKeys() {
        node.lags = true;
        long other = node.write("v", "other");

        RecordedCall call = call(get("a"));
        assertThat(call.isOpen()).isTrue();
        catchUp();

        assertThat(call.response(RangeResponse.class).getHeader().getRevision()).isEqualTo(other);
    }

    @Test
    void aReadWaitsForTheWritesOfHiddenKeys() {
        long first = node.write("1", "a");
        long second = node.write("2", "a");
        node.run();
        node.lags = true;
        node.commit(Transactions.compareAndSet(HiddenKeys.COMPACTED, 0, bytes("" + second))
                .setUsesHiddenKeys(true));

        RecordedCall call = call(get("a").setRevision(first));
        catchUp();

        assertThat(call.end()).isEqualTo(COMPACTED);
    }

    @Test
    void theReadsOfOnePassShareABarrierAndALaterOneDoesNotJoinIt() {
        node.holdsReplies = true;
        node.lags = true;
        RecordedCall first = node.open(EtcdMethod.RANGE).deliver(get("a"));
        call(get("b"));
        assertThat(node.reads).hasSize(1);
        node.write("v", "a");

        RecordedCall later = call(get("a"));
        node.holdsReplies = false;
        node.run();
        catchUp();

        assertThat(first.response(RangeResponse.class).getCount()).isZero();
        assertThat(later.response(RangeResponse.class).getCount()).isOne();
    }

    @Test
    void oneLinearizableRangeMakesItsWholeTxnWaitForABarrier() {
        node.lags = true;
        node.write("1", "a");
        RangeRequest.Builder serializable = get("b").setSerializable(true);

        List<RecordedCall> calls = Stream.of(txn(get("a"), serializable), txn(serializable, get("a")))
                .map(txn -> node.call(EtcdMethod.TXN, txn))
                .toList();

        assertThat(calls).allMatch(RecordedCall::isOpen);
        catchUp();
        assertThat(calls).extracting(RecordedCall::end).containsOnly("OK ");
    }

    @Test
    void aSerializableReadSeesTheWritesOfItsPortWithoutABarrier() {
        node.lags = true;
        assertThat(node.call(EtcdMethod.PUT, put("a", "1")).end()).isEqualTo("OK ");

        RecordedCall range = call(get("a").setSerializable(true));
        RecordedCall txn = node.call(EtcdMethod.TXN, txn(get("a").setSerializable(true)));
        catchUp();

        assertThat(range.response(RangeResponse.class).getCount()).isOne();
        assertThat(txn.response(TxnResponse.class)
                        .getResponses(0)
                        .getResponseRange()
                        .getCount())
                .isOne();
        assertThat(node.reads).isEmpty();
    }

    @Test
    void onlyAQuorumProvesThatARevisionIsInTheFuture() {
        node.lags = true;
        long reportedElsewhere = node.noOp();

        RecordedCall known = call(get("a").setRevision(reportedElsewhere));
        RecordedCall future = call(get("a").setRevision(reportedElsewhere + 1).setSerializable(true));
        catchUp();

        assertThat(known.end()).isEqualTo("OK ");
        assertThat(future.end()).isEqualTo(FUTURE);
    }

    @Test
    void aReadFailsIfItsNodeLagsForTwoSeconds() {
        node.lags = true;
        node.write("v", "a");
        RecordedCall call = call(get("a"));

        node.pass(1_900);
        assertThat(call.isOpen()).isTrue();
        node.pass(200);

        assertThat(call.end()).isEqualTo(TIMED_OUT);
    }

    @Test
    void aReadUnderALeasedPrefixWaitsForThatWholePrefixOnly() {
        node.readLease = KeyPrefixes.of(List.of(bytes("/r/").toByteArray()));
        node.lags = true;
        long sibling = node.write("v", "/r/pods/b");
        node.write("v", "other");

        RecordedCall leased = call(get("/r/pods"));
        RecordedCall past = call(get("/r/pods").setRevision(1));
        RecordedCall wider = call(range("/r/", "/s"));
        assertThat(leased.isOpen()).isTrue();
        node.applyUpTo(sibling);
        node.run();

        assertThat(leased.response(RangeResponse.class).getHeader().getRevision())
                .isEqualTo(sibling);
        assertThat(List.of(past, wider)).allMatch(RecordedCall::isOpen);
    }

    @Test
    void aReadUnderALeasedPrefixNeverReportsLessThanItsPortHas() {
        node.readLease = KeyPrefixes.of(List.of(bytes("/r/").toByteArray()));
        node.lags = true;
        node.call(EtcdMethod.PUT, put("other", "v"));

        RecordedCall call = call(get("/r/a"));
        catchUp();

        assertThat(call.response(RangeResponse.class).getHeader().getRevision()).isEqualTo(node.lastIndex());
    }

    private RecordedCall beginLargeRead(RangeRequest.Builder request) {
        return beginLargeRead(EtcdMethod.RANGE, request);
    }

    private RecordedCall beginLargeRead(EtcdMethod method, RangeRequest.Builder request) {
        Stream.of(keys("k", 60)).forEach(key -> node.write("v".repeat(100_000), key));
        RecordedCall call = node.open(method);
        call.windowBytes = 1;
        return call.request(request);
    }

    @Test
    void aLargeRangeIsSentAsTheClientReadsAndShowsOneRevision() {
        RecordedCall call = beginLargeRead(all().setLimit(59).setSortOrder(SortOrder.DESCEND));
        assertThat(call.partCount).isOne();
        assertThat(call.heldBytes).isZero();

        node.delete("k100002");
        node.write("new", "k100003", "k100003x");
        call.read(Long.MAX_VALUE);

        RangeResponse response = call.response(RangeResponse.class);
        assertThat(response.getKvsList())
                .hasSize(59)
                .allMatch(kv -> kv.getValue().size() == 100_000);
        assertThat(response.getKvs(58).getKey()).isEqualTo(bytes("k100001"));
        assertThat(response.getMore()).isTrue();
        assertThat(call.heldBytesMax).isLessThan(3 << 20);
    }

    @Test
    void aLargeRangeIsResetIfItsChangesLeaveTheRing() {
        RecordedCall call = beginLargeRead(all());
        long later = node.write("new", "k100050");
        node.run();
        node.store().versions().forgetUpTo(later);

        call.read(Long.MAX_VALUE);

        assertThat(call.end()).isEqualTo("reset");
    }

    private static List<RangeResponse> partsOf(RecordedCall stream) {
        return stream.take(RangeStreamResponse.class).stream()
                .map(RangeStreamResponse::getRangeResponse)
                .toList();
    }

    @Test
    void aStreamSendsOneRevisionAsTheClientReadsAndEndsWithItsHeader() {
        RecordedCall stream = beginLargeRead(EtcdMethod.RANGE_STREAM, all().setLimit(59));
        RangeResponse expected = read(all().setLimit(59));
        List<RangeResponse> parts = new ArrayList<>(partsOf(stream));
        assertThat(parts).hasSize(1);
        assertThat(stream.heldBytes).isZero();

        node.delete("k100050");
        node.write("new", "k100051", "k100051x");
        stream.read(Long.MAX_VALUE);

        assertThat(stream.end()).isEqualTo("OK ");
        parts.addAll(partsOf(stream));
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        parts.forEach(merged::mergeFrom);
        assertThat(merged.build().equals(expected))
                .as("the parts add up to the result of a Range")
                .isTrue();
        assertThat(parts.subList(0, parts.size() - 1))
                .map(part -> part.toBuilder().clearKvs().build())
                .containsOnly(RangeResponse.getDefaultInstance());
        assertThat(stream.heldBytesMax).isBetween(100_000L, 3L << 20);
    }

    @Test
    void aStreamWhoseChangesLeaveTheRingEndsWithoutAHeader() {
        RecordedCall stream = beginLargeRead(EtcdMethod.RANGE_STREAM, all());
        long later = node.write("new", "k100050");
        node.run();
        node.store().versions().forgetUpTo(later);

        stream.read(Long.MAX_VALUE);

        assertThat(stream.end()).startsWith("UNAVAILABLE");
        assertThat(partsOf(stream)).map(RangeResponse::hasHeader).containsOnly(false);
    }

    @Test
    void aSortedStreamStaysCountedAndLeavesInSmallParts() {
        RecordedCall stream = beginLargeRead(
                EtcdMethod.RANGE_STREAM, all().setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.DESCEND));
        assertThat(stream.heldBytes).isGreaterThan(6_000_000);

        stream.read(Long.MAX_VALUE);

        assertThat(partsOf(stream)).map(RangeResponse::getKvsCount).hasSize(20).containsOnly(3);
    }

    @Test
    void anUnknownSortOrderIsRefused() {
        assertThat(call(all().setSortOrderValue(9)).end())
                .isEqualTo("INVALID_ARGUMENT etcdserver: invalid sort option");
    }

    @Test
    void aSortedResultIsCountedAndOnlyItsLimitNeedsMemory() {
        RangeRequest.Builder sorted = all().setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.DESCEND);
        RecordedCall whole = beginLargeRead(sorted);
        assertThat(whole.heldBytes).isGreaterThan(6_000_000);
        whole.read(Long.MAX_VALUE);
        assertThat(whole.response(RangeResponse.class).getKvsCount()).isEqualTo(60);

        RecordedCall refused = node.open(EtcdMethod.RANGE);
        RecordedCall limited = node.open(EtcdMethod.RANGE);
        refused.memoryBytes = 1 << 20;
        limited.memoryBytes = 1 << 20;

        assertThat(refused.request(sorted).end()).startsWith("RESOURCE_EXHAUSTED");
        assertThat(limited.request(sorted.setLimit(2))
                        .response(RangeResponse.class)
                        .getKvs(0)
                        .getKey())
                .isEqualTo(bytes("k100059"));
    }

    @Test
    void theSortsOfOneConnectionShareItsTurns() {
        Stream.of(keys("k", 30)).forEach(key -> node.write("v".repeat(100_000), key));
        RangeRequest.Builder sorted = all().setSortTarget(SortTarget.VALUE)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1);
        List<RecordedCall> sorts = Stream.generate(
                        () -> node.open(EtcdMethod.RANGE).deliver(sorted))
                .limit(100)
                .toList();
        RecordedCall other = node.open(EtcdMethod.RANGE);
        other.address = "other";
        other.deliver(get("k100001"));

        while (other.isOpen()) {
            assertThat(node.step()).isTrue();
        }
        assertThat(sorts).filteredOn(sort -> sort.heldBytesMax > 0).hasSizeLessThan(4);

        sorts.get(50).listener.onCancel();
        node.run();
        assertThat(sorts).filteredOn(RecordedCall::isOpen).containsExactly(sorts.get(50));
    }
}
