package io.tenure.storage.format;

import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFullException;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code time.txt}: the persisted cluster time, as in {@code time 81234 term 3}. A time that is too low expires keys
 * late, but one that is too high expires them early, so a doubtful file is deleted. Not thread-safe.
 */
public final class TimeFile {
    private static final Logger LOGGER = LoggerFactory.getLogger(TimeFile.class);
    private static final Pattern LINE = Pattern.compile("time (\\d{1,16}) term (-1|\\d{1,18})\n");

    /**
     * A warning is logged if the cluster time goes back by at least this much. A leader change or a restart sets it
     * back by less.
     */
    private static final long LOST_MILLIS_MIN = 10_000;

    private final ChecksummedFile file;
    private TimeReading stored = TimeReading.ZERO;

    public TimeFile(Disk disk, String directory) {
        file = new ChecksummedFile(disk, directory, LogDirectory.TIME);
    }

    /**
     * Returns the stored time, or {@code otherwise} if the file is missing or corrupt. A corrupt file is deleted.
     *
     * @throws StorageException if the disk fails
     */
    public TimeReading read(TimeReading otherwise) {
        stored = otherwise;
        try {
            if (file.disk().exists(file.path())) {
                Matcher line = LINE.matcher(Objects.requireNonNullElse(file.read(), ""));
                if (line.matches()) {
                    stored = TimeReading.of(Long.parseLong(line.group(2)), Long.parseLong(line.group(1)));
                } else {
                    LOGGER.warn(
                            "Corrupt data: {}. Keys will expire late unless a peer knows the"
                                    + " cluster time. Check the disk, which may be failing",
                            file.path());
                    delete();
                }
            }
        } catch (IOException e) {
            throw StorageException.unusable(file.directory(), e);
        }
        return stored;
    }

    /**
     * Returns the time last read or passed to {@link #write}. After a full disk, the file's time may be lower, but
     * never higher.
     */
    public TimeReading stored() {
        return stored;
    }

    /** Replaces the file durably. On a full disk, the old file is deleted if its time is higher, and otherwise kept. */
    public void write(TimeReading time) throws IOException {
        if (stored.millis() - time.millis() >= LOST_MILLIS_MIN) {
            LOGGER.warn(
                    "cluster time goes back by {} ms, because the leader has lost it; keys will expire that much later",
                    stored.millis() - time.millis());
        }
        try {
            file.write("time " + time.millis() + " term " + time.term() + '\n');
        } catch (DiskFullException e) {
            if (time.millis() < stored.millis()) {
                delete();
            }
        }
        stored = time;
    }

    public void delete() throws IOException {
        file.delete();
    }

    ChecksummedFile file() {
        return file;
    }
}
