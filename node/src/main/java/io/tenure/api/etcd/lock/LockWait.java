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
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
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

    private static final int RETRY_MILLIS = 1_000;

    private final LocalNode node;
    private final InnerCalls calls;

    /** A Lock is a Campaign without a value. */
    private CampaignRequest request;

    private boolean isLock;
    private ByteString key;
    private long createdAt;
    private long writtenAt;

    /** Whether no earlier call can hold the lock with the revision {@link #writtenAt}. */
    private boolean mayDelete;

    private boolean isOver;

    public LockWait(LocalNode node, InnerCalls calls) {
        this.node = node;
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
            write();
            return;
        }
        LeaseGrantRequest.Builder grant = LeaseGrantRequest.newBuilder().setTTL(DEFAULT_TTL_SECONDS);
        calls.call(EtcdMethod.LEASE_GRANT, grant, LeaseResponse.class, lease -> {
            request = request.toBuilder().setLease(lease.getID()).build();
            write();
        });
    }

    private void write() {
        if (isOver) {
            return;
        }
        key = Elections.keyOf(request.getName(), request.getLease());
        RequestOp.Builder put = Elections.put(key, request.getValue(), request.getLease());
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Elections.isCreatedAt(key, 0))
                .addSuccess(put)
                .addFailure(put);
        calls.call(EtcdMethod.TXN, txn, TxnResponse.class, done -> {
            writtenAt = done.getHeader().getRevision();
            createdAt = writtenAt;
            mayDelete = done.getSucceeded();
            if (isOver) {
                leaveQueue();
            } else {
                // The state of this call's own write is new enough, and needs no barrier.
                look(true);
            }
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
            fail(StatusCode.UNKNOWN, "mutex: session is expired");
            return;
        }
        Kv stored = own.getKvs(0);
        if (stored.getCreateRevision() != createdAt) {
            createdAt = stored.getCreateRevision();
            look(true);
        } else if (previous.getKvsCount() > 0) {
            mayDelete = true;
            awaitDeletion(previous.getKvs(0).getKey(), header.getRevision());
        } else if (stored.getModRevision() != writtenAt) {
            claim();
        } else {
            win(header);
        }
    }

    /** Nobody precedes the key, so after this write no call of it can delete it, whichever of them writes last. */
    private void claim() {
        RequestOp.Builder touch = Elections.put(key, ByteString.EMPTY, request.getLease());
        touch.getRequestPutBuilder().setIgnoreValue(true);
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Elections.isCreatedAt(key, createdAt))
                .addSuccess(touch);
        calls.call(EtcdMethod.TXN, txn, TxnResponse.class, done -> {
            if (!done.getSucceeded()) {
                fail(StatusCode.UNKNOWN, "mutex: session is expired");
            } else if (!isOver) {
                win(done.getHeader());
            }
        });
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
            leaveQueue();
        }
    }

    private void leaveQueue() {
        if (mayDelete) {
            mayDelete = false;
            delete(calls.outer.keepMemory());
        }
    }

    /**
     * A key that stayed would get the lock, and nobody would release it. So the port deletes it, even if the caller has
     * lost its rights, and tries until a leader responds.
     */
    private void delete(Runnable onDone) {
        TransactionRequest delete = TransactionRequest.newBuilder()
                .addConditions(KeyCondition.newBuilder().setKey(key).setRevision(writtenAt))
                .addSteps(KeyStep.newBuilder().setKind(StepKind.DELETE).setKey(key))
                .build();
        node.transact(Barriers.PORT, delete, LocalNode.TIMEOUT_MILLIS, result -> {
            if (result instanceof Result.Evaluated) {
                onDone.run();
            } else {
                node.schedule(RETRY_MILLIS, () -> delete(onDone));
            }
        });
    }
}
