package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.etcd.EtcdCluster.Security;
import java.io.IOException;

/** The cluster that a row needs. Rows with equal setups share one cluster of each system. */
record Setup(Ports ports, Lifetime lifetime, Filling filling) {
    /** Gives each turn a cluster that has just started. */
    static final Setup NEW_NODES = new Setup(Ports.ALL, Lifetime.ONE_TURN, _ -> {});

    enum Ports {
        /** Only each system's own protocol. Tenure's etcd port would make it keep the recent changes. */
        OWN(Security.NONE),
        ALL(Security.NONE),
        ALL_WITH_TLS(Security.TLS),
        ALL_WITH_TLS_AND_USER(Security.TLS_AND_USER);

        final Security security;

        Ports(Security security) {
            this.security = security;
        }
    }

    enum Lifetime {
        ONE_TURN,
        ALL_ROWS
    }

    /** Writes the data with which a cluster begins. */
    interface Filling {
        void fill(Servers servers) throws IOException, InterruptedException;
    }

    static Setup shared(Ports ports, Filling filling) {
        return new Setup(ports, Lifetime.ALL_ROWS, filling);
    }
}
