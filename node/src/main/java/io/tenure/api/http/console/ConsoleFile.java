package io.tenure.api.http.console;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A static file of the console. It is read from the jar when it is first requested, and then kept. Safe for any thread.
 *
 * @param checksum of the content, for the ETag
 */
public record ConsoleFile(String contentType, ByteString content, long checksum) {
    /** The address of the page. All other files are below it. */
    public static final String HOME = "/ui/";

    /** The page runs only its own files, talks only to its own node, submits no form, and cannot be framed. */
    public static final String SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'";

    private static final Map<String, String> TYPE_BY_EXTENSION = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    /** The valid file names. The pattern allows only one spelling per file, and no path outside this package. */
    private static final Pattern NAME = Pattern.compile("(?:[a-z]++/){0,2}(?:[a-zA-Z-]++\\.){1,3}(html|js|css|svg)");

    private static final Map<String, ConsoleFile> LOADED = new ConcurrentHashMap<>();

    /** Returns the file at a decoded request path, or nothing if the console has none there. */
    public static Optional<ConsoleFile> at(String path) {
        if (!path.startsWith(HOME)) {
            return Optional.empty();
        }
        Matcher name = NAME.matcher(path.equals(HOME) ? "index.html" : path.substring(HOME.length()));
        return name.matches()
                ? Optional.ofNullable(
                        LOADED.computeIfAbsent(name.group(), key -> load(key, TYPE_BY_EXTENSION.get(name.group(1)))))
                : Optional.empty();
    }

    private static ConsoleFile load(String name, String contentType) {
        try (InputStream resource = ConsoleFile.class.getResourceAsStream(name)) {
            if (resource == null) {
                return null;
            }
            byte[] content = resource.readAllBytes();
            CRC32C checksum = new CRC32C();
            checksum.update(content);
            return new ConsoleFile(contentType, ByteString.copyFrom(content), checksum.getValue());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the console's file " + name + " from the jar", e);
        }
    }
}
