package io.tenure.replica.backup;

import io.tenure.kv.store.StateMachine;
import io.tenure.model.Pace;
import io.tenure.model.request.BackupRead;
import io.tenure.model.request.Response;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves clients that take a backup. They get {@code snapshot.txt} if it is new enough, and otherwise a stream from an
 * image of the store. An image retains overwritten values, so there is one at a time, and it is dropped before the
 * memory for writes runs out. A backup that cannot have an image asks for a new snapshot instead. All downloads share
 * one pace.
 */
public final class BackupStage implements Stage {
    private static final Logger LOGGER = LoggerFactory.getLogger(BackupStage.class);

    /**
     * The limit on concurrent downloads. Each holds a file descriptor, and perhaps the disk space of a replaced
     * snapshot.
     */
    public static final int DOWNLOADS_MAX = 4;

    /** While backups give way to commits, they use about a tenth of a CPU. */
    static final Pace GIVING_WAY = new Pace(8 << 20, 9);

    /** An image is taken only if the memory for data divided by this is free. */
    private static final int FREE_SHARE_TO_BEGIN = 4;

    /** It is dropped below this share, which covers its list of keys, and the writes until the next check. */
    private static final int FREE_SHARE_TO_CONTINUE = 8;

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

    /**
     * The delay of a response without data, which keeps the client from polling too often. An image's memory is checked
     * as often, because its reader may have stalled.
     */
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int POLLS_MAX = 64;

    private record Poll(Response response, long dueNanos) {}

    /**
     * The replica's own snapshots.
     *
     * @param want asks for a snapshot that includes an index
     * @param abandoned counts the snapshots that were not finished
     * @param writtenBytes the size so far of the snapshot that is being written
     */
    public record Source(
            Disk disk, String path, LongConsumer want, LongSupplier abandoned, LongSupplier writtenBytes) {}

    /**
     * Where images come from.
     *
     * @param want asks for an image that includes all that the store has applied
     * @param applier frees the memory of an image that was closed
     */
    public record Images(StateMachine store, Consumer<CompletableFuture<SnapshotTask>> want, Wakeable applier) {}

    /** The limit for all downloads together, and whether they must give way to commits at a given time. */
    public record Speed(long bytesPerSecondMax, LongPredicate mustGiveWay) {}

    private static final class Reader {
        private final Download download;
        private long lastReadNanos;

        Reader(Download download) {
            this.download = download;
        }
    }

    private final Source source;
    private final Images images;
    private final StateMachine store;
    private final Clock clock;
    private final Pace fullSpeed;
    private final LongPredicate mustGiveWay;
    private final Inbox<BackupRead> requests;
    private final Inbox<Response> responses;
    private final Map<Long, Reader> downloads = new HashMap<>();
    private final Deque<Poll> polls = new ArrayDeque<>();
    private long lastDownload;
    private long dueNanos;
    private long wantedIndex;
    private long abandonedBefore;

    /** The download that has an image, or null. */
    private ImageDownload image;

    private long imageId;
    private long encodeAtNanos;
    private long checkAtNanos;

    /** The last download whose image was dropped, and what its client is told. */
    private long droppedId;

    private String droppedReason;

    /**
     * Whether an image has run out of memory. Later backups take none, or all of them might fail in the same way. They
     * try again once a snapshot has failed too.
     */
    private boolean avoidsImages;

    /** Creates the stage, which needs a thread that may wait for the disk. */
    public BackupStage(
            Source source,
            Images images,
            Clock clock,
            Speed speed,
            Inbox<BackupRead> requests,
            Inbox<Response> responses) {
        this.source = source;
        this.images = images;
        store = images.store();
        this.clock = clock;
        fullSpeed = new Pace(speed.bytesPerSecondMax(), 0);
        mustGiveWay = speed.mustGiveWay();
        this.requests = requests;
        this.responses = responses;
    }

    @Override
    public void onStart() {
        dueNanos = clock.nanoTime();
    }

    @Override
    public int doWork() {
        int encoded = image == null ? 0 : continueImage();
        long now = clock.nanoTime();
        for (long id : List.copyOf(downloads.keySet())) {
            if (now - downloads.get(id).lastReadNanos >= IDLE_NANOS_MAX) {
                end(id);
            }
        }
        while (!polls.isEmpty() && now - polls.element().dueNanos() >= 0) {
            responses.add(polls.remove().response());
        }
        return encoded + (now - dueNanos < 0 ? 0 : requests.drain(read -> respond(serve(read, now), now), 1));
    }

    private int continueImage() {
        long now = clock.nanoTime();
        checkAtNanos = now - encodeAtNanos < 0 ? Math.min(encodeAtNanos, now + POLL_NANOS) : now + POLL_NANOS;
        try {
            if (image.isReplaced()) {
                dropImage("it had fallen behind, and has loaded the leader's snapshot meanwhile");
            } else if (!hasFreeMemory(FREE_SHARE_TO_CONTINUE)) {
                avoidsImages = true;
                dropImage(
                        "writes needed the memory that the backup held. Repeat it, and the node writes a snapshot first");
            } else if (now - encodeAtNanos >= 0 && image.encodeAhead(PART_BYTES_MAX)) {
                long endNanos = clock.nanoTime();
                encodeAtNanos = endNanos + pace(endNanos).pauseNanos(endNanos - now, 0);
                return 1;
            }
        } catch (IOException e) {
            dropImage(e.getMessage());
        }
        return 0;
    }

    private boolean hasFreeMemory(int share) {
        return store.dataBytesMax() - store.dataBytes() >= store.bounds().dataBytesMax() / share;
    }

    private void dropImage(String reason) {
        droppedId = imageId;
        droppedReason = reason;
        end(imageId);
        LOGGER.warn("a backup from this node failed: {}", reason);
    }

    private Pace pace(long now) {
        return mustGiveWay.test(now) ? fullSpeed.within(GIVING_WAY) : fullSpeed;
    }

    private void respond(Response response, long now) {
        if (response instanceof Response.BackupPart part && part.data().length == 0 && polls.size() < POLLS_MAX) {
            polls.add(new Poll(response, now + POLL_NANOS));
        } else {
            responses.add(response);
        }
    }

    private Response serve(BackupRead read, long now) {
        long id = read.download();
        try {
            if (id == 0) {
                long index = Math.max(1, read.leastIndex());
                boolean isFileTooOld = snapshotIndex() < index;
                if (isFileTooOld && !canStream(index)) {
                    return awaitSnapshot(read.ticket(), index);
                }
                if (downloads.size() == DOWNLOADS_MAX && !endIdlest(now)) {
                    return new Response.Invalid(read.ticket(), DOWNLOADS_MAX + " other backups are in progress");
                }
                id = ++lastDownload;
                downloads.put(id, new Reader(isFileTooOld ? beginImage(id, now) : openFile()));
            }
            return readPart(read, id, now);
        } catch (IOException | CorruptSnapshotException e) {
            end(id);
            LOGGER.warn("a backup failed, because its snapshot cannot be read: {}", e.getMessage());
            return new Response.Invalid(read.ticket(), "its snapshot cannot be read: " + e.getMessage());
        }
    }

    private boolean canStream(long index) {
        return store.appliedIndex() >= index
                && store.hasLatestFormat()
                && image == null
                && !avoidsImages
                && hasFreeMemory(FREE_SHARE_TO_BEGIN)
                && !store.isCrowdedByOldValues();
    }

    private Download beginImage(long id, long now) {
        CompletableFuture<SnapshotTask> ordered = new CompletableFuture<>();
        image = new ImageDownload(store, ordered);
        imageId = id;
        encodeAtNanos = now;
        checkAtNanos = now + POLL_NANOS;
        images.want().accept(ordered);
        return image;
    }

    /** The file may have been replaced since its index was checked, but only by a newer snapshot. */
    private Download openFile() throws IOException {
        return new Download.OfFile(source.disk().openForReading(source.path()));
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

    private Response awaitSnapshot(long ticket, long index) {
        boolean isBehind = store.appliedIndex() < index;
        if (!isBehind) {
            if (!store.hasLatestFormat()) {
                return new Response.Invalid(ticket, StorageFormat.WRITES_NO_SNAPSHOT);
            }
            if (index > wantedIndex) {
                wantedIndex = index;
                abandonedBefore = source.abandoned().getAsLong();
            }
            if (source.abandoned().getAsLong() - abandonedBefore >= ABANDONED_MAX) {
                wantedIndex = 0;
                avoidsImages = false;
                return new Response.Invalid(ticket, "it cannot write a snapshot; check its free disk space");
            }
            source.want().accept(index);
        }
        return new Response.BackupPart(
                ticket, 0, isBehind, source.writtenBytes().getAsLong(), new byte[0]);
    }

    private Response readPart(BackupRead read, long id, long now) throws IOException {
        Reader reader = downloads.get(id);
        if (reader == null) {
            return new Response.Invalid(
                    read.ticket(),
                    id == droppedId ? droppedReason : "the download has ended, or was idle for too long");
        }
        reader.lastReadNanos = now;
        Pace pace = pace(now);
        long partBytes = Math.min(PART_BYTES_MAX, pace.bytesPerSecondMax() / PARTS_PER_SECOND_MIN);
        byte[] data = reader.download.read(read.offset(), (int) partBytes);
        long totalBytes = reader.download.totalBytes();
        if (read.offset() >= totalBytes - data.length) {
            end(id);
        }
        dueNanos = now + pace.pauseNanos(0, data.length);
        return new Response.BackupPart(read.ticket(), id, false, totalBytes, data);
    }

    private void end(long id) {
        Reader reader = downloads.remove(id);
        try {
            if (reader != null) {
                reader.download.close();
            }
        } catch (IOException e) {
            LOGGER.warn("cannot close {} after a backup: {}", source.path(), e.getMessage());
        }
        if (image != null && id == imageId) {
            image = null;
            images.applier().wake();
        }
    }

    @Override
    public long wakeAtNanos() {
        long wakeNanos = polls.isEmpty() ? NEVER : polls.element().dueNanos();
        if (image != null) {
            wakeNanos = Math.min(wakeNanos, checkAtNanos);
        }
        if (!requests.isEmpty()) {
            return Math.min(wakeNanos, dueNanos);
        }
        return downloads.values().stream()
                .mapToLong(reader -> reader.lastReadNanos + IDLE_NANOS_MAX)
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
