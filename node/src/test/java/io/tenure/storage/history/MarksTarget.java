package io.tenure.storage.history;

import static io.tenure.storage.wal.JournalFixture.checksum;

import io.tenure.storage.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * Fuzzes a file of marks, which map times to revisions, both unchanged and with valid checksums. The parser must invent
 * no mark, and no time may resolve to a later mark.
 */
public final class MarksTarget {
    private MarksTarget() {}

    public static void run(byte[] input) {
        String text = new String(input, StandardCharsets.ISO_8859_1);
        check(text);
        check(text.lines().map(MarksTarget::sealed).collect(Collectors.joining()));
    }

    private static String sealed(String line) {
        return line + " " + checksum(line, StandardCharsets.ISO_8859_1) + "\n";
    }

    private static void check(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        HistoryDirectory directory = new HistoryDirectory(new MemoryDisk(), "data", 1);
        try {
            directory.create();
            directory.disk.open(directory.marksPath(1)).write(0, ByteBuffer.wrap(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Times times = new Times(new MarkFiles(new SharedFiles(directory, 1 << 20, () -> {}, () -> {})));
        for (Mark mark : Mark.parseAll(bytes)) {
            if (!text.contains(mark.line().strip())
                    || times.resolve(mark.timeMillis()).orElse(mark).index() > mark.index()) {
                throw new AssertionError("parsed differently: " + mark);
            }
        }
    }
}
