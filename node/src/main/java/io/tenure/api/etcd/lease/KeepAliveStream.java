package io.tenure.api.etcd.lease;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.exchange.ClientStream;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.View;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.client.logic.value.Result;
import io.tenure.kv.store.Versions;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Needs;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Renews the leases of one LeaseKeepAlive call, many at a time, and responds in the order of the requests. */
public final class KeepAliveStream extends ClientStream {
    /** Further requests wait in the transport. */
    public static final int IN_FLIGHT_MAX = 1000;

    private static final int RENEWAL_BYTES = 256;
    private static final long PATIENCE_MILLIS_MIN = 1_000;
    private static final long PATIENCE_MILLIS_MAX = 60_000;
    private static final long UNANSWERED = -1;

    private final LocalNode node;
    private final Rights rights;
    private final Barriers barriers;
    private final Headers headers;
    private final ArrayDeque<Renewal> renewals = new ArrayDeque<>();

    public KeepAliveStream(
            Call call, Set<ClientStream> open, LocalNode node, Rights rights, Barriers barriers, Headers headers) {
        super(call, open);
        this.node = node;
        this.rights = rights;
        this.barriers = barriers;
        this.headers = headers;
    }

    @Override
    public void onRequest(Message request) {
        if (!call.tryHold(RENEWAL_BYTES)) {
            fail(EtcdException.tooManyRequests());
            return;
        }
        Renewal renewal = new Renewal(((LeaseId) request).getID());
        renewals.add(renewal);
        renewal.attempt(node.store().appliedIndex(), false);
        proceed();
    }

    @Override
    protected void proceed() {
        while (!renewals.isEmpty() && renewals.element().ttlSeconds != UNANSWERED) {
            Renewal done = renewals.remove();
            call.release(RENEWAL_BYTES);
            call.send(LeaseResponse.newBuilder()
                    .setHeader(headers.newest())
                    .setID(done.id)
                    .setTTL(done.ttlSeconds)
                    .build());
        }
        if (renewals.isEmpty() && hasInputEnded()) {
            finish();
        } else {
            setPaused(renewals.size() >= IN_FLIGHT_MAX || !call.isWritable());
        }
    }

    @Override
    protected void onOver() {
        renewals.clear();
    }

    @Override
    public boolean showsKeys() {
        return false;
    }

    /** Every fault ends the stream as unavailable, because a holder gives up its lease if it is told a TTL of 0. */
    private final class Renewal implements Waiter {
        private final long id;
        private final long sinceNanos = node.nanoTime();
        private long patienceMillis = PATIENCE_MILLIS_MIN;
        private long ttlSeconds = UNANSWERED;
        private boolean hasTimer;

        Renewal(long id) {
            this.id = id;
        }

        /**
         * This node may not have applied the grant yet, so only a state after a barrier proves that a lease is gone.
         */
        void attempt(long applied, boolean followsBarrier) {
            byte[] lease;
            try {
                lease = new View(node.store(), applied).findLease(id);
            } catch (Versions.GoneException e) {
                askBarrier();
                return;
            }
            long ttlMillis = View.ttlMillisOf(lease);
            if (ttlMillis > 0 && mayRenew(lease, followsBarrier)) {
                renew(KeyValue.revision(lease), ttlMillis);
            } else if (!followsBarrier) {
                askBarrier();
            } else {
                answer(0); // An error for another user's lease would also end the renewals of the caller's own.
            }
        }

        private boolean mayRenew(byte[] lease, boolean isFinal) {
            Needs needs = rights.toUse(lease, call.caller());
            return isFinal
                    ? rights.check(call.caller(), EtcdMethod.LEASE_KEEP_ALIVE, needs)
                    : rights.allow(call.caller(), needs);
        }

        private void renew(long revision, long ttlMillis) {
            patienceMillis = Math.min(Math.max(ttlMillis / 3, PATIENCE_MILLIS_MIN), PATIENCE_MILLIS_MAX);
            // The guard keeps a delayed copy from touching a later lease with this ID.
            TransactionRequest renewal = TransactionRequest.newBuilder()
                    .setUsesHiddenKeys(true)
                    .addConditions(
                            KeyCondition.newBuilder().setKey(LeaseKeys.of(id)).setRevision(revision))
                    .addSteps(Leases.step(StepKind.EXPIRE, id)
                            .setKeeps(true)
                            .setMillisFromNow(Leases.storedMillis(ttlMillis)))
                    .build();
            node.renew(Barriers.PORT, renewal, (int) Math.max(1, leftMillis()), result -> {
                if (!(result instanceof Result.Evaluated done)) {
                    fail(EtcdException.timedOut());
                } else if (done.reply().getHeld()) {
                    answer(ttlMillis / 1000);
                } else {
                    // An expired lease stays in the store until the leader has deleted it.
                    node.schedule(Leases.ENDING_PAUSE_MILLIS, this::askBarrier);
                }
            });
        }

        private void askBarrier() {
            if (!hasTimer) {
                watchTime();
            }
            if (!isOver()) {
                barriers.awaitAll(this);
            }
        }

        /** A barrier is shared, so its own timeout is too long for this renewal. */
        private void watchTime() {
            hasTimer = true;
            if (ttlSeconds != UNANSWERED || isOver()) {
                return;
            }
            if (leftMillis() <= 0) {
                fail(EtcdException.timedOut());
            } else {
                node.schedule(Math.min(leftMillis(), PATIENCE_MILLIS_MIN), this::watchTime);
            }
        }

        private long leftMillis() {
            return patienceMillis - TimeUnit.NANOSECONDS.toMillis(node.nanoTime() - sinceNanos);
        }

        private void answer(long seconds) {
            ttlSeconds = seconds;
            proceed();
        }

        @Override
        public void onApplied(long revision) {
            if (!isOver()) {
                attempt(revision, true);
            }
        }

        @Override
        public void onFailure(EtcdException failure) {
            fail(EtcdException.timedOut());
        }
    }
}
