package io.tenure.storage.snapshot;

import static io.tenure.fuzz.FuzzAssertions.require;
import static io.tenure.storage.wal.JournalFixture.checksum;

import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.storage.disk.CrashDisk;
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
        try (SnapshotWriter writer = new SnapshotWriter(disk, DIRECTORY, content.header)) {
            for (SessionRecord session : content.sessions) {
                writer.session(session);
            }
            for (byte[] value : content.values) {
                writer.value(value);
            }
            writer.finish();
        }
        byte[] written = disk.content(DIRECTORY + "/snapshot.tmp");
        require(Arrays.equals(written, bytes) || differOnlyInBase64(written, bytes), "re-encoded differently");
    }

    /** The reader accepts a value in either form, and the checksums depend on the form. */
    private static boolean differOnlyInBase64(byte[] first, byte[] second) {
        return !withoutChecksums(first).equals(withoutChecksums(second))
                && withoutChecksums(LogLineTarget.withoutBase64(first))
                        .equals(withoutChecksums(LogLineTarget.withoutBase64(second)));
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
