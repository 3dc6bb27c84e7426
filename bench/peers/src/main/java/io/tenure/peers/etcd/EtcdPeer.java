package io.tenure.peers.etcd;

import io.tenure.bench.measure.Programs;
import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import io.tenure.peers.PeerSystem;
import io.tenure.peers.Versions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

public final class EtcdPeer implements PeerSystem {
    private static final String PROGRAM = "etcd";

    @Override
    public String title() {
        return "etcd";
    }

    @Override
    public String version() {
        return Programs.etcdVersion().orElse("unknown") + " (client jetcd " + Versions.of("jetcd") + ")";
    }

    @Override
    public Optional<String> unavailable() {
        return Programs.etcdVersion().isPresent()
                ? Optional.empty()
                : Optional.of("etcd is not installed; it is in the package etcd-server");
    }

    @Override
    public List<String> settings() {
        return List.of(
                "default settings: fsync on, heartbeat 100 ms, election 1000 ms",
                "linearizable range, its default",
                "a quota of 8 GiB instead of 2 GiB, which the old versions of large values would fill",
                "connections to the first leader: " + EtcdClient.CLIENTS
                        + " for the first client, and one for each other",
                "for the failover, one client of all nodes, whose writes time out after "
                        + EtcdClient.FAILOVER_TIMEOUT_MILLIS + " ms");
    }

    @Override
    public List<String> caveats() {
        return List.of(
                "It is written in Go, so the JVM options apply only to its client.",
                "It keeps every version of a key until compaction, which this benchmark does not run.");
    }

    @Override
    public Optional<List<String>> externalCommand(ClusterLayout layout, int id) {
        String members = IntStream.range(0, ClusterLayout.NODES)
                .mapToObj(member -> "n" + member + "=http://" + layout.address(member, 1))
                .collect(Collectors.joining(","));
        String client = "http://" + layout.address(id, 0);
        String peer = "http://" + layout.address(id, 1);
        return Optional.of(List.of(
                PROGRAM,
                "--name=n" + id,
                "--data-dir=" + layout.nodeDirectory(id),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=" + members,
                "--initial-cluster-state=new",
                "--quota-backend-bytes=" + (8L << 30),
                "--logger=zap",
                "--log-level=error"));
    }

    @Override
    public void runNode(ClusterLayout layout, int id) {
        throw new IllegalArgumentException("etcd is a program of its own");
    }

    @Override
    public ComparedClient connect(ClusterLayout layout) {
        return new EtcdClient(layout, EtcdClient.CLIENTS, -1);
    }
}
