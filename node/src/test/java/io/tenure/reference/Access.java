package io.tenure.reference;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseLeasesResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What a user may do at one revision. A request needs the rights for all its parts, also for those that do not run. */
public record Access(Store store, long revision, User user) {
    /** Whether the user may send a transaction, or one of etcd's requests. */
    public boolean allows(Message request) {
        return switch (request) {
            case TransactionRequest txn ->
                Stream.concat(txn.getConditionsList().stream(), txn.getStepsList().stream())
                        .allMatch(this::allows);
            case KeyCondition condition -> user.mayRead(Scans.comparedBy(condition));
            case KeyStep step -> step.getConditionsList().stream().allMatch(this::allows) && allowsKeys(step);
            case TxnRequest txn ->
                Stream.concat(txn.getCompareList().stream(), EtcdRules.operations(txn))
                        .allMatch(this::allows);
            case Compare compare -> user.mayRead(Scans.ofEtcd(compare.getKey(), compare.getRangeEnd()));
            case RangeRequest range -> user.mayRead(Scans.ofEtcd(range.getKey(), range.getRangeEnd()));
            case WatchCreateRequest watch -> user.mayRead(Scans.ofEtcd(watch.getKey(), watch.getRangeEnd()));
            case PutRequest put -> user.mayWrite(put.getKey());
            case DeleteRangeRequest delete -> user.mayWrite(Scans.ofEtcd(delete.getKey(), delete.getRangeEnd()));
            case CompactionRequest _ -> user.mayWrite(KeySpan.getDefaultInstance());
            case LeaseGrantRequest _ -> !user.writePrefixes().isEmpty();
            case LeaseId revocation -> mayUse(revocation.getID());
            case LeaseTimeToLiveRequest lease -> maySee(lease.getID());
            default -> true;
        };
    }

    /** Returns a reply as this user gets it. A list of leases has only those that the user may see. */
    public EtcdReply visible(EtcdReply reply) {
        return reply.response() instanceof LeaseLeasesResponse list
                ? EtcdReply.of(list.toBuilder()
                        .clearLeases()
                        .addAllLeases(list.getLeasesList().stream()
                                .filter(lease -> maySee(lease.getID()))
                                .toList())
                        .build())
                : reply;
    }

    /** Whether the user may use each lease that gains a key. A key that keeps its lease needs no such right. */
    public boolean allows(Effect effect) {
        return allows(effect, Map.of());
    }

    /** Like {@link #allows(Effect)}, after changes of keys that the store does not have yet. */
    public boolean allows(Effect effect, Map<ByteString, KeyVersion> earlier) {
        return effect.keys().entrySet().stream()
                .filter(each -> each.getValue().getLease()
                        != earlier.getOrDefault(each.getKey(), store.version(each.getKey(), revision))
                                .getLease())
                .allMatch(each -> holdsForKeys(each.getValue().getLease(), earlier, user::mayWrite));
    }

    private boolean allowsKeys(KeyStep step) {
        return switch (step.getKind()) {
            case IF, FAIL -> true;
            case GET -> user.mayRead(step.getKey());
            case COPY -> user.mayWrite(step.getKey()) && user.mayRead(step.getSource());
            case MOVE -> user.mayWrite(step.getKey()) && user.mayWrite(step.getSource());
            case DELETE_RANGE -> user.mayWrite(Scans.between(step.getKey(), step.getEnd()));
            default -> user.mayWrite(step.getKey());
        };
    }

    /** Whether the user may revoke a lease, or attach a key to it. */
    public boolean mayUse(long lease) {
        return holdsForKeys(lease, Map.of(), user::mayWrite);
    }

    public boolean maySee(long lease) {
        return holdsForKeys(lease, Map.of(), user::mayRead);
    }

    public boolean mayRenew(long lease) {
        return mayUse(lease)
                || (store.grants().get(lease).owner().equals(user.name())
                        && store.keysOfLease(lease, revision).stream().anyMatch(kv -> user.mayWrite(kv.getKey())));
    }

    /** A lease without keys is for those who may write all that its owner may write. */
    private boolean holdsForKeys(long lease, Map<ByteString, KeyVersion> earlier, Predicate<ByteString> right) {
        if (store.leaseSeconds(lease, revision) == 0) {
            return true;
        }
        List<ByteString> keys = Stream.concat(
                        store.keysOfLease(lease, revision).stream().map(Kv::getKey), earlier.keySet().stream())
                .filter(key -> !earlier.containsKey(key) || earlier.get(key).getLease() == lease)
                .toList();
        String owner = store.grants().get(lease).owner();
        if (!keys.isEmpty()) {
            return keys.stream().allMatch(right);
        }
        if (owner.isEmpty()) {
            return !user.writePrefixes().isEmpty();
        }
        // If the owner may write nothing any more, the lease is only for those who may write everything.
        List<String> prefixes = store.users().get(owner).writePrefixes();
        return (prefixes.isEmpty() ? List.of("") : prefixes)
                .stream().allMatch(prefix -> user.mayWrite(Scans.prefix(ByteString.copyFromUtf8(prefix))));
    }
}
