package io.tenure.client;

import io.tenure.protocol.Messages;
import io.tenure.protocol.proto.StepReply;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** The result of one {@link Step} of a transaction. It is immutable. */
public final class StepResult {
    private final StepReply wire;

    private final long timeMillis;

    StepResult(StepReply wire, long timeMillis) {
        this.timeMillis = timeMillis;
        this.wire = wire;
    }

    /** Returns whether the step was skipped because its {@link Step#onlyIf} condition failed. */
    public boolean skipped() {
        return wire.getSkipped();
    }

    /** Returns whether the step changed its key. For a delete, this is whether the key existed. */
    public boolean changed() {
        return wire.getChanged();
    }

    /** Returns the key's revision after the step, or 0 if the key is absent. */
    public long revision() {
        return wire.getRevision();
    }

    /**
     * Returns the sum for {@code add}, the length of the value in bytes for {@code append} and {@code get}, and
     * otherwise 0.
     */
    public long number() {
        return wire.getNumber();
    }

    /**
     * Returns the key's remaining TTL after the step. It is empty if the key is absent or has no TTL, or if the first
     * response to the write was lost.
     */
    public Optional<Duration> timeToLive() {
        return wire.getDeadlineMillis() <= 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(0, wire.getDeadlineMillis() - timeMillis)));
    }

    /**
     * Returns the ID of the etcd lease that the key is attached to after the step. {@link #timeToLive} is then that of
     * the lease, and both are empty if the first response to the write was lost.
     */
    public OptionalLong lease() {
        return wire.getLease() == 0 ? OptionalLong.empty() : OptionalLong.of(wire.getLease());
    }

    /**
     * Returns the key's state before the step. It is empty unless the step is a {@code get} or uses
     * {@link Step#returningPrevious}.
     */
    public Optional<Versioned> previous() {
        return wire.hasPrevious() ? Optional.of(Versioned.of(wire.getPrevious())) : Optional.empty();
    }

    /** Returns the cluster time from which {@link #timeToLive} counts, or 0 if the first response was lost. */
    public long clusterTimeMillis() {
        return timeMillis;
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
