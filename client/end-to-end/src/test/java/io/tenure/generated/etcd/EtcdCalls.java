package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.model.RandomRequests;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.Store;
import io.tenure.reference.random.Arguments;
import java.util.List;
import java.util.stream.Stream;

/** etcd's calls over gRPC. */
public final class EtcdCalls {
    public static final List<Call> ALL = List.of(
            unary(6, Rpc.RANGE, RangeRequest.class),
            unary(10, Rpc.PUT, PutRequest.class),
            unary(2, Rpc.DELETE_RANGE, DeleteRangeRequest.class),
            unary(10, Rpc.TXN, TxnRequest.class),
            unary(1, Rpc.COMPACT, CompactionRequest.class),
            unary(4, Rpc.LEASE_GRANT, LeaseGrantRequest.class),
            unary(2, Rpc.LEASE_REVOKE, LeaseId.class),
            unary(2, Rpc.LEASE_TIME_TO_LIVE, LeaseTimeToLiveRequest.class),
            unary(1, Rpc.LEASE_LEASES, EmptyRequest.class),
            new Call(nameOf(Rpc.PUT) + " many", 3, EtcdCalls::attachMany),
            new Call(nameOf(Rpc.LEASE_KEEP_ALIVE), 2, EtcdCalls::renew),
            new Call(nameOf(Rpc.WATCH), 3, EtcdWatch::start));

    private EtcdCalls() {}

    /** Returns a name such as {@code "etcd KV/Range"}. */
    static String nameOf(Rpc<?, ?> rpc) {
        return "etcd " + rpc.path().toString().replaceAll(".*\\.", "");
    }

    public static RandomRequests requests(Run run) {
        Arguments draw = run.draw();
        List<ByteString> others = List.of(draw.key(), Arguments.text(draw.prefix()), Store.ZERO_BYTE);
        RandomRequests.Parts parts =
                new RandomRequests.Parts(draw.keys(), others, draw::value, Arguments.LEASES, Arguments.TTL_SECONDS);
        return new RandomRequests(draw.random(), parts, run.model(), run::present);
    }

    public static <Q extends Message> Q draw(Run run, Class<Q> type) {
        return Stream.generate(requests(run)::next)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    private static <Q extends Message> Call unary(int weight, Rpc<Q, ? extends Message> rpc, Class<Q> type) {
        return new Call(nameOf(rpc), weight, run -> call(run, rpc, draw(run, type)));
    }

    private static <Q extends Message> void call(Run run, Rpc<Q, ? extends Message> rpc, Q request) {
        EtcdReply reply = send(run, rpc, request);
        EtcdJudge.check(run, request, reply);
        if (!reply.isError()) {
            run.succeeded(nameOf(rpc));
        }
    }

    private static <Q extends Message> EtcdReply send(Run run, Rpc<Q, ? extends Message> rpc, Q request) {
        run.say("grpc " + rpc.path() + " " + EtcdReply.describe(request));
        try {
            return EtcdReply.of(run.cluster().etcd(run.user(), run.node()).await(rpc, request));
        } catch (GrpcException e) {
            return EtcdReply.ofError(e.code().name(), e.getMessage());
        }
    }

    /** Makes leases and ranges so large that they leave in parts. */
    private static void attachMany(Run run) throws Exception {
        long lease =
                run.model().leasesAt(run.present()).isEmpty() ? 0 : run.draw().lease();
        for (ByteString key : run.draw().keys()) {
            if (!run.draw().oneIn(3)) {
                call(
                        run,
                        Rpc.PUT,
                        PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(run.draw().value())
                                .setLease(lease)
                                .build());
                run.settle();
            }
        }
    }

    private static void renew(Run run) {
        long id = run.draw().lease();
        long seconds = run.access().mayRenew(id) ? run.model().leaseSeconds(id, run.present()) : 0;
        EtcdReply reply =
                send(run, Rpc.LEASE_KEEP_ALIVE, LeaseId.newBuilder().setID(id).build());
        assertThat(reply.comparable())
                .isEqualTo(EtcdReply.of(
                        LeaseResponse.newBuilder().setID(id).setTTL(seconds).build()));
        if (seconds > 0) {
            run.model()
                    .grants()
                    .compute(id, (_, grant) -> new Store.Grant(grant.owner(), run.nowMillis() + 1000 * seconds));
            run.succeeded(nameOf(Rpc.LEASE_KEEP_ALIVE));
        }
    }
}
