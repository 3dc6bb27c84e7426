package io.tenure.storage.history;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A sample of a node's clocks while its data was current. It is stored as a line of three numbers and their checksum.
 *
 * @param timeMillis the wall clock, which was read last
 * @param index the applied index
 * @param clusterMillis the cluster time, from which TTLs count
 */
public record Mark(long timeMillis, long index, long clusterMillis) {
    private static final Pattern LINE = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18}) ([0-9]{1,18}) [0-9a-f]{8}");

    String line() {
        String fields = timeMillis + " " + index + " " + clusterMillis;
        CRC32C crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.US_ASCII));
        return fields + ' ' + HexFormat.of().toHexDigits((int) crc.getValue()) + '\n';
    }

    /** Returns the marks of the lines that are intact and in order. Marks are not synced, so any line may be torn. */
    static List<Mark> parseAll(byte[] text) {
        List<Mark> marks = new ArrayList<>();
        for (String line : new String(text, StandardCharsets.ISO_8859_1).split("\n", -1)) {
            Matcher fields = LINE.matcher(line);
            if (fields.matches()) {
                Mark mark = new Mark(
                        Long.parseLong(fields.group(1)),
                        Long.parseLong(fields.group(2)),
                        Long.parseLong(fields.group(3)));
                if (mark.line().equals(line + '\n') && (marks.isEmpty() || mark.follows(marks.get(marks.size() - 1)))) {
                    marks.add(mark);
                }
            }
        }
        return marks;
    }

    boolean follows(Mark earlier) {
        return timeMillis > earlier.timeMillis && index >= earlier.index;
    }
}
