package io.tenure.processes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Clients of all four ports that overwrite, read, compare and watch a few large values. They give up early, leave
 * responses unread, and try again at once. The seed decides what each one does, but not how they interleave.
 */
final class CarelessClients implements AutoCloseable {
    /** The first size is the largest that all ports accept. The second one wastes the most of a G1 region. */
    private static final int[] VALUE_BYTES = {(3 << 19) - 64, (1 << 20) + 64};

    private static final int KEYS = 8;
    private static final int PATIENCE_MILLIS = 3_000;

    /** A client that retried without any pause would only measure the CPUs of the test's machine. */
    private static final long PAUSE_NANOS = 100_000_000;

    private static final long ARRIVAL_NANOS = 4_000_000_000L;

    @SuppressWarnings("ArrayRecordComponent") // Nobody compares or modifies them.
    private record Value(byte[] bytes, ByteString wrapped, byte[] base64) {}

    private interface Client {
        void run(SplittableRandom random, int node) throws IOException;
    }

    private final ProcessCluster cluster;
    private final AllPorts ports;
    private final List<List<Value>> valuesBySize = new ArrayList<>();
    private final Map<String, Integer> counts = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> running = new ArrayList<>();
    private volatile boolean isClosed;

    CarelessClients(ProcessCluster cluster, AllPorts ports, long seed) {
        this.cluster = cluster;
        this.ports = ports;
        SplittableRandom random = new SplittableRandom(seed);
        for (int bytes : VALUE_BYTES) {
            byte[] text = new byte[bytes];
            Arrays.fill(text, (byte) 'v');
            byte[] noise = new byte[bytes];
            random.nextBytes(noise);
            valuesBySize.add(Stream.of(text, new byte[bytes], noise)
                    .map(each -> new Value(
                            each, ByteString.copyFrom(each), Base64.getEncoder().encode(each)))
                    .toList());
        }
        start("etcd", 30, this::useGrpc, random);
        start("etcd JSON", 6, this::useJson, random);
        start("Redis", 12, this::useRedis, random);
        start("HTTP", 12, this::useHttp, random);
        start("SDK", 6, this::useSdk, random);
    }

    /** Writes the keys that the clients overwrite, because a full store would refuse new ones. */
    static void createKeys(TenureClient client) {
        for (int key = 0; key < KEYS; key++) {
            client.set(nameOf(key), "v".repeat(VALUE_BYTES[sizeOf(key)]));
        }
    }

    private static String nameOf(int key) {
        return "hot/" + key;
    }

    private static int sizeOf(int key) {
        return key < KEYS - 2 ? 0 : 1;
    }

    private Value valueFor(int key, SplittableRandom random) {
        List<Value> values = valuesBySize.get(sizeOf(key));
        return values.get(random.nextInt(values.size()));
    }

    private void start(String port, int count, Client client, SplittableRandom seeds) {
        for (int i = 0; i < count; i++) {
            SplittableRandom random = seeds.split();
            int node = i % cluster.ids().size();
            running.add(CompletableFuture.runAsync(
                    () -> repeat(port, client, random, node), task -> new Thread(task, "careless " + port).start()));
        }
    }

    private void repeat(String port, Client client, SplittableRandom random, int node) {
        // Nodes that have just started need some seconds to load and compile their code.
        LockSupport.parkNanos(random.nextLong(ARRIVAL_NANOS));
        while (!isClosed) {
            try {
                client.run(random, node);
            } catch (IOException e) {
                count(port + " connection", false);
            }
        }
    }

    private void count(String what, boolean hasSucceeded) {
        counts.merge(what + (hasSucceeded ? "" : " failed"), 1, Integer::sum);
        if (!isClosed) {
            LockSupport.parkNanos(hasSucceeded ? PAUSE_NANOS : 10 * PAUSE_NANOS);
        }
    }

    private void await(String what, CompletableFuture<?> call) {
        count(what, call.handle((result, failure) -> failure == null).join());
    }

    private void useGrpc(SplittableRandom random, int node) {
        try (GrpcClient etcd = GrpcClient.to("127.0.0.1:" + ports.etcd(node))) {
            for (int i = 0; i < 20 && !isClosed; i++) {
                int key = random.nextInt(KEYS);
                CallOptions options =
                        CallOptions.NONE.withTimeout(Duration.ofMillis(random.nextInt(50, 2 * PATIENCE_MILLIS)));
                PutRequest.Builder put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(nameOf(key)))
                        .setValue(valueFor(key, random).wrapped());
                switch (random.nextInt(12)) {
                    case 0 -> leaveUnread(etcd, Rpc.RANGE, range("hot/").build());
                    case 1 -> leaveUnread(etcd, Rpc.WATCH, watch());
                    case 2 -> leaveUnread(etcd, Rpc.PUT, put.setPrevKv(true).build());
                    case 3 -> await("etcd Txn", etcd.call(Rpc.TXN, comparing(random), options));
                    case 4 -> await("etcd Range", etcd.call(Rpc.RANGE, sorted(), options));
                    default -> await("etcd write", etcd.call(Rpc.PUT, put.build(), options));
                }
            }
        }
    }

    private static <Q extends MessageLite> void leaveUnread(GrpcClient etcd, Rpc<Q, ?> rpc, Q request) {
        GrpcStream<Q, ?> call = etcd.open(rpc, CallOptions.NONE);
        call.setPaused(true);
        call.sendLast(request);
    }

    private static RangeRequest.Builder range(String prefix) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFromUtf8(prefix.replace('/', '0')));
    }

    private static RangeRequest sorted() {
        return range("hot/")
                .setSortTarget(RangeRequest.SortTarget.VALUE)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build();
    }

    private static WatchRequest watch() {
        RangeRequest keys = range("hot/").build();
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(keys.getKey())
                        .setRangeEnd(keys.getRangeEnd())
                        .setPrevKv(true))
                .build();
    }

    private static TxnRequest comparing(SplittableRandom random) {
        RangeRequest keys = range("hot/").build();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextBoolean() ? 1 : 100; i > 0; i--) {
            txn.addCompareBuilder()
                    .setKey(keys.getKey())
                    .setRangeEnd(keys.getRangeEnd())
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setResult(Compare.CompareResult.NOT_EQUAL)
                    .setValue(ByteString.copyFromUtf8("other"));
        }
        txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(ByteString.copyFromUtf8("absent"));
        return txn.build();
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(2 * PATIENCE_MILLIS);
        return socket;
    }

    private static void send(Socket socket, String before, byte[] value, String after) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write(before.getBytes(ISO_8859_1));
        out.write(value);
        out.write(after.getBytes(ISO_8859_1));
    }

    /** Reads only the start of the response. */
    private void callHttp(String what, int port, String line, String before, byte[] value, String after)
            throws IOException {
        try (Socket socket = connect(port)) {
            int length = before.length() + value.length + after.length();
            send(
                    socket,
                    line + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + length + "\r\n\r\n" + before,
                    value,
                    after);
            String status = "HTTP/1.1 200";
            count(what, status.equals(new String(socket.getInputStream().readNBytes(status.length()), ISO_8859_1)));
            LockSupport.parkNanos(what.endsWith("write") ? 0 : 10 * PAUSE_NANOS);
        }
    }

    private void useJson(SplittableRandom random, int node) throws IOException {
        int key = random.nextInt(KEYS);
        String start =
                "{\"key\":\"" + Base64.getEncoder().encodeToString(nameOf(key).getBytes(ISO_8859_1));
        if (random.nextInt(4) == 0) {
            callHttp("etcd JSON read", ports.etcd(node), "POST /v3/kv/range", start, new byte[0], "\"}");
        } else {
            byte[] value = valueFor(key, random).base64();
            callHttp("etcd JSON write", ports.etcd(node), "POST /v3/kv/put", start + "\",\"value\":\"", value, "\"}");
        }
    }

    private void useHttp(SplittableRandom random, int node) throws IOException {
        int key = random.nextInt(KEYS);
        int port = ports.http(node);
        String path = "/keys/" + nameOf(key);
        switch (random.nextInt(6)) {
            case 0 -> callHttp("HTTP read", port, "GET " + path, "", new byte[0], "");
            case 1 -> callHttp("HTTP read", port, "GET /keys?prefix=hot/", "", new byte[0], "");
            default ->
                callHttp(
                        "HTTP write",
                        port,
                        "PUT " + path,
                        "",
                        valueFor(key, random).bytes(),
                        "");
        }
    }

    private void useRedis(SplittableRandom random, int node) throws IOException {
        Socket socket = connect(ports.redis(node));
        try (RespClient redis = new RespClient(socket)) {
            int writes = random.nextInt(1, 4);
            for (int i = 0; i < writes; i++) {
                int key = random.nextInt(KEYS);
                byte[] value = valueFor(key, random).bytes();
                String start = "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n"
                        .formatted(nameOf(key).length(), nameOf(key), value.length);
                send(socket, start, value, "\r\n");
            }
            for (int i = 0; i < writes; i++) {
                count("Redis write", redis.read().contains("OK"));
            }
            if (random.nextInt(3) == 0) {
                redis.send(RespClient.encode("MGET", nameOf(0), nameOf(1), nameOf(KEYS - 1))
                        .repeat(4));
                LockSupport.parkNanos(10 * PAUSE_NANOS);
            }
        }
    }

    private void useSdk(SplittableRandom random, int node) {
        ClientOptions options = ClientOptions.of(cluster.address(node)).withTimeout(Duration.ofMillis(PATIENCE_MILLIS));
        try (TenureClient client = TenureClient.connect(options)) {
            while (!isClosed) {
                List<CompletableFuture<?>> writes = new ArrayList<>();
                for (int i = random.nextInt(1, 6); i > 0; i--) {
                    int key = random.nextInt(KEYS);
                    writes.add(client.setBytesAsync(
                            nameOf(key).getBytes(ISO_8859_1),
                            valueFor(key, random).bytes()));
                }
                for (int i = 0; i < 20; i++) {
                    // A snapshot holds on to every value that is overwritten meanwhile.
                    String key = "data/" + random.nextInt(90) + "/" + i;
                    writes.add(client.setBytesAsync(key.getBytes(ISO_8859_1), new byte[100_000]));
                }
                await(
                        "SDK read",
                        client.getBytesAsync(nameOf(random.nextInt(KEYS)).getBytes(ISO_8859_1)));
                await("SDK write", CompletableFuture.allOf(writes.toArray(new CompletableFuture<?>[0])));
            }
        }
    }

    /** Returns how often each kind of request has succeeded, and how often it has failed. */
    Map<String, Integer> counts() {
        return new TreeMap<>(counts);
    }

    @Override
    public void close() {
        isClosed = true;
        running.forEach(CompletableFuture::join);
    }
}
