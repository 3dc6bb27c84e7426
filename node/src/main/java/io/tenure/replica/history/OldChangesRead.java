package io.tenure.replica.history;

import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.Versions;
import io.tenure.model.request.RangeTree;
import io.tenure.storage.entry.KeyValueView;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.history.Catalog;
import io.tenure.storage.history.OpenedFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * One read of {@link OldChanges}, in short steps. It first searches the log for the changes of all ranges, which is all
 * that a quiet range needs. If there are any, it replays their keys from the preceding snapshot.
 */
final class OldChangesRead {
    private final ReadableFiles files;
    private final LongSupplier ringBase;
    private final long afterRevision;

    /** It searches up to the present, because under load the ring's base has moved on before the page arrives. */
    private final long untilRevision;

    /** The ranges that the search has not reached, in the order of their revisions. */
    private final Deque<OldChanges.Wanted> ahead;

    private final RangeTree<OldChanges.Wanted> ranges = new RangeTree<>();
    private final RangeTree<OldChanges.Wanted> rangesWithOldValues = new RangeTree<>();
    private final ChangePage page;
    private FileCursor cursor;
    private long searchedIndex;
    private boolean hasSearchEnded;
    private Pass<ChangePage> replay;
    private OldChanges.Page result;

    /** The entries up to {@code untilRevision} must be applied, and settled on the disk. */
    OldChangesRead(
            ReadableFiles files,
            List<OldChanges.Wanted> wanted,
            long untilRevision,
            LongSupplier ringBase,
            ChangePage page) {
        this.files = files;
        this.untilRevision = untilRevision;
        this.ringBase = ringBase;
        this.page = page;
        ahead = new ArrayDeque<>(wanted.stream()
                .sorted(Comparator.comparingLong(OldChanges.Wanted::afterRevision))
                .toList());
        afterRevision = ahead.getFirst().afterRevision();
        searchedIndex = afterRevision;
        cursor = new FileCursor(files);
    }

    /** The cursor of the file that is being read. */
    FileCursor cursor() {
        return cursor;
    }

    long bytes() {
        return page.bytes();
    }

    /** Returns null until the read has ended. */
    OldChanges.Page result() {
        return result;
    }

    /** Reads the next part of a file. Returns false while it waits for the log stage to open one. */
    boolean step() {
        if (replay == null) {
            boolean hasRead = cursor.readSegment(searchedIndex + 1, this::search);
            if (cursor.isBroken() || hasSearchEnded) {
                endSearch();
            }
            return hasRead;
        }
        boolean hasRead = replay.step();
        if (replay.isComplete()) {
            finish();
        } else if (cursor.isBroken()) {
            endWithoutChanges(0);
        }
        return hasRead;
    }

    private void search(OpenedFile file) throws IOException {
        file.entries().visit(searchedIndex + 1, untilRevision, FileCursor.STEP_BYTES, (index, session, line) -> {
            if (!hasSearchEnded && searchEntry(index, line)) {
                searchedIndex = index;
            }
            hasSearchEnded |= searchedIndex < index || searchedIndex == untilRevision || page.isFull();
        });
    }

    /** Notes an entry's wanted changes, or returns false if they are the first, and the ring can deliver them. */
    private boolean searchEntry(long index, LineParser line) {
        while (!ahead.isEmpty() && ahead.getFirst().afterRevision() < index) {
            OldChanges.Wanted reached = ahead.removeFirst();
            (reached.needsOldValues() ? rangesWithOldValues : ranges).add(reached.keys(), reached);
        }
        for (boolean more = line.hasChange(); more; more = line.nextChange()) {
            KeyValueView view = line.view();
            RangeTree.Keys key = RangeTree.Keys.of(view.bytes, view.keyStart, view.keyEnd);
            boolean needsOldValue = rangesWithOldValues.nextWithAny(key, null) != null;
            if (line.change() != Operation.EXPIRE && (needsOldValue || ranges.nextWithAny(key, null) != null)) {
                if (page.firstRevision() == 0 && index > Math.max(ringBase.getAsLong(), afterRevision + 1)) {
                    return false;
                }
                page.note(index, line, needsOldValue);
            }
        }
        return true;
    }

    private void endSearch() {
        cursor.close();
        page.endAt(searchedIndex);
        Catalog catalog = files.catalog();
        if (searchedIndex == afterRevision) {
            boolean isGap = catalog.segmentWith(afterRevision + 1) == null;
            long next = catalog.entryAfter(afterRevision + 1);
            endWithoutChanges(!isGap ? 0 : next == Catalog.NONE ? untilRevision : next - 1);
        } else if (page.firstRevision() == 0) {
            finish();
        } else if (catalog.isReadable(page.firstRevision() - 1)) {
            replay = new Pass<>(files, catalog.baseOf(page.firstRevision() - 1), page, false);
            cursor = replay.cursor;
        } else {
            // Later changes may have a snapshot before them.
            long nextBase = catalog.baseAfter(page.firstRevision() - 1);
            page.cutAt(nextBase == Catalog.NONE ? searchedIndex : nextBase);
            finish();
        }
    }

    private void finish() {
        result = new OldChanges.Page(Versions.of(afterRevision, page.changes()), page.lastRevision(), 0, false);
    }

    /** Unless there is a gap, a file was replaced meanwhile, and the watches ask again. */
    private void endWithoutChanges(long gapEnd) {
        cursor.close();
        result = new OldChanges.Page(Versions.of(afterRevision, List.of()), afterRevision, gapEnd, false);
    }
}
