package io.tenure.bench.measure.redis;

import io.tenure.bench.measure.redis.Traffic.Verb;
import io.tenure.bench.measure.redis.Traffic.Wait;
import java.util.List;

/** A cell of the comparison table, which combines a server with a traffic pattern. */
record Cell(Door door, Traffic traffic) {
    /** The table's rows, with the traffic that is sent to Redis. */
    static final List<Traffic> ROWS = List.of(
            new Traffic(Verb.SET, 1, Wait.AFTER_EACH),
            new Traffic(Verb.SET, 16, Wait.AFTER_EACH),
            new Traffic(Verb.SET, 16, Wait.AFTER_PIPELINE),
            new Traffic(Verb.GET, 1, Wait.NEVER),
            new Traffic(Verb.GET, 16, Wait.NEVER));

    /** The server that receives the load. */
    enum Door {
        REDIS,
        LEADER,
        FOLLOWER
    }

    /**
     * Tenure gets no WAIT, because its OK already implies replication. Rows that differ only in WAIT therefore share
     * Tenure's cell.
     */
    static Cell of(Door door, Traffic row) {
        return new Cell(door, door == Door.REDIS ? row : new Traffic(row.verb(), row.pipeline(), Wait.NEVER));
    }
}
