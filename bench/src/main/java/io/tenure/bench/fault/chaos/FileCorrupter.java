package io.tenure.bench.fault.chaos;

import io.tenure.bench.harness.process.LogText;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Corrupts the files in a node's data directory, as crashes and bad disks do. */
final class FileCorrupter {
    private static final int RECORD_BYTES = 48;
    private static final Pattern LOG = Pattern.compile("logs(-\\d+)?\\.txt");
    private static final Pattern INDEX = Pattern.compile("logs(-\\d+)?\\.idx");
    private static final Pattern METADATA = Pattern.compile("metadata(\\.copy)?\\.txt");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.txt");
    private static final Pattern ROLLED_LOG = Pattern.compile("logs-\\d+\\.txt");
    private static final Pattern ROLLED_INDEX = Pattern.compile("logs-(\\d+)\\.idx");
    private static final Pattern COMMITTED = Pattern.compile("(?m)^committed (\\d+)$");

    private final Path folder;
    private final Random random;
    private final Listener before;

    /** Is notified before a file is corrupted. */
    interface Listener {
        void beforeCorruption(Path file) throws IOException;
    }

    /** The kinds of files that can be corrupted. */
    enum Target {
        LOG(FileCorrupter.LOG),
        ROLLED(ROLLED_LOG),
        INDEX(FileCorrupter.INDEX),
        METADATA(FileCorrupter.METADATA),
        SNAPSHOT(FileCorrupter.SNAPSHOT);

        private final Pattern name;

        Target(Pattern name) {
            this.name = name;
        }
    }

    /** A flipped bit. {@code before} is the original byte. */
    record Flip(Path file, long offset, int bit, byte before) {
        /** Returns whether the byte has been restored, or no longer exists. */
        boolean isRepaired() throws IOException {
            if (!Files.exists(file) || Files.size(file) <= offset) {
                return true;
            }
            try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "r")) {
                access.seek(offset);
                return access.readByte() == before;
            }
        }

        @Override
        public String toString() {
            return "bit " + bit + " of byte " + offset + " of " + file.getFileName();
        }
    }

    FileCorrupter(Path folder, Random random, Listener before) {
        this.folder = folder;
        this.random = random;
        this.before = before;
    }

    /** Returns the non-empty files of this kind. */
    List<Path> files(Target target) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(path ->
                            target.name.matcher(path.getFileName().toString()).matches())
                    .filter(path -> path.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
    }

    /**
     * Flips one bit, chosen uniformly from all files of this kind.
     *
     * @throws IOException if there is no such file
     */
    Flip flip(Target target) throws IOException {
        List<Path> files = files(target);
        long total = 0;
        for (Path file : files) {
            total += usedBytes(file);
        }
        if (total == 0) {
            throw noFile(target);
        }
        long place = random.nextLong(total);
        for (Path file : files) {
            if (place < usedBytes(file)) {
                return flip(file, place);
            }
            place -= usedBytes(file);
        }
        throw new IOException("files in " + folder + " shrink while they are counted");
    }

    /**
     * Flips one bit in the line of an entry.
     *
     * @throws IOException if no file holds it
     */
    Flip flipEntry(long index) throws IOException {
        long first = LogText.read(folder).firstIndex();
        for (Path file : filesInOrder()) {
            byte[] bytes = Files.readAllBytes(file);
            int begin = 0;
            for (int at = 0; at < bytes.length; at++) {
                if (bytes[at] == '\n') {
                    if (first == index) {
                        return flip(file, begin + random.nextInt(at + 1 - begin));
                    }
                    first++;
                    begin = at + 1;
                }
            }
        }
        throw new IOException("no entry " + index + " in " + folder);
    }

    private List<Path> filesInOrder() throws IOException {
        List<Path> files = new ArrayList<>(LogText.segments(folder).values());
        files.add(folder.resolve("logs.txt"));
        return files;
    }

    private Flip flip(Path file, long offset) throws IOException {
        int bit = random.nextInt(Byte.SIZE);
        before.beforeCorruption(file);
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(offset);
            byte before = access.readByte();
            access.seek(offset);
            access.writeByte(before ^ (1 << bit));
            access.getFD().sync();
            return new Flip(file, offset, bit, before);
        }
    }

    /** Truncates the active log segment somewhere in its second half. */
    String cutLog() throws IOException {
        return cut(folder.resolve("logs.txt"));
    }

    /**
     * Truncates a random file of this kind somewhere in its second half.
     *
     * @throws IOException if there is no such file
     */
    String cut(Target target) throws IOException {
        List<Path> files = files(target);
        if (files.isEmpty()) {
            throw noFile(target);
        }
        return cut(files.get(random.nextInt(files.size())));
    }

    private String cut(Path file) throws IOException {
        long size = usedBytes(file);
        long kept = size / 2 + (long) (random.nextDouble() * size / 4);
        before.beforeCorruption(file);
        truncate(file, kept);
        return file.getFileName() + " cut from " + size + " to " + kept + " bytes";
    }

    private IOException noFile(Target target) {
        return new IOException("no non-empty file of kind " + target + " in " + folder);
    }

    /** Emulates a torn write at the end of the log. Entries that the metadata records as committed stay intact. */
    String tearTail() throws IOException {
        Path log = folder.resolve("logs.txt");
        Path index = folder.resolve("logs.idx");
        return switch (random.nextInt(4)) {
            case 0 -> {
                append(log, "SET torn half-a-li".getBytes(StandardCharsets.UTF_8));
                yield "half a line in logs.txt";
            }
            case 1 -> {
                append(log, new byte[1 + random.nextInt(5_000)]);
                yield "zeros in logs.txt";
            }
            case 2 -> {
                byte[] junk = new byte[1 + random.nextInt(RECORD_BYTES - 1)];
                random.nextBytes(junk);
                append(index, junk);
                yield "part of a record in logs.idx";
            }
            default -> {
                if (lastRecord() <= committed() || Files.size(index) < RECORD_BYTES) {
                    append(index, new byte[RECORD_BYTES]);
                    yield "a record of zeros in logs.idx";
                }
                truncate(index, Files.size(index) - 1 - random.nextInt(RECORD_BYTES));
                yield "a truncated last record in logs.idx";
            }
        };
    }

    /** Computes the last log index that has an index record, from the names and sizes of the index files. */
    private long lastRecord() throws IOException {
        long first = 1;
        for (Path rolled : files(Target.INDEX)) {
            Matcher name = ROLLED_INDEX.matcher(rolled.getFileName().toString());
            if (name.matches()) {
                first = Math.max(first, Long.parseLong(name.group(1)) + Files.size(rolled) / RECORD_BYTES);
            }
        }
        return first - 1 + Files.size(folder.resolve("logs.idx")) / RECORD_BYTES;
    }

    private long committed() throws IOException {
        Matcher line = COMMITTED.matcher(Files.readString(folder.resolve("metadata.txt")));
        if (!line.find()) {
            throw new IOException("no line \"committed\" in metadata.txt in " + folder);
        }
        return Long.parseLong(line.group(1));
    }

    private static void append(Path file, byte[] bytes) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(usedBytes(file));
            access.write(bytes);
        }
    }

    /** Returns the size without the padding of {@code preallocateLog}, where a fault would hit no data. */
    private static long usedBytes(Path file) throws IOException {
        if (!file.endsWith("logs.txt")) {
            return Files.size(file);
        }
        byte[] text = Files.readAllBytes(file);
        int end = text.length;
        while (end > 0 && text[end - 1] == ' ') {
            end--;
        }
        return end;
    }

    private static void truncate(Path file, long size) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.setLength(size);
        }
    }
}
