package io.tenure.bench.measure.redis;

/**
 * What each connection sends at once; it sends the next when it has all answers.
 *
 * @param pipeline how many SETs or GETs
 */
record Traffic(Verb verb, int pipeline, Wait waits) {
    enum Verb {
        SET,
        GET
    }

    /** Where {@code WAIT 1 0} stands. */
    enum Wait {
        NEVER,
        AFTER_EACH,
        AFTER_PIPELINE
    }

    /** Whether a WAIT follows the command at this place of the pipeline. */
    boolean waitsAfter(int place) {
        return waits == Wait.AFTER_EACH || (waits == Wait.AFTER_PIPELINE && place == pipeline - 1);
    }
}
