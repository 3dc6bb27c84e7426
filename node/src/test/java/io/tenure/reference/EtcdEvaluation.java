package io.tenure.reference;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.DeleteRangeResponse;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseLeasesResponse;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.PutResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.ResponseOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.protocol.proto.KeyVersion;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What etcd does with one request at one revision of a {@link Store}, which stays unchanged. The writes get the next
 * revision. A {@code LeaseId} is a revocation, and an {@code EmptyRequest} lists the leases.
 */
public final class EtcdEvaluation {
    private static final long LEASE_SECONDS_MIN = 2;

    /** The revisions that a Range may name. */
    public record Bounds(long oldest, long newest) {}

    private final Store model;
    private final long revision;
    private final Bounds readable;
    private final NavigableMap<ByteString, Kv> before;
    private final NavigableMap<ByteString, Kv> keys;
    private final Store.Change change = new Store.Change();
    private final Set<ByteString> keepingLifetime = new HashSet<>();
    private final EtcdReply reply;
    private ByteString rangeStart;

    public EtcdEvaluation(Store model, Message request, long revision) {
        this(model, request, revision, new Bounds(model.compactedAt(revision), revision));
    }

    public EtcdEvaluation(Store model, Message request, long revision, Bounds readable) {
        this.model = model;
        this.revision = revision;
        this.readable = readable;
        before = model.keysAt(revision);
        keys = new TreeMap<>(before);
        reply = EtcdRules.refusal(request).or(() -> refusal(request)).orElseGet(() -> EtcdReply.of(run(request)));
    }

    public EtcdReply reply() {
        return reply;
    }

    public Store.Change change() {
        return change;
    }

    /** Returns the change with the lifetimes. Only a put with {@code ignore_lease} keeps a TTL. */
    public Effect effect() {
        Map<ByteString, KeyVersion> after = new LinkedHashMap<>();
        for (Event event : change.events()) {
            Kv kv = event.getKv();
            long deadline = keepingLifetime.contains(kv.getKey())
                    ? model.version(kv.getKey(), revision).getDeadlineMillis()
                    : -1000 * model.leaseSeconds(kv.getLease(), revision);
            KeyVersion.Builder version = KeyVersion.newBuilder();
            if (event.getType() == Event.EventType.PUT) {
                version.setValue(kv.getValue())
                        .setRevision(revision + 1)
                        .setLease(kv.getLease())
                        .setDeadlineMillis(deadline);
            }
            after.put(kv.getKey(), version.build());
        }
        return new Effect(after, change.leaseSeconds(), change.compactions(), rangeStart);
    }

    private Optional<EtcdReply> refusal(Message request) {
        return switch (request) {
            case RangeRequest range -> range.getRevision() > 0 ? unreadable(range) : Optional.empty();
            case PutRequest put -> missingLease(put).or(() -> missingKey(put));
            case TxnRequest txn ->
                chosen(txn, PutRequest.class)
                        .flatMap(put -> missingKey(put).or(() -> missingLease(put)).stream())
                        .findFirst()
                        .or(() -> chosen(txn, RangeRequest.class)
                                .flatMap(range -> unreadable(range).stream())
                                .findFirst());
            case CompactionRequest compaction ->
                errorIf(compaction.getRevision() <= readable.oldest(), EtcdReply.COMPACTED)
                        .or(() -> errorIf(compaction.getRevision() > readable.newest(), EtcdReply.FUTURE));
            case LeaseGrantRequest grant ->
                errorIf(exists(grant.getID()), EtcdReply.refusal("FAILED_PRECONDITION", "lease already exists"));
            default -> errorIf(request instanceof LeaseId lease && !exists(lease.getID()), EtcdReply.LEASE_NOT_FOUND);
        };
    }

    private boolean exists(long lease) {
        return model.leaseSeconds(lease, revision) > 0;
    }

    private Optional<EtcdReply> missingLease(PutRequest put) {
        return errorIf(put.getLease() != 0 && !exists(put.getLease()), EtcdReply.LEASE_NOT_FOUND);
    }

    private Optional<EtcdReply> missingKey(PutRequest put) {
        return errorIf(
                (put.getIgnoreValue() || put.getIgnoreLease()) && !before.containsKey(put.getKey()),
                EtcdReply.KEY_NOT_FOUND);
    }

    private Optional<EtcdReply> unreadable(RangeRequest range) {
        return errorIf(range.getRevision() > readable.newest(), EtcdReply.FUTURE)
                .or(() -> errorIf(
                        range.getRevision() != 0 && range.getRevision() < readable.oldest(), EtcdReply.COMPACTED))
                .or(() -> errorIf(
                        range.getRevision() > 0
                                && (model.meetsPartlyDeleted(range.getRevision(), range.getKey(), range.getRangeEnd())
                                        || model.meetsLeftOfLease(
                                                range.getRevision(), range.getKey(), range.getRangeEnd())),
                        EtcdReply.COMPACTED));
    }

    private static Optional<EtcdReply> errorIf(boolean fails, EtcdReply error) {
        return fails ? Optional.of(error) : Optional.empty();
    }

    /** Returns the operations of one type that a Txn runs, in their order. */
    private <T> Stream<T> chosen(TxnRequest txn, Class<T> type) {
        return branch(txn).stream()
                .map(EtcdRules::requestOf)
                .flatMap(each -> each instanceof TxnRequest nested
                        ? chosen(nested, type)
                        : Stream.of(each).filter(type::isInstance).map(type::cast));
    }

    private List<RequestOp> branch(TxnRequest txn) {
        return succeeds(txn) ? txn.getSuccessList() : txn.getFailureList();
    }

    private boolean succeeds(TxnRequest txn) {
        return txn.getCompareList().stream()
                .allMatch(compare -> holds(compare, select(before, compare.getKey(), compare.getRangeEnd())));
    }

    static boolean holds(Compare compare, List<Kv> found) {
        return found.isEmpty()
                ? compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, Kv.getDefaultInstance())
                : found.stream().allMatch(kv -> holds(compare, kv));
    }

    private static boolean holds(Compare compare, Kv kv) {
        int order = switch (compare.getTarget()) {
            case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
            case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
            case VALUE -> Store.ORDER.compare(kv.getValue(), compare.getValue());
            case LEASE -> Long.compare(kv.getLease(), compare.getLease());
            case UNRECOGNIZED -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
            case UNRECOGNIZED -> true;
        };
    }

    private static List<Kv> select(NavigableMap<ByteString, Kv> state, ByteString start, ByteString end) {
        return state.values().stream()
                .filter(kv -> Store.selects(start, end, kv.getKey()))
                .toList();
    }

    private ResponseHeader header() {
        return EtcdReply.header(change.events().isEmpty() ? revision : revision + 1);
    }

    private Message run(Message request) {
        return switch (request) {
            case RangeRequest range -> range(range);
            case PutRequest put -> put(put);
            case DeleteRangeRequest delete -> deleteRange(delete);
            case TxnRequest txn -> txn(txn).setHeader(header()).build();
            case CompactionRequest compaction -> {
                change.compactions().add(compaction.getRevision());
                yield HeaderResponse.newBuilder().setHeader(header()).build();
            }
            default -> runForLease(request);
        };
    }

    private Message runForLease(Message request) {
        if (request instanceof LeaseGrantRequest grant) {
            long seconds = Math.max(LEASE_SECONDS_MIN, grant.getTTL());
            change.leaseSeconds().put(grant.getID(), seconds);
            return LeaseResponse.newBuilder()
                    .setHeader(header())
                    .setID(grant.getID())
                    .setTTL(seconds)
                    .build();
        } else if (request instanceof LeaseId lease) {
            model.keysOfLease(lease.getID(), revision).forEach(this::delete);
            change.leaseSeconds().put(lease.getID(), 0L);
            return HeaderResponse.newBuilder().setHeader(header()).build();
        } else if (request instanceof LeaseTimeToLiveRequest lease) {
            return LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(header())
                    .setID(lease.getID())
                    .setTTL(exists(lease.getID()) ? 0 : -1)
                    .setGrantedTTL(model.leaseSeconds(lease.getID(), revision))
                    .addAllKeys(model.keysOfLease(lease.getKeys() ? lease.getID() : 0, revision).stream()
                            .map(Kv::getKey)
                            .toList())
                    .build();
        }
        LeaseLeasesResponse.Builder list = LeaseLeasesResponse.newBuilder().setHeader(header());
        model.leasesAt(revision).forEach(id -> list.addLeasesBuilder().setID(id));
        return list.build();
    }

    private TxnResponse.Builder txn(TxnRequest txn) {
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(EtcdReply.header(0)).setSucceeded(succeeds(txn));
        for (RequestOp op : branch(txn)) {
            ResponseOp.Builder result = response.addResponsesBuilder();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> result.setResponseRange(range(op.getRequestRange()));
                case REQUEST_PUT -> result.setResponsePut(put(op.getRequestPut()));
                case REQUEST_DELETE_RANGE -> result.setResponseDeleteRange(deleteRange(op.getRequestDeleteRange()));
                default -> result.setResponseTxn(txn(op.getRequestTxn()));
            }
        }
        return response;
    }

    private PutResponse put(PutRequest put) {
        Kv old = keys.get(put.getKey());
        rangeStart = null;
        Event event = Store.putEvent(
                revision + 1,
                put.getKey(),
                put.getIgnoreValue() ? old.getValue() : put.getValue(),
                put.getIgnoreLease() ? old.getLease() : put.getLease(),
                old);
        if (put.getIgnoreLease()) {
            keepingLifetime.add(put.getKey());
        }
        keys.put(put.getKey(), event.getKv());
        change.events().add(event);
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
        return (put.getPrevKv() && old != null ? response.setPrevKv(old) : response).build();
    }

    private DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
        List<Kv> found = select(keys, request.getKey(), request.getRangeEnd());
        rangeStart = change.events().isEmpty() ? request.getKey() : null;
        found.forEach(this::delete);
        return DeleteRangeResponse.newBuilder()
                .setHeader(header())
                .setDeleted(found.size())
                .addAllPrevKvs(request.getPrevKv() ? found : List.of())
                .build();
    }

    private void delete(Kv kv) {
        keys.remove(kv.getKey());
        change.events().add(Store.deleteEvent(revision + 1, kv));
    }

    private RangeResponse range(RangeRequest range) {
        List<Kv> all = select(
                range.getRevision() > 0 ? model.keysAt(range.getRevision()) : keys,
                range.getKey(),
                range.getRangeEnd());
        long limit = range.getLimit() > 0 ? Math.min(range.getLimit(), Integer.MAX_VALUE) : Integer.MAX_VALUE;
        // Without an order or a bound, etcd sorts only the first keys, whatever the target is.
        boolean readsAll = range.getSortOrder() != RangeRequest.SortOrder.NONE
                || (range.getMinModRevision()
                                | range.getMaxModRevision()
                                | range.getMinCreateRevision()
                                | range.getMaxCreateRevision())
                        != 0;
        List<Kv> sorted = all.stream()
                .limit(range.getCountOnly() ? 0 : readsAll ? all.size() : limit + 1)
                .filter(kv -> isWithin(kv.getModRevision(), range.getMinModRevision(), range.getMaxModRevision())
                        && isWithin(kv.getCreateRevision(), range.getMinCreateRevision(), range.getMaxCreateRevision()))
                .sorted(order(range))
                .map(kv -> range.getKeysOnly() ? kv.toBuilder().clearValue().build() : kv)
                .toList();
        return RangeResponse.newBuilder()
                .setHeader(header())
                .setCount(all.size())
                .setMore(sorted.size() > limit)
                .addAllKvs(sorted.stream().limit(limit).toList())
                .build();
    }

    private static boolean isWithin(long value, long min, long max) {
        return (min == 0 || value >= min) && (max == 0 || value <= max);
    }

    /** Ties stay in the order of their keys, which is what etcd's unstable sort does with up to 12 keys. */
    private static Comparator<Kv> order(RangeRequest range) {
        Comparator<Kv> ascending = switch (range.getSortTarget()) {
            case VERSION -> Comparator.comparingLong(Kv::getVersion);
            case CREATE -> Comparator.comparingLong(Kv::getCreateRevision);
            case MOD -> Comparator.comparingLong(Kv::getModRevision);
            case VALUE -> Comparator.comparing(Kv::getValue, Store.ORDER);
            default -> Comparator.comparing(Kv::getKey, Store.ORDER);
        };
        return switch (range.getSortOrder()) {
            case NONE, ASCEND -> ascending;
            case DESCEND -> ascending.reversed();
            case UNRECOGNIZED -> Comparator.comparing(Kv::getKey, Store.ORDER);
        };
    }
}
