package io.tenure.bench.fault.clients;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.CodedOutputStream;
import io.tenure.bench.load.EtcdTarget;
import io.tenure.bench.measure.ProcessGroup;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * An etcd cluster whose clients each keep one lease alive as etcd's own clients do: over a gRPC stream with TLS, three
 * times in each TTL. All use the leader, which costs etcd least. Everything else goes to a second port without TLS.
 */
final class IdleEtcd implements AutoCloseable {
    private static final int PORTS_PER_NODE = 3;
    private static final int PEER = 0;
    private static final int TLS = 1;
    private static final int PLAIN = 2;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ProcessGroup nodes = new ProcessGroup();
    private final List<EtcdTarget> gateways = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final TlsFiles files;
    private final SSLContext tls;
    private List<Integer> ports = List.of();

    IdleEtcd(TlsFiles files) throws IOException {
        this.files = files;
        tls = ClusterCertificates.context(new TlsFiles(files.ca(), null, null));
    }

    void start(int count, Path directory) throws IOException {
        ports = FreePorts.find(PORTS_PER_NODE * count);
        String members = IntStream.range(0, count)
                .mapToObj(id -> "n" + id + "=https://" + address(id, PEER))
                .collect(Collectors.joining(","));
        for (int id = 0; id < count; id++) {
            nodes.start(
                    List.of(
                            "etcd",
                            "--name=n" + id,
                            "--data-dir=" + directory.resolve("etcd" + id),
                            "--listen-client-urls=https://" + address(id, TLS),
                            "--advertise-client-urls=https://" + address(id, TLS),
                            "--listen-client-http-urls=http://" + address(id, PLAIN),
                            "--listen-peer-urls=https://" + address(id, PEER),
                            "--initial-advertise-peer-urls=https://" + address(id, PEER),
                            "--initial-cluster=" + members,
                            "--cert-file=" + files.certificate(),
                            "--key-file=" + files.key(),
                            "--peer-auto-tls"),
                    directory.resolve("etcd" + id + ".out"));
            gateways.add(new EtcdTarget(List.of(address(id, PLAIN))));
        }
    }

    private String address(int node, int kind) {
        return "127.0.0.1:" + ports.get(PORTS_PER_NODE * node + kind);
    }

    List<Long> pids() {
        return IntStream.range(0, gateways.size())
                .mapToObj(id -> nodes.get(id).pid())
                .toList();
    }

    int awaitLeader() throws InterruptedException {
        return Await.await(
                Await.TIMEOUT,
                () -> IntStream.range(0, gateways.size())
                        .filter(this::leads)
                        .boxed()
                        .findFirst()
                        .orElse(null),
                () -> "a leader of etcd. " + nodes.get(0).lastWords());
    }

    private boolean leads(int node) {
        try {
            JsonNode status = call(node, EtcdTarget.STATUS_PATH, JSON.createObjectNode());
            return status.path("leader").equals(status.get("header").get("member_id"));
        } catch (CompletionException e) {
            return false; // It is still starting.
        }
    }

    long lastIndex(int node) {
        return call(node, EtcdTarget.STATUS_PATH, JSON.createObjectNode())
                .get("raftIndex")
                .asLong();
    }

    long countKeys(int node) {
        byte[] everything = {0};
        ObjectNode range = JSON.createObjectNode().put("key", everything).put("range_end", everything);
        return call(node, "/v3/kv/range", range.put("count_only", true))
                .path("count")
                .asLong();
    }

    private JsonNode call(int node, String path, ObjectNode request) {
        return gateways.get(node).call(path, request, 1).join();
    }

    /** Creates a key with a lease, and renews that on a connection of its own. A failure shows as a missing key. */
    void register(int node, int client) throws IOException {
        long lease = client + 1L;
        long ttlSeconds = IdleFleet.TIME_TO_LIVE.toSeconds();
        call(node, "/v3/lease/grant", JSON.createObjectNode().put("ID", lease).put("TTL", ttlSeconds));
        byte[] key = (Fleet.PREFIX + client).getBytes(StandardCharsets.UTF_8);
        call(node, "/v3/kv/put", JSON.createObjectNode().put("key", key).put("lease", lease));

        SubmissionPublisher<ByteBuffer> stream = new SubmissionPublisher<>(timer, Flow.defaultBufferSize());
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://" + address(node, TLS) + "/etcdserverpb.Lease/LeaseKeepAlive"))
                .header("content-type", "application/grpc")
                .POST(HttpRequest.BodyPublishers.fromPublisher(stream))
                .build();
        HttpClient http =
                HttpClient.newBuilder().sslContext(tls).executor(timer).build();
        var unusedResponse = http.sendAsync(request, HttpResponse.BodyHandlers.discarding());
        byte[] message = keepAliveRequest(lease);
        long periodMillis = IdleFleet.TIME_TO_LIVE.toMillis() / 3;
        var unusedTimer = timer.scheduleAtFixedRate(
                () -> stream.offer(ByteBuffer.wrap(message), null),
                ThreadLocalRandom.current().nextLong(periodMillis),
                periodMillis,
                TimeUnit.MILLISECONDS);
    }

    /** A gRPC message has a byte that says whether it is compressed, its length, and here one field. */
    private static byte[] keepAliveRequest(long lease) throws IOException {
        int length = CodedOutputStream.computeInt64Size(1, lease);
        ByteBuffer message =
                ByteBuffer.allocate(1 + Integer.BYTES + length).put((byte) 0).putInt(length);
        CodedOutputStream fields = CodedOutputStream.newInstance(message);
        fields.writeInt64(1, lease);
        fields.flush();
        return message.array();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        gateways.forEach(EtcdTarget::close);
        nodes.close();
    }
}
