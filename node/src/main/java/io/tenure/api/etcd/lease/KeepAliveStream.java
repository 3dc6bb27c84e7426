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
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Needs;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Renews the leases of one LeaseKeepAlive call, many at a time. It responds in the order of the requests, as etcd does,
 * but lets the others overtake a slow renewal. Clients match responses by the lease's ID.
 */
public final class KeepAliveStream extends ClientStream {
    /** Further requests wait in the transport. */
    public static final int IN_FLIGHT_MAX = 1000;

    private static final int RENEWAL_BYTES = 256;
    private static final long PATIENCE_MILLIS_MIN = 1_000;
    private static final long PATIENCE_MILLIS_MAX = 60_000;
    private static final long UNANSWERED = -1;

    private static final long OVERTAKE_MILLIS = 200;

    /** A request that a full disk keeps refusing would stop the node's session from numbering later ones. */
    private static final long FIRST_ATTEMPT_MILLIS = 1_000;

    private static final long REFUSED_PAUSE_MILLIS = 250;

    private final LocalNode node;
    private final Rights rights;
    private final Barriers barriers;
    private final Headers headers;
    private final ArrayDeque<Renewal> inOrder = new ArrayDeque<>();

    /** The renewals that a full disk has refused, by their lease. */
    private final Map<Long, Renewal> refused = new HashMap<>();

    private int inFlightCount;
    private boolean isOvertakingDue;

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
        long id = ((LeaseId) request).getID();
        if (refused.containsKey(id)) {
            // Go's client repeats a renewal twice a second, which would fill the stream.
            refused.get(id).isRepeated = true;
        } else {
            begin(id);
            proceed();
        }
    }

    private void begin(long id) {
        if (!call.tryHold(RENEWAL_BYTES)) {
            fail(EtcdException.tooManyRequests());
            return;
        }
        Renewal renewal = new Renewal(id);
        inFlightCount++;
        inOrder.add(renewal);
        renewal.attempt(node.store().appliedIndex(), false);
    }

    @Override
    protected void proceed() {
        while (!inOrder.isEmpty()) {
            Renewal first = inOrder.element();
            if (first.ttlSeconds != UNANSWERED) {
                respond(inOrder.remove());
            } else if (first.waitedMillis() >= OVERTAKE_MILLIS) {
                inOrder.remove().isOvertaken = true;
            } else {
                proceedIn(OVERTAKE_MILLIS - first.waitedMillis());
                break;
            }
        }
        if (inFlightCount == 0 && hasInputEnded()) {
            finish();
        } else {
            setPaused(inFlightCount >= IN_FLIGHT_MAX || !call.isWritable());
        }
    }

    private void proceedIn(long millis) {
        if (!isOvertakingDue && inOrder.size() > 1) {
            isOvertakingDue = true;
            node.schedule(millis, () -> {
                isOvertakingDue = false;
                proceed();
            });
        }
    }

    private void respond(Renewal done) {
        inFlightCount--;
        call.release(RENEWAL_BYTES);
        call.send(LeaseResponse.newBuilder()
                .setHeader(headers.newest())
                .setID(done.id)
                .setTTL(done.ttlSeconds)
                .build());
    }

    @Override
    protected void onOver() {
        inOrder.clear();
        refused.clear();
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
        private boolean isOvertaken;
        private boolean isRepeated;

        Renewal(long id) {
            this.id = id;
        }

        /**
         * This node may not have applied the grant yet, so only a state after a barrier proves that a lease is gone.
         */
        void attempt(long applied, boolean followsBarrier) {
            byte[] lease;
            boolean mayRenew;
            try {
                lease = new View(node.store(), applied).findLease(id);
                mayRenew = View.ttlMillisOf(lease) > 0 && mayRenew(lease, applied, followsBarrier);
            } catch (Versions.GoneException e) {
                askBarrier();
                return;
            }
            if (mayRenew) {
                renew(KeyValue.revision(lease), View.ttlMillisOf(lease), FIRST_ATTEMPT_MILLIS);
            } else if (!followsBarrier) {
                askBarrier();
            } else {
                answer(0); // An error for another user's lease would also end the renewals of the caller's own.
            }
        }

        private boolean mayRenew(byte[] lease, long applied, boolean isFinal) {
            if (Rights.hasAll(call.caller())) {
                return true;
            }
            Needs needs =
                    rights.of(lease, applied).toRenew(call.caller().identity().user());
            return isFinal
                    ? rights.check(call.caller(), EtcdMethod.LEASE_KEEP_ALIVE, needs)
                    : rights.allow(call.caller(), needs);
        }

        private void renew(long revision, long ttlMillis, long attemptMillis) {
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
            node.renew(Barriers.PORT, renewal, (int) Math.max(1, Math.min(attemptMillis, leftMillis())), result -> {
                if (result instanceof Result.Failed failed) {
                    onRefused(failed, revision, ttlMillis, attemptMillis);
                } else if (((Result.Evaluated) result).reply().getHeld()) {
                    answer(ttlMillis / 1000);
                } else {
                    // An expired lease stays in the store until the leader has deleted it.
                    node.schedule(Leases.ENDING_PAUSE_MILLIS, this::askBarrier);
                }
            });
        }

        private void onRefused(Result.Failed failed, long revision, long ttlMillis, long attemptMillis) {
            if (isOver() || leftMillis() <= 0) {
                fail(EtcdException.timedOut());
            } else if (failed.refusal() == Outcome.DISK_FULL) {
                refused.putIfAbsent(id, this);
                node.schedule(
                        Math.min(REFUSED_PAUSE_MILLIS, leftMillis()),
                        () -> renew(revision, ttlMillis, FIRST_ATTEMPT_MILLIS));
            } else if (attemptMillis == FIRST_ATTEMPT_MILLIS) {
                renew(revision, ttlMillis, PATIENCE_MILLIS_MAX);
            } else {
                fail(EtcdException.timedOut());
            }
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
            return patienceMillis - waitedMillis();
        }

        long waitedMillis() {
            return TimeUnit.NANOSECONDS.toMillis(node.nanoTime() - sinceNanos);
        }

        private void answer(long seconds) {
            if (isOver()) {
                return;
            }
            ttlSeconds = seconds;
            if (isOvertaken) {
                respond(this);
            }
            if (refused.remove(id, this) && isRepeated) {
                begin(id); // A holder counts its TTL from its last request.
            }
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
