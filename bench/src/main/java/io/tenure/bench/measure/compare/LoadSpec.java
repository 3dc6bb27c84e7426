package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Workload;
import java.util.Locale;
import java.util.stream.Stream;

/** The loads that a comparison runs against each system. */
public enum LoadSpec {
    /** One write at a time, starting as soon as a new cluster responds. */
    COLD(Workload.SET, 1),
    /** Writes with 1,024 in flight, measured 20 s after the load starts on a separate, new cluster. */
    COLD1024(Workload.SET, 1024),
    /** Writes, one at a time. */
    W1(Workload.SET, 1),
    /** Writes with 64 in flight. */
    W64(Workload.SET, 64),
    /** Writes with 1,024 in flight. Memory use is reported after this load. */
    W1024(Workload.SET, 1024),
    /** Writes from 64 clients, each with one in flight. */
    M64(Workload.SET, 64, 0, 64),
    /** Writes from 256 clients, each with one in flight. */
    M256(Workload.SET, 256, 0, 256),
    /** Writes at a steady 2,000 a second, whose latencies count from when they were due. */
    O2000(Workload.SET, 1024, 2_000, 1),
    /** Writes at a fixed 12,000 a second. */
    O12000(Workload.SET, 1024, 12_000, 1),
    /** Writes at a fixed 50,000 a second. */
    O50000(Workload.SET, 1024, 50_000, 1),
    /** Linearizable reads, one at a time. */
    R1(Workload.GET, 1),
    /** Linearizable reads, 64 in flight. */
    R64(Workload.GET, 64),
    /** Like {@link #R64}, on a separate Tenure cluster that confirms every read with a majority, as etcd does. */
    Q64(Workload.GET, 64),
    /** Linearizable reads from 64 clients, each with one in flight. */
    MR64(Workload.GET, 64, 0, 64),
    /** Compare-and-set, 64 in flight. */
    C64(Workload.CAS, 64),
    /** Compare-and-set, 1,024 in flight. */
    C1024(Workload.CAS, 1024),
    // Writes of large values, each followed by linearizable reads of the same values.
    W_LETTERS4K(Workload.SET, 64, Payload.LETTERS_4K),
    R_LETTERS4K(Workload.GET, 64, Payload.LETTERS_4K),
    W_JSON4K(Workload.SET, 64, Payload.JSON_4K),
    R_JSON4K(Workload.GET, 64, Payload.JSON_4K),
    W_NONLATIN4K(Workload.SET, 64, Payload.NON_LATIN_4K),
    R_NONLATIN4K(Workload.GET, 64, Payload.NON_LATIN_4K),
    W_RANDOM4K(Workload.SET, 64, Payload.RANDOM_4K),
    R_RANDOM4K(Workload.GET, 64, Payload.RANDOM_4K),
    W_JSON100K(Workload.SET, 8, Payload.JSON_100K),
    R_JSON100K(Workload.GET, 8, Payload.JSON_100K),
    W_RANDOM100K(Workload.SET, 8, Payload.RANDOM_100K),
    R_RANDOM100K(Workload.GET, 8, Payload.RANDOM_100K),
    /** The longest gap in a stream of writes when the leader is killed. */
    FAILOVER(Workload.SET, 16);

    private final Workload workload;
    private final int outstanding;
    private final int opsPerSecond;
    private final int clients;
    private final Payload payload;

    LoadSpec(Workload workload, int outstanding) {
        this(workload, outstanding, 0, 1);
    }

    LoadSpec(Workload workload, int outstanding, int opsPerSecond, int clients) {
        this(workload, outstanding, opsPerSecond, clients, Payload.SMALL);
    }

    LoadSpec(Workload workload, int outstanding, Payload payload) {
        this(workload, outstanding, 0, 1, payload);
    }

    LoadSpec(Workload workload, int outstanding, int opsPerSecond, int clients, Payload payload) {
        this.payload = payload;
        this.opsPerSecond = opsPerSecond;
        this.clients = clients;
        this.workload = workload;
        this.outstanding = outstanding;
    }

    public Workload workload() {
        return workload;
    }

    /** Returns the rate of an open loop, or 0 for a closed loop. */
    public int opsPerSecond() {
        return opsPerSecond;
    }

    public int clients() {
        return clients;
    }

    public int outstanding() {
        return outstanding;
    }

    /** Whether throughput and latency are measured. */
    public boolean isLoad() {
        return this != FAILOVER;
    }

    boolean isCold() {
        return this == COLD || this == COLD1024;
    }

    Payload payload() {
        return payload;
    }

    boolean hasLargeValues() {
        return payload != Payload.SMALL;
    }

    /** Returns the load that the other systems run in place of this one. */
    LoadSpec ofOtherSystems() {
        if (this == Q64) {
            return R64;
        }
        return !hasLargeValues()
                ? this
                : Stream.of(values())
                        .filter(spec -> spec.workload == workload && spec.payload == payload.ofOtherSystems())
                        .findAny()
                        .orElseThrow();
    }

    String operation() {
        return workload == Workload.CAS ? "Compare-and-set" : workload.name();
    }

    /** Describes the load's values and concurrency for a report. */
    String conditions() {
        String pace = outstanding == 1 ? "one at a time" : String.format(Locale.ROOT, "%,d in flight", outstanding);
        return payload.title + ", " + (clients > 1 ? clients + " clients with one in flight each" : pace)
                + (this == Q64 ? ", Tenure with quorum reads" : "");
    }
}
