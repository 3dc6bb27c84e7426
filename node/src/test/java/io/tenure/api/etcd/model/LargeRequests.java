package io.tenure.api.etcd.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/** Fixed requests for more keys than a node reads at once, and for more bytes than it sends at once. */
final class LargeRequests {
    static final ByteString START = ByteString.copyFromUtf8("m/");
    static final ByteString END = ByteString.copyFromUtf8("m0");

    private static final int TXNS = 10;
    private static final int PUTS_PER_TXN = 128;
    private static final long LEASE = 77;

    private LargeRequests() {}

    /** Returns the requests, of which the first write gets the revision {@code first}. */
    static List<Message> from(long first) {
        List<Message> all = new ArrayList<>();
        all.add(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
        for (int txn = 0; txn < TXNS; txn++) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int i = 0; i < PUTS_PER_TXN; i++) {
                puts.addSuccessBuilder().setRequestPut(put(i * TXNS + txn, 900).setLease(txn == 0 ? 0 : LEASE));
            }
            all.add(puts.build());
        }
        all.add(put(5, 1_000_000).build());
        all.add(put(6, 1_000_000).build());
        all.add(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(put(5, 0).setIgnoreValue(true).setPrevKv(true)))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(6, 0).setIgnoreValue(true)))
                .build());
        all.add(put(5, 0).setIgnoreValue(true).setPrevKv(true).build());
        all.add(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
        addRanges(all, 0);
        all.add(LeaseId.newBuilder().setID(LEASE).build());
        addRanges(all, first + TXNS);
        all.add(TxnRequest.newBuilder()
                .addCompare(
                        Compare.newBuilder().setKey(START).setRangeEnd(END).setResult(Compare.CompareResult.GREATER))
                .addSuccess(RequestOp.newBuilder().setRequestRange(range()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(START)
                                .setRangeEnd(END)
                                .setPrevKv(true)))
                .addSuccess(RequestOp.newBuilder().setRequestRange(range()))
                .addSuccess(RequestOp.newBuilder().setRequestRange(range().setRevision(first + TXNS)))
                .build());
        return all;
    }

    private static void addRanges(List<Message> all, long revision) {
        RangeRequest.Builder range = range().setRevision(revision);
        all.add(range.build());
        all.add(range.setLimit(1001).build());
        all.add(range.setSortOrder(RangeRequest.SortOrder.DESCEND).build());
        all.add(range.setKeysOnly(true).setMinCreateRevision(1).build());
        all.add(range.setCountOnly(true).build());
    }

    private static RangeRequest.Builder range() {
        return RangeRequest.newBuilder().setKey(START).setRangeEnd(END);
    }

    private static PutRequest.Builder put(int key, int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(START.concat(ByteString.copyFromUtf8(Integer.toString(key))))
                .setValue(ByteString.copyFromUtf8("x".repeat(valueBytes)));
    }
}
