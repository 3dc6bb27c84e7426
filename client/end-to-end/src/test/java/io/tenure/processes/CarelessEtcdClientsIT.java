package io.tenure.processes;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.protocol.Channels;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each test is one careless gRPC client of the leader, whose heap of 128 MiB leaves 16 MiB for all clients. The same
 * {@link Bystanders} use that node throughout, and are checked while the careless client is still connected.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CarelessEtcdClientsIT {
    private static final int MIB = 1 << 20;
    private static final int LARGE_KEYS = 100;
    private static final ByteString LARGE = copyFromUtf8("v".repeat(100_000));
    private static final String TOO_MANY = "RESOURCE_EXHAUSTED: etcdserver: too many requests";
    private static final String OK = "OK";
    private static final int SETTINGS = 4;
    private static final int PING = 6;

    /** The timers outlast the pauses of a busy machine. {@code bench.jar stalls} measures how late heartbeats are. */
    private static final List<String> TIMERS = List.of(
            "profile: geo",
            "placement: {byHealth: false}",
            "leaseMillis: 4800",
            "electionTimeoutMillis: {min: 5000, max: 6000}");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private ProcessCluster cluster;
    private ProcessCluster.Leader leader;
    private int port;
    private Bystanders bystanders;
    private Socket idle;
    private final AtomicInteger idlePings = new AtomicInteger();

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        AllPorts ports = AllPorts.withEtcd(3);
        cluster = new ProcessCluster(
                ClassArchive.plan(3, directory, TIMERS).withJvmOption("-XX:+ExitOnOutOfMemoryError"), ports);
        leader = cluster.startAndAwaitLeader();
        port = ports.etcd(leader.id());
        ports.awaitEtcd(leader.id());
        bystanders = new Bystanders("127.0.0.1:" + port, cluster.addresses());
        idle = connectRaw();
        var _ = timer.scheduleAtFixedRate(this::pingIdleConnection, 0, 10, TimeUnit.SECONDS);
        writeLargeKeys(connect());
    }

    private void pingIdleConnection() {
        try {
            idlePings.incrementAndGet();
            idle.getOutputStream().write(frame(PING, 8));
        } catch (IOException e) {
            throw new IllegalStateException(e); // The missing response fails the test.
        }
    }

    @AfterEach
    void nobodyHasNoticed(TestInfo test) throws Exception {
        try {
            System.out.println(test.getDisplayName() + bystanders.assertUnharmed());
            assertThat(cluster.ids()).as(cluster::describe).allMatch(cluster::isRunning);
            assertThat(cluster.awaitLeader(Await.TIMEOUT)).isEqualTo(leader);
        } finally {
            while (!opened.isEmpty()) {
                opened.pop().close();
            }
        }
    }

    @AfterAll
    void theIdleConnectionHasHadEachPingAcknowledged() throws Exception {
        try (ProcessCluster nodes = cluster;
                Socket pinging = idle;
                Bystanders others = bystanders) {
            Await.until(() -> idlePings.get() > 2, () -> "three pings, after which etcd would disconnect");
            others.assertUnharmed();
            timer.shutdown();
            assertThat(timer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            pingIdleConnection();
            DataInputStream in = new DataInputStream(pinging.getInputStream());
            while (idlePings.get() > 0) {
                int lengthAndType = in.readInt();
                in.skipNBytes(5L + (lengthAndType >>> 8));
                idlePings.addAndGet((lengthAndType & 0xff) == PING ? -1 : 0);
            }
            assertThat(Files.readString(nodes.output(leader.id()))).doesNotContain("has failed", "Exception");
        } finally {
            timer.shutdownNow();
        }
    }

    private GrpcClient connect() {
        GrpcClient client = GrpcClient.to("127.0.0.1:" + port);
        opened.push(client);
        return client;
    }

    private Socket connectRaw() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        socket.getOutputStream().write(frame(SETTINGS, 0));
        return socket;
    }

    private static byte[] frame(int type, int length) {
        return ByteBuffer.allocate(9 + length).putInt(length << 8 | type).array();
    }

    private static byte[] message(int flag, int announcedBytes, byte[] bytes) {
        return ByteBuffer.allocate(5 + bytes.length)
                .put((byte) flag)
                .putInt(announcedBytes)
                .put(bytes)
                .array();
    }

    private static PutRequest put(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(value).build();
    }

    private static RangeRequest.Builder allLargeKeys() {
        return RangeRequest.newBuilder().setKey(copyFromUtf8("large/")).setRangeEnd(copyFromUtf8("large0"));
    }

    private static void writeLargeKeys(GrpcClient etcd) {
        for (int i = 0; i < LARGE_KEYS; i++) {
            etcd.await(Rpc.PUT, put("large/" + i, LARGE));
        }
    }

    private static WatchRequest watchOf(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(copyFromUtf8(key)))
                .build();
    }

    private static String statusOf(CompletableFuture<?> call) {
        return call.handle((response, failure) -> failure == null ? OK : failure.toString())
                .orTimeout(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Starts so many calls at once, and returns the different ways in which they end. */
    private static List<String> statusesOf(int count, Supplier<CompletableFuture<?>> call) {
        List<CompletableFuture<?>> calls = Stream.generate(call).limit(count).toList();
        return calls.stream().map(CarelessEtcdClientsIT::statusOf).distinct().toList();
    }

    private static CompletableFuture<?> send(GrpcClient etcd, Rpc<?, ?> rpc, CallOptions options, byte[] bytes) {
        GrpcStream<?, ?> call = etcd.open(rpc, options);
        call.sendBytes(bytes);
        call.finishSending();
        return call.ended();
    }

    @Test
    void aWatchThatIsNotReadContinuesLater() throws Exception {
        GrpcClient etcd = connect();
        GrpcStream<WatchRequest, WatchResponse> watch = etcd.open(Rpc.WATCH, CallOptions.NONE);
        watch.send(watchOf("watched"));
        assertThat(watch.next(Await.TIMEOUT).getCreated()).isTrue();

        assertThat(eventsAfterPause(etcd, watch, 20)).as("within the ring").isEqualTo(20);
        assertThat(eventsAfterPause(etcd, watch, 200))
                .as("beyond the ring and the memory for clients")
                .isEqualTo(200);
    }

    /** Returns how many events arrive without a gap, until the watch is current or compacted. */
    private static int eventsAfterPause(GrpcClient etcd, GrpcStream<?, WatchResponse> watch, int writes)
            throws Exception {
        watch.setPaused(true);
        Deque<Long> revisions = new ArrayDeque<>();
        for (int i = 0; i < writes; i++) {
            revisions.add(etcd.await(Rpc.PUT, put("watched", LARGE)).getHeader().getRevision());
        }
        watch.setPaused(false);
        for (boolean isCompacted = false; !isCompacted && !revisions.isEmpty(); ) {
            WatchResponse response = watch.next(Await.TIMEOUT);
            response.getEventsList()
                    .forEach(event -> assertThat(event.getKv().getModRevision()).isEqualTo(revisions.remove()));
            isCompacted = response.getCompactRevision() > 0;
        }
        return writes - revisions.size();
    }

    @Test
    void rangesOfAllKeysThatAreNotReadContinueLater() throws Exception {
        GrpcClient etcd = connect();
        List<GrpcStream<RangeRequest, RangeResponse>> ranges = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            GrpcStream<RangeRequest, RangeResponse> range = etcd.open(Rpc.RANGE, CallOptions.NONE);
            range.setPaused(true);
            range.sendLast(allLargeKeys().build());
            ranges.add(range);
        }
        assertThat(etcd.await(Rpc.RANGE, allLargeKeys().build()).getKvsCount()).isEqualTo(LARGE_KEYS);
        for (GrpcStream<RangeRequest, RangeResponse> range : ranges) {
            range.setPaused(false);
            assertThat(range.next(Await.TIMEOUT).getKvsCount()).isEqualTo(LARGE_KEYS);
        }
    }

    @Test
    void aLargeRangeInsideATxnArrivesIfItFitsTheMemory() {
        GrpcClient etcd = connect();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        RangeRequest.Builder range =
                txn.addSuccessBuilder().setRequestRange(allLargeKeys()).getRequestRangeBuilder();
        assertThat(statusOf(etcd.call(Rpc.TXN, txn.build(), CallOptions.NONE)))
                .startsWith("RESOURCE_EXHAUSTED: etcdserver: the result does not fit");
        range.setLimit(40);
        assertThat(etcd.await(Rpc.TXN, txn.build())
                        .getResponses(0)
                        .getResponseRange()
                        .getKvsCount())
                .isEqualTo(40);
    }

    @Test
    void watchesWithoutEndAreRefused() throws Exception {
        Set<String> reasons = ConcurrentHashMap.newKeySet();
        AtomicInteger answered = new AtomicInteger();
        GrpcStream<WatchRequest, WatchResponse> stream = connect().open(Rpc.WATCH, CallOptions.NONE, response -> {
            reasons.add(response.getCancelReason());
            answered.incrementAndGet();
        });
        for (int i = 0; i < 20_000; i++) {
            stream.send(watchOf("key" + i));
        }
        Await.until(() -> answered.get() == 20_000 || stream.ended().isDone(), () -> "all responses, not " + answered);
        assertThat(stream.ended()).isNotDone();
        assertThat(reasons).containsOnly("", "etcdserver: this node has no memory for another watch");
    }

    @Test
    void streamsWithoutEndAreRefused() {
        GrpcClient etcd = connect();
        List<GrpcStream<WatchRequest, WatchResponse>> streams = Stream.generate(
                        () -> etcd.open(Rpc.WATCH, CallOptions.NONE))
                .limit(12_000)
                .toList();
        assertThat(statusOf(streams.get(streams.size() - 1).ended()))
                .isEqualTo("UNAVAILABLE: etcdserver: this node is overloaded; try again");
        // The port resets each refused stream after its status. The response to a later call follows those resets.
        assertThat(statusOf(etcd.call(Rpc.STATUS, EmptyRequest.getDefaultInstance(), CallOptions.NONE)))
                .isIn(OK, TOO_MANY);
        assertThat(streams.get(5_000).ended()).isNotDone();
    }

    @Test
    void leasesWithoutEndAreRefused() {
        GrpcClient etcd = connect();
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
        int batches = 0;
        List<String> statuses;
        do {
            statuses = statusesOf(1_000, () -> etcd.call(Rpc.LEASE_GRANT, grant, CallOptions.NONE));
        } while (statuses.equals(List.of(OK)) && ++batches < 100);
        assertThat(statuses)
                .filteredOn(status -> !status.equals(OK))
                .isNotEmpty()
                .allMatch(status -> status.startsWith("RESOURCE_EXHAUSTED: etcdserver: too many leases"));
        assertThat(batches).isGreaterThan(20);
    }

    @Test
    void connectionsWithoutEndAreRefused() {
        Channels channels = new Channels(connect().loop(), Transport.bestForClients());
        List<GrpcClient> leaked = new ArrayList<>();
        opened.push(() -> leaked.forEach(GrpcClient::close));
        String status;
        do {
            GrpcClient etcd = new GrpcClient(channels, new HostPort("127.0.0.1", port));
            leaked.add(etcd);
            status = statusOf(etcd.call(Rpc.STATUS, EmptyRequest.getDefaultInstance(), CallOptions.NONE));
            // The port closes a refused connection after a second, which a busy machine may need for the call.
        } while (!status.contains("too many connections") && leaked.size() < 1_000);
        assertThat(status).startsWith("UNAVAILABLE: etcdserver: too many connections");
        assertThat(leaked).hasSizeGreaterThan(500);
    }

    /** A slow machine may not reach the rate at which the port disconnects a client, which GrpcLimitsTest covers. */
    @Test
    void streamsThatAreResetAtOnceLeaveNothingBehind() {
        GrpcClient etcd = connect();
        for (int batch = 0; batch < 20; batch++) {
            statusesOf(1_000, () -> {
                GrpcStream<RangeRequest, RangeResponse> range = etcd.open(Rpc.RANGE, CallOptions.NONE);
                range.sendLast(allLargeKeys().build());
                range.close();
                return range.ended();
            });
        }
        assertThat(etcd.await(Rpc.RANGE, allLargeKeys().build()).getKvsCount()).isEqualTo(LARGE_KEYS);
    }

    @Test
    void writesWithShortDeadlinesUseOnlyTheMemoryOfTheirConnection() {
        GrpcClient etcd = connect();
        CallOptions hasty = CallOptions.NONE.with("grpc-timeout", "5m");
        PutRequest put = put("hasty", LARGE.substring(0, 1_000));
        for (int batch = 0; batch < 10; batch++) {
            assertThat(statusesOf(3_000, () -> etcd.call(Rpc.PUT, put, hasty)))
                    .isSubsetOf(OK, TOO_MANY, "DEADLINE_EXCEEDED: context deadline exceeded");
        }
    }

    @Test
    void sortsWithoutEndTakeTurnsWithOtherClients() throws Exception {
        GrpcClient etcd = connect();
        RangeRequest sort = allLargeKeys()
                .setSortTarget(RangeRequest.SortTarget.VALUE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setMinModRevision(Long.MAX_VALUE)
                .build();
        List<CompletableFuture<RangeResponse>> sorts = Stream.generate(
                        () -> etcd.call(Rpc.RANGE, sort, CallOptions.NONE))
                .limit(5_000)
                .toList();
        bystanders.assertUnharmed();
        assertThat(sorts).as("the others have not waited for all").anyMatch(each -> !each.isDone());
    }

    @Test
    void hugeCompressedAndDeeplyNestedMessagesAreRefused() throws IOException {
        GrpcClient etcd = connect();
        GrpcStream<?, ?> huge = etcd.open(Rpc.PUT, CallOptions.NONE);
        huge.sendBytes(message(0, 100 * MIB, new byte[0]));
        byte[] zeros = new byte[MIB];
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            for (int i = 0; i < 100; i++) {
                huge.sendBytes(zeros);
                gzip.write(zeros);
            }
        }
        assertThat(statusOf(huge.ended())).startsWith("RESOURCE_EXHAUSTED: grpc: received message larger than max");

        byte[] bomb = message(1, compressed.size(), compressed.toByteArray());
        assertThat(statusesOf(20, () -> send(etcd, Rpc.PUT, CallOptions.NONE.with("grpc-encoding", "gzip"), bomb)))
                .containsOnly("RESOURCE_EXHAUSTED: grpc: received message after decompression larger than max 2097152");

        byte[] nested = nestedTxns(10_000);
        assertThat(statusesOf(20, () -> send(etcd, Rpc.TXN, CallOptions.NONE, message(0, nested.length, nested))))
                .containsOnly("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
    }

    /** Protobuf's own encoder would overflow the stack. */
    private static byte[] nestedTxns(int depth) throws IOException {
        byte[] inner = {};
        for (int level = 0; level < 2 * depth; level++) {
            int field = level % 2 == 0 ? RequestOp.REQUEST_TXN_FIELD_NUMBER : TxnRequest.SUCCESS_FIELD_NUMBER;
            byte[] outer = new byte[CodedOutputStream.computeByteArraySize(field, inner)];
            CodedOutputStream.newInstance(outer).writeByteArray(field, inner);
            inner = outer;
        }
        return inner;
    }

    @Test
    void halfFramesAndHalfMessagesFromManyConnectionsFillOnlyTheirShare() throws Exception {
        Socket socket = connectRaw();
        opened.push(socket);
        socket.getOutputStream().write(Arrays.copyOf(frame(0, 16_000), 8_000));
        byte[] half = message(0, 2 * MIB, new byte[MIB / 4]);
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int connection = 0; connection < 8; connection++) {
            GrpcClient etcd = connect();
            for (int i = 0; i < 20; i++) {
                GrpcStream<?, ?> call = etcd.open(Rpc.PUT, CallOptions.NONE);
                call.sendBytes(half);
                calls.add(call.ended());
            }
        }
        Await.until(
                () -> calls.stream().filter(CompletableFuture::isDone).count() > 96, () -> "all beyond 16 MiB refused");
        assertThat(calls.stream().filter(CompletableFuture::isDone).map(CarelessEtcdClientsIT::statusOf))
                .containsOnly(TOO_MANY);
    }
}
