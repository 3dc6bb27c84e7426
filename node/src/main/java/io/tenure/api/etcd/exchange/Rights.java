package io.tenure.api.etcd.exchange;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.state.AttachedKeys;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Records;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.LeaseRights;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Says which rights a request needs, and checks them against the users that this node has applied. */
public final class Rights {
    public static final Needs IDENTITY = Needs.of(Privilege.IDENTITY);
    public static final Needs ADMIN = Needs.of(Privilege.ADMIN);
    public static final Needs SOME_WRITES = Needs.of(Privilege.SOME_WRITES);
    public static final Needs ALL_WRITES = visitor -> visitor.writesRange(KeySpan.getDefaultInstance());

    private final LocalNode node;
    private final Barriers barriers;

    /** Those who wait for the next barrier. They cannot share a running one, which may be older than their rights. */
    private final Set<Waiter> next = new LinkedHashSet<>();

    private boolean isCatchingUp;

    public Rights(LocalNode node, Barriers barriers) {
        this.node = node;
        this.barriers = barriers;
    }

    public static Needs toRead(ByteString key, ByteString rangeEnd) {
        return visitor -> {
            if (rangeEnd.isEmpty()) {
                visitor.reads(key);
            } else {
                visitor.readsRange(RequestedKeys.spanOf(RequestedKeys.of(key, rangeEnd)));
            }
        };
    }

    /** The right to write includes that to read, so {@code prev_kv} needs no more. */
    public static Needs toWrite(ByteString key, ByteString rangeEnd) {
        return visitor -> {
            if (rangeEnd.isEmpty()) {
                visitor.writes(key);
            } else {
                visitor.writesRange(RequestedKeys.spanOf(RequestedKeys.of(key, rangeEnd)));
            }
        };
    }

    /** Both branches count, because taking one of them reveals the result of the comparisons. */
    public static Needs toRun(TxnRequest txn) {
        return visitor -> {
            visitor.needs(Privilege.IDENTITY);
            txn.getCompareList()
                    .forEach(compare ->
                            toRead(compare.getKey(), compare.getRangeEnd()).declare(visitor));
            txn.getSuccessList().forEach(op -> toRun(op).declare(visitor));
            txn.getFailureList().forEach(op -> toRun(op).declare(visitor));
        };
    }

    private static Needs toRun(RequestOp op) {
        DeleteRangeRequest delete = op.getRequestDeleteRange();
        return switch (op.getRequestCase()) {
            case REQUEST_RANGE ->
                toRead(op.getRequestRange().getKey(), op.getRequestRange().getRangeEnd());
            case REQUEST_PUT -> toWrite(op.getRequestPut().getKey(), ByteString.EMPTY);
            case REQUEST_DELETE_RANGE -> toWrite(delete.getKey(), delete.getRangeEnd());
            case REQUEST_TXN -> toRun(op.getRequestTxn());
            case REQUEST_NOT_SET -> IDENTITY;
        };
    }

    /** Returns the owner of the leases that a caller grants. Those without one survive the move to TLS. */
    public String ownerOf(Caller caller) {
        return caller.identity().usesTls() ? node.access().ownerOf(caller.identity()) : "";
    }

    /** Returns the rights to the lease that has this record at an applied revision. */
    public LeaseRights of(byte[] lease, long revision) {
        return new LeaseRights(
                node.access().users(),
                LeaseKeys.ownerIn(Records.value(lease)),
                new AttachedKeys(node.store(), LeaseKeys.idOf(Records.key(lease)), revision)::firstFrom);
    }

    /** Whether the caller may do everything on this port, whatever the users are. */
    public static boolean hasAll(Caller caller) {
        Identity.Kind kind = caller.identity().kind();
        return kind == Identity.Kind.UNSECURED || kind == Identity.Kind.PLAINTEXT || kind == Identity.Kind.ROOT;
    }

    public boolean allow(Caller caller, Needs needs) {
        return hasAll(caller) || node.access().refusal(caller.identity(), needs) == null;
    }

    /** Like {@link #allow}, but it records a refusal in the audit log. */
    public boolean check(Caller caller, EtcdMethod method, Needs needs) {
        return hasAll(caller) || node.access().check(caller, method.name(), needs) == null;
    }

    /**
     * Waits until this node knows the newest users. That precedes every refusal, because clients do not retry one.
     * Strangers can cause these waits, so all of them share one barrier at a time.
     */
    public void catchUp(Waiter waiter) {
        next.add(waiter);
        if (!isCatchingUp) {
            isCatchingUp = true;
            node.afterPass(this::beginBarrier);
        }
    }

    /** Forgets a waiter whose call is over. One whose barrier has begun is still called. */
    public void forget(Waiter waiter) {
        if (isCatchingUp) {
            next.remove(waiter);
        }
    }

    private void beginBarrier() {
        isCatchingUp = !next.isEmpty();
        if (!isCatchingUp) {
            return;
        }
        List<Waiter> waiters = List.copyOf(next);
        next.clear();
        barriers.awaitAll(new Waiter() {
            @Override
            public void onApplied(long revision) {
                node.afterPass(Rights.this::beginBarrier);
                waiters.forEach(waiter -> waiter.onApplied(revision));
            }

            @Override
            public void onFailure(EtcdException failure) {
                node.afterPass(Rights.this::beginBarrier);
                waiters.forEach(waiter -> waiter.onFailure(failure));
            }
        });
    }
}
