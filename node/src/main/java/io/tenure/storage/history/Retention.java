package io.tenure.storage.history;

import io.tenure.storage.format.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains old log segments and snapshots for reads of past revisions. It hard-links the files that compaction is about
 * to delete, discards the oldest ones, and opens files for readers. It copies, syncs and frees nothing, and a disk
 * error only leaves a gap. Confined to the log stage's thread.
 */
public final class Retention {
    private static final Logger LOGGER = LoggerFactory.getLogger(Retention.class);

    /**
     * The most history files, which bounds the work of listing them. With segments of the default size, it allows 256
     * GiB.
     */
    private static final int FILES_MAX = 4096;

    /**
     * The files that the journal uses now.
     *
     * @param segments the rolled segments, and then the active one
     * @param activeIndex the first index of the active segment
     * @param snapshotIndex the last index of the current snapshot, or 0 if there is none
     */
    public record LiveFiles(Supplier<List<Segment>> segments, LongSupplier activeIndex, LongSupplier snapshotIndex) {}

    private final SharedFiles shared;
    private final HistoryDirectory directory;
    private final LiveFiles live;
    private final long snapshotEveryBytes;
    private final LongUnaryOperator extraLogBytesMax;
    private final NavigableSet<HistoryFile> kept = new TreeSet<>(HistoryFile.OLDEST_FIRST);
    private HistoryFile currentSnapshot;
    private long publishedActiveIndex;
    private boolean hasChanged;
    private boolean hasLinkFailed;

    /**
     * Takes over the files of earlier runs. It deletes those of other incarnations, and links that a crash has left to
     * live files.
     *
     * @param extraLogBytesMax by how much log the next snapshot may be postponed, given the size of the current one
     */
    public Retention(SharedFiles shared, LiveFiles live, long snapshotEveryBytes, LongUnaryOperator extraLogBytesMax) {
        this.shared = shared;
        this.directory = shared.directory;
        this.live = live;
        this.snapshotEveryBytes = snapshotEveryBytes;
        this.extraLogBytesMax = extraLogBytesMax;
        long firstLiveIndex = live.segments().get().get(0).firstIndex();
        Set<String> unwanted = new TreeSet<>(directory.list());
        if (shared.isStoring()) {
            unwanted.stream()
                    .flatMap(path -> directory.describe(path).stream())
                    .filter(file -> file.lastIndex() < (file.isSnapshot() ? snapshotIndex() : firstLiveIndex))
                    .forEach(this::add);
            kept.forEach(file -> file.paths().forEach(unwanted::remove));
            unwanted.removeIf(path -> directory.marksNumber(path) > 0);
        }
        unwanted.forEach(directory::delete);
        publish();
    }

    /** Keeps the entries up to a committed index, before their segments are deleted. It can be repeated. */
    public void keepLogUpTo(long index) {
        hasChanged = true;
        for (HistoryFile file : liveSegments()) {
            long last = Math.min(index, file.segment().lastIndex());
            if (shared.isStoring() && last >= file.segment().firstIndex()) {
                link(file, HistoryFile.ofSegment(file.segment(), last, directory.segmentPath(file.segment(), last)));
            }
        }
    }

    /**
     * Keeps the current snapshot before it is replaced, unless an older snapshot and a short replay give the same
     * state.
     */
    public void keepSnapshot() {
        hasChanged = true;
        if (!shared.isStoring() || snapshotIndex() == 0) {
            return;
        }
        HistoryFile current = liveSnapshot();
        Catalog others = newCatalog().without(Set.of(current.id()));
        long base = others.baseOf(current.lastIndex());
        long replayBytes = others.logBytesAfter(base) - others.logBytesAfter(current.lastIndex());
        // Require only 3/4 of the interval: the size is an estimate, and scheduled snapshots are just one interval
        // apart.
        if (base == Catalog.NONE || replayBytes >= intervalAfter(others, base) / 4 * 3) {
            link(
                    current,
                    new HistoryFile(
                            null, current.lastIndex(), directory.snapshotPath(current.lastIndex()), current.bytes()));
        }
    }

    private long intervalAfter(Catalog catalog, long base) {
        HistoryFile snapshot = catalog.find(new HistoryFile.Id(true, base));
        return Math.max(snapshotEveryBytes, snapshot == null ? 0 : snapshot.bytes());
    }

    private void link(HistoryFile source, HistoryFile target) {
        if (kept.contains(target)) {
            return;
        }
        try {
            directory.create();
            for (int i = 0; i < source.paths().size(); i++) {
                directory.disk.link(source.paths().get(i), target.paths().get(i));
            }
            add(target);
            hasLinkFailed = false;
        } catch (IOException e) {
            if (!hasLinkFailed) {
                LOGGER.warn(
                        "the history has a gap, because {} cannot be hard-linked: {}. If this file system has no hard links, set history.bytesMax to 0",
                        source.path(),
                        e.toString());
            }
            hasLinkFailed = true;
            target.paths().forEach(directory::delete);
        }
    }

    private void add(HistoryFile file) {
        if (kept.add(file)) {
            shared.keptBytes.addAndGet(file.bytes());
        }
    }

    /** Discards all old segments and snapshots. No reader can open them afterwards. */
    public void discardAll() {
        while (!kept.isEmpty()) {
            discardOldest();
        }
        publish();
    }

    private long discardOldest() {
        HistoryFile oldest = kept.pollFirst();
        shared.keptBytes.addAndGet(-oldest.bytes());
        shared.discard(oldest);
        hasChanged = true;
        return oldest.bytes();
    }

    /** The space that the history stage is about to free. Read it before the free space, so that none is missed. */
    public long freeingBytes() {
        return shared.discardedBytes.get() + (shared.isDiskShort ? shared.marksBytes.get() : 0);
    }

    /**
     * Discards the oldest files until the disk will have enough free space, and returns their size.
     *
     * @param lackingBytes what the disk lacks although {@link #freeingBytes} count as free; at most 0 if it lacks
     *     nothing
     * @param marginBytes further space that old files leave free, for what is written until the next measurement
     */
    public long giveUp(long lackingBytes, long marginBytes) {
        long bytes = 0;
        while (bytes < lackingBytes + marginBytes && !kept.isEmpty()) {
            bytes += discardOldest();
        }
        boolean wasShort = shared.isDiskShort;
        if (bytes < lackingBytes && !wasShort && shared.bytesMax > 0) {
            LOGGER.warn("the node keeps no history until its disk has more free space");
            bytes += shared.marksBytes.get();
            shared.isDiskShort = true;
            shared.historyStage.wake();
        } else if (wasShort && lackingBytes <= 0 && shared.marksBytes.get() == 0) {
            shared.isDiskShort = false;
        }
        return bytes;
    }

    /** Publishes what has changed in this turn of the log stage, and opens the files that readers have asked for. */
    public void endTurn(long settledIndex) {
        if (hasChanged || live.activeIndex().getAsLong() != publishedActiveIndex) {
            publish();
        }
        shared.settledIndex.lazySet(settledIndex);
        for (SharedFiles.Order order = shared.orders.poll(); order != null; order = shared.orders.poll()) {
            open(order, settledIndex);
            shared.historyStage.wake();
        }
    }

    private void open(SharedFiles.Order order, long settledIndex) {
        shared.catalog = newCatalog(); // Refresh the catalog, because the active segment may have grown.
        HistoryFile file = shared.catalog.find(order.id());
        try {
            OpenedFile opened = file == null ? null : new OpenedFile(directory.disk, file, settledIndex);
            if (!order.result().complete(opened) && opened != null) {
                opened.close();
            }
        } catch (IOException e) {
            order.result().completeExceptionally(e);
        }
    }

    private void publish() {
        Catalog all = newCatalog();
        long sparedBase = all.baseFollowedBy(intervalAfter(all, snapshotIndex()));
        long bytesMax = shared.bytesMax - extraLogBytes(all);
        while (kept.size() > FILES_MAX || (exceeds(bytesMax) && !isNeededFrom(sparedBase, kept.first()))) {
            discardOldest();
        }
        shared.catalog = newCatalog();
        publishedActiveIndex = live.activeIndex().getAsLong();
        hasChanged = false;
    }

    /** The live log that would be in the history if the snapshot had not been postponed. It counts as history. */
    private long extraLogBytes(Catalog all) {
        long overdueBytes = all.logBytesAfter(snapshotIndex()) - intervalAfter(all, snapshotIndex());
        long snapshotBytes = snapshotIndex() == 0 ? 0 : liveSnapshot().bytes();
        return Math.max(0, Math.min(overdueBytes, extraLogBytesMax.applyAsLong(snapshotBytes)));
    }

    private boolean exceeds(long bytesMax) {
        return !kept.isEmpty() && shared.keptBytes.get() + shared.marksBytes.get() > bytesMax;
    }

    private static boolean isNeededFrom(long base, HistoryFile file) {
        return file.isSnapshot() ? file.lastIndex() >= base : file.lastIndex() > base;
    }

    private Catalog newCatalog() {
        List<HistoryFile> files = new ArrayList<>(kept);
        files.addAll(liveSegments());
        if (snapshotIndex() > 0) {
            files.add(liveSnapshot());
        }
        return new Catalog(files);
    }

    private List<HistoryFile> liveSegments() {
        return live.segments().get().stream()
                .map(segment -> segment.firstIndex() == live.activeIndex().getAsLong()
                        ? HistoryFile.ofSegment(segment, HistoryFile.GROWING, directory.live.text())
                        : HistoryFile.ofSegment(
                                segment, segment.lastIndex(), directory.live.rolledText(segment.firstIndex())))
                .toList();
    }

    private HistoryFile liveSnapshot() {
        if (currentSnapshot == null || currentSnapshot.lastIndex() != snapshotIndex()) {
            String path = directory.live.snapshot();
            try {
                currentSnapshot = new HistoryFile(null, snapshotIndex(), path, directory.live.size(path));
            } catch (IOException e) {
                LOGGER.warn("the history cannot measure {}: {}", path, e.toString());
                return new HistoryFile(null, snapshotIndex(), path, 0);
            }
        }
        return currentSnapshot;
    }

    private long snapshotIndex() {
        return live.snapshotIndex().getAsLong();
    }
}
