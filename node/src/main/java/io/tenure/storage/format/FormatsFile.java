package io.tenure.storage.format;

import io.tenure.storage.disk.Disk;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code formats.txt}: the format that each peer allowed in its last handshake, as in {@code node 1 allows 2}, so that
 * a peer that is down does not block the format upgrade. If the file is lost, each peer must connect again. Not
 * thread-safe.
 */
public final class FormatsFile {
    private static final Logger LOGGER = LoggerFactory.getLogger(FormatsFile.class);
    private static final Pattern LINE = Pattern.compile("node (\\d{1,9}) allows (\\d{1,9})\n");

    private final ChecksummedFile file;
    private Map<Integer, Integer> stored = Map.of();

    public FormatsFile(Disk disk, String directory) {
        file = new ChecksummedFile(disk, directory, LogDirectory.FORMATS);
    }

    /**
     * Returns the allowed format by node ID, from the file if it exists and is intact.
     *
     * @throws StorageException if the disk fails
     */
    public Map<Integer, Integer> read() {
        String text;
        try {
            text = file.disk().exists(file.path()) ? file.read() : "";
        } catch (IOException e) {
            throw StorageException.unusable(file.directory(), e);
        }
        if (text == null) {
            LOGGER.warn(
                    "Corrupt data: {}. The node rebuilds the file as its peers"
                            + " connect. Check the disk, which may be failing",
                    file.path());
            return stored;
        }
        stored = new TreeMap<>();
        for (Matcher line = LINE.matcher(text); line.find(); ) {
            stored.put(Integer.valueOf(line.group(1)), Integer.valueOf(line.group(2)));
        }
        return stored;
    }

    /** Returns the formats that were last read or written, by node ID. */
    public Map<Integer, Integer> stored() {
        return stored;
    }

    ChecksummedFile file() {
        return file;
    }

    /** Replaces the file durably. */
    public void write(Map<Integer, Integer> allowed) throws IOException {
        StringBuilder lines = new StringBuilder();
        allowed.forEach((node, format) -> lines.append("node " + node + " allows " + format + '\n'));
        file.write(lines.toString());
        stored = allowed;
    }
}
