package io.tenure.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a file that a user names, with a size limit that also applies to pipes and devices, whose size is not known in
 * advance.
 */
public final class InputFile {
    /** S_IFMT and S_IFIFO of stat(2). */
    private static final int TYPE_MASK = 0xF000;

    private static final int TYPE_PIPE = 0x1000;

    private InputFile() {}

    /**
     * Returns the whole content.
     *
     * @param bytesMax the limit; a multiple of 1 KiB
     * @throws TooLargeException as soon as more than {@code bytesMax} bytes have been read
     */
    public static byte[] read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(bytesMax + 1);
            if (bytes.length > bytesMax) {
                throw new TooLargeException(file, bytesMax);
            }
            return bytes;
        }
    }

    /** Returns whether the file is a pipe, such as a shell's {@code <(command)}, which can be read only once. */
    public static boolean isPipe(Path file) {
        try {
            return file.getFileSystem().supportedFileAttributeViews().contains("unix")
                    && ((int) Files.getAttribute(file, "unix:mode") & TYPE_MASK) == TYPE_PIPE;
        } catch (IOException e) {
            return false; // The caller learns the cause when it opens the file.
        }
    }

    /** A file exceeds its limit. The message names both. */
    public static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1;

        private TooLargeException(Path file, int bytesMax) {
            super(file + " is larger than the limit of "
                    + (bytesMax % (1 << 20) == 0 ? (bytesMax >> 20) + " MiB" : (bytesMax >> 10) + " KiB"));
        }
    }
}
