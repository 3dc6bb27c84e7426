package io.tenure.bench.measure.redis;

import io.tenure.bench.measure.redis.Traffic.Verb;
import io.tenure.bench.measure.redis.Traffic.Wait;
import java.util.List;

/** One figure of the comparison: who is asked, and how. */
record Cell(Door door, Traffic traffic) {
    /** The rows of the table, as Redis is asked. */
    static final List<Traffic> ROWS = List.of(
            new Traffic(Verb.SET, 1, Wait.AFTER_EACH),
            new Traffic(Verb.SET, 16, Wait.AFTER_EACH),
            new Traffic(Verb.SET, 16, Wait.AFTER_PIPELINE),
            new Traffic(Verb.GET, 1, Wait.NEVER),
            new Traffic(Verb.GET, 16, Wait.NEVER));

    /** The port that is asked. */
    enum Door {
        REDIS,
        LEADER,
        FOLLOWER
    }

    /** Tenure is sent no WAIT: its OK says more than that would. So two rows have the same cell of it. */
    static Cell of(Door door, Traffic row) {
        return new Cell(door, door == Door.REDIS ? row : new Traffic(row.verb(), row.pipeline(), Wait.NEVER));
    }
}
