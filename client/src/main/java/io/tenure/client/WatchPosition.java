package io.tenure.client;

import io.tenure.client.logic.PositionToken;
import io.tenure.client.logic.WatchLogic;

/** A place from which a {@link Watch} can go on, at any node of the same cluster and in any process. Keep it as its text. Immutable. */
public final class WatchPosition {
    /** Before anything is known: a watch from here lists all its keys first. */
    public static final WatchPosition START = new WatchPosition(WatchLogic.UNLISTED);

    final long index;

    WatchPosition(long index) {
        this.index = index;
    }

    /**
     * Reads what {@link #toString} has written.
     *
     * @throws IllegalArgumentException if it is something else, or cut short
     */
    public static WatchPosition parse(String token) {
        return new WatchPosition(PositionToken.parse(token));
    }

    /** Whether a watch that stands here has told all up to {@code other}. */
    public boolean hasReached(WatchPosition other) {
        return index >= other.index;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WatchPosition that && index == that.index;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index);
    }

    /** A token whose form may change; later releases read it. */
    @Override
    public String toString() {
        return PositionToken.of(index);
    }
}
