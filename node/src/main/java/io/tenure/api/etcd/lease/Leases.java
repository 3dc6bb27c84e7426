package io.tenure.api.etcd.lease;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.keys.RangeReader;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseLeasesResponse;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.state.AppliedWaits;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Records;
import io.tenure.api.etcd.state.View;
import io.tenure.client.logic.value.Result;
import io.tenure.kv.store.RangeAt;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Caller;
import io.tenure.security.LeaseRights;
import io.tenure.security.Needs;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Serves the calls for leases, except renewals. A lease is a hidden key with a TTL, as {@link LeaseKeys} describes. */
public final class Leases {
    /** The pause between two looks at a lease whose keys the leader is deleting. */
    static final int ENDING_PAUSE_MILLIS = 20;

    /** The most memory for the names of one lease's keys, which are listed in one step. */
    private static final int KEY_LIST_BYTES_MAX = 16 << 20;

    private final LocalNode node;
    private final Barriers barriers;
    private final AppliedWaits waits;
    private final Headers headers;
    private final LeaseLimit limit;
    private final Revocations revocations;
    private final Rights rights;

    public Leases(LocalNode node, Rights rights, Barriers barriers, AppliedWaits waits, Headers headers) {
        this.node = node;
        this.barriers = barriers;
        this.waits = waits;
        this.headers = headers;
        limit = new LeaseLimit(node, waits);
        revocations = new Revocations(node);
        this.rights = rights;
    }

    /** A step for a lease's key. */
    static KeyStep.Builder step(StepKind kind, long id) {
        return KeyStep.newBuilder().setKind(kind).setKey(LeaseKeys.of(id));
    }

    /** etcd allows TTLs of 285 years, but a key's TTL ends at 100. */
    static long storedMillis(long ttlMillis) {
        return Math.min(ttlMillis, Limits.TTL_MILLIS_MAX);
    }

    public void grant(LeaseGrantRequest request, Exchange exchange) {
        if (request.getTTL() > LeaseKeys.TTL_MILLIS_MAX / 1000) {
            throw new EtcdException(StatusCode.OUT_OF_RANGE, "too large lease TTL");
        }
        if (Rights.hasAll(exchange.caller())) {
            create(request, exchange);
        } else {
            // The leader sees only the port as the caller, so this node must know the newest users.
            exchange.require(
                    Rights.SOME_WRITES, () -> barriers.awaitAll(exchange.then(now -> create(request, exchange))));
        }
    }

    private void create(LeaseGrantRequest request, Exchange exchange) {
        long seconds = Math.max(request.getTTL(), LeaseKeys.TTL_MILLIS_MIN / 1000);
        long id = request.getID() != 0 ? request.getID() : Math.max(1, node.randomLong() >>> 1);
        String owner = rights.ownerOf(exchange.caller());
        TransactionRequest.Builder create = TransactionRequest.newBuilder()
                .addConditions(
                        KeyCondition.newBuilder().setKey(LeaseKeys.of(id)).setPresent(false))
                .addSteps(step(StepKind.SET, id)
                        .setValue(LeaseKeys.value(seconds, owner))
                        .setMillisFromNow(storedMillis(1000 * seconds)));
        send(create, limit.admit(exchange.caller().address(), id), exchange, done -> {
            if (!done.reply().getHeld()) {
                throw new EtcdException(StatusCode.FAILED_PRECONDITION, "lease already exists");
            }
            exchange.respond(LeaseResponse.newBuilder()
                    .setHeader(headers.at(done.index()))
                    .setID(id)
                    .setTTL(seconds)
                    .build());
        });
    }

    /**
     * Checks the caller's rights to a lease, and continues with a transaction that holds only while the ID still names
     * that lease, or none. Keys may be attached meanwhile, so the leader checks a revocation again.
     */
    private void ifAllowed(
            long id,
            BiFunction<LeaseRights, String, Needs> needs,
            Exchange exchange,
            Consumer<TransactionRequest.Builder> then) {
        if (Rights.hasAll(exchange.caller())) {
            then.accept(TransactionRequest.newBuilder());
            return;
        }
        barriers.awaitAll(exchange.then(now -> {
            byte[] lease = new View(node.store(), now).findLease(id);
            String user = exchange.caller().identity().user();
            KeyCondition.Builder same = KeyCondition.newBuilder().setKey(LeaseKeys.of(id));
            if (lease == null) {
                exchange.check(Rights.IDENTITY);
                same.setPresent(false);
            } else {
                exchange.check(needs.apply(rights.of(lease, now), user));
                same.setRevision(KeyValue.revision(lease));
            }
            then.accept(TransactionRequest.newBuilder().addConditions(same).setLeaseUser(user));
        }));
    }

    public void revoke(LeaseId request, Exchange exchange) {
        long id = request.getID();
        ifAllowed(
                id,
                LeaseRights::toUse,
                exchange,
                guarded -> revocations.admit(id, exchange, always -> revoke(id, guarded, always, exchange)));
    }

    private void revoke(long id, TransactionRequest.Builder guarded, Consumer<Result> always, Exchange exchange) {
        long dueNanos = node.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LocalNode.TIMEOUT_MILLIS);
        send(guarded.addSteps(step(StepKind.DELETE, id)), always, exchange, done -> {
            boolean wasFound = done.reply().getChanged();
            if (wasFound) {
                exchange.onWritten();
            }
            // If the guard has failed, a later lease may have this ID, and its end must not be awaited.
            long revokedAt = done.reply().getHeld()
                    ? done.index()
                    : guarded.getConditions(0).getRevision();
            waits.await(
                    done.index(),
                    exchange.then(applied -> awaitEnd(id, revokedAt, dueNanos, exchange, revision -> {
                        if (!wasFound) {
                            throw EtcdException.leaseNotFound();
                        }
                        exchange.respond(headers.only(revision));
                    })));
        });
    }

    /** Continues once the last key of a revoked lease is gone, which can take several entries. */
    private void awaitEnd(long id, long revokedAt, long dueNanos, Exchange exchange, LongConsumer then) {
        waits.await(revokedAt, exchange.then(now -> {
            byte[] lease = new View(node.store(), now).findLease(id);
            if (lease == null || KeyValue.createRevision(lease) > revokedAt) {
                then.accept(wasDeletedAt(id, revokedAt) ? revokedAt : now);
            } else if (node.nanoTime() - dueNanos >= 0) {
                throw EtcdException.timedOut();
            } else {
                exchange.later(ENDING_PAUSE_MILLIS, () -> awaitEnd(id, revokedAt, dueNanos, exchange, then));
            }
        }));
    }

    private boolean wasDeletedAt(long id, long revision) {
        return node.store().versions().base() <= revision && new View(node.store(), revision).findLease(id) == null;
    }

    public void timeToLive(LeaseTimeToLiveRequest request, Exchange exchange) {
        ifAllowed(request.getID(), LeaseRights::toInspect, exchange, guarded -> timeToLive(request, guarded, exchange));
    }

    private void timeToLive(LeaseTimeToLiveRequest request, TransactionRequest.Builder guarded, Exchange exchange) {
        long id = request.getID();
        KeyStep.Builder get = step(StepKind.GET, id).setReturnPrevious(true);
        send(guarded.clearLeaseUser().addSteps(get), exchange, done -> {
            if (done.reply().getForgotten()) {
                throw EtcdException.timedOut();
            }
            KeyVersion lease =
                    done.reply().getHeld() ? done.reply().getSteps(0).getPrevious() : KeyVersion.getDefaultInstance();
            long grantedMillis = LeaseKeys.ttlMillisIn(lease.getValue());
            LeaseTimeToLiveResponse.Builder response =
                    LeaseTimeToLiveResponse.newBuilder().setID(id).setTTL(-1);
            if (grantedMillis > 0) {
                long passedMillis = storedMillis(grantedMillis)
                        - (lease.getDeadlineMillis() - done.reply().getTimeMillis());
                // Some time has always passed, so etcd never reports the whole TTL.
                long leftMillis = grantedMillis - Math.max(1, passedMillis);
                // An overdue lease can still be renewed, but clients take -1 for "gone".
                response.setGrantedTTL(grantedMillis / 1000).setTTL(Math.max(0, leftMillis) / 1000);
            }
            if (grantedMillis > 0 && request.getKeys()) {
                waits.await(done.index(), exchange.then(now -> respondWithKeys(response, now, exchange)));
            } else {
                exchange.respond(response.setHeader(headers.at(done.index())).build());
            }
        });
    }

    private void respondWithKeys(LeaseTimeToLiveResponse.Builder response, long now, Exchange exchange) {
        List<byte[]> keys = RangeAt.keysOfLease(node.store(), response.getID(), now, KEY_LIST_BYTES_MAX);
        if (keys == null) {
            throw new EtcdException(StatusCode.RESOURCE_EXHAUSTED, "the lease has too many keys to list them");
        }
        exchange.hold(keys.stream()
                .mapToLong(key -> key.length + Records.OVERHEAD_BYTES)
                .sum());
        keys.forEach(key -> response.addKeys(UnsafeByteOperations.unsafeWrap(key)));
        // Other users may have attached keys since the check.
        exchange.check(Needs.toRead(response.getKeysList()));
        exchange.respond(response.setHeader(headers.at(now)).build());
    }

    /** Lists the leases that the caller may inspect. */
    public void list(Exchange exchange) {
        Caller caller = exchange.caller();
        barriers.awaitAll(exchange.then(now -> {
            exchange.check(Rights.IDENTITY);
            KeyInterval all = KeyInterval.ofPrefix(LeaseKeys.PREFIX.toByteArray());
            RangeReader reader = new RangeReader(exchange, new View(node.store(), now), all, true, false);
            LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
            Predicate<TurnBudget> addPage = budget -> {
                List<byte[]> page = reader.next(RangeReader.PAGE_KEYS, budget);
                if (page != null) {
                    exchange.hold((long) page.size() * Records.OVERHEAD_BYTES);
                    for (byte[] lease : page) {
                        if (View.ttlMillisOf(lease) > 0 && mayInspect(caller, lease)) {
                            long id = LeaseKeys.idOf(lease, KeyValue.keyStart(), KeyValue.valueStart(lease));
                            response.addLeases(LeaseId.newBuilder().setID(id));
                        }
                    }
                }
                return page == null;
            };
            exchange.work(
                    addPage,
                    () -> exchange.respond(response.setHeader(headers.at(now)).build()));
        }));
    }

    /** It takes the newest keys, because older ones would cost each lease a longer search of the ring. */
    private boolean mayInspect(Caller caller, byte[] lease) {
        return Rights.hasAll(caller)
                || rights.allow(
                        caller,
                        rights.of(lease, node.store().appliedIndex())
                                .toInspect(caller.identity().user()));
    }

    private void send(TransactionRequest.Builder transaction, Exchange exchange, Consumer<Result.Evaluated> then) {
        send(transaction, result -> {}, exchange, then);
    }

    /** {@code always} gets the result even if the call is over by then. */
    private void send(
            TransactionRequest.Builder transaction,
            Consumer<Result> always,
            Exchange exchange,
            Consumer<Result.Evaluated> then) {
        node.transact(
                // The leader audits a refused revocation under this address.
                new Caller(Barriers.PORT.port(), exchange.caller().address(), Barriers.PORT.identity()),
                transaction.setUsesHiddenKeys(true).build(),
                LocalNode.TIMEOUT_MILLIS,
                always.andThen(exchange.onResult(Result.Evaluated.class, then)));
    }
}
