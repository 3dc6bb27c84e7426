package io.tenure.storage.wal;

import io.tenure.cluster.FoundingClaims;
import io.tenure.cluster.PeerRepairs;
import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.MemberView;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FoundingFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.zip.CRC32C;

public final class JournalFixture {
    public static final String DIRECTORY = "data/logs_node_0";
    public static final String TEXT = DIRECTORY + "/logs.txt";
    public static final String INDEX = DIRECTORY + "/logs.idx";
    public static final DirectoryIdentity IDENTITY = new DirectoryIdentity("tenure", 0);

    private JournalFixture() {}

    public static Journal open(Disk disk) {
        return open(disk, JournalLimits.DEFAULT);
    }

    public static Journal open(Disk disk, JournalLimits limits) {
        return Journal.open(disk, DIRECTORY, IDENTITY, limits, random(), (index, entry, committed, tagLost) -> {});
    }

    public static RandomGenerator random() {
        return RandomGeneratorFactory.of("L64X128MixRandom").create(1);
    }

    /** A write with key and number {@code i}. */
    public static Entry set(int i, long term) {
        return LineEncoder.set("key " + i, "value" + i, 1000 + i, i, term);
    }

    public static Persist append(long seq, long firstIndex, Entry... entries) {
        return new Persist(seq, null, 0, firstIndex, List.of(entries), null);
    }

    public static Persist replace(long seq, long from, Entry... entries) {
        return new Persist(seq, null, from, from, List.of(entries), null);
    }

    public static Persist state(long seq, long term, int votedFor) {
        return new Persist(seq, new HardState(term, votedFor, 2500), 0, 0, List.of(), null);
    }

    public static void write(Journal journal, Persist... persists) {
        journal.write(List.of(persists));
    }

    public static String line(Entry entry) {
        return new String(entry.bytes(), entry.offset(), entry.length(), StandardCharsets.UTF_8);
    }

    public static List<String> lines(List<Entry> entries) {
        return entries.stream().map(JournalFixture::line).toList();
    }

    /** Returns the offset after a line, counted from 1. */
    static int lineEnd(byte[] text, int line) {
        int at = 0;
        for (int i = 0; i < line; at++) {
            if (text[at] == '\n') {
                i++;
            }
        }
        return at;
    }

    /** Returns all fields of an entry as text, for comparisons. */
    public static String describe(Entry entry) {
        return entry + " " + entry.keyHash() + " " + line(entry);
    }

    public static List<String> describe(List<Entry> entries) {
        List<String> described = new ArrayList<>();
        entries.forEach(entry -> described.add(describe(entry)));
        return described;
    }

    /** All entries of an open journal, from disk. */
    public static List<Entry> readAll(Journal journal) {
        List<Entry> entries = new ArrayList<>();
        while (entries.size() < journal.lastIndex()) {
            entries.addAll(journal.read(entries.size() + 1L, 100));
        }
        return entries;
    }

    public static byte[] concat(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    /** Returns the CRC32C of the text as eight hex digits, as the data files store it. */
    public static String checksum(String text, Charset charset) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(charset));
        return String.format("%08x", crc.getValue());
    }

    /** Returns the peers of a log stage that is the only member of its cluster. */
    static LogAgent.Peers noPeers(Disk disk) {
        return new LogAgent.Peers(
                List::of,
                stored -> {},
                new PeerRepairs(() -> {}, () -> {}),
                answer -> {},
                () -> MemberView.of(Configuration.ofVoters(List.of(0))),
                ConfigurationFile.read(disk, DIRECTORY),
                () -> FoundingClaims.NONE,
                new FoundingFile(disk, DIRECTORY));
    }
}
