package io.tenure.storage.wal;

import static io.tenure.fuzz.FuzzAssertions.require;

import io.tenure.fuzz.Choices;
import io.tenure.fuzz.Spoiler;
import io.tenure.raft.Entry;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Fuzzes a data directory by corrupting any of its three segments, or one copy of the metadata. Recovery must either
 * refuse the directory, or return every committed entry, and the same entries on a second start. {@code verify} must
 * predict the outcome without changing anything.
 */
public final class LogDirectoryTarget {
    private static final int ENTRIES = 24;
    private static final int GROUP = 3;
    private static final int COMMITTED = 18;
    private static final JournalLimits LIMITS = new JournalLimits(300, 1 << 20);
    private static final String METADATA = JournalFixture.DIRECTORY + "/metadata.txt";

    private static final List<String> WRITTEN = new ArrayList<>();
    private static final Map<String, byte[]> FILES = files();

    private LogDirectoryTarget() {}

    private static Map<String, byte[]> files() {
        CrashDisk disk = new CrashDisk();
        prepare(disk);
        try (Journal journal = JournalFixture.open(disk, LIMITS)) {
            for (int i = 1; i <= ENTRIES; i += GROUP) {
                Entry[] group = new Entry[GROUP];
                for (int j = 0; j < GROUP; j++) {
                    group[j] = (i + j) % 8 == 1 ? LineEncoder.noOp(1 + i / 8) : JournalFixture.set(i + j, 1 + i / 8);
                    WRITTEN.add(JournalFixture.describe(group[j]));
                }
                JournalFixture.write(journal, JournalFixture.append(i, i, group));
            }
            JournalFixture.write(journal, JournalFixture.state(ENTRIES + 1, 5, 2));
            journal.recordCommit(COMMITTED);
        }
        Map<String, byte[]> files = new TreeMap<>();
        for (String path : disk.contents().keySet()) {
            files.put(path, disk.content(path));
        }
        return files;
    }

    private static void prepare(CrashDisk disk) {
        try {
            disk.createDirectory("data");
            disk.createDirectory(JournalFixture.DIRECTORY);
        } catch (java.io.IOException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void run(byte[] input) {
        CrashDisk disk = new CrashDisk();
        prepare(disk);
        FILES.forEach(disk::setContent);
        spoil(disk, Choices.of(input));
        Map<String, String> before = disk.contents();
        boolean corrupt = JournalCheck.check(disk, JournalFixture.DIRECTORY).problems().stream()
                .anyMatch(problem -> !problem.isRepairedAtStart());
        require(disk.contents().equals(before), "changed by verify");
        List<String> opened;
        try {
            opened = open(disk);
        } catch (StorageException e) {
            require(corrupt, "verify finds nothing, but: " + e.getMessage());
            return;
        }
        require(!corrupt, "verify finds corruption, but it opens");
        require(opened.size() >= COMMITTED, "committed entries are gone: " + opened.size());
        for (int i = 0; i < COMMITTED; i++) {
            require(opened.get(i).equals(WRITTEN.get(i)), "another entry " + (i + 1) + ": " + opened.get(i));
        }
        require(open(disk).equals(opened), "other entries the second time");
    }

    private static void spoil(CrashDisk disk, Choices choices) {
        // Only one copy of the metadata has the commit index, so losing both it and the log would be undetectable.
        boolean isMetadata = choices.onceIn(5);
        List<String> paths = FILES.keySet().stream()
                .filter(path -> isMetadata ? path.equals(METADATA) : !path.contains("/metadata."))
                .toList();
        do {
            String path = paths.get(choices.below(paths.size()));
            if (choices.onceIn(16)) {
                disk.remove(path);
            } else if (disk.contents().containsKey(path)) {
                disk.setContent(path, Spoiler.bytes(disk.content(path), choices));
            }
        } while (!choices.isEmpty() && choices.flip());
    }

    private static List<String> open(CrashDisk disk) {
        try (Journal journal = JournalFixture.open(disk, LIMITS)) {
            return JournalFixture.describe(JournalFixture.readAll(journal));
        }
    }
}
