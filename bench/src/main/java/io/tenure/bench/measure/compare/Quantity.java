package io.tenure.bench.measure.compare;

import java.util.List;

/** What a figure states. */
enum Quantity {
    RATE("a second"),
    CPU("CPU time"),
    P50("p50"),
    P99("p99"),
    CLIENT_CPU("CPU time"),

    /** A figure of a procedure, of which less is better. Its title has the unit. */
    OTHER_COST(""),

    /** A figure of a procedure, of which more is better. */
    OTHER_RATE("");

    /** The figures that show the progress, and by which a system can be slower than another. */
    static final List<Quantity> MAIN = List.of(RATE, CPU, OTHER_COST, OTHER_RATE);

    final String heading;

    Quantity(String heading) {
        this.heading = heading;
    }

    boolean isMoreBetter() {
        return this == RATE || this == OTHER_RATE;
    }
}
