package io.tenure.bench.measure.etcd;

import java.util.Locale;

/** What the comparison can measure, in the order in which it does. */
enum Row {
    FIRST_MINUTE(Kind.ONCE, "Put of 100 B in new nodes", 64, 3),
    MEMORY(Kind.OTHER, "Resident memory of the largest node with 100,000 keys, MiB", 64, 3),
    PUT(Kind.LOAD, "Put of 100 B", 64, 3),
    PUT512(Kind.LOAD, "Put of 100 B", 512, 3),
    RANGE(Kind.LOAD, "Linearizable Range of one key", 64, 3),
    UPDATE(Kind.LOAD, "Kubernetes' update: compare the revision, and put 2 KiB of binary", 64, 3),
    PAGE(Kind.LOAD, "A page of 500 keys with the count of 10,000 to 20,000", 8, 3),
    PUT1000(Kind.LOAD, "Put on 100 connections", 1_000, 100),
    RANGE1000(Kind.LOAD, "Range on 100 connections", 1_000, 100),
    WATCH_KEYS(Kind.LOAD, "Events of 10,000 watches on their own keys", 64, 100),
    WATCH_PREFIX(Kind.LOAD, "Events of 10,000 watches on one prefix", 4, 100),
    PUT1(Kind.LOAD, "One Put at a time", 1, 3),
    LOCK(Kind.LOAD, "Handovers of one lock", 100, 3),
    LIST(Kind.LOAD, "A list of 10,000 keys in 20 pages at a past revision, with 1,000 writes a second", 4, 3),
    RANGE_LARGE(Kind.LOAD, "Range of 100 KiB of binary", 8, 3),
    PUT_LARGE(Kind.LOAD, "Put of 100 KiB of binary", 8, 3),
    CHECK_PERF(Kind.ONCE, "`etcdctl check perf --load=s`", 0, 0),
    TENFOLD_WATCHES(Kind.TENFOLD, "A Put and its event, with 10,000 watches", 64, 100),
    TENFOLD_KEYS(Kind.TENFOLD, "A Put and a Range, with 100,000 keys", 64, 3),
    TENFOLD_LEASES(Kind.TENFOLD, "Grant, Put, renew and revoke, with 2,000 leases", 64, 3),
    FAILOVER(Kind.OTHER, "The longest gap between writes after `kill -9` of the leader, ms", 8, 3),
    PUT_TLS(Kind.SECURED_LOAD, "Put with TLS and a user", 64, 3),
    RANGE_TLS(Kind.SECURED_LOAD, "Range with TLS and a user", 64, 3);

    private static final int WATCHES = 10_000;
    private static final int LEASES = 2_000;

    enum Kind {
        LOAD,
        /** A load on a second cluster. */
        SECURED_LOAD,
        /** A load that runs at two sizes, in the first round only. */
        TENFOLD,
        /** A slow measurement, in the first round only. */
        ONCE,
        OTHER
    }

    final Kind kind;
    final String title;
    final int inFlight;
    final int connections;

    Row(Kind kind, String title, int inFlight, int connections) {
        this.kind = kind;
        this.title = title;
        this.inFlight = inFlight;
        this.connections = connections;
    }

    boolean runsIn(int round) {
        return round == 1 || (kind != Kind.TENFOLD && kind != Kind.ONCE);
    }

    /** Prepares the row's load. A {@code scale} of 10 must follow one of 1 on the same cluster. */
    Traffic prepare(Callers callers, int scale) throws InterruptedException {
        return switch (this) {
            case FIRST_MINUTE, MEMORY -> KeyTraffic.putsInOrder(callers);
            case PUT, PUT512, PUT1000, PUT1, PUT_TLS -> KeyTraffic.puts(callers);
            case RANGE, RANGE1000, RANGE_TLS -> KeyTraffic.ranges(callers);
            case UPDATE -> KeyTraffic.updates(callers, inFlight);
            case PAGE -> KeyTraffic.pages(callers);
            case WATCH_KEYS, TENFOLD_WATCHES -> WatchTraffic.open(callers, inFlight, scale * WATCHES, false);
            case WATCH_PREFIX -> WatchTraffic.open(callers, inFlight, WATCHES, true);
            case LOCK -> LeaseTraffic.handovers(callers, inFlight);
            case LIST -> KeyTraffic.pastLists(callers);
            case RANGE_LARGE -> KeyTraffic.largeRanges(callers);
            case PUT_LARGE -> KeyTraffic.largePuts(callers);
            case TENFOLD_KEYS -> KeyTraffic.putsAndRanges(callers, scale * KeyTraffic.KEYS);
            case TENFOLD_LEASES -> LeaseTraffic.lifeCycles(callers, scale == 1 ? 0 : LEASES, scale * LEASES);
            case CHECK_PERF, FAILOVER -> throw new IllegalArgumentException(this + " has a load of its own");
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
