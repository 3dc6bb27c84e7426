package io.tenure.model.status;

import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.LinkState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * This node's links and disk, for operators. Immutable.
 *
 * @param fsyncNanos the median of the recent fsyncs; negative if it is unknown
 */
public record OwnHealth(List<Link> links, long fsyncNanos, boolean isDiskSlow) {
    static final OwnHealth UNKNOWN = new OwnHealth(List.of(), -1, false);

    /** {@code bytesPerSecond} covers both directions, and {@code queuedBytes} is what this node has yet to send. */
    public record Link(int peer, LinkState state, long bytesPerSecond, long queuedBytes) {}

    /** The numbers that {@link HealthFindings} reads. */
    public SortedMap<String, Long> statusNumbers() {
        SortedMap<String, Long> numbers = new TreeMap<>();
        numbers.put(HealthFindings.DISK_SLOW, isDiskSlow ? 1L : 0L);
        numbers.put(HealthFindings.FSYNC_MICROS, fsyncNanos < 0 ? -1 : TimeUnit.NANOSECONDS.toMicros(fsyncNanos));
        for (Link link : links) {
            numbers.put(HealthFindings.stateName(link.peer()), link.state().number());
            numbers.put(HealthFindings.rateName(link.peer()), link.bytesPerSecond());
        }
        return numbers;
    }
}
