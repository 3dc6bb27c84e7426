package io.tenure.sim.world;

import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.raft.EntryId;
import io.tenure.raft.MemberView;
import io.tenure.raft.Parameters;
import io.tenure.raft.RaftView;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.invariants.LogMirror;
import io.tenure.sim.invariants.Roster;
import io.tenure.sim.invariants.Rosters;
import io.tenure.storage.entry.IndexRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A simulated machine: the state that survives restarts, and the internals of the running process for invariants to
 * inspect.
 */
public final class SimNode {
    private static final Pattern LOG_START = Pattern.compile("(?m)^logStart (\\d+) (-?\\d+) (\\d+) ");
    private static final long JUST_BEFORE_NANOS = 2_000_000;
    private static final String CHECKSUM = "checksum ";
    private static final Pattern ROLLED = Pattern.compile("logs-(\\d+)\\.txt");
    private static final Pattern WRITE = Pattern.compile("(?m)^write (\\d+)$");

    /** Whether a machine is used. */
    public enum Presence {
        /** The machine has not joined yet. */
        SPARE,
        IN_SERVICE,
        /** The machine is switched off permanently. */
        RETIRED
    }

    public final int id;
    public Presence presence;

    /** The configurations in {@link #log}. */
    public final Rosters rosters;

    /** The newest configuration before the node's latest turn. */
    public Roster rosterBeforeTurn;

    /** The membership that the running process has published. */
    public Supplier<MemberView> members;

    /** The settings of the latest boot. */
    public Settings settings;

    public Parameters parameters;
    public int boots;
    public final RecentTimings timings = new RecentTimings();

    public final SimClock clock;
    public final SimDisk disk;
    /** The path of the data directory. */
    public final String directory;
    /** The log as of the latest turn. */
    public LogMirror log = new LogMirror();
    /** The last compacted entry as of the latest turn. */
    public EntryId base = EntryId.NONE;
    /** The last index up to which the recovered log equals the log before the restart. */
    public long recoveredSame;
    /** Whether a repair has started since the node last served. A repair may truncate uncommitted entries. */
    public boolean repairBegun;
    /** Whether a repair has truncated an entry that conflicted with the committed log. */
    public boolean wasCut;

    /** The random ID of the data directory at the latest boot. */
    long incarnation;
    /** The log that the node has lost with its data directory, or null once it has caught up. */
    public LogMirror lostLog;
    /** The last synced index of {@link #lostLog}. */
    public long lostStored;

    /** The memory limits for keys and values. */
    MemoryBounds memory = MemoryBounds.NONE;

    /** Null while no process runs. */
    public RaftView raft;
    /** The lease that the running process has published to its readers. */
    public Supplier<Lease> lease;

    public Supplier<Lease> readLease;

    public StateMachine store;
    public LongSupplier foundingId;
    /** The process's latest clock reading. */
    public long clockReadNanos;
    /** Whether the process was paused inside the turn that it is in, so that it acts on an old reading of its clock. */
    public boolean pausedInTurn;

    SimNode(int id, int founders, Settings settings, SimClock clock, SimDisk disk) {
        this.id = id;
        presence = id < founders ? Presence.IN_SERVICE : Presence.SPARE;
        rosters = new Rosters(founders);
        rosterBeforeTurn = rosters.newest();
        configure(settings);
        this.clock = clock;
        this.disk = disk;
        this.directory = settings.nodeFolder();
    }

    /** Changes the settings for the next boot. */
    final void configure(Settings changed) {
        settings = changed;
        parameters = changed.toParameters();
    }

    /** Returns the offset in the whole log at which the remaining files start. */
    public long logStartOffset() {
        return logStart()[2];
    }

    /** Bytes of the log before {@code logs.txt}: of files that were dropped, and of those that were rolled. */
    public long bytesBeforeCurrent() {
        long[] start = logStart();
        long bytes = start[2];
        for (String name : disk.durableNames(directory)) {
            if (firstIndexOf(name) > start[0]) {
                bytes += disk.durableContent(directory + '/' + name).length;
            }
        }
        return bytes;
    }

    /** Returns the durable content of {@code logs.txt} without its padding, or nothing if the file is missing. */
    public byte[] activeText() {
        byte[] text = Objects.requireNonNullElse(disk.durableContent(directory + "/logs.txt"), new byte[0]);
        int end = text.length;
        while (end > 0 && text[end - 1] == ' ') {
            end--;
        }
        return Arrays.copyOf(text, end);
    }

    /** First index of the rolled file on the disk that has this entry; 0 if none has. */
    public long firstIndexOfRolled(long index) {
        long first = 0;
        for (String name : disk.durableNames(directory)) {
            long firstIndex = firstIndexOf(name);
            first = firstIndex <= index ? Math.max(first, firstIndex) : first;
        }
        return first;
    }

    /** Whether a log that was never rolled has no intact index record for its first line. */
    public boolean lacksFirstRecord() {
        byte[] records = disk.durableContent(directory + "/logs.idx");
        byte[] text = disk.durableContent(directory + "/logs.txt");
        if (bytesBeforeCurrent() > 0 || text == null || text.length == 0) {
            return false;
        }
        if (records == null || records.length < IndexRecord.LENGTH) {
            return true;
        }
        IndexRecord first = new IndexRecord();
        first.readFrom(ByteBuffer.wrap(records), 0);
        return first.length() <= 0 || first.length() > text.length || !first.checksumMatches(0, text, 0);
    }

    /** Returns the first index of a rolled segment, or 0 for any other file. */
    private static long firstIndexOf(String name) {
        Matcher rolled = ROLLED.matcher(name);
        return rolled.matches() ? Long.parseLong(rolled.group(1)) : 0;
    }

    /** Returns the index, term and offset after which the log files begin, according to the metadata. */
    public long[] logStart() {
        Matcher found = LOG_START.matcher(durableMetadata());
        long[] start = {0, -1, 0};
        if (found.find()) {
            for (int i = 0; i < start.length; i++) {
                start[i] = Long.parseLong(found.group(i + 1));
            }
        }
        return start;
    }

    /** The newer good copy of the metadata on the disk; empty if there is none. */
    public String durableMetadata() {
        String newest = "";
        long newestWrite = -1;
        for (String name : new String[] {"metadata.txt", "metadata.copy.txt"}) {
            byte[] content = disk.durableContent(directory + '/' + name);
            String text = content == null ? "" : new String(content, StandardCharsets.UTF_8);
            Matcher write = WRITE.matcher(text);
            if (isGood(text) && write.find() && Long.parseLong(write.group(1)) > newestWrite) {
                newestWrite = Long.parseLong(write.group(1));
                newest = text;
            }
        }
        return newest;
    }

    private static boolean isGood(String metadata) {
        int at = metadata.lastIndexOf(CHECKSUM);
        CRC32C crc = new CRC32C();
        crc.update(metadata.substring(0, Math.max(0, at)).getBytes(StandardCharsets.UTF_8));
        return at > 0 && metadata.substring(at).equals(String.format("%s%08x\n", CHECKSUM, crc.getValue()));
    }

    /** The newest configuration in its log. */
    public Roster roster() {
        return rosters.newest();
    }

    public boolean isAlive() {
        return raft != null;
    }

    /** Records a clock reading of the process, and returns it. */
    long onClockRead(long nanos) {
        clockReadNanos = nanos;
        return nanos;
    }

    /** Delays a turn that is due just before the lease ends until exactly that end, to test reads at the boundary. */
    long putOffToEndOfLease(long time) {
        Lease published = isAlive() ? lease.get() : null;
        long left = published == null ? 0 : published.endNanos() - clock.nanoTime();
        return left > 0 && left < JUST_BEFORE_NANOS ? Math.max(time, clock.realTimeOf(published.endNanos())) : time;
    }

    /** The lease that its readers may use at this very moment, or null. */
    public Lease validLease() {
        Lease published = isAlive() ? lease.get() : null;
        return published != null && published.endNanos() - clock.nanoTime() > 0 ? published : null;
    }

    /** The read lease that its readers may use at this very moment, or null. */
    public Lease validReadLease() {
        Lease published = isAlive() ? readLease.get() : null;
        return published != null && published.endNanos() - clock.nanoTime() > 0 ? published : null;
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
