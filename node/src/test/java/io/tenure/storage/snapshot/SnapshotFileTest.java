package io.tenure.storage.snapshot;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.checksum;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.JournalVisitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The format of a snapshot: what is written comes back, and nothing else is accepted. */
public final class SnapshotFileTest {
    private static final String FILE = DIRECTORY + "/snapshot.tmp";
    private static final SnapshotHeader HEADER = SampleHeaders.of(new EntryId(90, 4), 2500, 30, 12);
    private static final List<SessionRecord> SESSIONS = List.of(
            new SessionRecord(-7, 30, 3, 60, List.of(60L, 0L, 12L), List.of()),
            new SessionRecord(Long.MAX_VALUE, 0, Long.MAX_VALUE, 90, List.of(), List.of()));

    private final CrashDisk disk = new CrashDisk();

    @BeforeEach
    void createDirectory() throws IOException {
        new LogDirectory(disk, DIRECTORY).create();
    }

    /** Records everything that it is given. */
    public static final class Seen implements JournalVisitor {
        public final List<String> all = new ArrayList<>();

        @Override
        public void begin(SnapshotHeader header) {
            all.add(header.toString());
        }

        @Override
        public void session(SessionRecord session) {
            all.add(session.toString());
        }

        @Override
        public void value(byte[] keyValue) {
            all.add(KeyValue.key(keyValue) + '=' + KeyValue.value(keyValue));
        }

        @Override
        public void visit(long index, Entry entry, boolean committed, boolean tagLost) {
            all.add(index + " " + JournalFixture.line(entry).strip());
        }
    }

    public static void write(Disk disk, SnapshotHeader header, List<SessionRecord> sessions, Map<String, String> values)
            throws IOException {
        try (SnapshotWriter writer = new SnapshotWriter(disk, DIRECTORY, header)) {
            for (SessionRecord session : sessions) {
                writer.session(session);
            }
            for (var value : values.entrySet()) {
                writer.value(KeyValue.of(value.getKey(), value.getValue()));
            }
            writer.finish();
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 256", "100000, 1024"})
    void theBytesBetweenTwoFsyncsDependOnTheSizeOfTheValues(int valueBytes, long kibibytes) throws IOException {
        List<Long> syncedSizes = new ArrayList<>(List.of(0L));
        Disk recording = new ForwardingDisk(disk) {
            @Override
            public DiskFile open(String path) throws IOException {
                return new ForwardingFile(super.open(path)) {
                    @Override
                    public void sync() throws IOException {
                        syncedSizes.add(size());
                        super.sync();
                    }
                };
            }
        };
        Map<String, String> values = new TreeMap<>();
        for (int key = 0; key < 3 * (kibibytes << 10) / valueBytes; key++) {
            values.put("k" + key, "v".repeat(valueBytes));
        }

        write(recording, HEADER, List.of(), values);

        assertThat(syncedSizes).hasSizeGreaterThan(3);
        for (int i = 1; i < syncedSizes.size() - 1; i++) {
            assertThat((syncedSizes.get(i) - syncedSizes.get(i - 1)) >> 10).isBetween(kibibytes, kibibytes * 5 / 4);
        }
    }

    private List<String> read() throws IOException {
        Seen seen = new Seen();
        assertThat(new SnapshotReader(disk, FILE).read(seen)).isEqualTo(HEADER);
        return seen.all;
    }

    @Test
    void theFileIsPlainText() throws IOException {
        write(disk, HEADER, SESSIONS, new TreeMap<>(Map.of("name1", "Sam", "name3", "Aujla Singh", "", "é")));
        assertThat(new String(disk.content(FILE), StandardCharsets.UTF_8)
                        .replaceAll("part .{8}\n", "part\n")
                        .replaceAll(" .{8}\n$", " crc\n"))
                .isEqualTo("""
                        tenure-snapshot 6
                        last 90 4
                        leasePromisedMillisMax 2500
                        evictedUpTo 30
                        tagsLostUpTo 12
                        switchIndex 1
                        format6Index 1
                        format5Index 1
                        format4Index 1
                        upgradeIndex 1
                        restoredAt 0
                        members none
                        users 0
                        session -7 30 3 60 60 0 12
                        session 9223372036854775807 0 9223372036854775807 90
                        SET \\e é 1
                        SET name1 Sam 1
                        SET name3 Aujla\\sSingh 1
                        part
                        end 3 crc
                        """);
        assertThat(read())
                .containsExactly(
                        HEADER.toString(),
                        SESSIONS.get(0).toString(),
                        SESSIONS.get(1).toString(),
                        "=é",
                        "name1=Sam",
                        "name3=Aujla Singh");
    }

    @Test
    void skippingAheadToAKeyOmitsNoLaterKey() throws IOException {

        List<String> keys = IntStream.range(10, 40).mapToObj(i -> "key" + i).toList();
        try (SnapshotWriter writer = new SnapshotWriter(disk, DIRECTORY, HEADER)) {
            for (String key : keys) {
                // A part has several short lines, or only one long line.
                String value = "v".repeat(key.startsWith("key2") ? 70_000 : 20_000);
                writer.value(KeyValue.stamp(KeyValue.of(key, value), 7, 0));
            }
            writer.finish();
        }
        for (int i = 0; i < keys.size(); i++) {
            List<String> seen = new ArrayList<>();
            SnapshotReader reader = new SnapshotReader(disk, FILE);
            reader.skipPartsBefore(keys.get(i).getBytes(StandardCharsets.UTF_8));
            reader.read(new SnapshotReader.Ignoring() {
                @Override
                public void value(byte[] keyValue) {
                    seen.add(KeyValue.key(keyValue));
                }
            });
            List<String> needed = keys.subList(i, keys.size());
            assertThat(seen).containsSequence(needed).hasSizeLessThan(needed.size() + 8);
        }
    }

    /** Covers many parts, values larger than a part and than the write buffer, and every kind of character. */
    @Test
    void aLargeSnapshotRoundTrips() throws IOException {
        TreeMap<String, String> values = new TreeMap<>();
        for (int i = 0; i < 20_000; i++) {
            values.put("key " + i, "\u0000\t\n\\\u2028é\ud83d\ude00 " + i);
        }
        values.put("large", "v".repeat(3 << 20));
        values.put("large escaped", "\n".repeat(1 << 20));
        List<String> expected = new ArrayList<>(List.of(HEADER.toString()));
        values.forEach((key, value) -> expected.add(key + '=' + value));
        write(disk, HEADER, List.of(), values);
        assertThat(read().equals(expected)).isTrue();
        assertThat(new SnapshotReader(disk, FILE).readHeader()).isEqualTo(HEADER);
    }

    /** Before the error, the visitor must see only a prefix of the original contents. */
    @Test
    @Tag("full")
    void everyFlippedBitIsFound() throws IOException {
        TreeMap<String, String> values = new TreeMap<>();
        for (int i = 0; i < 8; i++) {
            values.put("key " + i, i % 4 == 3 ? "v".repeat(70_000) : "é" + i);
        }
        write(disk, HEADER, SESSIONS, values);
        byte[] good = disk.content(FILE);
        List<String> whole = read();
        for (int at = 0; at < good.length; at += at % 70_000 < 1_000 ? 1 : 997) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] bad = good.clone();
                bad[at] ^= (byte) (1 << bit);
                disk.setContent(FILE, bad);
                Seen seen = new Seen();
                assertThatThrownBy(() -> new SnapshotReader(disk, FILE).read(seen))
                        .as("byte %d bit %d", at, bit)
                        .isInstanceOf(CorruptSnapshotException.class)
                        .hasMessageMatching("(?s)data/logs_node_0/snapshot.tmp, line [0-9]+: .*");
                assertThat(seen.all).isEqualTo(whole.subList(0, seen.all.size()));
            }
        }
    }

    @Test
    void aTruncatedOrExtendedFileIsRejected() throws IOException {
        write(disk, HEADER, SESSIONS, new TreeMap<>(Map.of("a", "1", "b", "2")));
        byte[] good = disk.content(FILE);
        for (int size = 0; size < good.length; size++) {
            disk.setContent(FILE, Arrays.copyOf(good, size));
            assertThatThrownBy(() -> new SnapshotReader(disk, FILE).read(new Seen()))
                    .isInstanceOf(CorruptSnapshotException.class);
            assertThatThrownBy(() -> new SnapshotReader(disk, FILE).readHeader())
                    .isInstanceOf(CorruptSnapshotException.class);
        }
        disk.setContent(FILE, JournalFixture.concat(good, new byte[] {'\n'}));
        assertThatThrownBy(() -> new SnapshotReader(disk, FILE).read(new Seen()))
                .hasMessageEndingWith("there is data after the end line");
    }

    /** Malformed contents are rejected even if their checksums are valid. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "tenure-snapshot 2\nlast 90 4\nleasePromisedMillisMax 2500\nevictedUpTo 30\ntagsLostUpTo 12\n",
                "tenure-snapshot 1\nlast 0 4\nleasePromisedMillisMax 2500\nevictedUpTo 0\ntagsLostUpTo 0\n",
                "tenure-snapshot 1\nlast 90 4\nleasePromisedMillisMax 2500\nevictedUpTo 91\ntagsLostUpTo 12\n",
                "tenure-snapshot 1\nlast 90 4\nleasePromisedMillisMax 02500\nevictedUpTo 30\ntagsLostUpTo 12\n",
                "tenure-snapshot 1\nlast 90 4\nleasePromisedMillisMax 2500\nevictedUpTo 30\n",
                "HEAD SET b 1\nSET a 1\n",
                "HEAD SET a 1\nSET a 1\n",
                "HEAD SET a  1\n",
                "HEAD SET a 1 2\n",
                "HEAD SET \\u0061 1\n",
                "HEAD SET a 1\nsession 1 0 1 1 1\n",
                "HEAD session 1 0 1\n",
                "HEAD session 1 0 1 91 1\n",
                "HEAD session x 0 1 1 1\n",
                "HEAD DEL a\n",
                "HEAD \n"
            })
    void malformedContentsAreRejected(String text) throws IOException {
        storeInFormat1(text);
        assertThatThrownBy(() -> new SnapshotReader(disk, FILE).read(new Seen()))
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessageMatching("(?s).*, line [1-9]: .*");
    }

    /** In the order of bytes, these two keys would be the other way round. */
    @Test
    void theKeysOfFormat1AreSortedAsJavaSortsStrings() throws IOException {
        storeInFormat1("HEAD SET \ud83d\ude00 first\nSET \uff21 second\n");

        Seen seen = new Seen();
        new SnapshotReader(disk, FILE).read(seen);
        assertThat(String.join(" ", seen.all)).containsSubsequence("first", "second");
    }

    private void storeInFormat1(String text) throws IOException {
        String head = "tenure-snapshot 1\nlast 90 4\nleasePromisedMillisMax 2500\nevictedUpTo 30\ntagsLostUpTo 12\n";
        String part = text.replace("HEAD ", head);
        part += "part " + checksum(part, StandardCharsets.UTF_8) + "\n";
        long values = part.lines().filter(line -> line.startsWith("SET")).count();
        disk.setContent(
                FILE,
                (part + "end " + values + " " + checksum(part, StandardCharsets.UTF_8) + "\n")
                        .getBytes(StandardCharsets.UTF_8));
    }

    /**
     * A follower may have received the start of the snapshot from another node, so a transfer can resume inside any
     * line.
     */
    @Test
    void anIntactFileVerifiesFromAnyOffset() throws IOException {
        Map<String, String> values = new TreeMap<>();
        for (int i = 0; i < 60; i++) {
            values.put("key" + i, "part 0 end 0 ".repeat(200));
        }
        write(disk, HEADER, SESSIONS, values);
        DiskFile file = disk.openForReading(FILE);
        long size = file.size();
        assertThat(size).as("more than one part").isGreaterThan(2 * (64 << 10));
        for (long from = 0; from <= size; from += from > 400 && from < size - 400 ? 97 : 1) {
            SnapshotParts parts = new SnapshotParts(file, FILE, size, from);
            parts.verifyTo(size);
            assertThat(parts.verifiedBytes()).as("from %d", from).isEqualTo(size);
        }
    }

    @Test
    void keysMustAscend() throws IOException {
        try (SnapshotWriter writer = new SnapshotWriter(disk, DIRECTORY, HEADER)) {
            writer.value(KeyValue.of("b", "1"));
            assertThatThrownBy(() -> writer.value(KeyValue.of("b", "2"))).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> writer.session(SESSIONS.get(0))).isInstanceOf(IllegalStateException.class);
        }
        assertThatThrownBy(() -> new SnapshotReader(disk, FILE).readHeader())
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessageEndingWith("the end line is missing");
    }
}
