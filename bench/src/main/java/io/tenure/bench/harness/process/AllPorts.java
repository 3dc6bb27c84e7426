package io.tenure.bench.harness.process;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.util.List;

/** Gives each node of a cluster free ports for Redis clients and for HTTP, and if asked for etcd's clients. */
public final class AllPorts implements NodeEnvironment {
    private final List<Integer> ports;

    /** Empty if the nodes have no etcd port. */
    private final List<Integer> etcdPorts;

    public AllPorts(int nodes) throws IOException {
        this(nodes, List.of());
    }

    private AllPorts(int nodes, List<Integer> etcdPorts) throws IOException {
        ports = FreePorts.find(2 * nodes);
        this.etcdPorts = etcdPorts;
    }

    public static AllPorts withEtcd(int nodes) throws IOException {
        return new AllPorts(nodes, FreePorts.find(nodes));
    }

    public boolean hasEtcd() {
        return !etcdPorts.isEmpty();
    }

    /** Returns 0 if the nodes have no etcd port. */
    public int etcd(int id) {
        return hasEtcd() ? etcdPorts.get(id) : 0;
    }

    /** Waits until a node's etcd port serves reads. */
    public void awaitEtcd(int id) throws InterruptedException {
        RangeRequest read =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        try (GrpcClient etcd = GrpcClient.to(LISTENING_HOST + ":" + etcd(id))) {
            Await.until(
                    () -> etcd.call(Rpc.RANGE, read, CallOptions.NONE.withTimeout(Await.TIMEOUT))
                            .handle((response, failure) -> failure == null)
                            .join(),
                    () -> "the etcd port of node " + id);
        }
    }

    public int redis(int id) {
        return ports.get(2 * id);
    }

    public int http(int id) {
        return ports.get(2 * id + 1);
    }

    @Override
    public List<String> settings(int id) {
        String redis = "redis: {port: " + redis(id) + "}";
        String http = "http: {port: " + http(id) + "}";
        return hasEtcd() ? List.of(redis, http, "etcd: {port: " + etcd(id) + "}") : List.of(redis, http);
    }
}
