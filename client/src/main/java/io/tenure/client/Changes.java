package io.tenure.client;

import io.tenure.client.logic.WatchLogic;
import java.util.List;

/** What a {@link Watch} tells at a time. Who applies each in turn to a map has the keys as they were at {@link #position}. Immutable. */
public final class Changes {
    private final WatchLogic.Told told;
    private final List<KeyEntry> entries;

    Changes(WatchLogic.Told told) {
        this.told = told;
        entries = told.changes().stream().map(KeyEntry::new).toList();
    }

    /** In the order in which they happened, with all of a transaction or none; empty if nothing has. */
    public List<KeyEntry> entries() {
        return entries;
    }

    /** Whether this is a part of a listing, which tells what keys are and not each step by which they came to be so. */
    public boolean isResync() {
        return told.isResync();
    }

    /** Whether all keys that were told before are to be forgotten first: those that still exist follow. */
    public boolean startsOver() {
        return told.startsOver();
    }

    /** Whether all that was told is one state of the store; false until the last part of a listing. */
    public boolean isComplete() {
        return told.index() != WatchLogic.UNLISTED;
    }

    /** All is told up to here. {@link WatchPosition#START} unless it {@link #isComplete}. */
    public WatchPosition position() {
        return new WatchPosition(told.index());
    }

    /**
     * For who takes {@link #entries} one by one: a watch from here tells what follows that entry, and all of its transaction again unless it
     * is the last of that. {@link WatchPosition#START} within a listing.
     *
     * @throws IndexOutOfBoundsException if there is no such entry
     */
    public WatchPosition positionAfter(int entry) {
        long index = entries.get(entry).revision();
        if (entry == entries.size() - 1) {
            return position();
        }
        if (isResync()) {
            return WatchPosition.START;
        }
        return new WatchPosition(entries.get(entry + 1).revision() == index ? index - 1 : index);
    }

    @Override
    public String toString() {
        return (isResync() ? "resync " : "") + entries + " up to " + position();
    }
}
