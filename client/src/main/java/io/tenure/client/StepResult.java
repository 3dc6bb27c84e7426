package io.tenure.client;

import io.tenure.protocol.Messages;
import io.tenure.protocol.proto.StepReply;
import java.time.Duration;
import java.util.Optional;

/** What came of a {@link Step}. Immutable. */
public final class StepResult {
    private final StepReply wire;

    private final long timeMillis;

    StepResult(StepReply wire, long timeMillis) {
        this.timeMillis = timeMillis;
        this.wire = wire;
    }

    /** Whether a condition of its own did not hold. */
    public boolean skipped() {
        return wire.getSkipped();
    }

    /** Whether it changed its key; of a deletion, whether there was something. */
    public boolean changed() {
        return wire.getChanged();
    }

    /** Of the key afterwards; 0 if it is absent. */
    public long revision() {
        return wire.getRevision();
    }

    /** Of {@code add} the sum; of {@code append} and {@code get} the length of the value in bytes; else 0. */
    public long number() {
        return wire.getNumber();
    }

    /** What was left to the key afterwards; empty if it is absent or does not expire, or if the first answer to a write got lost. */
    public Optional<Duration> timeToLive() {
        return wire.getDeadlineMillis() <= 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(0, wire.getDeadlineMillis() - timeMillis)));
    }

    /** The key before the step; empty unless that is a {@code get}, or {@link Step#returningPrevious}. */
    public Optional<Versioned> previous() {
        return wire.hasPrevious() ? Optional.of(Versioned.of(wire.getPrevious())) : Optional.empty();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StepResult that && wire.equals(that.wire);
    }

    @Override
    public int hashCode() {
        return Messages.hash(wire);
    }

    @Override
    public String toString() {
        return (skipped() ? "skipped" : changed() ? "changed" : "unchanged") + ", revision " + revision() + ", number "
                + number();
    }
}
