package io.tenure.storage.format;

import io.tenure.cluster.KnownPeer;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.MalformedLineException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The contents of {@code metadata.txt}, which are stored as {@code key value} lines and a checksum.
 *
 * @param incarnation the random ID of the data directory, never 0
 * @param bootCount how often the directory was opened under this incarnation
 * @param committed the index up to which entries are committed <em>and</em> synced on this node
 * @param tagsLostUpTo the last index whose request ID was lost in a power failure, or 0
 * @param install the snapshot that is replacing the log, or null
 * @param peers each peer's last known data directory and boot, ordered by ID
 * @param write a counter of writes; of the two copies, the one with the higher count is newer
 */
public record Metadata(
        DirectoryIdentity identity,
        long incarnation,
        long bootCount,
        HardState hardState,
        long committed,
        long tagsLostUpTo,
        LogStart logStart,
        EntryId install,
        List<KnownPeer> peers,
        long write) {
    private static final int FORMAT = 2;

    /** The older layout, without {@link #logStart}, {@link #install}, the rejoining flag and the peers. */
    private static final int FORMAT_WITHOUT_SNAPSHOTS = 1;

    private static final String NONE = "none";
    private static final String FORGOTTEN = "forgotten";
    private static final HexFormat HEX = HexFormat.of();
    private static final String CHECKSUM = "checksum ";

    /** Returns the metadata of a new data directory. */
    public static Metadata first(DirectoryIdentity identity, long incarnation) {
        return new Metadata(identity, incarnation, 0, HardState.INITIAL, 0, 0, LogStart.FIRST, null, List.of(), 0);
    }

    public Metadata withHardState(HardState state) {
        return new Metadata(
                identity, incarnation, bootCount, state, committed, tagsLostUpTo, logStart, install, peers, write);
    }

    /**
     * Marks a node that may have lost acknowledged entries as rejoining. Peers see the new incarnation as a different
     * directory.
     */
    public Metadata rejoiningAs(long newIncarnation) {
        HardState state = hardState.asRejoining();
        return new Metadata(
                identity, newIncarnation, 0, state, committed, tagsLostUpTo, logStart, install, peers, write);
    }

    /** Returns the storage format of the log. It decides where {@code logs.idx} has lost the record of entry 1. */
    public StorageFormat storageFormat() {
        return identity.format();
    }

    /** Returns a copy whose identity records this storage format. */
    public Metadata withFormat(StorageFormat format) {
        return new Metadata(
                identity.with(format),
                incarnation,
                bootCount,
                hardState,
                committed,
                tagsLostUpTo,
                logStart,
                install,
                peers,
                write);
    }

    /**
     * Returns a copy that also has the storage format of the directory's snapshot, which may be null. Metadata that has
     * replaced a lost or discarded one does not have it yet.
     */
    public Metadata withFormatOf(SnapshotHeader snapshot) {
        return snapshot == null ? this : withFormat(snapshot.format().and(storageFormat()));
    }

    /**
     * Whether nothing but the index record of entry 1 can tell how the log must be replayed, because this metadata has
     * replaced a lost or discarded one. {@code snapshot} is the directory's, or null.
     */
    public boolean mayLackFormat(SnapshotHeader snapshot) {
        return hardState.rejoining() && snapshot == null && storageFormat().equals(StorageFormat.OLDEST);
    }

    public Metadata withCommitted(long index) {
        return new Metadata(
                identity, incarnation, bootCount, hardState, index, tagsLostUpTo, logStart, install, peers, write);
    }

    public Metadata withBoot(long tagsLost) {
        return new Metadata(
                identity, incarnation, bootCount + 1, hardState, committed, tagsLost, logStart, install, peers, write);
    }

    public Metadata withLogStart(LogStart start) {
        return new Metadata(
                identity, incarnation, bootCount, hardState, committed, tagsLostUpTo, start, install, peers, write);
    }

    public Metadata withTagsLost(long index) {
        long last = Math.max(tagsLostUpTo, index);
        return new Metadata(
                identity, incarnation, bootCount, hardState, committed, last, logStart, install, peers, write);
    }

    /**
     * Records the intent to replace the log with {@code snapshot}, so that recovery completes the installation after a
     * crash.
     */
    public Metadata withInstall(EntryId snapshot) {
        return new Metadata(
                identity, incarnation, bootCount, hardState, committed, tagsLostUpTo, logStart, snapshot, peers, write);
    }

    /** Records that the snapshot installation is complete, and that the log is empty. */
    public Metadata withInstalled() {
        LogStart start = LogStart.after(install);
        return new Metadata(identity, incarnation, bootCount, hardState, install.index(), 0, start, null, peers, write);
    }

    public Metadata withPeers(List<KnownPeer> known) {
        List<KnownPeer> copy = List.copyOf(known);
        return new Metadata(
                identity, incarnation, bootCount, hardState, committed, tagsLostUpTo, logStart, install, copy, write);
    }

    /**
     * Returns the index that the snapshot must reach, because the log begins after it (or will, after an installation);
     * 0 if none.
     */
    public long snapshotNeeded() {
        return install != null ? install.index() : logStart.base().index();
    }

    public Metadata next() {
        long next = write + 1;
        return new Metadata(
                identity, incarnation, bootCount, hardState, committed, tagsLostUpTo, logStart, install, peers, next);
    }

    byte[] toBytes() {
        return toBytes(FORMAT);
    }

    private byte[] toBytes(long format) {
        String sinceSnapshots = "\nlogStart " + describeLogStart()
                + "\ninstall " + (install == null ? NONE : install.index() + " " + install.term())
                + "\nrejoining " + hardState.rejoining()
                + describePeers();
        String lines = "format " + format
                + "\ncluster " + LineFormat.escape(identity.clusterId())
                + "\nnode " + identity.nodeId()
                + "\nincarnation " + incarnation
                + "\nbootCount " + bootCount
                + "\nterm " + hardState.term()
                + "\nvotedFor " + describeVote()
                + "\nleasePromisedMillisMax " + hardState.leasePromisedMillisMax()
                + "\ncommitted " + committed
                + "\ntagsLostUpTo " + tagsLostUpTo
                + (format == FORMAT_WITHOUT_SNAPSHOTS ? "" : sinceSnapshots)
                + "\nwrite " + write
                + "\n";
        return (lines + CHECKSUM + checksum(lines) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Parses what {@link #toBytes} made.
     *
     * @throws IllegalArgumentException if it is anything else; the message says what is wrong
     */
    public static Metadata parse(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int at = text.lastIndexOf(CHECKSUM);
        if (at <= 0 || text.charAt(at - 1) != '\n') {
            throw new IllegalArgumentException("the checksum line is missing");
        }
        String lines = text.substring(0, at);
        if (!text.substring(at).equals(CHECKSUM + checksum(lines) + "\n")) {
            throw new IllegalArgumentException("the checksum is wrong");
        }
        Fields fields = new Fields(lines.split("\n", -1));
        long format = fields.number("format");
        if (format != FORMAT && format != FORMAT_WITHOUT_SNAPSHOTS) {
            throw new IllegalArgumentException(
                    "format " + fields.value + " is not supported; this version reads format " + FORMAT);
        }
        boolean hasSnapshots = format >= FORMAT;
        try {
            DirectoryIdentity identity =
                    new DirectoryIdentity(LineFormat.unescape(fields.text("cluster")), (int) fields.number("node"));
            long incarnation = fields.number("incarnation");
            long bootCount = fields.number("bootCount");
            long term = fields.number("term");
            int vote = fields.vote();
            long leaseMillisMax = fields.number("leasePromisedMillisMax");
            long committed = fields.number("committed");
            long tagsLostUpTo = fields.number("tagsLostUpTo");
            LogStart logStart = hasSnapshots ? fields.logStart() : LogStart.FIRST;
            EntryId install = hasSnapshots ? fields.install() : null;
            HardState hardState = new HardState(term, vote, leaseMillisMax, hasSnapshots && fields.flag("rejoining"));
            List<KnownPeer> peers = hasSnapshots ? fields.peers() : List.of();
            Metadata metadata = new Metadata(
                    identity,
                    incarnation,
                    bootCount,
                    hardState,
                    committed,
                    tagsLostUpTo,
                    logStart,
                    install,
                    peers,
                    fields.number("write"));
            // The round trip rejects numbers that are not in canonical form, or that overflow their field.
            if (!Arrays.equals(metadata.toBytes(format), bytes)) {
                throw new IllegalArgumentException("the contents are not in the form that a node writes");
            }
            return metadata;
        } catch (MalformedLineException e) {
            throw new IllegalArgumentException("invalid cluster ID: " + e.getMessage(), e);
        }
    }

    private String describePeers() {
        StringBuilder lines = new StringBuilder();
        for (KnownPeer peer : peers) {
            lines.append("\npeer ")
                    .append(peer.id())
                    .append(' ')
                    .append(peer.incarnation())
                    .append(' ')
                    .append(peer.bootCount())
                    .append(' ')
                    .append(peer.bootId());
        }
        return lines.toString();
    }

    private String describeVote() {
        return switch (hardState.votedFor()) {
            case HardState.NO_VOTE -> NONE;
            case HardState.FORGOTTEN_VOTE -> FORGOTTEN;
            default -> Integer.toString(hardState.votedFor());
        };
    }

    private String describeLogStart() {
        EntryId base = logStart.base();
        return base.equals(EntryId.NONE)
                ? NONE
                : base.index() + " " + base.term() + ' ' + logStart.offset() + ' '
                        + HEX.toHexDigits(logStart.checksum());
    }

    private static String checksum(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        return HEX.toHexDigits((int) crc.getValue());
    }

    /** Reads the {@code key value} lines, whose order is fixed. */
    private static final class Fields {
        private final String[] lines;
        private int at;
        private String value = "";

        Fields(String[] lines) {
            this.lines = lines;
        }

        String text(String key) {
            String line = lines[at];
            if (!line.startsWith(key + " ")) {
                throw new IllegalArgumentException(
                        "line " + (at + 1) + ": \"" + key + "\" expected, not \"" + line + '"');
            }
            at++;
            value = line.substring(key.length() + 1);
            return value;
        }

        long number(String key) {
            return Long.parseLong(text(key));
        }

        boolean flag(String key) {
            return switch (text(key)) {
                case "true" -> true;
                case "false" -> false;
                default -> throw new IllegalArgumentException("line " + at + ": neither true nor false");
            };
        }

        int vote() {
            return switch (text("votedFor")) {
                case NONE -> HardState.NO_VOTE;
                case FORGOTTEN -> HardState.FORGOTTEN_VOTE;
                default -> Integer.parseInt(value);
            };
        }

        List<KnownPeer> peers() {
            List<KnownPeer> peers = new ArrayList<>();
            while (at < lines.length && lines[at].startsWith("peer ")) {
                long[] parts =
                        Stream.of(parts("peer", 4)).mapToLong(Long::parseLong).toArray();
                peers.add(new KnownPeer((int) parts[0], parts[1], parts[2], parts[3]));
            }
            return List.copyOf(peers);
        }

        LogStart logStart() {
            String[] parts = parts("logStart", 4);
            return parts.length == 0
                    ? LogStart.FIRST
                    : new LogStart(id(parts), Long.parseLong(parts[2]), Integer.parseUnsignedInt(parts[3], 16));
        }

        EntryId install() {
            String[] parts = parts("install", 2);
            return parts.length == 0 ? null : id(parts);
        }

        private static EntryId id(String[] parts) {
            return new EntryId(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        }

        private String[] parts(String key, int count) {
            if (text(key).equals(NONE)) {
                return new String[0];
            }
            String[] parts = value.split(" ", -1);
            if (parts.length != count) {
                throw new IllegalArgumentException("line " + at + ": " + count + " numbers expected");
            }
            return parts;
        }
    }
}
