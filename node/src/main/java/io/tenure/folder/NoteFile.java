package io.tenure.folder;

import io.tenure.disk.Disk;
import io.tenure.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** A few lines and their checksum in a node's folder, which are replaced as a whole. */
record NoteFile(Disk disk, String folder, String name) {
    private static final String CHECKSUM = "checksum ";
    private static final String TEMPORARY = ".tmp";
    private static final int BYTES_MAX = 4096;

    String path() {
        return folder + '/' + name;
    }

    /** The lines of a file that exists; null if it is damaged. */
    String read() throws IOException {
        String text;
        try (DiskFile file = disk.openForReading(path())) {
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            file.readFully(0, buffer);
            text = new String(buffer.array(), StandardCharsets.UTF_8);
        }
        int end = text.indexOf(CHECKSUM);
        return end >= 0 && text.substring(end).equals(checksumLine(text.substring(0, end)))
                ? text.substring(0, end)
                : null;
    }

    /** Whether it is there, and not as it was written. */
    boolean isDamaged() throws IOException {
        return disk.exists(path()) && read() == null;
    }

    /** Puts it in its place whole, and durably. */
    void write(String lines) throws IOException {
        try (DiskFile file = disk.openNew(path() + TEMPORARY)) {
            file.write(0, ByteBuffer.wrap((lines + checksumLine(lines)).getBytes(StandardCharsets.UTF_8)));
            file.force();
        }
        disk.rename(path() + TEMPORARY, path());
        disk.forceFolder(folder);
    }

    private static String checksumLine(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + HexFormat.of().toHexDigits((int) crc.getValue()) + '\n';
    }
}
