package io.tenure.api.etcd.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.DeleteRangeResponse;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.LeaderKey;
import io.tenure.api.etcd.proto.LeaderRequest;
import io.tenure.api.etcd.proto.LeaderResponse;
import io.tenure.api.etcd.proto.ProclaimRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.ResignRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.proto.UnlockRequest;

/**
 * Serves the calls of the Lock and Election services that do not wait. As in Go's {@code concurrency} package, each
 * contender has the key {@code NAME/LEASE}, and the one whose key was created first holds the lock or leads.
 */
public final class Elections {
    private static final String NO_LEADER_KEY = "\"leader\" field must be provided";

    private Elections() {}

    static ByteString keyOf(ByteString name, long lease) {
        return name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
    }

    /** Selects the keys of all contenders. */
    static RangeRequest.Builder contenders(ByteString name) {
        return RangeRequest.newBuilder()
                .setKey(name.concat(ByteString.copyFromUtf8("/")))
                .setRangeEnd(name.concat(ByteString.copyFromUtf8("0")))
                .setSortTarget(RangeRequest.SortTarget.CREATE);
    }

    static RangeRequest.Builder leaderOf(ByteString name) {
        return contenders(name).setSortOrder(RangeRequest.SortOrder.ASCEND).setLimit(1);
    }

    static Compare.Builder isCreatedAt(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(revision);
    }

    private static RequestOp.Builder delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
    }

    static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
    }

    public static void serve(EtcdMethod method, Message request, InnerCalls calls) {
        switch (method) {
            case UNLOCK -> unlock((UnlockRequest) request, calls);
            case PROCLAIM -> proclaim((ProclaimRequest) request, calls);
            case RESIGN -> resign((ResignRequest) request, calls);
            case LEADER -> leader((LeaderRequest) request, calls);
            default -> throw new IllegalArgumentException(method.name());
        }
    }

    private static void unlock(UnlockRequest request, InnerCalls calls) {
        calls.call(
                EtcdMethod.DELETE_RANGE,
                DeleteRangeRequest.newBuilder().setKey(request.getKey()),
                DeleteRangeResponse.class,
                done -> calls.respond(HeaderResponse.newBuilder().setHeader(done.getHeader())));
    }

    private static void proclaim(ProclaimRequest request, InnerCalls calls) {
        LeaderKey leader = request.getLeader();
        if (!request.hasLeader()) {
            calls.outer.end(StatusCode.UNKNOWN, NO_LEADER_KEY);
            return;
        }
        RequestOp.Builder put = put(leader.getKey(), request.getValue(), leader.getLease());
        // A leader without a lease would lead forever.
        put.getRequestPutBuilder().setIgnoreLease(leader.getLease() == 0);
        calls.call(EtcdMethod.TXN, ifStill(leader, put), TxnResponse.class, done -> {
            if (done.getSucceeded()) {
                calls.respond(HeaderResponse.newBuilder().setHeader(done.getHeader()));
            } else {
                calls.outer.end(StatusCode.UNKNOWN, "election: not leader");
            }
        });
    }

    private static void resign(ResignRequest request, InnerCalls calls) {
        if (!request.hasLeader()) {
            calls.outer.end(StatusCode.UNKNOWN, NO_LEADER_KEY);
            return;
        }
        calls.call(
                EtcdMethod.TXN,
                ifStill(request.getLeader(), delete(request.getLeader().getKey())),
                TxnResponse.class,
                done -> calls.respond(HeaderResponse.newBuilder().setHeader(done.getHeader())));
    }

    private static TxnRequest.Builder ifStill(LeaderKey leader, RequestOp.Builder write) {
        return TxnRequest.newBuilder()
                .addCompare(isCreatedAt(leader.getKey(), leader.getRev()))
                .addSuccess(write);
    }

    private static void leader(LeaderRequest request, InnerCalls calls) {
        calls.call(EtcdMethod.RANGE, leaderOf(request.getName()), RangeResponse.class, first -> {
            if (first.getKvsCount() == 0) {
                calls.outer.end(StatusCode.UNKNOWN, "election: no leader");
            } else {
                calls.respond(
                        LeaderResponse.newBuilder().setHeader(first.getHeader()).setKv(first.getKvs(0)));
            }
        });
    }
}
