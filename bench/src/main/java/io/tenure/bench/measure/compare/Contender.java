package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.process.ClusterPlan;
import java.io.IOException;
import java.nio.file.Path;

/** A system in a comparison, with its name in the report. */
record Contender(String name, Starter starter) {
    interface Starter {
        /** Starts a cluster without data, and waits until it serves requests. */
        Servers start(Setup.Ports ports) throws IOException, InterruptedException;
    }

    static Contender tenure(String name, ClusterPlan plan) {
        return new Contender(
                name,
                ports -> ports == Setup.Ports.OWN
                        ? new NativeServers(plan, false)
                        : new EtcdServers(Store.TENURE, plan, ports.security));
    }

    /** Takes only the directory and the size of the plan, and its {@code node.jar} to create certificates. */
    static Contender etcd(ClusterPlan plan) {
        return new Contender("etcd", ports -> new EtcdServers(Store.ETCD, plan, ports.security));
    }

    static Contender aeron(Path directory) {
        return new Contender("Aeron Cluster", _ -> new AeronServers(directory));
    }
}
