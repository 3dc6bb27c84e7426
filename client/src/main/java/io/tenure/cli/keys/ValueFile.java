package io.tenure.cli.keys;

import io.tenure.command.FileNames;
import io.tenure.command.TypedText;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a value from a file or from standard input, including any trailing newline. */
public final class ValueFile {
    /** The file name that means standard input. */
    public static final String STANDARD_INPUT = "-";

    private ValueFile() {}

    /**
     * Reads the whole file.
     *
     * @throws IOException if its content is not a valid value; the message names the file and says why
     */
    static byte[] read(String name, InputStream standardInput, boolean takesAnyBytes) throws IOException {
        if (name.equals(STANDARD_INPUT)) {
            return value("standard input", standardInput, takesAnyBytes);
        }
        try (InputStream in = Channels.newInputStream(open(name))) {
            return value(name, in, takesAnyBytes);
        }
    }

    /**
     * Opens a file that the user has named.
     *
     * @throws IOException if it cannot be read; the message names the file and says why
     */
    public static SeekableByteChannel open(String name) throws IOException {
        if (name.isEmpty()) {
            throw new IOException("the file name is empty; name a file, or - for standard input");
        }
        Path path = FileNames.path(name);
        if (Files.isDirectory(path)) {
            throw new IOException(name + " is a directory");
        }
        try {
            return Files.newByteChannel(path);
        } catch (NoSuchFileException e) {
            throw new IOException(name + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException(name + " cannot be read: permission denied", e);
        } catch (FileSystemException e) {
            throw new IOException(name + " cannot be read: " + e.getReason(), e);
        }
    }

    private static byte[] value(String name, InputStream in, boolean takesAnyBytes) throws IOException {
        byte[] bytes;
        try {
            bytes = in.readNBytes(Limits.VALUE_BYTES_MAX_HIGHEST + 1);
        } catch (IOException e) {
            throw new IOException(name + " cannot be read: " + e.getMessage(), e);
        }
        if (bytes.length > Limits.VALUE_BYTES_MAX_HIGHEST) {
            throw new IOException(name + " is larger than " + Limits.VALUE_BYTES_MAX_HIGHEST
                    + " bytes, the largest value that nodes can be configured to accept");
        }
        try {
            return takesAnyBytes ? bytes : TypedText.decode(name, bytes).getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage() + "; to store any bytes, add --raw", e);
        }
    }
}
