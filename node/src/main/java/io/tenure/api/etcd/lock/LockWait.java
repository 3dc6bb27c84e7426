package io.tenure.api.etcd.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.CampaignRequest;
import io.tenure.api.etcd.proto.CampaignResponse;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaderKey;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.LockResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import java.util.List;

/**
 * One call of Lock or Campaign. It writes its key, and waits until no older contender is left.
 *
 * <p>A client may repeat the call on another node while this one still waits. So each call rewrites the key, and on
 * giving up deletes only that revision. If another call has written last, the winner first replaces that revision.
 */
public final class LockWait implements Call.Listener {
    /** As in etcd, a call without a lease gets one that nobody renews. */
    private static final int DEFAULT_TTL_SECONDS = 60;

    private final ContenderKeys keys;
    private final InnerCalls calls;

    /** A Lock is a Campaign without a value. */
    private CampaignRequest request;

    private boolean isLock;
    private ByteString key;
    private long createdAt;

    /** Null until the call has a lease. */
    private ContenderKeys.Contender contender;

    private boolean isOver;

    public LockWait(ContenderKeys keys, InnerCalls calls) {
        this.keys = keys;
        this.calls = calls;
        calls.onFailure(this::fail);
    }

    @Override
    public void onRequest(Message message) {
        if (message instanceof LockRequest lock) {
            isLock = true;
            request = CampaignRequest.newBuilder()
                    .setName(lock.getName())
                    .setLease(lock.getLease())
                    .build();
        } else {
            request = (CampaignRequest) message;
        }
        if (request.getLease() != 0) {
            begin();
            return;
        }
        LeaseGrantRequest.Builder grant = LeaseGrantRequest.newBuilder().setTTL(DEFAULT_TTL_SECONDS);
        calls.call(EtcdMethod.LEASE_GRANT, grant, LeaseResponse.class, lease -> {
            request = request.toBuilder().setLease(lease.getID()).build();
            begin();
        });
    }

    private void begin() {
        if (isOver) {
            return;
        }
        key = Elections.keyOf(request.getName(), request.getLease());
        KeyStep put = KeyStep.newBuilder()
                .setKind(StepKind.PUT)
                .setKey(key)
                .setValue(request.getValue())
                .setLease(request.getLease())
                .build();
        contender = keys.begin(calls.outer, put, failure -> fail(failure.code(), failure.getMessage()));
        enter();
    }

    private void enter() {
        contender.create(revision -> {
            createdAt = revision;
            // The state of this call's own write is new enough, and needs no barrier.
            look(true);
        });
    }

    /** Reads the own key and the one that was created just before it, at one revision. */
    private void look(boolean isSerializable) {
        RangeRequest.Builder own = RangeRequest.newBuilder().setKey(key);
        RangeRequest.Builder previous = Elections.contenders(request.getName())
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setMaxCreateRevision(createdAt - 1)
                .setLimit(1);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (RangeRequest.Builder range : List.of(own, previous)) {
            txn.addSuccessBuilder().setRequestRange(range.setKeysOnly(true).setSerializable(isSerializable));
        }
        calls.call(
                EtcdMethod.TXN,
                txn,
                TxnResponse.class,
                done -> decide(
                        done.getHeader(),
                        done.getResponses(0).getResponseRange(),
                        done.getResponses(1).getResponseRange()));
    }

    private void decide(ResponseHeader header, RangeResponse own, RangeResponse previous) {
        if (isOver) {
            return;
        }
        if (own.getKvsCount() == 0) {
            onKeyGone();
            return;
        }
        Kv stored = own.getKvs(0);
        if (stored.getCreateRevision() != createdAt) {
            createdAt = stored.getCreateRevision();
            look(true);
        } else if (previous.getKvsCount() > 0 && contender.writtenAt() == 0) {
            contender.takeOver(stored, previous.getKvs(0), revision -> look(true));
        } else if (previous.getKvsCount() > 0) {
            awaitDeletion(previous.getKvs(0).getKey(), header.getRevision());
        } else if (stored.getModRevision() != contender.writtenAt()) {
            claim();
        } else {
            win(header);
        }
    }

    /** Nobody precedes the key, so after this write no call of it can delete it, whichever of them writes last. */
    private void claim() {
        RequestOp.Builder touch = Elections.put(key, request.getValue(), request.getLease());
        if (contender.writtenAt() != 0) {
            touch.getRequestPutBuilder().clearValue().setIgnoreValue(true); // The leader may have proclaimed another.
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Elections.isCreatedAt(key, createdAt))
                .addSuccess(touch);
        calls.call(EtcdMethod.TXN, txn, TxnResponse.class, done -> {
            if (isOver) {
                return;
            }
            if (done.getSucceeded()) {
                win(done.getHeader());
            } else {
                onKeyGone();
            }
        });
    }

    private void onKeyGone() {
        if (contender.writtenAt() == 0) {
            enter(); // It was the key of an earlier call, which has given up.
        } else {
            fail(StatusCode.UNKNOWN, "mutex: session is expired");
        }
    }

    /** The own key is watched too, so that the call ends with its lease. */
    private void awaitDeletion(ByteString previous, long afterRevision) {
        calls.watch(List.of(deletionOf(previous, afterRevision), deletionOf(key, afterRevision)), response -> {
            if (!response.getCancelReason().isEmpty()) {
                fail(StatusCode.UNAVAILABLE, response.getCancelReason());
            } else if (response.getEventsCount() > 0 || response.getCanceled()) {
                calls.cancelWatches();
                look(false);
            }
        });
    }

    private static WatchCreateRequest.Builder deletionOf(ByteString watched, long afterRevision) {
        return WatchCreateRequest.newBuilder()
                .setKey(watched)
                .setStartRevision(afterRevision + 1)
                .addFilters(WatchCreateRequest.FilterType.NOPUT);
    }

    private void win(ResponseHeader header) {
        isOver = true;
        contender.keep();
        if (isLock) {
            calls.respond(LockResponse.newBuilder().setHeader(header).setKey(key));
        } else {
            calls.respond(CampaignResponse.newBuilder()
                    .setHeader(header)
                    .setLeader(LeaderKey.newBuilder()
                            .setName(request.getName())
                            .setKey(key)
                            .setRev(createdAt)
                            .setLease(request.getLease())));
        }
    }

    private void fail(StatusCode code, String message) {
        calls.outer.end(code, message);
        onCancel();
    }

    @Override
    public void onWritable() {
        calls.onWritable();
    }

    @Override
    public void onCancel() {
        if (!isOver) {
            isOver = true;
            calls.cancelWatches();
            if (contender != null) {
                contender.leave();
            }
        }
    }
}
