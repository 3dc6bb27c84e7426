package io.tenure.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The result of reading one key.
 *
 * @param value the value, or empty if the key is absent
 * @param node the ID of the node that served the read
 * @param term the Raft term of that node at the time
 * @param index a log index; the result reflects no later entry
 * @param age an upper bound on the age of the data: zero for a linearizable read, and empty if the node does not know
 *     it
 * @param revision the key's revision, as described at {@link Versioned#revision}
 */
public record ReadResult(
        Optional<String> value, int node, long term, long index, Optional<Duration> age, long revision) {
    /** Creates the result of a cluster that reports no revisions. */
    public ReadResult(Optional<String> value, int node, long term, long index, Optional<Duration> age) {
        this(value, node, term, index, age, value.isPresent() ? Versioned.NO_REVISION : 0);
    }
}
