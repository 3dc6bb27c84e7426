package io.tenure.storage.history;

import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores samples of the time and the applied index (marks) in numbered files. Each file is a period in which the wall
 * clock ran steadily, so its first and last mark say which times and revisions it covers. The newest period is also in
 * memory, and so survives a full disk. Confined to the history stage's thread.
 */
public final class MarkFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger(MarkFiles.class);

    static final int MARKS_PER_FILE = 4096;
    private static final int FILES_MAX = 4096;
    private static final int FILE_BYTES_MAX = 1 << 20;
    /** At startup, only this much of each end of a file is read. */
    private static final int END_BYTES = 512;
    /** The files of time samples may use at most the history's size limit divided by this number. */
    private static final int SIZE_SHARE = 4;

    private static final long IDLE_MARK_MILLIS = 60_000;

    /** The time samples (marks) of one file, during which the wall clock did not jump. */
    static final class Period {
        private final long number;
        private long bytes;
        Mark first;
        Mark last;

        private Period(long number, Mark first, Mark last) {
            this.number = number;
            this.first = first;
            this.last = last;
        }

        /** A jump of the clock skips a file number, which records it across restarts. */
        boolean continues(Period earlier) {
            return number == earlier.number + 1;
        }
    }

    private final SharedFiles shared;
    private final HistoryDirectory directory;
    private final List<Period> periods = new ArrayList<>();
    /**
     * The time samples of the newest file, if this process has begun that file. The last sample may not be stored yet.
     */
    private final List<Mark> current = new ArrayList<>();

    private Mark lastStored;
    private long lastNumber;
    private boolean hasWriteFailed;
    private long cachedNumber;
    private List<Mark> cached = List.of();

    /** Finds the files of time samples that were written before this start. */
    public MarkFiles(SharedFiles shared) {
        this.shared = shared;
        this.directory = shared.directory;
        directory.list().stream()
                .mapToLong(directory::marksNumber)
                .filter(number -> number > 0)
                .sorted()
                .forEach(this::load);
    }

    private void load(long number) {
        lastNumber = number;
        String path = directory.marksPath(number);
        try (DiskFile file = directory.disk.openForReading(path)) {
            List<Mark> head = read(file, 0, END_BYTES);
            List<Mark> tail = read(file, Math.max(0, file.size() - END_BYTES), END_BYTES);
            if (head.isEmpty() || tail.isEmpty()) {
                head = read(file, 0, FILE_BYTES_MAX);
                tail = head;
            }
            if (!head.isEmpty()) {
                periods.add(new Period(number, head.get(0), tail.get(tail.size() - 1)));
                resize(newest(), file.size());
                return;
            }
        } catch (IOException e) {
            warnUnreadable(path, e);
        }
        directory.delete(path);
    }

    private static List<Mark> read(DiskFile file, long position, int bytesMax) throws IOException {
        byte[] text = new byte[(int) Math.min(bytesMax, file.size() - position)];
        file.readFully(position, ByteBuffer.wrap(text));
        return Mark.parseAll(text);
    }

    private static void warnUnreadable(String path, IOException cause) {
        LOGGER.warn("the history lacks some times, because {} cannot be read: {}", path, cause.toString());
    }

    /**
     * Adds a time sample. The samples just before and after a change are stored, and one sample a minute while nothing
     * changes.
     *
     * @param hasClockJumped whether the wall clock has jumped since the previous sample
     */
    public void add(Mark sample, boolean hasClockJumped) {
        if (current.isEmpty()
                || hasClockJumped
                || !sample.follows(newest().last)
                || (current.size() >= MARKS_PER_FILE && newest().bytes > 0)) {
            flush();
            current.clear();
            lastNumber += hasClockJumped ? 2 : 1;
            periods.add(new Period(lastNumber, sample, sample));
        } else if (sample.index() != newest().last.index()) {
            flush();
        } else if (!newest().last.equals(lastStored)) {
            current.remove(current.size() - 1);
        }
        current.add(sample);
        newest().last = sample;
        if (current.size() == 1
                || sample.index() != lastStored.index()
                || sample.timeMillis() - lastStored.timeMillis() >= IDLE_MARK_MILLIS) {
            store(sample);
        }
        if (current.size() > MARKS_PER_FILE) {
            current.remove(0);
        }
    }

    /** Stores the newest sample, unless it is stored already. */
    public void flush() {
        if (!current.isEmpty() && !newest().last.equals(lastStored)) {
            store(newest().last);
        }
    }

    private void store(Mark mark) {
        lastStored = mark;
        if (!shared.isStoring()) {
            return;
        }
        String path = directory.marksPath(newest().number);
        try {
            directory.create();
            try (DiskFile file = directory.disk.open(path)) {
                file.write(newest().bytes, StandardCharsets.US_ASCII.encode(mark.line()));
                resize(newest(), file.size());
            }
            hasWriteFailed = false;
        } catch (IOException e) {
            if (!hasWriteFailed) {
                LOGGER.warn("the history lacks some times, because {} cannot be written: {}", path, e.toString());
            }
            hasWriteFailed = true;
        }
    }

    /** Deletes the oldest files while they are useless or too many. */
    public void trim() {
        while (periods.size() > 1
                && (periods.get(1).first.index() < shared.catalog().oldestIndex()
                        || periods.size() > FILES_MAX
                        || shared.marksBytes.get() > shared.bytesMax / SIZE_SHARE)) {
            delete(periods.remove(0));
        }
    }

    /** Deletes all files if the disk is short of space. */
    public void yieldSpace() {
        if (!shared.isStoring() && shared.marksBytes.get() > 0) {
            periods.forEach(this::delete);
        }
    }

    private void delete(Period period) {
        directory.delete(directory.marksPath(period.number));
        resize(period, 0);
    }

    private void resize(Period period, long bytes) {
        shared.marksBytes.addAndGet(bytes - period.bytes);
        period.bytes = bytes;
    }

    private Period newest() {
        return periods.get(periods.size() - 1);
    }

    /** The periods in the order in which they were recorded. */
    List<Period> periods() {
        return periods;
    }

    /** Returns the intact marks of a period, oldest first. */
    List<Mark> marksOf(Period period) {
        if (!current.isEmpty() && period.number == lastNumber) {
            return Collections.unmodifiableList(current);
        }
        if (period.bytes == 0) {
            return List.of();
        }
        if (period.number != cachedNumber) {
            String path = directory.marksPath(period.number);
            cachedNumber = period.number;
            try (DiskFile file = directory.disk.openForReading(path)) {
                cached = read(file, 0, FILE_BYTES_MAX);
            } catch (IOException e) {
                cached = List.of();
                warnUnreadable(path, e);
            }
        }
        return cached;
    }
}
