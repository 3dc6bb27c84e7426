package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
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
import io.tenure.generated.sdk.SdkTransactions;
import io.tenure.generated.sdk.Typed;
import io.tenure.protocol.proto.StepKind;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.Store;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import java.util.List;
import java.util.stream.Stream;

/** etcd's calls, over gRPC and as JSON. */
public final class EtcdCalls {
    public static final List<Call> ALL = Stream.concat(
                    ofBothTransports(), Stream.of(unary(Transport.GRPC, 4, Rpc.RANGE_STREAM, RangeRequest.class)))
            .toList();

    private EtcdCalls() {}

    private static Stream<Call> ofBothTransports() {
        return Stream.of(Transport.values())
                .flatMap(via -> Stream.of(
                        unary(via, 6, Rpc.RANGE, RangeRequest.class),
                        unary(via, 10, Rpc.PUT, PutRequest.class),
                        unary(via, 2, Rpc.DELETE_RANGE, DeleteRangeRequest.class),
                        unary(via, 10, Rpc.TXN, TxnRequest.class),
                        unary(via, 1, Rpc.COMPACT, CompactionRequest.class),
                        unary(via, 4, Rpc.LEASE_GRANT, LeaseGrantRequest.class),
                        unary(via, 2, Rpc.LEASE_REVOKE, LeaseId.class),
                        unary(via, 2, Rpc.LEASE_TIME_TO_LIVE, LeaseTimeToLiveRequest.class),
                        unary(via, 1, Rpc.LEASE_LEASES, EmptyRequest.class),
                        new Call(via.nameOf(Rpc.PUT) + " many", via.weigh(3), run -> attachMany(run, via)),
                        via.call(
                                2,
                                Rpc.LEASE_KEEP_ALIVE,
                                run -> renew(run, via, run.draw().lease())),
                        new Call(via.nameOf(Rpc.LEASE_KEEP_ALIVE) + " shared", via.weigh(3), run -> share(run, via)),
                        via.call(5, Rpc.WATCH, run -> EtcdWatch.start(run, via)),
                        via.call(2, Rpc.LOCK, run -> new Contenders(run, via).lock()),
                        via.call(1, Rpc.UNLOCK, run -> new Contenders(run, via).unlock()),
                        via.call(2, Rpc.CAMPAIGN, run -> new Contenders(run, via).campaign()),
                        via.call(1, Rpc.PROCLAIM, run -> new Contenders(run, via).proclaim()),
                        via.call(1, Rpc.RESIGN, run -> new Contenders(run, via).resign()),
                        via.call(1, Rpc.LEADER, run -> new Contenders(run, via).leader()),
                        via.call(1, Rpc.OBSERVE, run -> new Contenders(run, via).observe())));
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

    private static <Q extends Message> Call unary(
            Transport via, int weight, Rpc<Q, ? extends Message> rpc, Class<Q> type) {
        return via.call(weight, rpc, run -> call(run, via, rpc, draw(run, type)));
    }

    static <Q extends Message> void call(Run run, Transport via, Rpc<Q, ? extends Message> rpc, Q request)
            throws Exception {
        EtcdReply reply = via.send(run, rpc, request);
        EtcdJudge.check(run, request, reply);
        if (!reply.isError()) {
            run.succeeded(via.nameOf(rpc));
        }
    }

    /** Makes leases and ranges so large that they leave in parts. */
    private static void attachMany(Run run, Transport via) throws Exception {
        long lease =
                run.model().leasesAt(run.present()).isEmpty() ? 0 : run.draw().lease();
        for (ByteString key : run.draw().keys()) {
            if (!run.draw().oneIn(3)) {
                call(
                        run,
                        via,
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

    /** Gives a user's lease one of its own keys, and one that root attaches or copies. Then any user renews it. */
    private static void share(Run run, Transport via) throws Exception {
        long id = run.draw().lease();
        User creator = run.draw().pick(Arguments.USERS.subList(1, 3));
        run.actAs(User.ROOT);
        call(run, via, Rpc.LEASE_REVOKE, LeaseId.newBuilder().setID(id).build());
        run.actAs(creator);
        call(
                run,
                via,
                Rpc.LEASE_GRANT,
                LeaseGrantRequest.newBuilder()
                        .setID(id)
                        .setTTL(run.draw().pick(Arguments.TTL_SECONDS))
                        .build());
        run.settle();
        PutRequest own = PutRequest.newBuilder()
                .setKey(run.draw().pick(run.draw().keys()))
                .setLease(id)
                .build();
        call(run, via, Rpc.PUT, own);
        run.settle();
        run.actAs(User.ROOT);
        ByteString other = run.draw().pick(Arguments.KEYS);
        if (run.draw().oneIn(2)) {
            call(run, via, Rpc.PUT, own.toBuilder().setKey(other).build());
        } else {
            SdkTransactions.execute(
                    run,
                    Typed.only(Typed.step(StepKind.COPY, other).setSource(own.getKey()))
                            .build());
        }
        run.settle();
        run.actAs(run.draw().oneIn(4) ? run.draw().pick(Arguments.USERS) : creator);
        renew(run, via, id);
    }

    private static void renew(Run run, Transport via, long id) throws Exception {
        long seconds = run.access().mayRenew(id) ? run.model().leaseSeconds(id, run.present()) : 0;
        EtcdReply reply = via.send(
                run, Rpc.LEASE_KEEP_ALIVE, LeaseId.newBuilder().setID(id).build());
        assertThat(reply.comparable())
                .isEqualTo(EtcdReply.of(
                        LeaseResponse.newBuilder().setID(id).setTTL(seconds).build()));
        if (seconds > 0) {
            run.model()
                    .grants()
                    .compute(id, (_, grant) -> new Store.Grant(grant.owner(), run.nowMillis() + 1000 * seconds));
            run.succeeded(via.nameOf(Rpc.LEASE_KEEP_ALIVE));
        }
    }
}
