package io.tenure.api.etcd.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.reference.Differences;
import io.tenure.reference.EtcdEvaluation;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.reference.Store;
import io.tenure.transport.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Sends each request of one seed to the model, to etcd and to one of Tenure's nodes, and requires equal results. */
final class ComparedRun {
    private static final List<Long> LEASES = List.of(1L, 2L, -5L, Long.MAX_VALUE, Long.MIN_VALUE);
    private static final List<ByteString> VALUES = List.of(
            ByteString.EMPTY, Store.ZERO_BYTE, text("1"), text("10"), text("a b\n\\"), text("\u00e4"), hex("ff20c3"));
    private static final ByteString LONGEST_KEY = text("a" + "x".repeat(Differences.KEY_BYTES_MAX - 1));
    private static final List<ByteString> PLAIN_KEYS = Stream.of("a", "a\0", "a/b", "a0", "b c\n", "c")
            .map(ComparedRun::text)
            .toList();
    private static final List<ByteString> ODD_KEYS = List.of(
            Store.ZERO_BYTE,
            hex("0000"),
            text("\uff21"),
            hex("f0908080"),
            hex("61ff"),
            hex("80"),
            hex("ff"),
            hex("ff".repeat(8)),
            text("LEASE"),
            LONGEST_KEY,
            LONGEST_KEY.concat(text("x")),
            Differences.FIRST_HIDDEN_KEY.concat(text("compacted")),
            hex("ff".repeat(9)));
    private static final RangeRequest ANY_READ =
            RangeRequest.newBuilder().setKey(text("none")).build();
    private static final int WATCHES_MAX = 5;

    private final RandomGenerator random;
    private final GrpcClient etcd;
    private final List<GrpcClient> nodes;
    private final Store model = new Store();
    private final RandomRequests requests;
    private final RevisionMap revisions;
    private final List<CheckedWatches> etcdStreams = new ArrayList<>();
    private final List<CheckedWatches> nodeStreams = new ArrayList<>();
    private final Map<String, Long> tally = new TreeMap<>();
    private final Map<Long, Long> grantedAtNanos = new HashMap<>();
    private long revision = 1;
    private int node;

    ComparedRun(long seed, GrpcClient etcd, List<GrpcClient> nodes) {
        this.etcd = etcd;
        this.nodes = nodes;
        random = new SplittableRandom(seed);
        List<ByteString> keys = new ArrayList<>(PLAIN_KEYS);
        random.ints(0, ODD_KEYS.size())
                .distinct()
                .limit(1 + random.nextInt(5))
                .forEach(at -> keys.add(ODD_KEYS.get(at)));
        List<ByteString> otherKeys = new ArrayList<>(ODD_KEYS);
        otherKeys.addAll(Collections.nCopies(ODD_KEYS.size(), Store.ZERO_BYTE));
        RandomRequests.Parts parts = new RandomRequests.Parts(
                keys, otherKeys, this::drawValue, LEASES, List.of(3600L, 86_400L, 9_000_000_000L));
        requests = new RandomRequests(random, parts, model, () -> revision);
        Await.until("etcd serves", () -> !call(etcd, ANY_READ).isError());
        revisions = new RevisionMap(
                EtcdReply.revisionOf(call(nodes.get(0), ANY_READ).response()));
        for (GrpcClient each : nodes) {
            etcdStreams.add(new CheckedWatches(etcd, null, model));
            nodeStreams.add(new CheckedWatches(each, revisions, model));
        }
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static ByteString hex(String digits) {
        return ByteString.fromHex(digits);
    }

    /** The large values lie on both sides of the limit of a request, and make responses of several MiB. */
    private ByteString drawValue() {
        return random.nextInt(400) == 0
                ? text("x".repeat(List.of(70_000, 900_000, 1_500_000, 1_600_000).get(random.nextInt(4))))
                : VALUES.get(random.nextInt(VALUES.size()));
    }

    /** How many results of each kind were compared. */
    Map<String, Long> tally() {
        tally.put(
                "events",
                nodeStreams.stream().mapToLong(CheckedWatches::eventCount).sum());
        return tally;
    }

    /** Compares requests that the random ones never reach. Afterwards, there are too many keys for those. */
    void finishWithLargeRequests() throws InterruptedException, TimeoutException {
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(LargeRequests.START)
                .setRangeEnd(LargeRequests.END)
                .setPrevKv(true);
        long first = revision + 1;
        compareWatch(watch.build());
        for (Message request : LargeRequests.from(first)) {
            node = (node + 1) % nodes.size();
            compare(request);
        }
        compareWatch(watch.setStartRevision(first).build());
        compareWatch(watch.setFragment(true).build());
    }

    void step() throws InterruptedException, TimeoutException {
        node = (node + 1) % nodes.size();
        int choice = random.nextInt(100);
        if (choice < 7) {
            changeWatches(etcdStreams.get(node), nodeStreams.get(node));
        } else if (choice < 10) {
            renew(requests.anyLease());
        } else if (choice == 10) {
            grantShortLease();
        } else {
            Message request = requests.next();
            // Above gRPC's limit, the text of the error has the size, which depends on the revisions.
            if (request.getSerializedSize() < 2_000_000) {
                compare(request);
            }
        }
    }

    private void compare(Message request) throws InterruptedException, TimeoutException {
        List<String> refusals = Differences.refusals(request);
        EtcdEvaluation expected = refusals.isEmpty() ? new EtcdEvaluation(model, request, revision) : null;
        refusals = expected == null ? refusals : Differences.refusals(expected.change());
        if (!refusals.isEmpty()) {
            assertThat(callNode(request).toString())
                    .as(EtcdReply.describe(request))
                    .startsWith("INVALID_ARGUMENT")
                    .containsAnyOf(refusals.toArray(String[]::new));
            tally.merge("deliberate refusals", 1L, Long::sum);
            return;
        }
        if (request instanceof CompactionRequest) {
            for (CheckedWatches stream : etcdStreams) {
                stream.awaitNoLag();
            }
        }
        long sentAtNanos = System.nanoTime();
        EtcdReply ofEtcd = call(etcd, request);
        requireSame(request, "the model", expected.reply(), ofEtcd);
        EtcdReply ofNode = callNode(request);
        boolean hasEvents = !expected.change().events().isEmpty();
        if (hasEvents && !ofNode.isError()) {
            revisions.add(EtcdReply.revisionOf(ofNode.response()));
        }
        requireSame(request, "node " + node, toModel(ofNode), ofEtcd);
        checkTimeLeft(ofNode);
        expected.change().leaseSeconds().keySet().forEach(id -> grantedAtNanos.put(id, sentAtNanos));
        revision += hasEvents ? 1 : 0;
        model.apply(revision, expected.change());
        for (int i = 0; hasEvents && i < nodes.size(); i++) {
            etcdStreams.get(i).onChange(revision);
            nodeStreams.get(i).onChange(revision);
        }
        tally.merge(ofEtcd.isError() ? ofEtcd.error() : request.getClass().getSimpleName(), 1L, Long::sum);
    }

    private void checkTimeLeft(EtcdReply reply) {
        if (reply.response() instanceof LeaseTimeToLiveResponse lease && lease.getGrantedTTL() > 0) {
            long passedSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - grantedAtNanos.get(lease.getID()));
            assertThat(lease.getTTL()).isBetween(lease.getGrantedTTL() - passedSeconds - 2, lease.getGrantedTTL());
        }
    }

    private EtcdReply callNode(Message request) {
        if (EtcdRules.isSerializable(request)) {
            catchUp();
        }
        return call(nodes.get(node), revisions.toServer(request));
    }

    /** A node may lack the last write unless it has reported a revision since. */
    private void catchUp() {
        nodes.get(node).await(Rpc.RANGE, ANY_READ);
    }

    private EtcdReply toModel(EtcdReply reply) {
        return reply.isError() ? reply : EtcdReply.of(revisions.toModel(reply.response()));
    }

    private void requireSame(Message request, String who, EtcdReply actual, EtcdReply ofEtcd) {
        if (!actual.comparable().equals(ofEtcd.comparable())
                || (!actual.isError()
                        && EtcdReply.revisionOf(actual.response()) != EtcdReply.revisionOf(ofEtcd.response()))) {
            throw new AssertionError(String.format(
                    "At revision %d, compacted at %d:%n%s%n%s: %s%netcd: %s",
                    revision, model.compactedAt(revision), EtcdReply.describe(request), who, actual, ofEtcd));
        }
    }

    private void renew(long lease) {
        LeaseId request = LeaseId.newBuilder().setID(lease).build();
        EtcdReply ofEtcd = call(etcd, Rpc.LEASE_KEEP_ALIVE, request);
        assertThat(((LeaseResponse) ofEtcd.response()).getTTL()).isEqualTo(model.leaseSeconds(lease, revision));
        catchUp();
        requireSame(request, "node " + node, toModel(call(nodes.get(node), Rpc.LEASE_KEEP_ALIVE, request)), ofEtcd);
        tally.merge("renewals", 1L, Long::sum);
    }

    /** Each server chooses the ID. The lease may expire at any moment, so it is revoked whatever the result is. */
    private void grantShortLease() {
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(List.of(Long.MIN_VALUE, -1L, 0L, 1L, 2L, 3L).get(random.nextInt(6)))
                .build();
        LeaseResponse expected = (LeaseResponse)
                new EtcdEvaluation(model, request, revision).reply().response();
        for (GrpcClient server : List.of(etcd, nodes.get(node))) {
            LeaseResponse granted = server.await(Rpc.LEASE_GRANT, request);
            assertThat(granted.getID()).isPositive();
            assertThat(granted.getTTL()).as("%s", request).isEqualTo(expected.getTTL());
            assertThat(call(server, LeaseId.newBuilder().setID(granted.getID()).build())
                            .error())
                    .isIn("", EtcdReply.LEASE_NOT_FOUND.error());
        }
    }

    private void changeWatches(CheckedWatches ofEtcd, CheckedWatches ofNode)
            throws InterruptedException, TimeoutException {
        catchUp();
        List<Long> ids = ofEtcd.ids();
        if (random.nextInt(10) == 0) {
            ofEtcd.askToCancel(Long.MAX_VALUE);
            ofNode.askToCancel(Long.MAX_VALUE);
        } else if (random.nextInt(5) == 0 && ofNode.canReportProgress()) {
            ofNode.awaitProgress();
            ofEtcd.awaitProgress();
            tally.merge("progress", 1L, Long::sum);
        } else if (random.nextInt(WATCHES_MAX) < ids.size()) {
            long id = ids.get(random.nextInt(ids.size()));
            assertThat(ofNode.cancel(id)).isEqualTo(ofEtcd.cancel(id));
        } else {
            compareWatch(drawWatch());
        }
    }

    private void compareWatch(WatchCreateRequest watch) throws InterruptedException, TimeoutException {
        catchUp();
        List<WatchResponse> expected = etcdStreams.get(node).create(watch);
        assertThat(nodeStreams.get(node).create(watch))
                .as(EtcdReply.describe(watch))
                .isEqualTo(expected);
        tally.merge(expected.size() > 1 ? "compacted watches" : "watches", 1L, Long::sum);
    }

    /** etcd 3.5.16 accepts a negative revision, and can then lose the events of other watches. */
    private WatchCreateRequest drawWatch() {
        WatchCreateRequest.Builder watch = requests.watch().toBuilder();
        watch.setStartRevision(Math.max(0, watch.getStartRevision()));
        return random.nextInt(30) == 0 ? watch.setWatchId(-7).build() : watch.build();
    }

    private static EtcdReply call(GrpcClient server, Message request) {
        return switch (request) {
            case RangeRequest range -> call(server, Rpc.RANGE, range);
            case PutRequest put -> call(server, Rpc.PUT, put);
            case DeleteRangeRequest delete -> call(server, Rpc.DELETE_RANGE, delete);
            case TxnRequest txn -> call(server, Rpc.TXN, txn);
            case CompactionRequest compaction -> call(server, Rpc.COMPACT, compaction);
            case LeaseGrantRequest grant -> call(server, Rpc.LEASE_GRANT, grant);
            case LeaseId lease -> call(server, Rpc.LEASE_REVOKE, lease);
            case LeaseTimeToLiveRequest lease -> call(server, Rpc.LEASE_TIME_TO_LIVE, lease);
            default -> call(server, Rpc.LEASE_LEASES, (EmptyRequest) request);
        };
    }

    private static <Q extends Message> EtcdReply call(GrpcClient server, Rpc<Q, ? extends Message> rpc, Q request) {
        try {
            return EtcdReply.of(server.await(rpc, request));
        } catch (GrpcException e) {
            return EtcdReply.ofError(e.code().name(), e.getMessage());
        }
    }
}
