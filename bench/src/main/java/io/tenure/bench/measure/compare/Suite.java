package io.tenure.bench.measure.compare;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** The table of rows, in four parts. To add a row, extend its part. */
enum Suite {
    SDK(
            "Each system through its own protocol",
            SdkRows::all,
            15,
            1,
            "A cluster has 100,000 keys. Value lengths vary from 50 to 150 % of their size. Tenure's reads use the leader's lease."),
    ETCD_API(
            "Through etcd's API",
            EtcdApiRows::all,
            7,
            2,
            "A cluster has 100,000 keys with values of 100 letters, and nothing is compacted. A majority confirms each read."
                    + " The client uses a connection to each node in turn, as Go's client does. Watches are spread over 100 connections, and their writes"
                    + " are in flight until all events have arrived. During a failover, 8 writers give up on a Put after 250 ms and try the next node."),
    WIDE(
            "Every feature beside etcd",
            WideRows::all,
            3,
            0.4,
            "The parentheses name Tenure's interface, which is compared with etcd's JSON or the nearest work through its gRPC."
                    + " Those rows leave out the JIT compilers, and the rows of new nodes include them."),
    RECOVERY(
            "Recovery",
            Recovery::rows,
            1,
            1,
            "One new node is loaded with binary values of 2 to 8 KiB, or with values of 100 letters, with 4 Txns in flight. A writer makes ten"
                    + " small Puts a second throughout. A start lasts until the node serves a linearizable read. CPU times are those of the"
                    + " node, or of the restore command, and include the JIT compilers. The files are in the page cache.");

    final String title;
    final int turnsDefault;
    final double secondsDefault;

    /** What a report says about these rows. */
    final String method;

    @SuppressWarnings("ImmutableEnumChecker") // The suppliers are static methods.
    private final Supplier<List<Row>> rows;

    Suite(String title, Supplier<List<Row>> rows, int turnsDefault, double secondsDefault, String method) {
        this.method = method;
        this.title = title;
        this.rows = rows;
        this.turnsDefault = turnsDefault;
        this.secondsDefault = secondsDefault;
    }

    /** Returns the rows in the order in which they are measured. */
    List<Row> rows() {
        return rows.get();
    }

    /** Whether Tenure starts with a class data archive, which matters only where the time of a start counts. */
    boolean hasClassArchive() {
        return this == WIDE || this == RECOVERY;
    }

    String fileName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-') + ".md";
    }
}
