package io.tenure.bench.fault.etcd;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.protocol.tls.Dialer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Connections to the etcd ports of a cluster whose members change. Thread-safe. */
final class EtcdEndpoints implements AutoCloseable {
    /** It is short, so that a paused node holds up a client only briefly. */
    static final CallOptions CALL = CallOptions.NONE.withTimeout(Duration.ofSeconds(2));

    private final Supplier<List<String>> addresses;
    private final Dialer dialer;
    private final Map<String, GrpcClient> clients = new ConcurrentHashMap<>();

    EtcdEndpoints(Supplier<List<String>> addresses, Dialer dialer) {
        this.dialer = dialer;
        this.addresses = addresses;
    }

    /** Returns the client of a random member. Like etcd's clients, it knows neither the leader nor who is down. */
    GrpcClient any() {
        List<String> all = addresses.get();
        return clients.computeIfAbsent(
                all.get(ThreadLocalRandom.current().nextInt(all.size())), address -> GrpcClient.to(address, dialer));
    }

    @Override
    public void close() {
        clients.values().forEach(GrpcClient::close);
    }
}
