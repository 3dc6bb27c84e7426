package io.tenure.bench.measure.compare;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenure.bench.harness.etcd.Requests.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan.CommandResult;
import io.tenure.bench.harness.process.Programs;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** One thread's view of a cluster. Callers use the nodes in turn, and share the clients that an application would. */
final class Caller {
    /** What the callers of one row share. Their keys begin with a prefix that no other row uses. */
    static final class Shared {
        private static final AtomicInteger PREFIXES = new AtomicInteger();

        final String prefix = EtcdCluster.PREFIX + "row" + PREFIXES.getAndIncrement() + "/";
        long revision;
        long lease;

        private final Clients clients;
        private final EtcdCluster cluster;
        private final TenureClient sdk;
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final Semaphore events = new Semaphore(0);

        Shared(Clients clients, Feature.Port port) {
            this.clients = clients;
            cluster = clients.servers.etcd();
            sdk = port == Feature.Port.SDK ? clients.own(TenureClient.connect(cluster.addresses())) : null;
            clients.own(http::shutdownNow);
        }
    }

    final Shared row;
    final int number;

    /** Null unless the row measures the SDK. */
    final TenureClient sdk;

    private RespClient redis;
    private int turn;

    Caller(Shared row, int number) {
        this.row = row;
        this.number = number;
        sdk = row.sdk;
        turn = number;
    }

    String key(int index) {
        return row.prefix + (1_000_000 + index);
    }

    String anyKey(int count) {
        return key(Requests.random(count));
    }

    private int nextNode() {
        return ++turn % row.clients.connections.size();
    }

    <Q extends MessageLite, R> R call(Rpc<Q, R> rpc, Q request) {
        return row.clients.connections.get(nextNode()).await(rpc, request, row.cluster.options());
    }

    /** Makes one request on a new connection. */
    void connectOnce() {
        try (GrpcClient connection =
                row.cluster.connect(number % row.cluster.ids().size())) {
            connection.await(Rpc.STATUS, EmptyRequest.getDefaultInstance(), row.cluster.options());
        }
    }

    static PutRequest put(String key, ByteString value, long lease) {
        return Requests.put(copyFromUtf8(key), value).toBuilder()
                .setLease(lease)
                .build();
    }

    void read(RangeRequest.Builder range, int count) {
        check(call(Rpc.RANGE, range.build()).getKvsCount() == count, "a key is missing");
    }

    static void expect(Optional<?> value) {
        check(value.isPresent(), "a key is missing");
    }

    void delete(String key, String end) {
        DeleteRangeRequest.Builder range = DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(key));
        call(Rpc.DELETE_RANGE, range.setRangeEnd(copyFromUtf8(end)).build());
    }

    long grant(int seconds) {
        return call(Rpc.LEASE_GRANT, Requests.grant(Duration.ofSeconds(seconds)))
                .getID();
    }

    /** Writes {@code count} values in one Txn to the keys from {@code first} on, and returns the revision. */
    long putAll(int first, int count, ByteString value) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            txn.addSuccessBuilder().setRequestPut(put(key(first + i), value, 0));
        }
        return call(Rpc.TXN, txn.build()).getHeader().getRevision();
    }

    /** Writes {@code count} values to the first {@code keys} keys, and returns the last revision. */
    long fill(int count, int keys, ByteString value) {
        int batch = Math.min(keys, value.size() > 4_096 ? 1 : 100);
        long revision = 0;
        for (int done = 0; done < count; done += batch) {
            revision = putAll(done % keys, batch, value);
        }
        return revision;
    }

    /** Watches all keys of the row, or one each. Every creation and event adds a permit to {@link Shared#events}. */
    AutoCloseable watch(int watches, boolean sharesPrefix, long startRevision) {
        var stream = row.clients
                .connections
                .get(nextNode())
                .open(
                        Rpc.WATCH,
                        row.cluster.options(),
                        response -> row.events.release(response.getEventsCount() + (response.getCreated() ? 1 : 0)));
        for (int i = 0; i < watches; i++) {
            WatchRequest.Builder request = WatchRequest.newBuilder();
            request.getCreateRequestBuilder()
                    .setKey(copyFromUtf8(sharesPrefix ? row.prefix : key(i)))
                    .setRangeEnd(copyFromUtf8(sharesPrefix ? row.prefix + "~" : ""))
                    .setStartRevision(startRevision);
            stream.send(request.build());
        }
        return stream;
    }

    void awaitEvents(int count) throws InterruptedException {
        check(row.events.tryAcquire(count, Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS), "an event is missing");
    }

    String redis(String... words) throws IOException {
        if (redis == null) {
            redis = row.clients.own(new RespClient(row.cluster.ports().redis(nextNode())));
        }
        String reply = redis.call(words);
        check(!reply.startsWith("-") && !reply.equals("nil"), reply);
        return reply;
    }

    /** Lists the keys of the row with Redis's default count. */
    void scan(String cursor) throws IOException {
        String next = redis("SCAN", cursor, "MATCH", row.prefix + "*").split("\"", 3)[1];
        if (!next.equals("0")) {
            scan(next);
        }
    }

    String http(String method, String path, String body) throws IOException, InterruptedException {
        int port = path.startsWith("/v3/")
                ? row.cluster.etcdPort(nextNode())
                : row.cluster.ports().http(nextNode());
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body, ISO_8859_1))
                .build();
        HttpResponse<String> response = row.http.send(request, HttpResponse.BodyHandlers.ofString(ISO_8859_1));
        check(response.statusCode() == 200, response.body());
        return response.body();
    }

    /** Runs {@code kv} through its launcher. */
    void kv(String... arguments) throws IOException, InterruptedException {
        List<String> command = Programs.kvLauncher("--cluster", row.cluster.addresses(), "--timeout", "60s");
        command.addAll(List.of(arguments));
        CommandResult result = CommandResult.of(command);
        check(result.exitCode() == 0, "kv " + arguments[0] + " has failed: " + result.output());
    }
}
