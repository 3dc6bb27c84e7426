package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.CampaignRequest;
import io.tenure.api.etcd.proto.CampaignResponse;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaderKey;
import io.tenure.api.etcd.proto.LeaderRequest;
import io.tenure.api.etcd.proto.LeaderResponse;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.LockResponse;
import io.tenure.api.etcd.proto.ProclaimRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.ResignRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.proto.UnlockRequest;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.reference.Effect;
import io.tenure.reference.EtcdEvaluation;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import io.tenure.transport.Await;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The calls of etcd's locks and elections. Every key below a name is a contender, and the one that was created first
 * holds the lock or leads.
 */
final class Contenders {
    private final Run run;
    private final Transport via;
    private final ByteString name;
    private final List<Kv> contenders;

    Contenders(Run run, Transport via) {
        this.run = run;
        this.via = via;
        name = Arguments.text(run.draw().pick(List.of("a/b", "a/b", "a", "b")));
        contenders = run.model().keysAt(run.present()).values().stream()
                .filter(kv -> kv.getKey().startsWith(below("")))
                .sorted(Comparator.comparingLong(Kv::getCreateRevision))
                .toList();
    }

    private ByteString below(String rest) {
        return name.concat(Arguments.text("/" + rest));
    }

    /** Mostly grants the lease first if there is none. */
    private PutRequest.Builder ownKey() throws Exception {
        long lease = run.draw().lease();
        if (run.model().leasesAt(run.present()).isEmpty() && !run.draw().oneIn(5)) {
            LeaseGrantRequest.Builder grant = LeaseGrantRequest.newBuilder().setID(lease);
            EtcdCalls.call(
                    run,
                    via,
                    Rpc.LEASE_GRANT,
                    grant.setTTL(run.draw().ttlMillis() / 1000).build());
            run.settle();
        }
        return PutRequest.newBuilder().setKey(below(Long.toString(lease, 16))).setLease(lease);
    }

    void lock() throws Exception {
        PutRequest put = ownKey().build();
        LockRequest request =
                LockRequest.newBuilder().setName(name).setLease(put.getLease()).build();
        acquire(
                Rpc.LOCK,
                request,
                put,
                own -> LockResponse.newBuilder().setKey(own.getKey()).build());
    }

    void campaign() throws Exception {
        PutRequest put = ownKey().setValue(run.draw().value()).build();
        CampaignRequest request = CampaignRequest.newBuilder()
                .setName(name)
                .setLease(put.getLease())
                .setValue(put.getValue())
                .build();
        acquire(
                Rpc.CAMPAIGN,
                request,
                put,
                own -> CampaignResponse.newBuilder().setLeader(proofOf(own)).build());
    }

    private LeaderKey.Builder proofOf(Kv own) {
        return LeaderKey.newBuilder()
                .setName(name)
                .setKey(own.getKey())
                .setRev(own.getCreateRevision())
                .setLease(own.getLease());
    }

    /** A call that waits gives up, which deletes its key, or loses its key, or wins once the older keys are gone. */
    private <Q extends Message> void acquire(
            Rpc<Q, ? extends Message> rpc, Q request, PutRequest put, Function<Kv, Message> won) throws Exception {
        EtcdEvaluation write = new EtcdEvaluation(run.model(), put, run.present());
        try (Transport.Exchange<Q> call = via.open(run, rpc, request)) {
            if (write.reply().isError()
                    || !run.access().allows(put)
                    || !run.access().allows(write.effect())
                    || put.getValue().size() > Cluster.SIZES.valueBytesMax()) {
                EtcdReply refusal = call.next();
                assertThat(refusal.isError()).as("%s is a refusal", refusal).isTrue();
                EtcdJudge.check(run, put, refusal);
                return;
            }
            Await.until("the contender has a key", () -> !run.unexplained().isEmpty());
            run.expect(new EtcdEvaluation(run.model(), put, run.beforeNextChange()).effect());
            Kv own = run.model().find(put.getKey(), run.lastRevision());
            List<Kv> older = contenders.stream()
                    .filter(kv -> kv.getCreateRevision() < own.getCreateRevision())
                    .toList();
            if (older.isEmpty() || run.draw().oneIn(2)) {
                for (Kv kv : run.draw().oneIn(2) ? older : older.reversed()) {
                    deleteAsRoot(kv);
                }
                EtcdReply reply = call.next();
                assertThat(reply.comparable()).isEqualTo(EtcdReply.of(won.apply(own)));
                assertThat(EtcdReply.revisionOf(reply.response())).isBetween(run.lastRevision(), run.newest());
                run.succeeded(via.nameOf(rpc));
                return;
            } else if (own.getVersion() == 1 && run.draw().oneIn(2)) {
                deleteAsRoot(own);
                assertThat(call.next().error()).isEqualTo("UNKNOWN: mutex: session is expired");
                return;
            }
        }
        run.say("# The client cancels the call.");
        Await.until("the contender has left", () -> !run.unexplained().isEmpty());
        expectDeletion(Kv.newBuilder().setKey(put.getKey()).build());
    }

    private void deleteAsRoot(Kv kv) throws Exception {
        run.say("kv delete " + kv.getKey().toStringUtf8() + " # as root, while the call waits");
        if (run.draw().oneIn(2)) {
            run.cluster().etcd(User.ROOT, run.node()).await(Rpc.DELETE_RANGE, deletionOf(kv.getKey()));
        } else {
            run.cluster()
                    .etcd(User.ROOT, run.node())
                    .await(
                            Rpc.UNLOCK,
                            UnlockRequest.newBuilder().setKey(kv.getKey()).build());
        }
        expectDeletion(kv);
    }

    private Kv putAsRoot(ByteString key) throws Exception {
        PutRequest put = PutRequest.newBuilder().setKey(key).setValue(name).build();
        run.say("kv set " + key.toStringUtf8() + " " + name.toStringUtf8() + " # as root");
        run.cluster().etcd(User.ROOT, run.node()).await(Rpc.PUT, put);
        run.expect(new EtcdEvaluation(run.model(), put, run.beforeNextChange()).effect());
        return run.model().find(key, run.lastRevision());
    }

    private void expectDeletion(Kv kv) {
        run.expect(Effect.of(Map.of(kv.getKey(), KeyVersion.getDefaultInstance())));
    }

    private static DeleteRangeRequest deletionOf(ByteString key) {
        return DeleteRangeRequest.newBuilder().setKey(key).build();
    }

    /** Returns the proof of a contender, which sometimes is that of an earlier key with the same name. */
    private LeaderKey anyProof() {
        Kv kv = contenders.isEmpty()
                ? Kv.newBuilder().setKey(below("1")).build()
                : run.draw().pick(contenders);
        return proofOf(kv)
                .setRev(Math.max(1, kv.getCreateRevision() - (run.draw().oneIn(4) ? 1 : 0)))
                .build();
    }

    private static TxnRequest ifStill(LeaderKey leader, RequestOp.Builder write) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(leader.getKey())
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(leader.getRev()))
                .addSuccess(write)
                .build();
    }

    private static EtcdReply doneIf(boolean isDone) {
        return isDone
                ? EtcdReply.of(HeaderResponse.getDefaultInstance())
                : EtcdReply.ofError("UNKNOWN", "election: not leader");
    }

    void unlock() throws Exception {
        ByteString key = anyProof().getKey();
        check(Rpc.UNLOCK, UnlockRequest.newBuilder().setKey(key).build(), deletionOf(key), _ -> doneIf(true));
    }

    void resign() throws Exception {
        LeaderKey leader = anyProof();
        TxnRequest txn = ifStill(leader, RequestOp.newBuilder().setRequestDeleteRange(deletionOf(leader.getKey())));
        check(Rpc.RESIGN, ResignRequest.newBuilder().setLeader(leader).build(), txn, _ -> doneIf(true));
    }

    void proclaim() throws Exception {
        LeaderKey leader = anyProof();
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(leader.getKey())
                .setValue(run.draw().value())
                .setLease(leader.getLease())
                .setIgnoreLease(leader.getLease() == 0);
        check(
                Rpc.PROCLAIM,
                ProclaimRequest.newBuilder()
                        .setLeader(leader)
                        .setValue(put.getValue())
                        .build(),
                ifStill(leader, RequestOp.newBuilder().setRequestPut(put)),
                done -> doneIf(((TxnResponse) done).getSucceeded()));
    }

    private RangeRequest all() {
        return RangeRequest.newBuilder()
                .setKey(below(""))
                .setRangeEnd(name.concat(Arguments.text("0")))
                .build();
    }

    private static EtcdReply leads(Kv kv) {
        return EtcdReply.of(LeaderResponse.newBuilder().setKv(kv).build());
    }

    void leader() throws Exception {
        EtcdReply expected = contenders.isEmpty()
                ? EtcdReply.ofError("UNKNOWN", "election: no leader")
                : leads(contenders.getFirst());
        check(Rpc.LEADER, LeaderRequest.newBuilder().setName(name).build(), all(), _ -> expected);
    }

    /** Root writes the key of the leader, or the first key of the election. Then the next contender takes over. */
    void observe() throws Exception {
        try (Transport.Exchange<?> call = via.open(
                run, Rpc.OBSERVE, LeaderRequest.newBuilder().setName(name).build())) {
            if (!run.access().allows(all())) {
                assertThat(call.next().error()).isEqualTo(EtcdJudge.DENIED);
                return;
            } else if (!contenders.isEmpty()) {
                assertThat(call.next().comparable()).isEqualTo(leads(contenders.getFirst()));
            }
            ByteString key =
                    contenders.isEmpty() ? below("1") : contenders.getFirst().getKey();
            Kv leader = putAsRoot(key);
            assertThat(call.next().comparable()).isEqualTo(leads(leader));
            Kv next = putAsRoot(
                    contenders.size() > 1 ? contenders.get(1).getKey() : below(key.equals(below("2")) ? "1" : "2"));
            deleteAsRoot(leader);
            assertThat(call.next().comparable()).isEqualTo(leads(next));
            run.succeeded(via.nameOf(Rpc.OBSERVE));
        }
    }

    /** Sends a request that means another one, and whose response follows from that one's. */
    private <Q extends Message> void check(
            Rpc<Q, ? extends Message> rpc, Q request, Message meaning, Function<Message, EtcdReply> wording)
            throws Exception {
        EtcdReply actual = via.send(run, rpc, request);
        if (actual.isError() && !actual.error().contains("election: ")) {
            EtcdJudge.check(run, meaning, actual);
            return;
        }
        EtcdEvaluation model = new EtcdEvaluation(run.model(), meaning, run.beforeNextChange());
        assertThat(run.access().allows(meaning) && run.access().allows(model.effect()))
                .as("the user has the rights for %s", actual)
                .isTrue();
        assertThat(actual.comparable()).isEqualTo(wording.apply(model.reply().response()));
        run.expect(model.effect());
        if (!actual.isError()) {
            run.succeeded(via.nameOf(rpc));
        }
    }
}
