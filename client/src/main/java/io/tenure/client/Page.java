package io.tenure.client;

import io.tenure.protocol.proto.ClientReply;
import java.util.List;
import java.util.Optional;

/** Keys of a {@link Scan}, all of one state. The next page may be of a later one. Immutable. */
public final class Page {
    private final Scan scan;
    private final List<KeyEntry> entries;
    private final long count;
    private final long index;

    Page(Scan scan, ClientReply reply) {
        this.scan = scan;
        entries = reply.getScan().getKeysList().stream().map(KeyEntry::new).toList();
        count = reply.getScan().getCount();
        index = reply.getIndex();
    }

    /** In the order of the scan. */
    public List<KeyEntry> entries() {
        return entries;
    }

    /** Keys of this page and of all that would follow it. */
    public long count() {
        return count;
    }

    /** The page is the state at this index of the log. */
    public long index() {
        return index;
    }

    /** A watch from here tells what has happened since. */
    public WatchPosition position() {
        return new WatchPosition(index);
    }

    /** What asks for the next page; empty after the last one. */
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
