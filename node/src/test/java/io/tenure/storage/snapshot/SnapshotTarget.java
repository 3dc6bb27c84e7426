package io.tenure.storage.snapshot;

import static io.tenure.fuzz.FuzzAssertions.require;
import static io.tenure.storage.wal.JournalFixture.checksum;

import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LogLineTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes snapshots: the input must be rejected with file and line, or round-trip. It is tried as it is, and with valid
 * checksums.
 */
public final class SnapshotTarget {
    private static final String DIRECTORY = "data";
    private static final String FILE = DIRECTORY + "/snapshot.txt";

    private SnapshotTarget() {}

    public static void run(byte[] input) {
        try {
            read(input);
            read(closed(input));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void read(byte[] bytes) throws IOException {
        CrashDisk disk = new CrashDisk();
        disk.createDirectory(DIRECTORY);
        disk.setContent(FILE, bytes);
        Content content = new Content();
        try {
            SnapshotHeader header = new SnapshotReader(disk, FILE).read(content);
            require(header.equals(content.header), "another header");
            require(
                    new SnapshotReader(disk, FILE).readHeader().equals(header),
                    "readHeader returns a different header");
        } catch (CorruptSnapshotException e) {
            require(e.file().equals(FILE) && e.line() >= 0, "an unhelpful error message: " + e.getMessage());
            return;
        }
        StorageFormat format = content.header.format();
        SnapshotHeader header = format.isLatest()
                ? content.header
                : content.header.with(content.header
                        .cluster()
                        .with(format.rewrittenAt(content.header.last().index())));
        content.values.sort(KeyValue::compareKeys);
        try (SnapshotWriter writer = new SnapshotWriter(disk, DIRECTORY, header)) {
            for (SessionRecord session : content.sessions) {
                writer.session(session);
            }
            for (byte[] value : content.values) {
                writer.value(value);
            }
            writer.finish();
        }
        byte[] written = disk.content(DIRECTORY + "/snapshot.tmp");
        require(
                new SnapshotReader(disk, DIRECTORY + "/snapshot.tmp")
                        .read(new Content())
                        .equals(header),
                "written with another header");
        if (withoutChecksums(written).equals(withoutChecksums(bytes))) {
            require(Arrays.equals(written, bytes), "re-encoded with other checksums");
        } else {
            require(inFormat(format.number(), comparable(written)).equals(comparable(bytes)), "re-encoded differently");
        }
    }

    /**
     * Returns the lines without what the writer may change: the form of the values, the checksums that depend on it,
     * and the indexes of the upgrades. The keys of format 1 have another order, so they are sorted.
     */
    private static List<String> comparable(byte[] snapshot) {
        List<String> lines = new ArrayList<>(
                List.of(withoutChecksums(LogLineTarget.withoutBase64(snapshot)).split("\n", -1)));
        if (lines.remove(0).equals(Format.SNAPSHOT + 1)) {
            lines.sort(null);
        }
        lines.removeIf(line -> line.matches("(format[456]Index|upgradeIndex) [1-9]\\d*"));
        return lines;
    }

    /** Removes from the lines of the latest format what an older one lacks. */
    private static List<String> inFormat(int format, List<String> lines) {
        if (format < 3) {
            lines.removeAll(List.of("restoredAt 0", "members none", "users 0"));
        }
        if (format == 1) {
            lines.removeIf(line -> line.startsWith("switchIndex "));
            lines.replaceAll(line -> line.startsWith("SET ") ? line.substring(0, line.lastIndexOf(' ')) : line);
            lines.sort(null);
        }
        return lines;
    }

    private static String withoutChecksums(byte[] snapshot) {
        return new String(snapshot, StandardCharsets.ISO_8859_1).replaceAll("\n(part|end) [^\n]*", "");
    }

    private static byte[] closed(byte[] input) {
        String part = new String(input, StandardCharsets.ISO_8859_1);
        long values = part.lines().filter(line -> line.startsWith("SET ")).count();
        String parts = part + "part " + checksum(part, StandardCharsets.ISO_8859_1) + "\n";
        return (parts + "end " + values + " " + checksum(parts, StandardCharsets.ISO_8859_1) + "\n")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static final class Content implements SnapshotVisitor {
        private final List<SessionRecord> sessions = new ArrayList<>();
        private final List<byte[]> values = new ArrayList<>();
        private SnapshotHeader header;

        @Override
        public void begin(SnapshotHeader found) {
            header = found;
        }

        @Override
        public void session(SessionRecord session) {
            sessions.add(session);
        }

        @Override
        public void value(byte[] keyValue) {
            values.add(keyValue);
        }
    }
}
