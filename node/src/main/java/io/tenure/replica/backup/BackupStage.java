package io.tenure.replica.backup;

import io.tenure.model.request.BackupRead;
import io.tenure.model.request.Response;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code snapshot.txt} to clients that take a backup, and asks for a new snapshot if the file is too old. A
 * download keeps its file open, so a newer snapshot does not disturb it. All downloads share one rate limit, which is
 * lower while writes arrive.
 */
public final class BackupStage implements Stage {
    private static final Logger LOGGER = LoggerFactory.getLogger(BackupStage.class);

    /**
     * The limit on concurrent downloads. Each holds a file descriptor, and perhaps the disk space of a replaced
     * snapshot.
     */
    public static final int DOWNLOADS_MAX = 4;

    /** While writes arrive, downloads get the rate divided by this, but at least the minimum, to spare the writes. */
    private static final int BUSY_RATE_SHARE = 8;

    private static final long BUSY_BYTES_PER_SECOND_MIN = 1 << 20;

    private static final int PART_BYTES_MAX = 256 << 10;

    /**
     * Parts are sized so that the rate limit allows this many per second. Otherwise a client could time out between two
     * parts.
     */
    private static final int PARTS_PER_SECOND_MIN = 20;

    static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    static final int ABANDONED_MAX = 3;

    /**
     * A download that is idle for this long may be closed to admit another. A live client asks for the next part at
     * once.
     */
    static final long REPLACEABLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The delay of the response "the snapshot is not ready yet", which keeps the client from polling too often. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int POLLS_MAX = 64;

    private record Poll(Response response, long dueNanos) {}

    /**
     * The replica's own snapshots.
     *
     * @param appliedIndex the highest index that a new snapshot can include
     * @param writesSnapshots false until an old cluster is converted
     * @param want asks for a snapshot that includes an index
     * @param abandoned counts the snapshots that were not finished
     * @param writtenBytes the size so far of the snapshot that is being written
     */
    public record Source(
            Disk disk,
            String path,
            LongSupplier appliedIndex,
            BooleanSupplier writesSnapshots,
            LongConsumer want,
            LongSupplier abandoned,
            LongSupplier writtenBytes) {}

    private static final class Download {
        private final DiskFile file;
        private long lastReadNanos;

        Download(DiskFile file) {
            this.file = file;
        }
    }

    private final Source source;
    private final RecentWrites writes;
    private final Clock clock;
    private final long bytesPerSecondMax;
    private final Inbox<BackupRead> requests;
    private final Inbox<Response> responses;
    private final Map<Long, Download> downloads = new HashMap<>();
    private final Deque<Poll> polls = new ArrayDeque<>();
    private long lastDownload;
    private long dueNanos;
    private long wantedIndex;
    private long abandonedBefore;

    /** Creates the stage, which needs a thread that may wait for the disk. */
    public BackupStage(
            Source source, Clock clock, long bytesPerSecondMax, Inbox<BackupRead> requests, Inbox<Response> responses) {
        this.source = source;
        writes = new RecentWrites(source.appliedIndex());
        this.clock = clock;
        this.bytesPerSecondMax = bytesPerSecondMax;
        this.requests = requests;
        this.responses = responses;
    }

    @Override
    public void onStart() {
        dueNanos = clock.nanoTime();
    }

    @Override
    public int doWork() {
        long now = clock.nanoTime();
        for (long id : List.copyOf(downloads.keySet())) {
            if (now - downloads.get(id).lastReadNanos >= IDLE_NANOS_MAX) {
                end(id);
            }
        }
        while (!polls.isEmpty() && now - polls.element().dueNanos() >= 0) {
            responses.add(polls.remove().response());
        }
        return now - dueNanos < 0 ? 0 : requests.drain(read -> respond(serve(read, now), now), 1);
    }

    private void respond(Response response, long now) {
        if (response instanceof Response.BackupPart part && part.download() == 0 && polls.size() < POLLS_MAX) {
            polls.add(new Poll(response, now + POLL_NANOS));
        } else {
            responses.add(response);
        }
    }

    private Response serve(BackupRead read, long now) {
        long id = read.download();
        try {
            if (id == 0) {
                if (snapshotIndex() < Math.max(1, read.leastIndex())) {
                    return awaitSnapshot(read);
                }
                if (downloads.size() == DOWNLOADS_MAX && !endIdlest(now)) {
                    return new Response.Invalid(read.ticket(), DOWNLOADS_MAX + " other backups are in progress");
                }
                // The file may have been replaced since the check above, but only by a newer snapshot.
                id = ++lastDownload;
                downloads.put(id, new Download(source.disk().openForReading(source.path())));
            }
            return readPart(read, id, now);
        } catch (IOException | CorruptSnapshotException e) {
            end(id);
            LOGGER.warn("a backup failed, because {} cannot be read: {}", source.path(), e.getMessage());
            return new Response.Invalid(read.ticket(), "its snapshot cannot be read: " + e.getMessage());
        }
    }

    private boolean endIdlest(long now) {
        long idlest = Collections.max(
                downloads.keySet(), Comparator.comparingLong(id -> now - downloads.get(id).lastReadNanos));
        if (now - downloads.get(idlest).lastReadNanos < REPLACEABLE_NANOS) {
            return false;
        }
        end(idlest);
        return true;
    }

    private long snapshotIndex() throws IOException {
        return source.disk().exists(source.path())
                ? new SnapshotReader(source.disk(), source.path())
                        .readHeader()
                        .last()
                        .index()
                : 0;
    }

    private Response awaitSnapshot(BackupRead read) {
        long index = Math.max(1, read.leastIndex());
        boolean isBehind = source.appliedIndex().getAsLong() < index;
        if (!isBehind) {
            if (!source.writesSnapshots().getAsBoolean()) {
                return new Response.Invalid(read.ticket(), StorageFormat.WRITES_NO_SNAPSHOT);
            }
            if (index > wantedIndex) {
                wantedIndex = index;
                abandonedBefore = source.abandoned().getAsLong();
            }
            if (source.abandoned().getAsLong() - abandonedBefore >= ABANDONED_MAX) {
                wantedIndex = 0;
                return new Response.Invalid(read.ticket(), "it cannot write a snapshot; check its free disk space");
            }
            source.want().accept(index);
        }
        return new Response.BackupPart(
                read.ticket(), 0, isBehind, source.writtenBytes().getAsLong(), new byte[0]);
    }

    private Response readPart(BackupRead read, long id, long now) throws IOException {
        Download download = downloads.get(id);
        if (download == null) {
            return new Response.Invalid(read.ticket(), "the download has ended, or was idle for too long");
        }
        download.lastReadNanos = now;
        long busyLimit = Math.max(BUSY_BYTES_PER_SECOND_MIN, bytesPerSecondMax / BUSY_RATE_SHARE);
        long bytesPerSecond = writes.arePresent(now) ? Math.min(bytesPerSecondMax, busyLimit) : bytesPerSecondMax;
        long partBytes = Math.min(PART_BYTES_MAX, bytesPerSecond / PARTS_PER_SECOND_MIN);
        long totalBytes = download.file.size();
        byte[] data = new byte[(int) Math.max(0, Math.min(partBytes, totalBytes - read.offset()))];
        download.file.readFully(Math.min(read.offset(), totalBytes), ByteBuffer.wrap(data));
        if (read.offset() >= totalBytes - data.length) {
            end(id);
        }
        dueNanos = now + TimeUnit.SECONDS.toNanos(data.length) / bytesPerSecond;
        return new Response.BackupPart(read.ticket(), id, false, totalBytes, data);
    }

    private void end(long id) {
        Download download = downloads.remove(id);
        try {
            if (download != null) {
                download.file.close();
            }
        } catch (IOException e) {
            LOGGER.warn("cannot close {} after a backup: {}", source.path(), e.getMessage());
        }
    }

    @Override
    public long wakeAtNanos() {
        long wakeNanos = polls.isEmpty() ? NEVER : polls.element().dueNanos();
        if (!requests.isEmpty()) {
            return Math.min(wakeNanos, dueNanos);
        }
        return downloads.values().stream()
                .mapToLong(download -> download.lastReadNanos + IDLE_NANOS_MAX)
                .reduce(wakeNanos, Math::min);
    }

    @Override
    public void onClose() {
        List.copyOf(downloads.keySet()).forEach(this::end);
    }

    @Override
    public String roleName() {
        return "backup";
    }
}
