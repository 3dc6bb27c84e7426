package io.tenure.bench.measure.redis;

/**
 * The pipeline that each connection repeats. It is sent again when all its replies have arrived.
 *
 * @param pipeline the number of SETs or GETs
 */
record RedisTraffic(Verb verb, int pipeline, Wait waits) {
    enum Verb {
        SET,
        GET
    }

    /** Where {@code WAIT 1 0} is inserted into the pipeline. */
    enum Wait {
        NEVER,
        AFTER_EACH,
        AFTER_PIPELINE
    }

    /** Returns whether a WAIT follows the command at this position in the pipeline. */
    boolean waitsAfter(int position) {
        return waits == Wait.AFTER_EACH || (waits == Wait.AFTER_PIPELINE && position == pipeline - 1);
    }
}
