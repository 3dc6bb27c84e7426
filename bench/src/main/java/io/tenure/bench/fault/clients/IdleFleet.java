package io.tenure.bench.fault.clients;

import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterCertificates;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.ProcessCluster;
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
            cluster.awaitFormat(Await.TIMEOUT);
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

    void measureEtcd(ClusterCertificates certificates) throws IOException, InterruptedException {
        try (IdleEtcd etcd = new IdleEtcd(certificates.firstNodeFiles())) {
            etcd.start(plan.nodes(), plan.folder());
            int leader = etcd.awaitLeader();
            for (int client = 0; client < clients; client++) {
                etcd.register(leader, client);
            }
            Await.pause(warmUp);
            IdleCosts costs = IdleCosts.measure(
                    etcd.pids(), etcd.pids().get(leader), () -> etcd.lastIndex(leader), window, plan.folder());
            report("etcd", costs, leader == etcd.awaitLeader() && etcd.countKeys(leader) == clients);
        }
    }

    private void report(String system, IdleCosts costs, boolean isSteady) throws IOException {
        if (!isSteady) {
            throw new IOException(system + " lost a key or its leader while it was measured; see " + plan.folder());
        }
        System.out.println(system + " with " + clients + " idle clients: " + costs);
    }
}
