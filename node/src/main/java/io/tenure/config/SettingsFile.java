package io.tenure.config;

import io.tenure.command.FileNames;
import io.tenure.command.InputFile;
import io.tenure.protocol.FileKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Reads and decodes the text of a settings file. */
final class SettingsFile {
    /** A larger file is unlikely to be a settings file. */
    private static final int FILE_BYTES_MAX = 256 << 10;

    /** The first of the private-use characters that represent undecodable bytes. */
    private static final char BAD_BYTES = '\uF700';

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** Several commands parse their settings twice, but a pipe can be read only once. */
    private static final Map<String, String> PIPED = new ConcurrentHashMap<>();

    private SettingsFile() {}

    static String text(String file) {
        return InputFile.isPipe(FileNames.path(file)) ? PIPED.computeIfAbsent(file, SettingsFile::read) : read(file);
    }

    private static String read(String file) {
        Path path = FileNames.path(file);
        try {
            if (Files.isDirectory(path)) {
                throw new SettingsException(file + ": is a directory; allowed: a settings file");
            }
            long size = Files.size(path);
            if (size > FILE_BYTES_MAX) {
                throw new SettingsException(file + ": has " + size + " bytes; allowed: a settings file of up to "
                        + SettingsSection.inBytes(FILE_BYTES_MAX));
            }
            byte[] bytes = InputFile.read(path, FILE_BYTES_MAX);
            Optional<String> otherKind = FileKind.explain(bytes);
            if (otherKind.isPresent()) {
                throw new SettingsException(file + ": " + otherKind.get() + "; allowed: a settings file");
            }
            return decode(bytes);
        } catch (InputFile.TooLargeException e) {
            throw new SettingsException(file + ": is too large; allowed: a settings file of up to "
                    + SettingsSection.inBytes(FILE_BYTES_MAX));
        } catch (NoSuchFileException e) {
            throw new SettingsException(file + ": no such file; allowed: a settings file"
                    + (file.equals("-") ? ", or /dev/stdin for standard input" : ""));
        } catch (AccessDeniedException e) {
            throw new SettingsException(file + ": may not be read by this user; allowed: a settings file");
        } catch (IOException e) {
            throw new SettingsException(file + ": can't be read: " + e.getMessage() + "; allowed: a settings file");
        }
    }

    /**
     * Decodes UTF-8, or UTF-16 if the first two bytes indicate it (YAML 1.2, 5.2). An invalid byte becomes
     * {@link #badByte a placeholder character}, because it is harmless inside a comment.
     */
    static String decode(byte[] bytes) {
        CharsetDecoder decoder = encoding(bytes).newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        for (CoderResult result = decoder.decode(in, out, true); result.isError(); ) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (BAD_BYTES + (in.get() & 0xff)));
            }
            result = decoder.decode(in, out, true);
        }
        String text = out.flip().toString();
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    /** Returns the undecodable byte that this placeholder represents, or -1 for any other character. */
    static int badByte(char c) {
        return c >= BAD_BYTES && c <= BAD_BYTES + 0xff ? c - BAD_BYTES : -1;
    }

    private static Charset encoding(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        boolean bigEndian = (first == 0xfe && second == 0xff) || (first == 0 && second != 0);
        return bigEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }
}
