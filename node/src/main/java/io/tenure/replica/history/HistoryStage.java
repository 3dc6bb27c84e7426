package io.tenure.replica.history;

import io.tenure.gateway.HistoryCall;
import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.HistoryFeed;
import io.tenure.model.request.Response;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.NamedNumbers;
import io.tenure.raft.Freshness;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.history.Catalog;
import io.tenure.storage.history.HistoryFile;
import io.tenure.storage.history.Mark;
import io.tenure.storage.history.MarkFiles;
import io.tenure.storage.history.SharedFiles;
import io.tenure.storage.history.Times;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Serves reads of the past and watches that are far behind, records times, and deletes the files that the history no
 * longer keeps. It needs a thread that may wait for the disk. After each step of reading, it pauses for as long as the
 * step took, so it uses at most half a CPU.
 */
public final class HistoryStage implements Stage {
    /** The limit on queued requests, and that on requests in progress. */
    public static final int REQUESTS_MAX = 16;
    /**
     * The most open files: two (text and index) for each slice, for the search for changes and for native watches, and
     * one for the time samples.
     */
    public static final int OPEN_FILES_MAX = 2 * (Slices.COUNT_MAX + 2) + 1;

    /** Caps the pause after a step. A step that took longer than this was probably waiting for the disk or a CPU. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
    /** How often a waiting request looks at the applied index. The write path does not wake this stage. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * What the stage needs from its process.
     *
     * @param sliceBytesMax the memory for the keys and values of each of two readers
     * @param memory is told of the bytes that readers take, and with a negative number of those that they give back
     */
    public record Resources(InstantSource wallClock, long sliceBytesMax, LongConsumer memory) {}

    /**
     * The present state of the replica, which the stage reads on its own thread.
     *
     * @param freshness supplies null while the age of the data is unknown
     * @param leaseMillis the length of the lease that this node requests when it leads
     * @param store the keys, with the ring of their recent changes
     * @param feed the questions of native watches
     */
    public record Present(
            LongSupplier appliedIndex,
            Supplier<StorageFormat> format,
            LongSupplier clusterMillis,
            Supplier<Freshness> freshness,
            LongSupplier leaseMillis,
            StateMachine store,
            HistoryFeed feed) {}

    private final ReadableFiles files;
    private final Present present;
    private final Clock clock;
    private final Inbox<HistoryCall> requests;
    private final Consumer<Response> responses;
    private final MarkFiles marks;
    private final Times times;
    private final Sampler sampler;
    private final PastReads reads;
    private final OldChangesReader oldChanges;
    private final FeedReader feed;
    private final Slices slices;
    private long resumeAtNanos = Long.MIN_VALUE;
    private long readAtNanos = NEVER;
    private volatile long oldestRevision;
    private volatile long oldestMillis;

    public HistoryStage(
            SharedFiles shared,
            Present present,
            Clock clock,
            Resources resources,
            Purge.Stages purgeStages,
            Inbox<HistoryCall> requests,
            Consumer<Response> responses) {
        this.files = new ReadableFiles(shared, clock);
        this.present = present;
        this.clock = clock;
        this.requests = requests;
        this.responses = responses;
        marks = new MarkFiles(shared);
        times = new Times(marks);
        sampler = new Sampler(present, clock, resources.wallClock(), marks);
        slices = new Slices(files, resources);
        Purge purge = new Purge(shared, purgeStages, this::closeReaders);
        reads = new PastReads(files, present, resources.wallClock(), times, sampler, slices, purge);
        oldChanges = new OldChangesReader(files, present, slices);
        feed = new FeedReader(files, present.feed());
        publishReach();
    }

    @Override
    public int doWork() {
        marks.yieldSpace();
        boolean hasDeleted = files.shared.deleteDiscarded(this::onDiscarded);
        long now = clock.nanoTime();
        if (now >= sampler.dueNanos()) {
            sampler.sample();
            marks.trim();
            files.retryFailed(now);
            publishReach();
        }
        if (now >= resumeAtNanos && !hasDeleted) {
            read(now);
        }
        return hasDeleted ? 1 : 0;
    }

    private void read(long startNanos) {
        requests.drain(call -> reads.add(call, startNanos), REQUESTS_MAX - reads.size());
        boolean hasRead = reads.step(startNanos, responses);
        hasRead |= oldChanges.step(startNanos);
        hasRead |= feed.step();
        if (hasRead) {
            long endNanos = clock.nanoTime();
            resumeAtNanos = endNanos + Math.min(endNanos - startNanos, PAUSE_NANOS_MAX);
            readAtNanos = resumeAtNanos;
        } else {
            readAtNanos = reads.size() == 0 && !oldChanges.isBusy() ? NEVER : startNanos + POLL_NANOS;
        }
    }

    private void onDiscarded(HistoryFile.Id id) {
        reads.onDiscarded(id);
        oldChanges.onDiscarded(id);
        feed.onDiscarded(id);
    }

    private void closeReaders() {
        reads.close();
        oldChanges.close();
        feed.close();
    }

    /** The reader for the etcd port's watches. Any thread may use it. */
    public OldChanges oldChanges() {
        return oldChanges;
    }

    private void publishReach() {
        long from = files.catalog().unbrokenFrom();
        oldestRevision = from == Catalog.NONE ? present.appliedIndex().getAsLong() + 1 : from;
        oldestMillis = times.firstFrom(oldestRevision).map(Mark::timeMillis).orElse(0L);
    }

    /** Every revision from this one on can be read. It is updated once a second. Any thread may call it. */
    public long oldestRevision() {
        return oldestRevision;
    }

    /**
     * The oldest wall-clock time that maps to {@link #oldestRevision} or a later revision; 0 if there is none. Any
     * thread may call it.
     */
    public long oldestMillis() {
        return oldestMillis;
    }

    /** The size of the files in {@code history/}. Any thread may call it. */
    public long bytes() {
        return files.shared.bytes();
    }

    /** The values for status responses, by name. Any thread may read them. */
    public Map<String, LongSupplier> statusNumbers() {
        return Map.of(
                NamedNumbers.HISTORY_OLDEST_REVISION,
                this::oldestRevision,
                NamedNumbers.HISTORY_OLDEST_MILLIS,
                this::oldestMillis,
                NamedNumbers.HISTORY_BYTES,
                this::bytes,
                NamedNumbers.HISTORY_BYTES_MAX,
                files.shared::bytesMax);
    }

    @Override
    public long wakeAtNanos() {
        return Math.min(sampler.dueNanos(), readAtNanos);
    }

    @Override
    public void onClose() {
        closeReaders();
        slices.endLoan();
        marks.flush();
    }

    @Override
    public String roleName() {
        return "history";
    }
}
