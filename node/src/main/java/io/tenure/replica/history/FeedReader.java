package io.tenure.replica.history;

import io.tenure.model.HistoryFeed;
import io.tenure.raft.Entry;
import io.tenure.storage.history.Catalog;
import io.tenure.storage.history.HistoryFile;
import io.tenure.storage.history.OpenedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads the old entries that native watches ask for. Confined to the history stage's thread. */
final class FeedReader {
    private final ReadableFiles files;
    private final HistoryFeed feed;
    private long firstIndex = HistoryFeed.NO_QUESTION;
    private FileCursor cursor;

    FeedReader(ReadableFiles files, HistoryFeed feed) {
        this.files = files;
        this.feed = feed;
        cursor = new FileCursor(files);
    }

    /** Answers the pending question, and returns false if there is none, or the log stage has not opened its file. */
    boolean step() {
        firstIndex = firstIndex == HistoryFeed.NO_QUESTION ? feed.takeQuestion() : firstIndex;
        List<Entry> entries = new ArrayList<>();
        if (firstIndex == HistoryFeed.NO_QUESTION) {
            return false;
        } else if (firstIndex > files.shared.settledIndex()) {
            files.shared.askToSettle();
        } else if (!cursor.readSegment(firstIndex, file -> read(file, entries))) {
            return false;
        }
        feed.answer(new HistoryFeed.Entries(cursor.isBroken() ? firstKept() : firstIndex, entries));
        firstIndex = HistoryFeed.NO_QUESTION;
        close();
        return true;
    }

    private void read(OpenedFile file, List<Entry> entries) throws IOException {
        List<Entry> read = new ArrayList<>();
        long bytes = 0;
        for (int count = -1; count < read.size() && firstIndex + read.size() <= file.lastIndex(); ) {
            count = read.size();
            bytes = file.entries().read(firstIndex + count, HistoryFeed.READ_BYTES, bytes, read);
        }
        entries.addAll(read);
    }

    /** Returns the entry at which the files continue. That is the wanted one if its file was only replaced. */
    private long firstKept() {
        Catalog catalog = files.catalog();
        if (catalog.segmentWith(firstIndex) != null) {
            return firstIndex;
        }
        long next = catalog.entryAfter(firstIndex);
        return next == Catalog.NONE ? files.shared.settledIndex() + 1 : next;
    }

    void onDiscarded(HistoryFile.Id id) {
        cursor.onDiscarded(id);
    }

    void close() {
        cursor.close();
        cursor = new FileCursor(files);
    }
}
