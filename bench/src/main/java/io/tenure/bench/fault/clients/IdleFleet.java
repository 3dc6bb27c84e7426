package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Clients with TLS that only renew one key of 15 s each. The methods print what that costs the nodes, and throw an
 * {@link IOException} if a key expires or the leader changes, because the figures would then be wrong.
 */
record IdleFleet(ClusterPlan plan, int clients, Duration warmUp, Duration window) {
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
    private static final int CLIENTS_AT_ONCE = 32;

    void measureTenure(ClusterCertificates certificates) throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            certificates.secure(cluster);
            cluster.startAll();
            cluster.awaitLeader(Await.TIMEOUT);
            ClientOptions patient = ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT);
            try (TenureClient root = TenureClient.connect(patient, certificates.root());
                    Fleet fleet = new Fleet(
                            cluster.addresses(),
                            certificates.addUser(root, Fleet.PREFIX, Fleet.DATA_PREFIX),
                            0,
                            TIME_TO_LIVE)) {
                fleet.register(clients, CLIENTS_AT_ONCE, TIME_TO_LIVE);
                Await.pause(warmUp);
                ProcessCluster.Leader leader = cluster.awaitLeader(Await.TIMEOUT);
                fleet.takeExpired();
                List<Long> pids = cluster.ids().stream().map(cluster::pid).toList();
                IdleCosts costs = IdleCosts.measure(
                        pids,
                        cluster.pid(leader.id()),
                        () -> cluster.report(leader.id()).orElseThrow().getLastIndex(),
                        window,
                        plan.folder());
                boolean isSteady = leader.equals(cluster.awaitLeader(Await.TIMEOUT));
                report("Tenure", costs, isSteady && fleet.takeExpired() == 0 && fleet.missing() == 0);
            }
        }
    }

    /** All clients use the leader, which costs etcd least. */
    void measureEtcd() throws IOException, InterruptedException {
        ClusterPlan own = plan.withFolder(plan.folder().resolve("etcd"));
        try (EtcdCluster etcd = EtcdCluster.start(Store.ETCD, own, EtcdCluster.Security.TLS)) {
            int leader = etcd.leader();
            EtcdFleet fleet = new EtcdFleet(etcd, clients, number -> List.of(leader));
            Await.pause(warmUp);
            IdleCosts costs = fleet.measureAtRest(window, plan.folder());
            report("etcd", costs, leader == etcd.leader() && fleet.replaceLostLeases() == 0);
        }
    }

    private void report(String system, IdleCosts costs, boolean isSteady) throws IOException {
        if (!isSteady) {
            throw new IOException(system + " lost a key or its leader while it was measured; see " + plan.folder());
        }
        System.out.println(system + " with " + clients + " idle clients: " + costs);
    }
}
