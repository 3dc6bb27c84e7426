package io.tenure.storage.history;

import io.tenure.storage.format.Segment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The snapshots and segments of a node, current and old, and the revisions that they make readable. A revision needs a
 * base and every entry after it. A base is a snapshot, or the empty store before entry 1. Immutable.
 */
public final class Catalog {
    /** The result of a search that has found no revision. */
    public static final long NONE = -1;

    private final List<HistoryFile> files;
    private final NavigableMap<Long, HistoryFile> segments = new TreeMap<>();
    private final NavigableMap<Long, HistoryFile> snapshots = new TreeMap<>();
    /** Maps each snapshot's index (a base) to the last revision that the log after it reaches without a gap. */
    private final NavigableMap<Long, Long> reach = new TreeMap<>();

    Catalog(List<HistoryFile> files) {
        this.files = files;
        files.forEach(
                file -> (file.isSnapshot() ? snapshots : segments).put(file.id().index(), file));
        Map<Long, Long> unbrokenUntil = new HashMap<>();
        segments.descendingMap()
                .forEach((first, file) ->
                        unbrokenUntil.put(first, unbrokenUntil.getOrDefault(file.lastIndex() + 1, file.lastIndex())));
        if (segments.containsKey(1L)) {
            reach.put(0L, unbrokenUntil.get(1L));
        }
        for (long base : snapshots.keySet()) {
            HistoryFile next = segmentWith(base + 1);
            reach.put(
                    base, next == null ? base : unbrokenUntil.get(next.segment().firstIndex()));
        }
    }

    public Catalog without(Set<HistoryFile.Id> ids) {
        return ids.isEmpty()
                ? this
                : new Catalog(
                        files.stream().filter(file -> !ids.contains(file.id())).toList());
    }

    /** Returns the file with this ID, or null. */
    public HistoryFile find(HistoryFile.Id id) {
        return (id.isSnapshot() ? snapshots : segments).get(id.index());
    }

    /** Returns the segment that has this entry or will get it, or null. */
    public HistoryFile segmentWith(long index) {
        Map.Entry<Long, HistoryFile> floor = segments.floorEntry(index);
        return floor == null || floor.getValue().lastIndex() < index ? null : floor.getValue();
    }

    /**
     * Returns the index of the newest snapshot (0 for the empty store) from which the revision can be replayed, or
     * {@link #NONE}.
     */
    public long baseOf(long revision) {
        return isReadable(revision) ? reach.floorKey(revision) : NONE;
    }

    public boolean isReadable(long revision) {
        return readableAtOrBefore(revision) == revision;
    }

    public long readableAtOrBefore(long revision) {
        Map.Entry<Long, Long> base = reach.floorEntry(revision);
        return base == null ? NONE : Math.min(revision, base.getValue());
    }

    public long baseAfter(long revision) {
        return Objects.requireNonNullElse(reach.higherKey(revision), NONE);
    }

    /** Returns the last entry of the newest segment before a missing entry, or {@link #NONE}. */
    public long entryBefore(long missing) {
        Map.Entry<Long, HistoryFile> floor = segments.floorEntry(missing);
        return floor == null ? NONE : floor.getValue().lastIndex();
    }

    /** Returns the first entry of the oldest segment after a missing entry, or {@link #NONE}. */
    public long entryAfter(long missing) {
        return Objects.requireNonNullElse(segments.higherKey(missing), NONE);
    }

    /** Returns the oldest revision from which all later ones are readable, or {@link #NONE}. */
    public long unbrokenFrom() {
        return reach.entrySet().stream()
                .filter(base -> base.getValue() == HistoryFile.GROWING)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(NONE);
    }

    /** Returns the lowest revision that any snapshot or log segment covers. */
    public long oldestIndex() {
        return files.stream().mapToLong(file -> file.id().index() - 1).min().orElse(0);
    }

    /**
     * Returns the newest starting point for a replay that has at least this many bytes of log after it, or else the
     * oldest starting point.
     */
    long baseFollowedBy(long logBytes) {
        return reach.descendingKeySet().stream()
                .filter(base -> logBytesAfter(base) >= logBytes)
                .findFirst()
                .orElse(baseAfter(NONE));
    }

    /** Estimates the size of the lines after an index, as if the lines of each segment were equally long. */
    long logBytesAfter(long index) {
        double bytes = 0;
        for (HistoryFile file : segments.descendingMap().values()) {
            Segment segment = file.segment();
            if (segment.lastIndex() <= index) {
                break;
            }
            bytes += segment.textBytes()
                    * Math.min(1, (segment.lastIndex() - index) / (double) Math.max(1, segment.count()));
        }
        return (long) bytes;
    }
}
