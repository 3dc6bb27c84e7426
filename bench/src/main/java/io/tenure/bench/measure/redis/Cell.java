package io.tenure.bench.measure.redis;

import io.tenure.bench.measure.redis.RedisTraffic.Verb;
import io.tenure.bench.measure.redis.RedisTraffic.Wait;
import java.util.List;

/** A cell of the comparison table, which combines a server with a traffic pattern. */
record Cell(Endpoint endpoint, RedisTraffic traffic) {
    /** The table's rows, with the traffic that is sent to Redis. */
    static final List<RedisTraffic> ROWS = List.of(
            new RedisTraffic(Verb.SET, 1, Wait.AFTER_EACH),
            new RedisTraffic(Verb.SET, 16, Wait.AFTER_EACH),
            new RedisTraffic(Verb.SET, 16, Wait.AFTER_PIPELINE),
            new RedisTraffic(Verb.GET, 1, Wait.NEVER),
            new RedisTraffic(Verb.GET, 16, Wait.NEVER));

    /** The server that receives the load. */
    enum Endpoint {
        REDIS,
        LEADER,
        FOLLOWER
    }

    /**
     * Tenure gets no WAIT, because its OK already implies replication. Rows that differ only in WAIT therefore share
     * Tenure's cell.
     */
    static Cell of(Endpoint endpoint, RedisTraffic row) {
        return new Cell(
                endpoint, endpoint == Endpoint.REDIS ? row : new RedisTraffic(row.verb(), row.pipeline(), Wait.NEVER));
    }
}
