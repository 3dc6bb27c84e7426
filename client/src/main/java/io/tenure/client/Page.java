package io.tenure.client;

import io.tenure.client.logic.value.Result;
import java.util.List;
import java.util.Optional;

/**
 * One page of a {@link Scan}. All its keys are from one state of the store; the scan of {@link #next} may see a later
 * one, unlike {@link TenureClient#pages}. It is immutable.
 */
public final class Page {
    private final Scan scan;
    private final List<KeyEntry> entries;
    private final long count;
    private final long index;
    private final long foundingId;

    Page(Scan scan, Result.RangeRead read) {
        this(
                scan,
                read.reply().getScan().getKeysList().stream().map(KeyEntry::new).toList(),
                read.reply().getScan().getCount(),
                read.reply().getIndex(),
                read.foundingId());
    }

    Page(Scan scan, List<KeyEntry> entries, long count, long index, long foundingId) {
        this.foundingId = foundingId;
        this.scan = scan;
        this.entries = entries;
        this.count = count;
        this.index = index;
    }

    /** Returns the keys of this page, in the order of the scan. */
    public List<KeyEntry> entries() {
        return entries;
    }

    /** Returns the number of keys in this page and all following pages. */
    public long count() {
        return count;
    }

    /** Returns the log index of the state that this page shows. */
    public long index() {
        return index;
    }

    /** Returns the position from which a watch delivers every change after the state of this page. */
    public WatchPosition position() {
        return new WatchPosition(index, foundingId);
    }

    /** Returns the scan for the next page, or empty if this is the last page. */
    public Optional<Scan> next() {
        return entries.isEmpty() || count == entries.size()
                ? Optional.empty()
                : Optional.of(scan.beyond(entries.get(entries.size() - 1).wire.getKey(), index));
    }

    @Override
    public String toString() {
        return entries.size() + " of " + count + " keys at index " + index;
    }
}
