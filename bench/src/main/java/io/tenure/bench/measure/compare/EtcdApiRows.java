package io.tenure.bench.measure.compare;

import io.tenure.bench.measure.compare.Setup.Ports;
import java.util.List;
import java.util.Locale;

/** The rows in which one gRPC client drives etcd and Tenure's etcd port. */
final class EtcdApiRows {
    private static final Setup FILLED = Setup.shared(Ports.ALL, KeyTraffic::create);
    private static final Setup SECURED = Setup.shared(Ports.ALL_WITH_TLS_AND_USER, KeyTraffic::create);
    private static final int MANY_CONNECTIONS = 100;

    private EtcdApiRows() {}

    static List<Row> all() {
        return List.of(
                new Row.Procedure("first-minute", Setup.NEW_NODES, 1, Procedures::firstMinute),
                new Row.Procedure("memory", Setup.NEW_NODES, 3, Procedures::memory),
                load("put", "Put of 100 B", 64, KeyTraffic::puts),
                load("put512", "Put of 100 B", 512, KeyTraffic::puts),
                load("range", "Linearizable Range of one key", 64, KeyTraffic::ranges),
                load(
                        "update",
                        "Kubernetes' update: compare the revision, and put 2 KiB of binary",
                        64,
                        KeyTraffic::updates),
                load("page", "A page of 500 keys with the count of 10,000 to 20,000", 8, KeyTraffic::pages),
                spread("put1000", "Put on 100 connections", 1_000, KeyTraffic::puts),
                spread("range1000", "Range on 100 connections", 1_000, KeyTraffic::ranges),
                spread("watch-keys", "Events of 10,000 watches on their own keys", 64, WatchTraffic::onOwnKeys),
                spread("watch-prefix", "Events of 10,000 watches on one prefix", 4, WatchTraffic::onOnePrefix),
                load("put1", "One Put at a time", 1, KeyTraffic::puts),
                load("lock", "Handovers of one lock", 100, KeyTraffic::handovers),
                load("range-large", "Range of 100 KiB of binary", 8, KeyTraffic::largeRanges),
                load("put-large", "Put of 100 KiB of binary", 8, KeyTraffic::largePuts),
                // This is the last row of its cluster, because restarted nodes have lost their warm-up.
                new Row.Procedure("failover", FILLED, 9, FailoverGap::measure),
                load("put-tls", "Put with TLS and a user", SECURED, 64, 3, KeyTraffic::puts),
                load("range-tls", "Range with TLS and a user", SECURED, 64, 3, KeyTraffic::ranges));
    }

    private static Row load(String name, String title, int inFlight, Row.Preparation traffic) {
        return load(name, title, FILLED, inFlight, 3, traffic);
    }

    private static Row spread(String name, String title, int inFlight, Row.Preparation traffic) {
        return load(name, title, FILLED, inFlight, MANY_CONNECTIONS, traffic);
    }

    private static Row load(
            String name, String title, Setup setup, int inFlight, int connections, Row.Preparation traffic) {
        return new Row.Load(
                name, String.format(Locale.ROOT, "%s; %,d", title, inFlight), setup, inFlight, connections, traffic);
    }
}
