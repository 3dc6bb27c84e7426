package io.tenure.replica.dump;

import io.tenure.protocol.OneLine;
import io.tenure.security.Audit;
import io.tenure.security.Caller;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeable;
import io.tenure.storage.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@code audit.txt} on its own thread. Lines about refused requests are rate-limited, or anybody could push
 * administrative records out of the files. While the file cannot be written, lines wait in memory, and those that do
 * not fit are counted.
 */
public final class AuditLog implements Audit, Stage {
    static final int REFUSALS_A_MINUTE_MAX = 100;
    static final int TUNNELS_AN_HOUR_MAX = 10_000;
    static final int WAITING_LINES_MAX = 4096;

    private static final Logger LOGGER = LoggerFactory.getLogger(AuditLog.class);
    private static final long FILE_BYTES_MAX = 16 << 20;
    private static final int FILES_KEPT = 8;
    private static final int TEXT_CHARS_MAX = 16 << 10;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private record Line(long epochMillis, String decision, Caller caller, String action, String reason) {}

    private final RotatedFile file;
    private final Clock clock;
    private final InstantSource wallClock;
    private final Wakeable wakeup;
    private final BlockingQueue<Line> waiting = new ArrayBlockingQueue<>(WAITING_LINES_MAX);
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong leftOut = new AtomicLong();

    /**
     * The rate limit for lines about anonymous callers. It is separate, so that they cannot hide what authenticated
     * callers tried.
     */
    private final Limit anonymous = new Limit(REFUSALS_A_MINUTE_MAX, MINUTE_NANOS);

    private final Limit authenticated = new Limit(REFUSALS_A_MINUTE_MAX, MINUTE_NANOS);
    /** Its period is long, because all clients open their tunnels at once after a failover. */
    private final Limit tunnels = new Limit(TUNNELS_AN_HOUR_MAX, 60 * MINUTE_NANOS);

    /** Who has opened a tunnel in {@link #tunnelMinute}. The number of users bounds it. Guarded by this. */
    private final Set<String> tunnelUsers = new HashSet<>();

    private long tunnelMinute;

    /** Formatted lines that are kept until they have been written successfully. */
    private final StringBuilder unwritten = new StringBuilder();

    private long retryAtNanos = NEVER;
    private long summaryAtNanos = NEVER;

    /** Every write leaves {@code reserveBytes} of disk space free. The file is created with its first line. */
    public AuditLog(
            Disk disk, String directory, long reserveBytes, Clock clock, InstantSource wallClock, Wakeable wakeup) {
        this.file = new RotatedFile(disk, directory, "audit", FILE_BYTES_MAX, FILES_KEPT, reserveBytes);
        this.clock = clock;
        this.wallClock = wallClock;
        this.wakeup = wakeup;
    }

    @Override
    public void refused(Caller caller, String action, String reason) {
        refusals.incrementAndGet();
        addWithin(
                caller.identity().isAnonymous() ? anonymous : authenticated,
                new Line(wallClock.millis(), "refused", caller, action, ": " + reason));
    }

    @Override
    public void allowedToAnyUser(Caller caller, String action) {
        Line line = new Line(wallClock.millis(), "allowed", caller, action, "");
        // One user's flood must not hide the others. The last quarter of the queue is kept for administrators.
        if (waiting.size() < WAITING_LINES_MAX * 3 / 4 && isFirstTunnelOfMinute(caller)) {
            add(line);
        } else {
            addWithin(tunnels, line);
        }
    }

    private synchronized boolean isFirstTunnelOfMinute(Caller caller) {
        long minute = Math.floorDiv(clock.nanoTime(), MINUTE_NANOS);
        if (minute != tunnelMinute) {
            tunnelMinute = minute;
            tunnelUsers.clear();
        }
        return tunnelUsers.add(caller.identity().toString());
    }

    private void addWithin(Limit limit, Line line) {
        if (limit.take(clock.nanoTime()) && waiting.size() < WAITING_LINES_MAX / 2) {
            add(line);
        } else {
            leaveOut();
        }
    }

    @Override
    public void allowed(Caller caller, String action) {
        add(new Line(wallClock.millis(), "allowed", caller, action, ""));
    }

    /**
     * The number of refusals since the start, including those that the rate limit kept out of the file. Any thread may
     * call it.
     */
    public long refusals() {
        return refusals.get();
    }

    private void add(Line line) {
        if (waiting.offer(line)) {
            wakeup.wake();
        } else {
            leaveOut();
        }
    }

    private void leaveOut() {
        if (leftOut.getAndIncrement() == 0) {
            wakeup.wake();
        }
    }

    @Override
    public int doWork() {
        long now = clock.nanoTime();
        if (retryAtNanos == NEVER || now - retryAtNanos >= 0) {
            write(now, summaryAtNanos != NEVER && now - summaryAtNanos >= 0);
        }
        if (summaryAtNanos == NEVER && leftOut.get() > 0) {
            summaryAtNanos = now + MINUTE_NANOS;
        }
        return retryAtNanos == NEVER && !waiting.isEmpty() ? 1 : 0;
    }

    private void write(long now, boolean summarizes) {
        if (unwritten.isEmpty()) {
            List<Line> lines = new ArrayList<>();
            waiting.drainTo(lines);
            lines.forEach(this::format);
            if (summarizes) {
                summarize();
            }
        }
        try {
            if (!unwritten.isEmpty()) {
                file.append(StandardCharsets.UTF_8.encode(unwritten.toString()));
            }
            unwritten.setLength(0);
            retryAtNanos = NEVER;
        } catch (IOException e) {
            if (retryAtNanos == NEVER) {
                LOGGER.warn("audit.txt cannot be written; retrying every second: {}", e.toString());
            }
            retryAtNanos = now + RETRY_NANOS;
        }
    }

    private void format(Line line) {
        Caller caller = line.caller();
        append(
                line.epochMillis(),
                String.join(
                        " ",
                        line.decision(),
                        caller.identity().toString(),
                        caller.port().name().toLowerCase(Locale.ROOT),
                        caller.address().replaceFirst("^/", ""),
                        line.action() + line.reason()));
    }

    private void summarize() {
        summaryAtNanos = NEVER;
        long count = leftOut.getAndSet(0);
        if (count > 0) {
            append(wallClock.millis(), "skipped " + count + " lines, because there were too many");
        }
    }

    private void append(long epochMillis, String text) {
        TIME.formatTo(Instant.ofEpochMilli(epochMillis), unwritten);
        unwritten.append(' ').append(OneLine.of(text, TEXT_CHARS_MAX)).append('\n');
    }

    @Override
    public long wakeAtNanos() {
        return retryAtNanos == NEVER ? summaryAtNanos : retryAtNanos;
    }

    @Override
    public void onClose() {
        write(clock.nanoTime(), true);
        if (unwritten.isEmpty()) {
            write(clock.nanoTime(), true); // Write again, because the first call may only have retried older lines.
        }
        try {
            file.close();
        } catch (IOException e) {
            LOGGER.warn("audit.txt could not be closed: {}", e.toString());
        }
    }

    @Override
    public String roleName() {
        return "audit";
    }

    /** Limits how many lines of one kind are logged in a period. */
    private static final class Limit {
        private final int linesMax;
        private final long periodNanos;
        private long beginNanos;
        private int taken;

        Limit(int linesMax, long periodNanos) {
            this.linesMax = linesMax;
            this.periodNanos = periodNanos;
        }

        synchronized boolean take(long nowNanos) {
            if (taken == 0 || nowNanos - beginNanos >= periodNanos) {
                beginNanos = nowNanos;
                taken = 0;
            }
            boolean isAllowed = taken < linesMax;
            taken += isAllowed ? 1 : 0;
            return isAllowed;
        }
    }
}
