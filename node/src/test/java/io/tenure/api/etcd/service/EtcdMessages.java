package io.tenure.api.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Short forms of requests and results, and the errors that several tests expect. */
public final class EtcdMessages {
    static final String TIMED_OUT = "UNAVAILABLE etcdserver: request timed out";
    static final String COMPACTED = "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted";
    static final String FUTURE = "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision";
    static final String NO_LEASE = "NOT_FOUND etcdserver: requested lease not found";

    private EtcdMessages() {}

    public static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    static String invalid(String text) {
        return "INVALID_ARGUMENT etcdserver: " + text;
    }

    /** Returns so many keys in ascending order. */
    static String[] keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + (100_000 + i)).toArray(String[]::new);
    }

    public static RangeRequest.Builder get(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key));
    }

    public static RangeRequest.Builder range(String key, String end) {
        return get(key).setRangeEnd(bytes(end));
    }

    public static RangeRequest.Builder all() {
        return range("\0", "\0");
    }

    public static PutRequest.Builder put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    public static DeleteRangeRequest.Builder delete(String key, String end) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    public static RequestOp op(Message.Builder request) {
        RequestOp.Builder op = RequestOp.newBuilder();
        switch (request) {
            case RangeRequest.Builder range -> op.setRequestRange(range);
            case PutRequest.Builder put -> op.setRequestPut(put);
            case DeleteRangeRequest.Builder delete -> op.setRequestDeleteRange(delete);
            default -> op.setRequestTxn((TxnRequest.Builder) request);
        }
        return op.build();
    }

    public static TxnRequest.Builder txn(Message.Builder... success) {
        return TxnRequest.newBuilder()
                .addAllSuccess(Stream.of(success).map(EtcdMessages::op).toList());
    }

    public static Compare.Builder version(String key, long version) {
        return Compare.newBuilder().setKey(bytes(key)).setVersion(version);
    }

    public static LeaseId.Builder lease(long id) {
        return LeaseId.newBuilder().setID(id);
    }

    public static LeaseGrantRequest.Builder grant(long id, long seconds) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds);
    }

    public static CompactionRequest.Builder compact(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision);
    }

    static List<String> texts(List<Kv> kvs) {
        return kvs.stream().map(EtcdMessages::text).toList();
    }

    static String text(Kv kv) {
        return kv.getKey().toString(StandardCharsets.ISO_8859_1) + "="
                + kv.getValue().toString(StandardCharsets.ISO_8859_1);
    }
}
