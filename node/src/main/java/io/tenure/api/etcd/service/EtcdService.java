package io.tenure.api.etcd.service;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.ClientStream;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.exchange.WorkTurns;
import io.tenure.api.etcd.keys.Ranges;
import io.tenure.api.etcd.keys.Txns;
import io.tenure.api.etcd.lease.KeepAliveStream;
import io.tenure.api.etcd.lease.Leases;
import io.tenure.api.etcd.lock.ContenderKeys;
import io.tenure.api.etcd.lock.Elections;
import io.tenure.api.etcd.lock.InnerCalls;
import io.tenure.api.etcd.lock.LeaderObserver;
import io.tenure.api.etcd.lock.LockWait;
import io.tenure.api.etcd.proto.AlarmRequest;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.HashRequest;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.MoveLeaderRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.state.AppliedWaits;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.SyncState;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.api.etcd.watch.WatchRounds;
import io.tenure.api.etcd.watch.WatchStream;
import io.tenure.security.Identity;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Serves the calls of all clients of one node's etcd port. Confined to the port's loop. */
public final class EtcdService {
    /** The version of etcd that the port claims to be. kubeadm and Go's client refuse old ones. */
    public static final String VERSION = "3.7.0";

    private static final int TICK_MILLIS = 100;
    private static final int PROGRESS_MILLIS = 5_000;

    private final LocalNode node;
    private final MetricsPage metrics;
    private final Headers headers;
    private final SyncState sync;
    private final AppliedWaits waits;
    private final Barriers barriers;
    private final Rights rights;
    private final Logins logins;
    private final Ranges ranges;
    private final Txns txns;
    private final Leases leases;
    private final ContenderKeys contenders;
    private final Maintenance maintenance;
    private final WatchRounds watches;

    private final WorkTurns turns;
    private final Set<ClientStream> streams = new LinkedHashSet<>();

    /** The version of the users against which all streams have been checked. */
    private long checkedUsers;

    private boolean isSorting;

    public EtcdService(LocalNode node, MetricsPage metrics) {
        this.node = node;
        this.metrics = metrics;
        headers = new Headers(node);
        sync = new SyncState(node);
        waits = new AppliedWaits(node);
        barriers = new Barriers(node, waits, headers);
        rights = new Rights(node, barriers);
        logins = new Logins(node, rights, headers, this::openOrDivert);
        ranges = new Ranges(node, barriers, headers, sync);
        txns = new Txns(node, barriers, waits, headers, sync);
        leases = new Leases(node, rights, barriers, waits, headers);
        contenders = new ContenderKeys(node, headers);
        maintenance = new Maintenance(node, rights, headers, sync);
        watches = new WatchRounds(node, waits, headers, this::failAllStreams, this::checkRights);

        turns = new WorkTurns(node);
    }

    /** Starts the timers, and runs {@code onReady} after the first barrier. The port must not listen before that. */
    public void start(Runnable onReady) {
        repeat(TICK_MILLIS, this::onTick);
        repeat(PROGRESS_MILLIS, () -> streams.forEach(ClientStream::onProgressDue));
        barriers.awaitAll(new Waiter() {
            @Override
            public void onApplied(long revision) {
                onReady.run();
            }

            @Override
            public void onFailure(EtcdException failure) {
                node.schedule(TICK_MILLIS, () -> barriers.awaitAll(this));
            }
        });
    }

    /** Runs a task once no Lock or Campaign call has a key to delete. A node that stops must wait for that. */
    public void whenLockCallsHaveLeft(Runnable task) {
        contenders.whenNoneIsLeft(task);
    }

    private void repeat(int periodMillis, Runnable task) {
        node.schedule(periodMillis, () -> {
            repeat(periodMillis, task);
            task.run();
        });
    }

    /** Sorts the blocks of the ring that searches need, one in each pass. */
    private void sortRing() {
        isSorting = node.store().versions().sortNextBlock();
        if (isSorting) {
            node.schedule(0, this::sortRing);
        }
    }

    private void failAllStreams() {
        List.copyOf(streams).forEach(stream -> stream.fail(EtcdException.timedOut()));
    }

    /**
     * Ends the streams whose callers have lost a right. After {@code Unavailable}, a client opens its watches again, so
     * it loses only the forbidden ones.
     */
    private void checkRights() {
        long version = node.access().users().version();
        if (version != checkedUsers) {
            checkedUsers = version;
            streams.stream()
                    .filter(stream -> !rights.allow(stream.call.caller(), stream.needs()))
                    .toList()
                    .forEach(stream ->
                            stream.fail(new EtcdException(StatusCode.UNAVAILABLE, "the caller's rights have changed")));
        }
    }

    private void onTick() {
        checkRights();
        sync.onTick();
        waits.onTick();
        if (!isSorting) {
            sortRing();
        }
        if (divertsClients()) {
            for (ClientStream stream : List.copyOf(streams)) {
                EtcdException refusal = refusal(stream.call, stream.showsKeys() || isUser(stream.call));
                if (refusal != null) {
                    stream.fail(refusal);
                } else if ((stream.showsKeys() && !stream.call.needsLeader()) ? sync.isStranded() : sync.isCutOff()) {
                    stream.fail(EtcdException.cutOff());
                }
            }
        }
    }

    /** Begins a call. It sends nothing and does not end the call before it returns. */
    public Call.Listener open(EtcdMethod method, Call call) {
        if (method == EtcdMethod.HEALTH_CHECK || method == EtcdMethod.HEALTH_WATCH) {
            // As in etcd, it needs no leader, because liveness probes use it.
            return new HealthCall(
                    node,
                    call,
                    method.streamsResponses(),
                    () -> whyUnhealthy(false).isEmpty());
        }
        return method == EtcdMethod.METRICS && metrics.isOpen()
                ? metrics.serve(call, rights)
                : logins.admit(method, call);
    }

    private Call.Listener openOrDivert(EtcdMethod method, Call call) {
        if (method == EtcdMethod.METRICS) {
            return metrics.serve(call, rights);
        }
        return divertsClients() && refusal(call, false) == null
                ? new DivertedCall(method, call, sync.isBehind(), () -> openAdmitted(method, call))
                : openAdmitted(method, call);
    }

    private Call.Listener openAdmitted(EtcdMethod method, Call call) {
        EtcdException refusal = refusal(call, method == EtcdMethod.WATCH || (method.streamsRequests() && isUser(call)));
        if (refusal != null) {
            return request -> call.end(refusal.code(), refusal.getMessage());
        }
        return switch (method) {
            case WATCH -> new WatchStream(call, streams, node, rights, watches, barriers, headers);
            case LEASE_KEEP_ALIVE -> new KeepAliveStream(call, streams, node, rights, barriers, headers);
            case LOCK, CAMPAIGN -> new LockWait(contenders, innerCalls(call));
            case UNLOCK, PROCLAIM, LEADER, RESIGN -> request -> Elections.serve(method, request, innerCalls(call));
            case OBSERVE -> new LeaderObserver(innerCalls(call));
            default ->
                new Exchange(
                        node, rights, turns, method, call, (request, exchange) -> serve(method, request, exchange));
        };
    }

    private InnerCalls innerCalls(Call call) {
        return new InnerCalls(node, call, this::openAdmitted);
    }

    /** A node that is behind would renew the leases of a user who has been removed. */
    private static boolean isUser(Call call) {
        return call.caller().identity().kind() == Identity.Kind.USER;
    }

    /** Returns why this node cannot serve a call now, or null. */
    private EtcdException refusal(Call call, boolean needsCurrentData) {
        return refusal(call.needsLeader(), needsCurrentData);
    }

    private EtcdException refusal(boolean needsLeader, boolean needsCurrentData) {
        // While a snapshot is loaded, the format is not known.
        if (!node.store().format().isLatest() && node.store().appliedIndex() >= 0) {
            return new EtcdException(StatusCode.UNAVAILABLE, "the cluster is starting or being upgraded; try again");
        } else if (needsLeader && sync.isLeaderless()) {
            return EtcdException.noLeader();
        }
        return needsCurrentData && sync.isBehind() ? EtcdException.behind() : null;
    }

    private void serve(EtcdMethod method, Message request, Exchange exchange) {
        switch (method) {
            case RANGE -> ranges.range((RangeRequest) request, exchange);
            case RANGE_STREAM -> ranges.rangeStream((RangeRequest) request, exchange);
            case PUT -> txns.put((PutRequest) request, exchange);
            case DELETE_RANGE -> txns.deleteRange((DeleteRangeRequest) request, exchange);
            case TXN -> txns.txn((TxnRequest) request, exchange);
            case COMPACT -> ranges.compact((CompactionRequest) request, exchange);
            case LEASE_GRANT -> leases.grant((LeaseGrantRequest) request, exchange);
            case LEASE_REVOKE -> leases.revoke((LeaseId) request, exchange);
            case LEASE_TIME_TO_LIVE -> leases.timeToLive((LeaseTimeToLiveRequest) request, exchange);
            case LEASE_LEASES -> leases.list(exchange);
            case MEMBER_LIST -> maintenance.memberList((MemberListRequest) request, exchange);
            case STATUS -> maintenance.status(exchange);
            case ALARM -> maintenance.alarm((AlarmRequest) request, exchange);
            case DEFRAGMENT -> exchange.respond(HeaderResponse.getDefaultInstance());
            case AUTHENTICATE -> logins.authenticate((AuthenticateRequest) request, exchange);
            case AUTH_STATUS -> maintenance.authStatus(exchange);
            case MOVE_LEADER -> maintenance.moveLeader((MoveLeaderRequest) request, exchange);
            case HASH -> new ReplicaHash(node, barriers, headers, (HashRequest) request, exchange).begin();
            case SNAPSHOT -> new SnapshotStream(node, barriers, headers, exchange).begin();
            default ->
                throw Refusals.of(
                        method, request, node.cluster().members().current().members());
        }
    }

    /** Returns the reason for which {@code /health} fails, or an empty text. */
    public String whyUnhealthy(boolean needsLeader) {
        EtcdException refusal = refusal(needsLeader, true);
        if (refusal == null && needsLeader && sync.isCutOff()) {
            refusal = EtcdException.cutOff();
        }
        return refusal == null ? "" : refusal.getMessage();
    }

    /** Whether this node has the alarm {@code NOSPACE}, which ends by itself once there is space again. */
    public boolean isFull() {
        return node.isFull();
    }

    /** Whether this node is a member without a vote. */
    public boolean isLearner() {
        return maintenance.isLearner();
    }

    /** The size of the largest request. */
    public int messageBytesMax() {
        return node.writeBytesMax() + Call.MESSAGE_SPARE_BYTES;
    }

    /** Whether this node sends its clients to other nodes, because it is behind or cut off. */
    public boolean divertsClients() {
        return sync.isBehind() || sync.isCutOff();
    }

    /** The open watches, including those of calls that wait for a lock. */
    public int watchCount() {
        return streams.stream().mapToInt(ClientStream::watchCount).sum();
    }
}
