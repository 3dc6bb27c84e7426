package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.client.logic.value.WriteId;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.LeaseKeys;
import io.tenure.raft.Entry;
import io.tenure.reference.Differences;
import io.tenure.reference.EtcdEvaluation;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.reference.Store;
import io.tenure.storage.entry.SessionTag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Each response of an etcd port equals that of the {@link Store} at its revision, and a write's log entry does what the
 * model does. That revision covers all that any client knew before the call, or for a serializable read, all that the
 * same port had reported. Each error was true at some such revision. A call has at most one entry, and none if it has
 * failed with anything but "request timed out".
 */
public final class EtcdResponsesMatchTheLog extends Invariant {
    /** One request, and what was known when it arrived. */
    public static final class Exchange {
        private final EtcdMethod method;
        private final Message request;
        private final StateMachine store;
        private final long appliedIndex;
        private List<WriteId> writeIds = List.of();
        private List<ByteString> leasedPrefixes;
        private long known;
        private long reported;
        private double arrivedMillis;

        /** The index of its entry, or 0 if it has none. It is -1 while the client cannot tell. */
        private long writtenAt = -1;

        public Exchange(EtcdMethod method, Message request, StateMachine store) {
            this.method = method;
            this.request = request;
            this.store = store;
            appliedIndex = store.appliedIndex();
        }

        @Override
        public String toString() {
            return method + " " + EtcdReply.describe(request) + " (known " + known + ", reported " + reported + ")";
        }
    }

    private final CommittedLog committed;
    private final Store model;
    private final ResponsesMatchTheLog nativeResponses;
    private final ClientInvariants.ReadsAreFresh nativeReads;
    private final NothingExpiresEarly expiry;
    private final List<Exchange> exchanges = new ArrayList<>();
    private final Map<String, Long> tally = new TreeMap<>();
    private long known;

    EtcdResponsesMatchTheLog(
            CommittedLog committed,
            ResponsesMatchTheLog nativeResponses,
            ClientInvariants.ReadsAreFresh nativeReads,
            NothingExpiresEarly expiry) {
        this.committed = committed;
        this.nativeResponses = nativeResponses;
        this.nativeReads = nativeReads;
        this.expiry = expiry;
        model = committed.model().etcd();
    }

    /** How often each kind of result was checked, by all invariants of the etcd port. */
    public Map<String, Long> tally() {
        return tally;
    }

    public void count(String what) {
        tally.merge(what, 1L, Long::sum);
    }

    /** The highest revision that any client knows, and that a linearizable read must cover from now on. */
    public long known() {
        return Math.max(known, Math.max(nativeResponses.floor(), nativeReads.newest()));
    }

    void onReported(long revision) {
        require(revision <= committed.lastIndex(), "a response names the uncommitted revision {}", revision);
        known = Math.max(known, revision);
    }

    /** The port adds to {@code writeIds} whenever it sends a write for the call. */
    public void onArrival(Exchange call, long reported, List<ByteString> leasedPrefixes, List<WriteId> writeIds) {
        call.known = known();
        call.reported = reported;
        call.leasedPrefixes = leasedPrefixes;
        call.writeIds = writeIds;
        call.arrivedMillis = expiry.fastestMillis();
        exchanges.add(call);
    }

    public void onEnd(Exchange call, EtcdReply reply) {
        if (reply.equals(EtcdReply.TIMED_OUT)) {
            count("timeouts");
            return;
        }
        call.writtenAt = 0;
        if (reply.isError()) {
            checkError(call, reply);
            return;
        }
        long revision = EtcdReply.revisionOf(reply.response());
        onReported(revision);
        nativeResponses.successes().add("etcd " + call.method);
        require(Differences.refusals(call.request).isEmpty(), "{} was not refused", call);
        if (reply.response() instanceof RangeResponse found && call.request instanceof RangeRequest range) {
            long readAt = range.getRevision() > 0 ? range.getRevision() : revision;
            require(
                    found.getKvsList().stream().noneMatch(kv -> model.isPartlyDeleted(kv.getLease(), readAt)),
                    "{} shows a key of a lease that has ended",
                    call);
        }
        if (call.method == EtcdMethod.LEASE_KEEP_ALIVE) {
            checkRenewal(call, (LeaseResponse) reply.response());
        } else if (reply.response() instanceof LeaseTimeToLiveResponse lease) {
            checkTimeToLive(call, lease);
        } else if (!isWrite(call, reply, revision)) {
            checkRead(call, reply, revision);
        }
    }

    /** A Txn that can write checks the revisions of its Ranges first, so a compaction may overtake it. */
    private EtcdEvaluation evaluate(Exchange call, long revision) {
        long checkedAt = EtcdRules.canWrite(call.request) ? Math.min(call.known, revision) : revision;
        return new EtcdEvaluation(
                model, call.request, revision, new EtcdEvaluation.Bounds(model.compactedAt(checkedAt), revision));
    }

    private boolean isWrite(Exchange call, EtcdReply reply, long revision) {
        // A revocation whose entry has left the ring reports a later revision, as one of several entries does.
        long earliest = call.method == EtcdMethod.LEASE_REVOKE ? call.known + 1 : revision;
        for (long index = revision; index >= earliest && index > call.known; index--) {
            EtcdEvaluation expected = evaluate(call, index - 1);
            if (!expected.change().isEmpty()
                    && expected.change().equals(model.changeAt(index))
                    && expected.reply().comparable().equals(reply.comparable())
                    && (index == revision || index < call.store.versions().baseOfValues())
                    && !belongsToAnother(index, call)) {
                onWritten(call, index, expected.change());
                return true;
            }
        }
        return false;
    }

    private boolean belongsToAnother(long index, Exchange call) {
        Entry entry = committed.get(index).entry();
        return !call.writeIds.isEmpty()
                && entry.session() != Entry.NO_SESSION
                && call.writeIds.stream().noneMatch(id -> nameOf(id).equals(nameOf(entry)));
    }

    private void onWritten(Exchange call, long index, Store.Change change) {
        call.writtenAt = index;
        nativeResponses.claim(index, !change.events().isEmpty());
        count(change.events().isEmpty() ? "writes of hidden keys" : "writes");
        if (call.request instanceof LeaseGrantRequest grant) {
            promise(call, grant.getID(), index);
        }
    }

    private void promise(Exchange call, long lease, long grantedAt) {
        expiry.onRenewed(
                LeaseKeys.of(lease), grantedAt, call.arrivedMillis + 1000.0 * model.leaseSeconds(lease, grantedAt));
    }

    private void checkRead(Exchange call, EtcdReply reply, long revision) {
        EtcdEvaluation expected = evaluate(call, revision);
        require(
                expected.change().isEmpty() && expected.reply().comparable().equals(reply.comparable()),
                "{} got {}. A read at that revision gets {}, and a write {}, whose entry should be {} but is {}",
                call,
                reply,
                expected.reply(),
                lazily(() -> evaluate(call, revision - 1).reply().toString()),
                lazily(() -> EtcdReply.describe(evaluate(call, revision - 1).change())),
                lazily(() -> EtcdReply.describe(model.changeAt(revision))));
        boolean isSerializable = EtcdRules.isSerializable(call.request);
        Optional<ByteString> prefix = leasedPrefix(call);
        require(
                revision >= call.reported || !(isSerializable || prefix.isPresent()),
                "{} got the old revision {}",
                call,
                revision);
        Predicate<Store.Change> matters = change -> prefix.isEmpty()
                || change.events().stream()
                        .anyMatch(event -> event.getKv().getKey().startsWith(prefix.get()));
        require(
                isSerializable
                        || model.changes(revision, call.known).values().stream().noneMatch(matters),
                "{} got revision {}, which misses a finished write",
                call,
                revision);
        count(
                isSerializable
                        ? "serializable reads"
                        : prefix.isPresent() ? "reads within leased prefixes" : "linearizable reads");
        if (call.request instanceof RangeRequest range && range.getRevision() > 0) {
            count("past reads");
        }
    }

    /** Returns the prefix of the node's read lease within which a Range of the present lies, if there is one. */
    private static Optional<ByteString> leasedPrefix(Exchange call) {
        if (!(call.request instanceof RangeRequest range) || range.getRevision() > 0) {
            return Optional.empty();
        }
        return call.leasedPrefixes.stream()
                .filter(prefix -> range.getKey().startsWith(prefix) || selectsNothing(range))
                .filter(prefix -> !range.getRangeEnd().equals(Store.ZERO_BYTE)
                        && Store.ORDER.compare(range.getRangeEnd(), endOf(prefix)) <= 0)
                .findFirst();
    }

    private static boolean selectsNothing(RangeRequest range) {
        return !Store.selects(range.getKey(), range.getRangeEnd(), range.getKey());
    }

    private static ByteString endOf(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    /** Returns a revision for each state from this one to the newest. */
    private List<Long> statesFrom(long revision) {
        return Stream.concat(Stream.of(revision), model.changes(revision, committed.lastIndex()).keySet().stream())
                .toList();
    }

    private void checkRenewal(Exchange call, LeaseResponse response) {
        long lease = ((LeaseId) call.request).getID();
        List<Long> states = statesFrom(call.known).stream()
                .filter(revision -> model.leaseSeconds(lease, revision) == response.getTTL())
                .toList();
        require(response.getID() == lease && !states.isEmpty(), "{} got {}", call, response);
        if (response.getTTL() > 0) {
            // The response does not say which of several leases with this ID it has renewed.
            long grantedAt = model.grantedAt(lease, states.get(0));
            if (grantedAt == model.grantedAt(lease, states.get(states.size() - 1))) {
                promise(call, lease, grantedAt);
            }
        }
        count(response.getTTL() > 0 ? "renewals" : "renewals of lost leases");
    }

    /** As in etcd, the keys are looked up after the TTL. */
    private void checkTimeToLive(Exchange call, LeaseTimeToLiveResponse response) {
        LeaseTimeToLiveRequest request = (LeaseTimeToLiveRequest) call.request;
        EtcdReply withoutKeys =
                EtcdReply.of(response.toBuilder().clearKeys().build()).comparable();
        List<ByteString> keys = model
                .keysOfLease(
                        request.getKeys() && response.getGrantedTTL() > 0 ? request.getID() : 0,
                        response.getHeader().getRevision())
                .stream()
                .map(Kv::getKey)
                .toList();
        require(
                keys.equals(response.getKeysList())
                        && statesFrom(call.known).stream()
                                .anyMatch(revision -> withoutKeys.equals(new EtcdEvaluation(
                                                model,
                                                request.toBuilder().clearKeys().build(),
                                                revision)
                                        .reply()
                                        .comparable())),
                "{} got {}",
                call,
                response);
        count("linearizable reads");
    }

    /**
     * Whether a node that had applied this index when a call began may still refuse it, because it awaits the upgrade.
     */
    boolean awaitsUpgrade(String error, long appliedIndex) {
        long sixthIndex = committed.model().sixthIndex();
        return error.contains("is starting or being upgraded") && (sixthIndex == 0 || appliedIndex < sixthIndex);
    }

    private void checkError(Exchange call, EtcdReply reply) {
        String error = reply.error();
        if (error.startsWith("UNAVAILABLE")
                || error.startsWith("RESOURCE_EXHAUSTED")
                || awaitsUpgrade(error, call.appliedIndex)) {
            count("refusals for now");
            return;
        }
        List<String> deliberate = Differences.refusals(call.request);
        // Only the port's own reports bind a serializable read, but no revision that anybody knows is in the future.
        long from = EtcdRules.isSerializable(call.request) ? call.reported : call.known;
        long base = call.method == EtcdMethod.COMPACT
                ? Store.NEVER_COMPACTED
                : call.store.versions().baseOfValues();
        long oldestMax = Math.max(model.compactedAt(committed.lastIndex()), base);
        Stream<EtcdEvaluation.Bounds> bounds = LongStream.of(model.compactedAt(from), oldestMax)
                .boxed()
                .flatMap(oldest -> LongStream.of(call.known, committed.lastIndex())
                        .mapToObj(newest -> new EtcdEvaluation.Bounds(oldest, newest)));
        require(
                !deliberate.isEmpty()
                        ? deliberate.stream().anyMatch(error::contains)
                        : bounds.anyMatch(readable -> statesFrom(from).stream()
                                .anyMatch(revision -> new EtcdEvaluation(model, call.request, revision, readable)
                                        .reply()
                                        .equals(reply))),
                "no revision up to {} explains that {} got {} from a ring with base {}",
                committed.lastIndex(),
                call,
                reply,
                base);
        count("errors");
    }

    private static List<Long> nameOf(WriteId id) {
        return List.of(id.session(), id.number());
    }

    private static List<Long> nameOf(Entry entry) {
        return List.of(SessionTag.session(entry.session()), entry.number());
    }

    @Override
    void atEnd() {
        Map<List<Long>, List<Long>> indexes = new HashMap<>();
        for (long index : model.changes(0, committed.lastIndex()).keySet()) {
            indexes.computeIfAbsent(nameOf(committed.get(index).entry()), _ -> new ArrayList<>())
                    .add(index);
        }
        for (Exchange call : exchanges) {
            List<Long> own = call.writeIds.stream()
                    .map(EtcdResponsesMatchTheLog::nameOf)
                    .distinct()
                    .flatMap(name -> indexes.getOrDefault(name, List.of()).stream())
                    .toList();
            require(own.size() <= 1, "{} was applied at {}", call, own);
            for (long index : own) {
                require(
                        call.writtenAt < 0 || call.writtenAt == index,
                        "{} has hidden its entry {} from the client",
                        call,
                        index);
                if (call.writtenAt < 0) {
                    Store.Change expected = evaluate(call, index - 1).change();
                    require(
                            expected.equals(model.changeAt(index)),
                            "{} should have done {} at {}",
                            call,
                            expected,
                            index);
                    count("writes after timeouts");
                }
            }
        }
    }
}
