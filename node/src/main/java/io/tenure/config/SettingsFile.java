package io.tenure.config;

import io.tenure.command.FileNames;
import io.tenure.command.InputFile;
import io.tenure.protocol.FileKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads and decodes the text of a settings file. */
final class SettingsFile {
    /** A larger file is unlikely to be a settings file. */
    private static final int FILE_BYTES_MAX = 256 << 10;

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
            return decode(file, bytes);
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

    /** Decodes UTF-8, or the encoding that a byte order mark names. */
    static String decode(String file, byte[] bytes) throws IOException {
        StringWriter text = new StringWriter();
        try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            reader.transferTo(text);
        } catch (CharacterCodingException e) {
            // The reader does not say where it has failed.
            String start = new String(bytes, StandardCharsets.UTF_8).split("\uFFFD", 2)[0];
            throw new SettingsException(file + ":" + start.split("\\R", -1).length
                    + ": the text is not UTF-8; allowed: a file that is saved as UTF-8, also in its comments");
        }
        return text.toString();
    }
}
