package io.tenure.bench.measure.jmh;

import com.google.protobuf.ByteString;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.ClientConnection;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.ClientQueues;
import io.tenure.gateway.ClientRing;
import io.tenure.gateway.GatewayClient;
import io.tenure.gateway.GatewayLimits;
import io.tenure.gateway.LeaseRead;
import io.tenure.gateway.PauseCheck;
import io.tenure.gateway.ReplicaView;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.HistoryFeed;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.NodeStatus;
import io.tenure.model.status.Published;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.Outcome;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures a lease read on the network thread, without the socket, framing and {@code dump.txt}. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class LeaseReadBenchmark extends Forked {
    private static final int REQUESTS_MAX = 1_024;
    private static final int WINDOW = 4_096;

    /** The number of unrelated keys that have writes which a new leader does not yet know to be committed. */
    @Param({"0", "1000"})
    public int limbo;

    @Param("100")
    public int valueBytes;

    private final List<String> keys = Writes.keys();
    private final RecordedReply response = new RecordedReply();
    private byte[][] keyBytes;
    private ClientRequest[] requests;
    private LeaseRead leaseRead;
    private ClientGateway gateway;
    private GatewayClient client;
    private int next;

    /** Fills the store and publishes a lease. */
    @Setup
    public void setUp() {
        StateMachine store = new StateMachine();
        keys.forEach(key -> store.load(KeyValue.of(key, Writes.value(valueBytes))));
        store.finishLoad(Writes.KEYS);
        // The lease begins in the future, so that the client's first request counts as one from before it.
        long startNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        long endNanos = startNanos + TimeUnit.HOURS.toNanos(1);
        Lease.Limbo others = Lease.Limbo.of(
                LongStream.range(0, limbo).map(i -> KeyHash.of("other:" + i)).toArray());
        AtomicReference<Lease> lease =
                new AtomicReference<>(new Lease(Writes.TERM, 1, startNanos, endNanos, 1, others));
        NodeStatus status = new NodeStatus(
                Role.LEADER,
                Writes.TERM,
                0,
                true,
                endNanos,
                Writes.KEYS,
                Writes.KEYS,
                DiskSpace.UNKNOWN,
                MemoryUse.UNKNOWN,
                null);
        leaseRead = new LeaseRead(lease::get, store, System::nanoTime, KeyHash::of);
        Published published = new Published();
        published.setLease(lease.get());
        published.setStatus(status);
        gateway = new ClientGateway(
                new ClusterView("benchmark", 0, new TreeMap<>(Map.of(0, new HostPort("127.0.0.1", 1)))),
                System::nanoTime,
                new ClientQueues(
                        new ClientRing(1 << 16, 1 << 10),
                        () -> {},
                        transfer -> false,
                        new Inbox<>(2, () -> {}),
                        new HistoryFeed(2 << 20, () -> {}, () -> {}),
                        new Inbox<>(2, () -> {}),
                        new Inbox<>(2, () -> {}),
                        new Inbox<>(2, () -> {}),
                        new Inbox<>(2, () -> {})),
                new ReplicaView(
                        store,
                        published,
                        new PauseCheck(
                                new Clock.OfMachine(MachineId.current()),
                                published,
                                false,
                                _ -> Hello.getDefaultInstance()),
                        0.01,
                        () -> "",
                        Map.of(),
                        List::of,
                        id -> 0),
                new GatewayLimits(Limits.KEY_BYTES_MAX, 1 << 20, REQUESTS_MAX, REQUESTS_MAX, WINDOW),
                Access.WITHOUT_USERS,
                (operation, key, value) -> {});
        client = gateway.connect(new Caller(Caller.Port.CLIENT, "benchmark", Identity.UNSECURED), response);
        keyBytes =
                keys.stream().map(key -> key.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
        requests = keys.stream()
                .map(key -> ClientRequest.newBuilder()
                        .setId(1)
                        .setSentMillis(System.currentTimeMillis())
                        .setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build())
                .toArray(ClientRequest[]::new);
        gateway.onRequest(client, requests[0]);
    }

    /** Measures only the lease check and the lookup. */
    @Benchmark
    public byte[] read() {
        if (!leaseRead.read(keyBytes[next()])) {
            throw new IllegalStateException("the lease did not allow it");
        }
        return leaseRead.keyValue();
    }

    /** Measures the gateway's whole path from the decoded request to the reply. */
    @Benchmark
    public ClientReply requestToReply() {
        gateway.onRequest(client, requests[next()]);
        gateway.onReadComplete(client);
        if (response.last.getOutcome() != Outcome.DONE) {
            throw new IllegalStateException("answered " + response.last);
        }
        return response.last;
    }

    private int next() {
        next = (next + 1) % Writes.KEYS;
        return next;
    }

    /** A connection that keeps the last reply. */
    private static final class RecordedReply implements ClientConnection {
        private ClientReply last;

        @Override
        public void send(ClientReply reply) {
            last = reply;
        }

        @Override
        public long machineId() {
            return MachineId.of("another machine");
        }

        @Override
        public void flush() {}

        @Override
        public void pauseReading() {
            throw new IllegalStateException("nothing should wait");
        }

        @Override
        public void resumeReading() {}
    }
}
