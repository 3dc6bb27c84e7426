package io.tenure.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file that a user names, with a size limit that also applies to pipes and devices, whose size is not known in advance. */
public final class InputFile {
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

    /** A file exceeds its limit. The message names both. */
    public static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1;

        private TooLargeException(Path file, int bytesMax) {
            super(file + " is larger than the limit of "
                    + (bytesMax % (1 << 20) == 0 ? (bytesMax >> 20) + " MiB" : (bytesMax >> 10) + " KiB"));
        }
    }
}
