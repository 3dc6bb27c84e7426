package io.tenure.replica.dump;

import io.tenure.config.Settings;
import io.tenure.raft.Entry;
import io.tenure.raft.Event;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.stage.WakeupFlag;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@code dump.txt} off the consensus path. Producers put lines into one ring buffer, which keeps their order,
 * and never wait. This stage writes them in batches within {@value #LINGER_MILLIS} ms, and sleeps when there are none.
 * The heartbeats of an idle leader wait for up to {@value #HEARTBEAT_LINGER_MILLIS} ms, so that they seldom wake it.
 *
 * <p>Half of the buffer is reserved for elections, votes, leases and step-downs, so load cannot displace them. Lines
 * about entries, requests and messages are limited per second, and one line counts the dropped lines. The limit is
 * checked before a line is formatted. Only a share of these lines may be long, and the others are truncated, so that
 * large values cost little more than small ones.
 *
 * <p>If a write fails, or only the disk's reserve is left, that is logged once and the write is retried every second.
 * The node keeps running, and lines that do not fit the buffer are dropped and counted.
 */
public final class DumpWriter implements NodeListener, Stage {
    /** Longest time that a line other than a heartbeat waits to be written, as long as the disk keeps up. */
    static final long LINGER_MILLIS = 90;

    static final long HEARTBEAT_LINGER_MILLIS = 500;
    static final long RETRY_MILLIS = 1_000;

    static final int RING_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DumpWriter.class);
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int STATEMENT = 1;

    /** Of the lines allowed per second, one in this many may be long. */
    private static final int LONG_LINE_SHARE = 20;

    /** The space in each chunk that is reserved for the summary of dropped lines. */
    private static final int REPORT_BYTES_MAX = 128;

    /** When this many bytes are buffered, they are written at once instead of after {@link #LINGER_MILLIS}. */
    private static final int CROWDED_BYTES = RING_BYTES / 4;

    /** When the buffer holds this much, it accepts only lines about elections, votes, leases and step-downs. */
    private static final int RESERVED_FROM_BYTES = RING_BYTES / 2;

    private final boolean enabled;
    private final Clock clock;
    private final Wakeable wakeup;
    private final DumpStatements statements;
    private final DumpBudget budget;
    private final DumpBudget longLines;
    private final ManyToOneRingBuffer ring;
    private final RotatedFile file;
    /** A reused buffer for lines about applied entries. Only the applier's thread uses it. */
    private final MutableDirectBuffer statement = new ExpandableArrayBuffer();

    /** Avoids needless wake-ups: a new line wakes this stage only while no write is due soon. */
    private final WakeupFlag wakeupFlag = new WakeupFlag();

    /** The same for heartbeats. It stays set while the timer {@link #heartbeatsAtNanos} runs. */
    private final WakeupFlag heartbeatFlag = new WakeupFlag();

    /** Whether anything but a heartbeat has happened since the last write. */
    private volatile boolean hasOtherLines;

    private final AtomicLong errors = new AtomicLong();
    private final AtomicReference<CompletableFuture<Void>> purge = new AtomicReference<>();

    private final ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
    private final ControlledMessageHandler toChunk = (type, buffer, offset, length) -> {
        if (chunk.remaining() < length + REPORT_BYTES_MAX) {
            return ControlledMessageHandler.Action.ABORT;
        }
        buffer.getBytes(offset, chunk, length);
        return ControlledMessageHandler.Action.CONTINUE;
    };
    private boolean failing;
    private long writeAtNanos = NEVER;
    private long reportAtNanos = NEVER;
    private long heartbeatsAtNanos = NEVER;

    /**
     * Creates the stage. The file is created with its first line.
     *
     * @param directory the data directory, which must exist by the stage's first turn
     * @param reserveBytes the disk space that every write must leave free
     * @param wakeup wakes this stage
     */
    public DumpWriter(
            Disk disk,
            String directory,
            DumpStatements statements,
            Settings.Dump dump,
            long reserveBytes,
            Clock clock,
            Wakeable wakeup) {
        this.enabled = dump.enabled();
        this.clock = clock;
        this.wakeup = wakeup;
        this.statements = statements;
        this.budget = new DumpBudget(dump.dumpLinesPerSecond(), clock.nanoTime());
        this.longLines = new DumpBudget(
                Math.max(LONG_LINE_SHARE, dump.dumpLinesPerSecond()) / LONG_LINE_SHARE, clock.nanoTime());
        int capacity = enabled ? RING_BYTES : 1024;
        this.ring = new ManyToOneRingBuffer(
                new UnsafeBuffer(ByteBuffer.allocateDirect(capacity + RingBufferDescriptor.TRAILER_LENGTH)
                        .order(ByteOrder.nativeOrder())));
        this.file = new RotatedFile(disk, directory, "dump", dump.fileBytesMax(), dump.filesKept(), reserveBytes);
    }

    @Override
    public void event(Event event) {
        switch (event.kind()) {
            case APPEND_ACCEPTED, APPEND_REJECTED -> {
                if (admitOptional()) {
                    offerOrDrop(statements.of(event));
                }
            }
            case HEARTBEAT -> {
                if (enabled) {
                    offerHeartbeat(statements.of(event).getBytes(StandardCharsets.UTF_8));
                }
            }
            default -> {
                if (enabled && !offer(statements.of(event))) {
                    leaveOut(1);
                }
            }
        }
    }

    private void offerHeartbeat(byte[] line) {
        if (!enqueue(new UnsafeBuffer(line), line.length)) {
            leaveOut(1);
        } else if (heartbeatFlag.set()) {
            wakeup.wake();
        }
    }

    @Override
    public void rpcFailed(int peer) {
        if (admitOptional()) {
            offerOrDrop(statements.rpcFailed(peer));
        }
    }

    @Override
    public boolean takesNext() {
        return admitOptional();
    }

    @Override
    public boolean takesLong() {
        return longLines.take(1, clock.nanoTime()) == 1;
    }

    @Override
    public void received(String operation, String key, String value) {
        byte[] line = statements.received(operation, key, value);
        if (!offer(new UnsafeBuffer(line), line.length)) {
            leaveOut(1);
        }
    }

    @Override
    public void applied(long firstIndex, List<Entry> entries, boolean leader) {
        if (!enabled || entries.isEmpty()) {
            return;
        }
        int most = acceptsOptional() ? budget.take(entries.size(), clock.nanoTime()) : 0;
        int written = 0;
        while (written < most && acceptsOptional() && offerCommitted(entries.get(written), leader)) {
            written++;
        }
        if (written < entries.size() && budget.leaveOut(firstIndex + written, firstIndex + entries.size() - 1)) {
            wake();
        }
    }

    private boolean offerCommitted(Entry entry, boolean leader) {
        boolean hasValues = Operation.SET.begins(entry) || Operation.TXN.begins(entry);
        boolean isShortened = hasValues && entry.length() > SHORT_BYTES_MAX && !takesLong();
        int bytesMax = isShortened ? SHORT_BYTES_MAX : DumpStatements.OPERATION_BYTES_MAX;
        return offer(statement, statements.committed(entry, leader, bytesMax, statement));
    }

    @Override
    public String roleName() {
        return "dump";
    }

    /** The number of failed writes. Any thread may call it. */
    public long errors() {
        return errors.get();
    }

    /** Schedules the deletion of all dump files and buffered lines. Any thread may call it, for one purge at a time. */
    public CompletableFuture<Void> purge() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        purge.set(result);
        wakeup.wake();
        return result;
    }

    private void deleteAll(CompletableFuture<Void> result) {
        long end = ring.producerPosition();
        while (ring.consumerPosition() < end) {
            ring.read((type, buffer, offset, length) -> {});
        }
        chunk.clear();
        try {
            file.deleteAll();
            result.complete(null);
        } catch (IOException e) {
            result.completeExceptionally(new IOException("its dump files cannot be deleted: " + e, e));
        }
    }

    @Override
    public int doWork() {
        if (purge.get() != null) {
            deleteAll(purge.getAndSet(null));
        }
        long now = clock.nanoTime();
        if (isEarly(now)) {
            return 0;
        }
        boolean isBusy = hasOtherLines;
        hasOtherLines = false;
        heartbeatsAtNanos = NEVER;
        boolean wrote = writeAll(now);
        if (failing) {
            writeAtNanos = now + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
            return 0;
        }
        if (wrote) {
            heartbeatFlag.set();
        }
        if (wrote && isBusy) {
            writeAtNanos = now + TimeUnit.MILLISECONDS.toNanos(LINGER_MILLIS);
            return 0;
        }
        if (wrote) {
            heartbeatsAtNanos = now + TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_LINGER_MILLIS);
        } else {
            heartbeatFlag.clear();
        }
        writeAtNanos = NEVER;
        wakeupFlag.clear();
        boolean missed = ring.size() > 0 || (reportAtNanos == NEVER && budget.hasLeftOut());
        return missed && wakeupFlag.set() ? 1 : 0;
    }

    @Override
    public long wakeAtNanos() {
        return failing ? writeAtNanos : Math.min(writeAtNanos, Math.min(reportAtNanos, heartbeatsAtNanos));
    }

    /** Writes the queued lines and the summary of dropped ones. */
    @Override
    public void onClose() {
        long now = clock.nanoTime();
        reportAtNanos = now;
        writeAll(now);
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("dump.txt could not be closed: {}", e.toString());
        }
    }

    /** Whether to postpone the write, to collect more lines or to wait for the retry after an error. */
    private boolean isEarly(long now) {
        if (writeAtNanos == NEVER || now - writeAtNanos >= 0) {
            return false;
        }
        boolean reportDue = reportAtNanos != NEVER && now - reportAtNanos >= 0;
        return failing || (!reportDue && ring.size() < CROWDED_BYTES);
    }

    /**
     * Whether the buffer and the rate limit allow one more line about a request or message. If not, counts the line as
     * dropped.
     */
    private boolean admitOptional() {
        if (!enabled) {
            return false;
        }
        if (acceptsOptional() && budget.take(1, clock.nanoTime()) == 1) {
            return true;
        }
        leaveOut(1);
        return false;
    }

    private boolean acceptsOptional() {
        return ring.size() < RESERVED_FROM_BYTES;
    }

    private void offerOrDrop(String statement) {
        if (!offer(statement)) {
            leaveOut(1);
        }
    }

    @Override
    public void leaveOut(int count) {
        if (enabled && budget.leaveOut(count)) {
            wake();
        }
    }

    private boolean offer(String statement) {
        byte[] bytes = statement.getBytes(StandardCharsets.UTF_8);
        return offer(new UnsafeBuffer(bytes), bytes.length);
    }

    private boolean offer(DirectBuffer statement, int length) {
        boolean fits = enqueue(statement, length);
        if (fits) {
            wake();
        }
        return fits;
    }

    private boolean enqueue(DirectBuffer statement, int length) {
        int at = ring.tryClaim(STATEMENT, length + 1);
        if (at < 0) {
            return false;
        }
        MutableDirectBuffer buffer = ring.buffer();
        buffer.putBytes(at, statement, 0, length);
        buffer.putByte(at + length, (byte) '\n');
        ring.commit(at);
        if (ring.size() >= CROWDED_BYTES) {
            wakeup.wake();
        }
        return true;
    }

    private void wake() {
        hasOtherLines = true;
        if (wakeupFlag.set()) {
            wakeup.wake();
        }
    }

    /**
     * Writes the buffered lines, and any due summary of dropped ones. Returns whether anything was written without an
     * error.
     */
    private boolean writeAll(long now) {
        boolean wrote = false;
        do {
            ring.controlledRead(toChunk);
            if (ring.size() == 0 || chunk.position() == 0) {
                reportIfDue(now);
            }
            if (chunk.position() == 0) {
                return wrote;
            }
            if (!writeChunk()) {
                return false;
            }
            wrote = true;
        } while (ring.size() > 0);
        return true;
    }

    private void reportIfDue(long now) {
        if (!budget.hasLeftOut() || chunk.remaining() < REPORT_BYTES_MAX) {
            return;
        }
        if (reportAtNanos == NEVER) {
            reportAtNanos = budget.secondEndNanos(now);
        }
        if (now - reportAtNanos >= 0) {
            chunk.put((budget.report() + "\n").getBytes(StandardCharsets.UTF_8));
            reportAtNanos = NEVER;
        }
    }

    /**
     * Appends the chunk to the file, and returns whether that succeeded. After an error, the chunk is kept for a retry.
     */
    private boolean writeChunk() {
        chunk.flip();
        try {
            file.append(chunk);
        } catch (IOException e) {
            chunk.position(chunk.limit()).limit(CHUNK_BYTES);
            errors.incrementAndGet();
            if (!failing) {
                failing = true;
                LOG.warn("dump.txt can't be written; retrying every {} ms: {}", RETRY_MILLIS, e.toString());
            }
            return false;
        }
        chunk.clear();
        if (failing) {
            failing = false;
            LOG.info("dump.txt is being written again, after {} errors in total", errors.get());
        }
        return true;
    }
}
